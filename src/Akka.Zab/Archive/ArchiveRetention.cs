namespace Akka.Zab.Archive;

/// <summary>Deletes the oldest bases of an archive, each with the segments up to the next base.</summary>
internal static class ArchiveRetention
{
    /// <summary>Returns how many of the oldest bases have expired. The newest never has.</summary>
    /// <param name="bases">The time of each base, and its size with that of its segments; oldest first.</param>
    /// <param name="keep">How many bases are kept whatever their age.</param>
    /// <param name="cutoff">Every point since this time stays restorable.</param>
    /// <param name="excessBytes">How much must be freed, regardless of count and age.</param>
    public static int CountExpired(IReadOnlyList<(DateTimeOffset Time, long Bytes)> bases, int keep, DateTimeOffset cutoff, long excessBytes)
    {
        var expired = Math.Max(0, bases.Count - keep);
        while (expired > 0 && bases[expired].Time > cutoff)
            expired--;
        for (var i = 0; i < bases.Count - 1 && (i < expired || excessBytes > 0); i++)
        {
            excessBytes -= bases[i].Bytes;
            expired = Math.Max(expired, i + 1);
        }

        return expired;
    }

    /// <summary>Deletes what has expired, in all timelines, and returns the runs that remain.</summary>
    /// <param name="folder">The archive's folder.</param>
    /// <param name="keep">How many bases are kept whatever their age.</param>
    /// <param name="cutoff">Every point since this time stays restorable.</param>
    /// <param name="maxBytes">The size limit, which takes precedence.</param>
    public static List<ArchiveRun> Apply(string folder, int keep, DateTimeOffset cutoff, long maxBytes)
    {
        var runs = ArchiveRun.List(folder);
        var groups = runs.SelectMany(static run => run.Bases.Select((file, i) => (Run: run, Base: file, Segments: SegmentsOf(run, i)))).ToArray();
        var expired = CountExpired(
            [.. groups.Select(static group => (group.Base.Time, group.Base.Bytes + group.Segments.Sum(static file => file.Bytes)))],
            keep, cutoff, runs.Sum(static run => run.Bytes) - maxBytes);
        // The base goes first, because readers ignore segments that no base precedes.
        foreach (var (run, file, segments) in groups[..expired])
            Delete([file, .. segments], run.Path);
        var abandoned = runs.SkipLast(1).Where(static run => run.Bases.Length == 0).ToArray();
        foreach (var run in abandoned)
            Delete(run.Segments, run.Path);
        return expired + abandoned.Length == 0 ? runs : ArchiveRun.List(folder);
    }

    /// <summary>Deletes files, and their folder if that leaves it empty.</summary>
    public static void Delete(IEnumerable<ArchiveFile> files, string folder)
    {
        foreach (var file in files)
            File.Delete(file.Path);
        if (!Directory.EnumerateFileSystemEntries(folder).Any())
            Directory.Delete(folder);
    }

    private static ArchiveFile[] SegmentsOf(ArchiveRun run, int index)
    {
        var from = index == 0 ? 0 : run.Bases[index].Zxid;
        var to = index + 1 < run.Bases.Length ? run.Bases[index + 1].Zxid : long.MaxValue;
        return Array.FindAll(run.Segments, segment => segment.Zxid >= from && segment.Zxid < to);
    }
}
