using Akka.Zab.Client;
using Akka.Zab.Client.Transport;
using Akka.Zab.Server.Cli.Output;

namespace Akka.Zab.Server.Cli.Subtrees;

/// <summary>Warns that <c>zab export --from</c> ignores a chroot, which the following import applies.</summary>
internal static class IgnoredChroot
{
    /// <summary>Returns the warning; null without a chroot.</summary>
    /// <param name="servers">The connection string.</param>
    /// <param name="root">The exported path.</param>
    public static string? Warning(string servers, string root)
    {
        if (ChrootOf(servers) is not { } chroot || PathSyntax.Describe(root) is not null) return null;
        var prefix = chroot.Into("/");
        var cause = $"--from ignores the chroot {TerminalText.Escape(prefix)} of --servers or ZAB_SERVERS, but "
            + $"zab import applies it, and would write this export to {TerminalText.Escape(chroot.Into(root))}.";
        return ZnodePath.IsWithin(root, prefix)
            ? $"{cause} To bring it back through that chroot, import it {To(chroot.OutOf(root))}"
            : $"{cause} For the subtree in the chroot, export {TerminalText.ShellWord(chroot.Into(root))}, "
                + $"and import it {To(root)}";

        static string To(string path) => $"with --to {TerminalText.ShellWord(path)}";
    }

    private static Chroot? ChrootOf(string servers)
    {
        try
        {
            return Chroot.At(ConnectString.Parse(servers).Chroot);
        }
        catch (ArgumentException)
        {
            // The export connects to no server, so it must not fail for this.
            return null;
        }
    }
}
