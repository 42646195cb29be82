using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Archive;

/// <summary>
/// Dates the first tree of a run. By a slow clock alone, the tree would pass for the state before its last writes.
/// </summary>
internal static class RunStart
{
    /// <summary>Returns a time at which the tree was current.</summary>
    /// <param name="tree">The tree before or after the work's batches.</param>
    /// <param name="work">The work.</param>
    /// <param name="ownTime">When the work's last tree was current, by this server's clock.</param>
    public static DateTimeOffset TimeOf(ZnodeTree tree, ArchiveWork work, DateTimeOffset ownTime)
    {
        if (tree.LastZxid < work.Tree.LastZxid)
            return Segment.TimeOf(TxnCodec.Decode(work.Batches[0])[0]);
        // The last write is only a lower bound: in a restored or outdated tree, it precedes the end of other timelines.
        var written = work.Batches is [.., var batch] ? Segment.TimeOf(TxnCodec.Decode(batch)[^1]) : LastWrite(tree);
        return written > ownTime ? written : ownTime;
    }

    /// <summary>Returns the time of the highest mzxid. The newest mtime may be from a clock that was wrong.</summary>
    private static DateTimeOffset LastWrite(ZnodeTree tree)
    {
        var last = default(HeadStat);
        for (var walk = new ZnodeWalk(tree.State.Root); walk.MoveNext();)
        {
            if (walk.Current.Head.Unpack() is var head && head.ModifiedZxid > last.ModifiedZxid)
                last = head;
        }

        return HistoryCodec.TimeOf(last.ModifiedTime);
    }
}
