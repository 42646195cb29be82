using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli.Acls;

/// <summary>ACLs in the syntax of zkCli's <c>setAcl</c>: <c>scheme:id:permissions</c>, separated by commas or line breaks.</summary>
internal static class AclSyntax
{
    public static string Format(Acl entry) => $"{entry.Scheme}:{entry.Id}:{PermissionText.Format(entry.Permissions)}";

    /// <exception cref="RefusedException">An entry is invalid. The message does not repeat it, because it may have a password.</exception>
    public static IReadOnlyList<Acl> Parse(string text)
    {
        try
        {
            return AclParser.Parse(text, static entry => AclRules.TryResolve([entry], Identities.None, out _));
        }
        catch (FormatException e)
        {
            throw new RefusedException(e.Message, ExitCode.Usage);
        }
    }
}
