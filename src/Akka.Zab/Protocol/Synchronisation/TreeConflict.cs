using System.Runtime.CompilerServices;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// Checks that a leader's snapshot can have evolved from a learner's committed tree. A later zxid does not prove it, since
/// the leader may have lost transactions and started a new epoch. The zxids, times and counters of the znodes show such a
/// loss, unless later changes have hidden every trace of it.
/// </summary>
internal static class TreeConflict
{
    /// <summary>Returns the path of a znode that lacks a committed change in the snapshot; null if there is none.</summary>
    /// <param name="committed">The learner's committed tree.</param>
    /// <param name="snapshot">The leader's tree.</param>
    /// <param name="compareSequences">False if the learner's sequence counters may have been raised offline.</param>
    /// <param name="recoversFrom">
    /// The zxid after which the leader lacks the learner's transactions. A forced recovery deletes ephemeral znodes and
    /// raises counters, which together would hide the children that the learner has created since.
    /// </param>
    public static string? Find(
        ZnodeTree committed, ZnodeTree snapshot, bool compareSequences = true, long recoversFrom = long.MaxValue)
    {
        // The snapshot's znodes from the root to the current one, each with the learner's children at that path.
        var ancestors = new List<(ZnodeHead Head, Parent? Own)>();
        var walk = new ZnodeWalk(snapshot.State.Root);
        while (walk.MoveNext())
        {
            var theirs = walk.Current;
            ancestors.RemoveRange(walk.Depth, ancestors.Count - walk.Depth);
            var own = walk.Depth == 0 ? committed.State.Root : Child(ancestors[^1].Own, theirs.Head);
            ancestors.Add((theirs.Head, own?.Body as Parent));
            if (!CanFollow(theirs, own, committed.LastZxid, compareSequences)
                || (own?.Body as Parent)?.ChildrenZxid > recoversFrom)
            {
                return "/" + string.Join('/', ancestors.Skip(1).Select(static step => step.Head.NameString));
            }
        }

        return null;
    }

    private static Znode? Child(Parent? parent, ZnodeHead head)
    {
        if (parent is null)
            return null;
        ref readonly var child = ref parent.Children.Find(new NameProbe(head.Name));
        return Unsafe.IsNullRef(in child) ? null : child;
    }

    private static bool CanFollow(in Znode theirs, Znode? own, long committed, bool compareSequences)
    {
        var later = theirs.Stat;
        if (later.CreatedZxid > committed)
            return true;
        if (own is not { Stat: var earlier } znode)
            return false;
        var (their, mine) = (theirs.Head.Unpack(), znode.Head.Unpack());
        return later.CreatedZxid == earlier.CreatedZxid && their.CreatedTime == mine.CreatedTime
            && (later.ModifiedZxid > committed || (later.ModifiedZxid == earlier.ModifiedZxid && their.ModifiedTime == mine.ModifiedTime))
            && (later.ChildrenZxid > committed || later.ChildrenZxid == earlier.ChildrenZxid)
            && !WentBack(earlier.Version, later.Version)
            && !WentBack(earlier.AclVersion, later.AclVersion)
            && !(compareSequences && WentBack(Creations(znode), Creations(theirs)));
    }

    private static int Creations(in Znode znode) => (znode.Body as Parent)?.Creations ?? 0;

    // Counters wrap around, so one that is far below its earlier value may have advanced.
    private static bool WentBack(int earlier, int later) => unchecked(earlier - later) is > 0 and < 1 << 28;
}
