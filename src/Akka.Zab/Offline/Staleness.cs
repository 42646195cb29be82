using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Offline;

/// <summary>Finds reasons to believe that an ensemble went on after the end of its backups.</summary>
internal static class Staleness
{
    // A running server confirms its backups every minute or two.
    private static readonly TimeSpan Recent = TimeSpan.FromMinutes(5);

    /// <summary>Returns a warning about the latest point of a history; null if there is no reason for one.</summary>
    /// <param name="history">The timelines that recorded the history.</param>
    /// <param name="offset">The offset with which times are shown.</param>
    /// <param name="latest">The latest tree, which names the members; null if it was not loaded.</param>
    public static string? Of(IReadOnlyList<BackupTimeline> history, TimeSpan offset, ZnodeTree? latest = null)
    {
        var best = Histories.Longest(history);
        var doubts = history.Where(timeline => timeline.Extent.LastZxid == best.Extent.LastZxid)
            .Select(static timeline => timeline.Extent.Ranges[^1].Doubt).ToArray();
        var doubt = (history.Count == 1 && best.EnsembleId != 0 ? OfOneServer(best, latest) : null)
            ?? (doubts.Contains(null) ? null : doubts[0]);
        return doubt is null ? null
            : $"{best.Folder} is known to be current only until {BackupFolder.Text(best.Extent.LastTime, offset)}: "
                + $"{doubt}. Later writes may be missing, so compare the backups of all servers.";
    }

    private static string? OfOneServer(BackupTimeline timeline, ZnodeTree? latest)
    {
        var all = WithNeighbours(timeline);
        if (all.Length > 1)
        {
            return Histories.Longest(all) is var longest && longest.Extent.LastZxid > timeline.Extent.LastZxid
                ? $"{longest.Folder} continues to {Zxid.Text(longest.Extent.LastZxid)}"
                : null;
        }

        return timeline.Extent.Ranges[^1].Doubt is null && DateTimeOffset.UtcNow - timeline.Extent.LastTime > Recent
            && latest is not null && Membership.Recorded(latest) is { Members.Count: > 1 }
            ? "other servers may have continued without this one"
            : null;
    }

    private static BackupTimeline[] WithNeighbours(BackupTimeline timeline)
    {
        var own = new DirectoryInfo(timeline.Folder);
        if (!own.Name.StartsWith("server-", StringComparison.Ordinal) || own.Parent is not { } shared)
            return [];
        try
        {
            var all = BackupFolder.Open(shared.FullName).Timelines;
            return [.. all.Where(one => one.EnsembleId == timeline.EnsembleId)];
        }
        catch (BackupException)
        {
            return [];
        }
    }
}
