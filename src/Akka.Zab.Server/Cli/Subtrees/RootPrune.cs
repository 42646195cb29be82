using Akka.Zab.Client.Subtrees;
using Akka.Zab.Client.Transport;
using Akka.Zab.Server.Cli.Output;

namespace Akka.Zab.Server.Cli.Subtrees;

/// <summary>Tells a mirror from a deployment that has reached the parent of all applications by mistake.</summary>
/// <param name="Chroot">The chroot whose root is pruned; null for the real root.</param>
/// <param name="Cause">A sentence about the probable mistake.</param>
internal sealed record RootPrune(string? Chroot, string Cause)
{
    private const int MaxNames = 20;

    private string Place => Chroot is null ? "the ensemble's root" : $"the chroot {TerminalText.Escape(Chroot)}";

    /// <summary>Returns the guard for an import; null if its destination shows no sign of a mistake.</summary>
    /// <param name="servers">The connection string, as it was given.</param>
    /// <param name="fileRoot">The root of the file.</param>
    /// <param name="destination">The path to which that root is imported.</param>
    public static RootPrune? For(string servers, string fileRoot, string destination)
    {
        if (destination != "/") return null;
        var chroot = ConnectString.Parse(servers).Chroot;
        if (chroot.Length == 0)
        {
            return new(
                null, "Probably the chroot is missing from --servers or ZAB_SERVERS, or a variable in --to is unset.");
        }
        if (ConnectString.EndsInSlash(servers))
            return new(chroot, "The chroot in --servers or ZAB_SERVERS ends in a slash; probably a variable is unset.");
        return fileRoot == "/" ? null : new(chroot, "Probably a variable in --to is unset.");
    }

    /// <summary>Returns why a prune is probably an accident; null if it may run.</summary>
    public string? RefusalOf(SubtreePrune prune) =>
        prune.LackingSubtrees.Count * 2 > prune.Subtrees && WarningOf(prune) is { } warning
            ? $"Nothing was changed. {warning} {Cause} "
                + "If the file is meant to replace the whole tree, add --whole-tree."
            : null;

    /// <summary>Names the top-level subtrees that a prune deletes; null if they need no warning.</summary>
    public string? WarningOf(SubtreePrune prune)
    {
        var lacking = prune.LackingSubtrees;
        // In its own chroot, an application may rename all its keys, and one group of them.
        if (lacking.Count == 0 || (Chroot is not null && prune.LackingWithChildren < 2)) return null;
        return $"This prune is at {Place}, and deletes {lacking.Count} of its {prune.Subtrees} top-level "
            + $"subtrees: {string.Join(", ", lacking.Take(MaxNames).Select(TerminalText.Escape))}"
            + (lacking.Count > MaxNames ? $" and {lacking.Count - MaxNames} more." : ".");
    }
}
