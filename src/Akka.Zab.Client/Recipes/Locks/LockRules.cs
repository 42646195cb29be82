namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Whom a node waits for, kind by kind. Pure functions of the line; <c>line</c> is in order of the places.
/// </summary>
internal static class LockRules
{
    /// <summary>The kinds of nodes.</summary>
    public const string
        Exclusive = "exclusive", Shared = "shared", Upgradeable = "upgradeable", Upgrading = "upgrading";

    /// <summary>True if a node of one kind waits for an earlier node of another. Does not apply to upgrades.</summary>
    public static bool Blocks(string earlier, string kind) => kind switch
    {
        Shared => earlier is Exclusive or Upgrading,
        Upgradeable => earlier is Exclusive or Upgradeable,
        _ => true,
    };

    /// <summary>
    /// True if a later upgrade may not wait for a node whose turn has come, because it has seen a writer before it.
    /// </summary>
    /// <remarks>
    /// An upgrade certainly waits for the readers before its upgradeable node, and for those that follow that node
    /// without a gap for a writer. While one of them exists, the upgrade is not granted, and will list the queue again.
    /// </remarks>
    public static bool MayBeOvertaken(IReadOnlyList<WaitNode> line, WaitNode mine)
    {
        if (mine.Kind != Shared) return false;
        int? previous = null;
        foreach (var node in line)
        {
            if (node.Kind is Exclusive or Upgrading || unchecked(node.Sequence - previous) > 1) break;
            if (node.Kind == Shared && (previous is null || !node.IsForeignReader)) return false;
            previous = node.Sequence;
        }
        return true;
    }

    /// <summary>Returns the last reader that reads, or an earlier upgrade; null if there is neither.</summary>
    /// <remarks>
    /// Readers behind a writer do not read yet, and the writer waits for the upgrader. Curator's and kazoo's readers
    /// take an upgradeable reader for a writer.
    /// </remarks>
    public static WaitNode? BlockerOfUpgrade(IReadOnlyList<WaitNode> line, WaitNode mine)
    {
        WaitNode? last = null;
        var (readersRead, foreignReadersRead) = (true, true);
        foreach (var node in line)
        {
            if (node.Name == mine.Name) break;
            readersRead &= node.Kind != Exclusive;
            foreignReadersRead &= node.Kind != Upgradeable;
            var reads = node.Kind == Shared && readersRead && (foreignReadersRead || !node.IsForeignReader);
            if (reads || node.Kind == Upgrading) last = node;
        }
        return last;
    }
}
