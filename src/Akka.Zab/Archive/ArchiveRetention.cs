namespace Akka.Zab.Archive;

/// <summary>Deletes the oldest bases of an archive, each with the segments up to the next base.</summary>
internal sealed class ArchiveRetention(ArchiveSettings settings, TimeProvider time)
{
    private readonly BaseAges ages = new(settings.Folder, time);

    /// <summary>Deletes files of a run, and its folder if no base or segment remains.</summary>
    public static void Delete(IEnumerable<ArchiveFile> files, string folder)
    {
        foreach (var file in files)
            File.Delete(file.Path);
        // Linked files go after their segments, so that a reader can tell expiry from damage.
        Array.ForEach(ArchiveFile.UnusedLinksIn(folder), File.Delete);
        var rest = Directory.GetFileSystemEntries(folder);
        if (!rest.All(static path => Path.GetFileName(path) is RunClock.FileName or Lineage.FileName))
            return;
        Array.ForEach(rest, File.Delete);
        Directory.Delete(folder);
    }

    /// <summary>
    /// Deletes what has expired. The newest base never has. A <see cref="Lineage.Contested"/> timeline does not expire
    /// either: it only gives way to the size limit, last, and keeps its latest state. That state then stays for
    /// a while after a recovery: see <see cref="Lineage.LastCopies"/>.
    /// </summary>
    /// <param name="limitFor">Returns the size limit, which takes precedence, for the archive's present size.</param>
    /// <returns>The runs that remain, and the bytes that were deleted only because the disk is short of room.</returns>
    public (List<ArchiveRun> Runs, long Evicted) Apply(Func<long, long> limitFor)
    {
        var runs = ArchiveRun.List(settings.Folder);
        var contested = Lineage.Contested(runs);
        var age = ages.Of(runs);
        var lastCopies = Lineage.LastCopies(runs, run => ages.OfTimeline(run) < settings.KeepFor);
        var groups = runs
            .SelectMany(static run => run.Bases.Select((file, i) => (run, Files: SegmentsOf(run, i).Prepend(file))))
            .Select((group, i) => (Run: group.run, group.Files, Age: age[i]))
            .ToLookup(group => contested.Contains(group.Run.Timeline) || lastCopies.Contains(group.Files.First()));
        var ordinary = groups[false].ToArray();
        var expired = Math.Max(0, ordinary.Length - settings.Keep);
        while (expired > 0 && ordinary[expired].Age < settings.KeepFor)
            expired--;
        var spare = groups[true].GroupBy(static group => group.Run.Timeline).SelectMany(static all => all.SkipLast(1));
        var bytes = runs.Sum(static run => run.Bytes);
        var (limit, evicted, deleted) = (limitFor(bytes), 0L, 0);
        // The empty base by which an unrelated timeline of release 0.3 is recognised may be about to go.
        foreach (var run in runs.Where(run => contested.Count > 0 && run.Timeline > contested.Min()))
        {
            if (run.Bases.Length > 0)
                Lineage.Mark(run.Path);
        }

        foreach (var (run, files, _) in ordinary.SkipLast(1).Concat(spare))
        {
            if (deleted >= expired && bytes <= limit)
                break;
            // The base goes first, because readers ignore segments that no base precedes.
            Delete(files, run.Path);
            var size = files.Sum(static file => file.Bytes);
            evicted += deleted++ >= expired && bytes <= settings.MaxBytes ? size : 0;
            bytes -= size;
        }

        var abandoned = runs.SkipLast(1).Where(static run => run.Bases.Length == 0).ToArray();
        foreach (var run in abandoned)
            Delete(run.Segments, run.Path);
        ages.Save();
        return (deleted + abandoned.Length == 0 ? runs : ArchiveRun.List(settings.Folder), evicted);
    }

    private static ArchiveFile[] SegmentsOf(ArchiveRun run, int index)
    {
        var from = index == 0 ? 0 : run.Bases[index].Zxid;
        var to = index + 1 < run.Bases.Length ? run.Bases[index + 1].Zxid : long.MaxValue;
        return Array.FindAll(run.Segments, segment => segment.Zxid >= from && segment.Zxid < to);
    }
}
