using Akka.Zab.Client;
using Akka.Zab.Pages.Ensemble;

namespace Akka.Zab.Pages.History;

/// <summary>What differs in a subtree between a moment and the present.</summary>
/// <param name="Path">The root of the subtree.</param>
/// <param name="Then">The moment.</param>
/// <param name="Now">The state that it was compared with.</param>
/// <param name="Rows">The znodes, the last changed first, including those that could not be compared.</param>
public sealed record Comparison(string Path, Moment Then, HistoryPosition Now, IReadOnlyList<ChangeRow> Rows)
{
    /// <summary>The maximum number of rows of each sort: changes, queue entries, and znodes that could not be compared.</summary>
    public const int MaxRows = 10_000;

    /// <summary>The number of changes that are searched at once for the authors of all rows.</summary>
    const int MaxSearched = 20_000;

    /// <summary>True if more znodes differ than <see cref="Rows"/> has, apart from queue entries.</summary>
    public bool IsCut { get; init; }

    /// <summary>The number of queue entries that differ, including those beyond <see cref="MaxRows"/>.</summary>
    public int QueueEntries { get; init; }

    /// <summary>The number of znodes that could not be compared, including those beyond <see cref="MaxRows"/>.</summary>
    public int Hidden { get; init; }

    /// <summary>True if the server lacks some of the transactions since then.</summary>
    public bool HasGap { get; init; }

    /// <summary>True if every difference is in <see cref="Rows"/>.</summary>
    public bool IsComplete => !IsCut && QueueEntries <= MaxRows && Hidden <= MaxRows;

    /// <summary>Returns the changes whose path contains the text.</summary>
    public List<ChangeRow> Find(string text, bool withQueues) =>
        [.. Rows.Where(row => row.IsChange && (withQueues || !row.IsQueueEntry) && row.Path.Contains(text, StringComparison.OrdinalIgnoreCase))];

    internal Heading Heading(bool withQueues, DateTimeOffset now, bool isStale = false)
    {
        var count = Rows.Count(static row => row is { IsChange: true, IsQueueEntry: false }) + (withQueues ? QueueEntries : 0);
        var what = count == 0 ? "Nothing differs" : $"{(IsCut ? "More than " : "")}{Display.Count(count, "znode differs", "znodes differ")}";
        var queues = withQueues || QueueEntries == 0
            ? ""
            : $" {Display.Count(QueueEntries, "queue or lock entry is", "queue and lock entries are")} left out.";
        var present = isStale ? $"the last one that this server knows, zxid {Display.Zxid(Now.Zxid)}" : "the tree now";
        return new Heading(
            $"{what} from {Then.Label(now)}{(isStale ? " on this server" : "")}",
            $"The tree then, zxid {Display.Zxid(Then.Position.Zxid)}, against {present}. Times are in UTC.{queues}");
    }

    /// <summary>Builds the comparison from the results of two queries.</summary>
    /// <param name="path">The root of the subtree.</param>
    /// <param name="then">The moment.</param>
    /// <param name="now">The state that it was compared with.</param>
    /// <param name="differences">The differences between the two.</param>
    /// <param name="changes">The changes between the two, newest first. They are read only as far as needed.</param>
    public static async Task<Comparison> OfAsync(
        string path, Moment then, HistoryPosition now, IAsyncEnumerable<ZnodeDifference> differences, IAsyncEnumerable<HistoryChange> changes)
    {
        var rows = new Dictionary<string, ChangeRow>(StringComparer.Ordinal);
        var (ordinary, entries, hidden) = (0, 0, 0);
        await foreach (var difference in differences.ConfigureAwait(false))
        {
            var row = ChangeRow.Of(difference);
            if ((!row.IsChange ? ++hidden : row.IsQueueEntry ? ++entries : ++ordinary) <= MaxRows) rows.Add(row.Path, row);
            if (ordinary > MaxRows) break;
        }
        var hasGap = !await TryAddAuthorsAsync(rows, changes).ConfigureAwait(false);
        return new Comparison(path, then, now, [.. rows.Values.OrderByDescending(static row => row.At?.Zxid).ThenBy(static row => row.Path, StringComparer.Ordinal)])
        {
            IsCut = ordinary > MaxRows,
            QueueEntries = entries,
            Hidden = hidden,
            HasGap = hasGap,
        };
    }

    /// <summary>Compares the subtree at a moment with a later state.</summary>
    public static Task<Comparison> ReadAsync(ZabClient zab, string path, Moment then, HistoryPosition now, CancellationToken cancellationToken)
    {
        var until = HistoryPoint.FromZxid(now.Zxid);
        return OfAsync(
            path, then, now, zab.DiffAsync(path, then.Exact, until, cancellationToken),
            zab.ReadHistoryAsync(path, new HistoryOptions { Recursive = true, Since = then.Exact, Until = until, Limit = MaxSearched }, cancellationToken));
    }

    /// <summary>Searches for the last change of a row that was not among the newest changes; null if there is none.</summary>
    public async Task<HistoryChange?> FindLastAsync(ZabClient zab, ChangeRow row, CancellationToken cancellationToken) =>
        await zab.ReadHistoryAsync(row.Path, new HistoryOptions { Since = Then.Exact, Until = HistoryPoint.FromZxid((row.Written ?? Now).Zxid) }, cancellationToken)
            .FirstOrDefaultAsync(row.IsExplainedBy, cancellationToken).ConfigureAwait(false);

    /// <returns>False if the search ended at a gap.</returns>
    static async Task<bool> TryAddAuthorsAsync(Dictionary<string, ChangeRow> rows, IAsyncEnumerable<HistoryChange> changes)
    {
        var missing = rows.Values.Count(static row => row.IsChange);
        if (missing == 0) return true;
        try
        {
            await foreach (var change in changes.ConfigureAwait(false))
            {
                if (!rows.TryGetValue(change.Path, out var row) || row is not { IsChange: true, Last: null } || !row.IsExplainedBy(change)) continue;
                rows[change.Path] = row with { Last = change };
                if (--missing == 0) break;
            }
            return true;
        }
        catch (HistoryUnavailableException e) when (e.Reason == HistoryUnavailableReason.Gap)
        {
            return false;
        }
    }
}
