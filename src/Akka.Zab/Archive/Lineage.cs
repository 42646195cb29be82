using Akka.Zab.Tree;

namespace Akka.Zab.Archive;

/// <summary>
/// Tells a timeline that replaces the earlier ones, as after a restore, from an unrelated one, as after a start with
/// an empty data folder. Only the operator knows whether the data before an unrelated timeline is still wanted.
/// </summary>
internal static class Lineage
{
    /// <summary>The empty file that marks the runs of an unrelated timeline.</summary>
    public const string FileName = "unrelated";

    // A new ensemble starts at epoch 1, and a forced recovery skips at least this many by default.
    private const int RecoveredEpoch = 10_000;

    private const int MaxEmptyBaseBytes = 16 << 10;

    /// <summary>True if a zxid shows that an operator has forced a recovery.</summary>
    public static bool IsRecovered(long zxid) =>
        Zxid.Epoch(zxid) >= RecoveredEpoch || (zxid != 0 && Zxid.Counter(zxid) == 0);

    /// <summary>Returns the creation times of the root's persistent children, except <c>/zookeeper</c>.</summary>
    public static IEnumerable<long> CreationTimes(ZnodeTree tree)
    {
        tree.TryGet("/", out var root);
        foreach (var name in ZnodeTree.NamesOfChildren(root))
        {
            if (name != "zookeeper" && tree.TryGet($"/{name}", out var child) && child.Stat.EphemeralOwner == 0)
                yield return child.Stat.CreatedTime;
        }
    }

    /// <summary>Decides for a timeline that is about to start.</summary>
    /// <param name="tree">Its first tree.</param>
    /// <param name="journal">The member's journal.</param>
    /// <param name="runs">The earlier runs.</param>
    /// <param name="lastTime">The time of their last write, in Unix milliseconds.</param>
    public static bool StartsUnrelated(ZnodeTree tree, IArchiveJournal journal, List<ArchiveRun> runs, long lastTime)
    {
        if (IsRecovered(tree.LastZxid) && journal.Find(0).Zxid != 0)
            return false;
        // After an empty start, only the history before it can be replaced. Its data folder may also be back.
        var original = Contested(runs).DefaultIfEmpty().Min();
        if (runs.FindLast(run => run.Timeline == original) is { Segments: [.., var last] })
        {
            var segment = Segment.Read(last);
            if (segment.End is { Zxid: not 0 } end && journal.Find(end.Zxid) == (end.Zxid, end.Checksum))
                return false;
            lastTime = segment.LastTime.ToUnixTimeMilliseconds();
        }

        // A restore installs a snapshot, so its journal does not reach back to the empty tree.
        return journal.Find(0).Zxid == 0 || !CreationTimes(tree).Any(created => created <= lastTime);
    }

    /// <summary>True for an unrelated timeline. Release 0.3 set no mark, so an empty first tree counts too.</summary>
    /// <param name="timeline">Its runs, oldest first.</param>
    public static bool IsUnrelated(IReadOnlyList<ArchiveRun> timeline) =>
        timeline.Any(static run => IsMarked(run.Path))
        || (timeline is [{ Bases: [var first, ..] }, ..] && !IsRecovered(first.Zxid) && IsEmpty(first));

    public static bool IsMarked(string run) => File.Exists(Path.Combine(run, FileName));

    public static void Mark(string run)
    {
        if (IsMarked(run))
            return;
        OwnerOnly.CreateFile(Path.Combine(run, FileName));
        DurableFiles.SyncFolder(run);
    }

    /// <summary>Returns the earlier timelines that only unrelated ones follow.</summary>
    public static HashSet<int> Contested(List<ArchiveRun> runs)
    {
        var timelines = runs.Where(static run => run.Bases.Length > 0).GroupBy(static run => run.Timeline).ToArray();
        var contested = new HashSet<int>();
        for (var i = timelines.Length - 1; i > 0 && IsUnrelated([.. timelines[i]]); i--)
            contested.Add(timelines[i - 1].Key);
        return contested;
    }

    private static bool IsEmpty(ArchiveFile first)
    {
        if (first.Zxid == 0 || first.Bytes > MaxEmptyBaseBytes)
            return first.Zxid == 0;
        try
        {
            using var file = new FileStream(
                first.Path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            return SnapshotFile.Verify(file).Znodes <= ZnodeTree.Empty.Count;
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            return false;
        }
    }
}
