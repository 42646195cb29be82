using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Archive;

/// <summary>
/// Tells a timeline that replaces the earlier ones, as after a restore, from an unrelated one, as after a start with
/// an empty or outdated data folder. Only the operator knows whether the data before an unrelated timeline is still
/// wanted.
/// </summary>
internal static class Lineage
{
    /// <summary>The empty file that marks the runs of an unrelated timeline.</summary>
    public const string FileName = "unrelated";

    // A new ensemble starts at epoch 1, and a forced recovery skips at least this many by default.
    private const int RecoveredEpoch = 10_000;

    // The clock that chose an epoch, and the first elections after it, may be this many seconds ahead of this server.
    private const int MaxEpochLead = 60;

    private const int MaxEmptyBaseBytes = 16 << 10;

    /// <summary>True if a zxid shows that an operator has forced a recovery, however long ago.</summary>
    public static bool IsRecovered(long zxid) =>
        Zxid.Epoch(zxid) >= RecoveredEpoch || (zxid != 0 && Zxid.Counter(zxid) == 0);

    /// <summary>Returns the creations of the root's persistent children, except <c>/zookeeper</c>.</summary>
    public static IEnumerable<(long Zxid, long Time)> Creations(ZnodeTree tree) =>
        TopLevel(tree).Select(static stat => (stat.CreatedZxid, stat.CreatedTime));

    /// <summary>
    /// True if the top-level znodes show a write that the newest timeline lacks, or if none of its own remains.
    /// </summary>
    /// <param name="tree">The member's tree.</param>
    /// <param name="folder">The archive's folder.</param>
    /// <param name="lastZxid">The archive's last transaction.</param>
    public static bool Contradicts(ZnodeTree tree, string folder, long lastZxid)
    {
        try
        {
            var archived = new ArchiveReader(folder).SubtreeAt(lastZxid, "/", depth: 1);
            return Writes(tree).Except(Writes(archived)).Any(write => write.Zxid <= lastZxid)
                || (Creations(archived).Any() && !Creations(tree).Intersect(Creations(archived)).Any());
        }
        catch (Exception e) when (e is InvalidDataException or NotArchivedException)
        {
            // Damage must not stop the backups.
            return false;
        }

        static IEnumerable<(long Zxid, long Time)> Writes(ZnodeTree tree) =>
            Creations(tree).Concat(TopLevel(tree).Select(static stat => (stat.ModifiedZxid, stat.ModifiedTime)));
    }

    /// <summary>Decides for a timeline that is about to start.</summary>
    /// <param name="tree">Its first tree.</param>
    /// <param name="journal">The member's journal.</param>
    /// <param name="folder">The archive's folder.</param>
    /// <param name="now">The present time.</param>
    /// <param name="last">The archive's last transaction, and its time in Unix milliseconds.</param>
    public static bool StartsUnrelated(
        ZnodeTree tree, IArchiveJournal journal, string folder, DateTimeOffset now, (long Zxid, long Time) last)
    {
        // A restore, a forced recovery or a move has started the current epoch, or has chosen it by the clock after
        // the last write. A high epoch alone proves nothing, because an outdated folder keeps it.
        var epoch = journal.CurrentEpoch();
        if (tree.LastZxid == Zxid.Of(epoch, 0))
            return !Creations(tree).Any();
        if (epoch > Math.Max(Zxid.Epoch(last.Zxid) + 1, EpochOrigin.EpochAt(last.Time))
            && epoch - MaxEpochLead <= EpochOrigin.EpochAt(now.ToUnixTimeMilliseconds()))
        {
            return !Creations(tree).Any(created => created.Time <= last.Time && Zxid.Epoch(created.Zxid) < epoch);
        }

        // A timeline replaces all earlier ones, so one that only continues an unrelated timeline is unrelated too.
        var runs = ArchiveRun.List(folder);
        if (Contested(runs) is { Count: > 0 } contested)
            return !IsBack(runs.FindLast(run => run.Timeline == contested.Min())!, tree, journal, folder);

        // A journal that reaches back to the archive's end shows that the member is behind it, or contradicts it.
        return journal.Find(last.Zxid).Zxid >= 0
            || !Creations(tree).Any(created => created.Time <= last.Time && created.Zxid <= last.Zxid);
    }

    /// <summary>True for an unrelated timeline. A first one has no mark, so an empty first tree counts too.</summary>
    /// <param name="timeline">Its runs, oldest first.</param>
    public static bool IsUnrelated(IReadOnlyList<ArchiveRun> timeline) =>
        timeline.Any(static run => IsMarked(run.Path))
        || (timeline is [{ Bases: [var first, ..] }, ..] && IsEmpty(first));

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
        var timelines = TimelinesOf(runs);
        var contested = new HashSet<int>();
        for (var i = timelines.Length - 1; i > 0 && IsUnrelated(timelines[i]); i--)
            contested.Add(timelines[i - 1][0].Timeline);
        return contested;
    }

    /// <summary>
    /// Returns the last base before each unrelated timeline, until a later recovery is no longer recent: that may have
    /// used the wrong data. The unrelated timeline's own last base stays too, because its mark goes with it.
    /// </summary>
    /// <param name="runs">The archive's runs.</param>
    /// <param name="isRecent">True if the timeline that starts with this run is younger than <c>keep-for</c>.</param>
    public static HashSet<ArchiveFile> LastCopies(List<ArchiveRun> runs, Func<ArchiveRun, bool> isRecent)
    {
        var timelines = TimelinesOf(runs);
        var copies = new HashSet<ArchiveFile>();
        for (var i = timelines.Length - 1; i > 0; i--)
        {
            if (IsUnrelated(timelines[i]))
                copies.UnionWith([timelines[i - 1][^1].Bases[^1], timelines[i][^1].Bases[^1]]);
            else if (!isRecent(timelines[i][0]))
                break;
        }

        // The newest base never goes, and counts towards those that are kept.
        if (timelines.Length > 0)
            copies.Remove(timelines[^1][^1].Bases[^1]);
        return copies;
    }

    /// <summary>Returns the runs that have a base, by timeline.</summary>
    private static ArchiveRun[][] TimelinesOf(List<ArchiveRun> runs) =>
    [
        .. runs.Where(static run => run.Bases.Length > 0).GroupBy(static run => run.Timeline)
            .Select(static timeline => timeline.ToArray()),
    ];

    /// <summary>True if the member has the data folder of the history that only unrelated timelines follow.</summary>
    /// <param name="original">The last run of that history.</param>
    /// <param name="tree">The member's tree.</param>
    /// <param name="journal">The member's journal.</param>
    /// <param name="folder">The archive's folder.</param>
    private static bool IsBack(ArchiveRun original, ZnodeTree tree, IArchiveJournal journal, string folder)
    {
        try
        {
            if (original.Segments is not [.., var last] || Segment.Read(last).End is not { Zxid: not 0 } end)
                return false;
            var known = journal.Find(end.Zxid);
            if (known.Zxid >= 0 && (known.Zxid != end.Zxid || BatchChecksum.Differ(known.Checksum, end.Checksum)))
                return false;
            if (known == (end.Zxid, end.Checksum)
                && (end.Checksum != BatchChecksum.Unknown || Zxid.Counter(end.Zxid) == 0))
            {
                return true;
            }

            // The journal was trimmed, so only the znodes show which timeline the member continues.
            var own = Creations(tree).ToHashSet();
            return ArchiveReader.Timelines(folder)
                .Where(reader => reader.Timeline >= original.Timeline)
                .All(reader => own.Overlaps(Creations(reader.SubtreeAt(reader.Extent().LastZxid, "/", depth: 1)))
                    == (reader.Timeline == original.Timeline));
        }
        catch (Exception e) when (e is InvalidDataException or NotArchivedException)
        {
            // Damage must neither release a history, nor stop the backups.
            return false;
        }
    }

    private static IEnumerable<Stat> TopLevel(ZnodeTree tree)
    {
        tree.TryGet("/", out var root);
        foreach (var name in ZnodeTree.NamesOfChildren(root))
        {
            if (name != "zookeeper" && tree.TryGet($"/{name}", out var child) && child.Stat.EphemeralOwner == 0)
                yield return child.Stat;
        }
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
