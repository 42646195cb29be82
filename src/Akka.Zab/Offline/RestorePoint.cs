using Akka.Zab.Client;

namespace Akka.Zab.Offline;

/// <summary>A timeline that has a requested point, and the point's zxid in it.</summary>
internal sealed record RestorePoint(BackupTimeline Timeline, long Zxid)
{
    /// <summary>Finds the timelines that can restore a point. They all lead to the same zxid, so each can replace a damaged one.</summary>
    /// <param name="folder">The timelines.</param>
    /// <param name="at">The point; null for the latest.</param>
    /// <param name="faults">Receives the reasons why timelines could not be searched.</param>
    /// <param name="cancellation">Cancels the search.</param>
    public static RestorePoint[] Find(BackupFolder folder, HistoryPoint? at, List<string> faults, CancellationToken cancellation)
    {
        var found = new List<RestorePoint>();
        foreach (var timeline in folder.Timelines)
        {
            try
            {
                if (ZxidIn(timeline, at, cancellation) is { } zxid) found.Add(new RestorePoint(timeline, zxid));
            }
            catch (Exception e) when (BackupFolder.IsFault(e))
            {
                faults.Add(e.Message);
            }
        }

        // Zxids may start again with a new timeline, so only the times tell which one is later. Among servers that recorded the
        // same period, the highest zxid is that of the one that lagged least.
        var current = found.Where(point => !found.Any(other => other != point && Supersedes(other.Timeline, point.Timeline))).ToList();
        if (current.Count == 0) current = found;
        var best = current.Select(static point => point.Zxid).DefaultIfEmpty().Max();
        return [.. current.Where(point => point.Zxid == best)];
    }

    /// <summary>Explains why no timeline has a point.</summary>
    public static string Absence(BackupFolder folder, HistoryPoint at)
    {
        var ranges = folder.Ranges().ToArray();
        var (name, isBefore, isAfter) = at.Time is { } time
            ? (BackupFolder.Text(time, time.Offset), ranges.All(range => time < range.FirstTime), ranges.All(range => time > range.LastTime))
            : (Tree.Zxid.Text(at.Zxid!.Value), ranges.All(range => at.Zxid < range.FirstZxid), ranges.All(range => at.Zxid > range.LastZxid));
        return isBefore ? $"{name} is before the oldest point in {folder.Path}."
            : isAfter ? $"{name} is after the latest point in {folder.Path}, and later writes may be missing. For the latest point, leave out the time or zxid."
            : $"{name} is in a gap, for which {folder.Path} has no record.";
    }

    private static bool Supersedes(BackupTimeline later, BackupTimeline earlier) => later.Extent.FirstTime > earlier.Extent.LastTime;

    private static long? ZxidIn(BackupTimeline timeline, HistoryPoint? at, CancellationToken cancellation) => at switch
    {
        // After the end of a timeline nothing is known: its server may have stopped recording while the ensemble went on.
        { Time: { } time } => timeline.Extent.Ranges.Any(range => range.FirstTime <= time && time <= range.LastTime)
            ? timeline.Reader.ZxidAt(time, cancellation)
            : null,
        { Zxid: { } zxid } => timeline.Extent.RangeOf(zxid) is null ? null : zxid,
        _ => timeline.Extent.LastZxid,
    };
}
