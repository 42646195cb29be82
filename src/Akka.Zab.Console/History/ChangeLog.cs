using Akka.Zab.Client;

namespace Akka.Zab.Pages.History;

/// <summary>What a <see cref="ChangeLog"/> has found so far.</summary>
/// <param name="Rows">The rows, newest first.</param>
/// <param name="Oldest">The last change that was searched; null before the first.</param>
/// <param name="Hidden">The number of changes of queue and lock entries that were left out.</param>
internal sealed record LogPage(IReadOnlyList<LogRow> Rows, HistoryChange? Oldest = null, int Hidden = 0)
{
    /// <summary>True if the search stopped before the start of the history, and can be continued.</summary>
    public bool HasMore { get; init; }

    /// <summary>True if the search ended at a gap in the history.</summary>
    public bool HasGap { get; init; }
}

/// <summary>
/// Turns changes, newest first, into rows. A deleted subtree is one row, however many transactions it took, and so is a
/// subtree that one transaction created. It is not thread-safe.
/// </summary>
internal sealed class ChangeLog(HistoryFilter filter)
{
    /// <summary>One read ends after this many rows or changes, as soon as their transaction is complete.</summary>
    public const int RowsPerRead = 20, ChangesPerRead = 50_000;

    /// <summary>These limits keep a large transaction or a busy znode from displacing all other changes.</summary>
    private const int RowsPerTransaction = 10, WritesPerZnode = 5;

    private readonly List<LogRow> _rows = [];

    /// <summary>The changes of the current transaction that may become rows.</summary>
    private readonly List<HistoryChange> _transaction = [];

    /// <summary>The deletions whose start is still searched for, by their root.</summary>
    private readonly Dictionary<string, SubtreeDeletion> _open = [];

    /// <summary>The number of descendants that each deletion of a subtree has removed.</summary>
    private readonly Dictionary<HistoryChange, int> _deleted = [];

    /// <summary>How many rows set the data of each znode, and the index of the last.</summary>
    private readonly Dictionary<string, (int Count, int LastRow)> _writes = [];

    private readonly string _wanted = filter.Wanted;

    private HistoryChange? _oldest;
    private int _hidden;

    /// <summary>Adds the next rows.</summary>
    /// <param name="changes">The changes before <see cref="LogPage.Oldest"/>.</param>
    /// <param name="report">Receives the rows whenever there are more, because a search can take long.</param>
    public async Task<LogPage> ReadAsync(IAsyncEnumerable<HistoryChange> changes, Func<LogPage, Task> report)
    {
        var (enough, searched, hasGap) = (_rows.Count + RowsPerRead, 0, false);
        try
        {
            await foreach (var change in changes.ConfigureAwait(false))
            {
                if (change.Zxid != _oldest?.Zxid)
                {
                    if (EndTransaction()) await report(Page()).ConfigureAwait(false);
                    if (_rows.Count >= enough || searched >= ChangesPerRead) return Page() with { HasMore = true };
                }
                searched++;
                Add(change);
            }
        }
        catch (HistoryUnavailableException e) when (e.Reason == HistoryUnavailableReason.Gap && _oldest is not null)
        {
            hasGap = true;
        }
        EndTransaction();
        return Page() with { HasGap = hasGap };
    }

    private void Add(HistoryChange change)
    {
        _oldest = change;
        if (JoinsDeletion(change) || !change.Path.Contains(_wanted, StringComparison.OrdinalIgnoreCase)) return;
        if (!filter.WithQueues && ChangeRow.Of(change).IsQueueEntry)
        {
            _hidden++;
            return;
        }
        if (change.Operation == HistoryOperation.SetData && change.Path != filter.Root
            && _writes.GetValueOrDefault(change.Path) is (WritesPerZnode, var last))
        {
            if (!_rows[last].HasEarlierWrites) _rows[last] = _rows[last] with { HasEarlierWrites = true };
            return;
        }
        _transaction.Add(change);
        if (SubtreeDeletion.EndingWith(change) is { } deletion) _open[change.Path] = deletion;
    }

    /// <summary>Continues the searches of the deleted subtrees around a change; true if it is part of one.</summary>
    private bool JoinsDeletion(HistoryChange change)
    {
        var joins = false;
        foreach (var root in _open.Count == 0 ? [] : Upwards(change.Path))
        {
            if (!_open.Remove(root, out var known) || known.PrecededBy(change) is not { } next) continue;
            _open[root] = next;
            if (next.Count == known.Count) continue;
            (_deleted[next.Last], joins) = (next.Count - 1, true);
        }
        return joins;
    }

    /// <summary>Makes the rows of the current transaction; true if there are any.</summary>
    private bool EndTransaction()
    {
        if (_transaction.Count == 0) return false;
        var (changes, created) = (new List<HistoryChange>(), new Dictionary<string, int>());
        foreach (var change in Enumerable.Reverse(_transaction))
        {
            var isCreate = change.Operation == HistoryOperation.Create;
            if (Upwards(change.Path).FirstOrDefault(created.ContainsKey) is not { } root)
            {
                changes.Add(change);
                if (isCreate) created[change.Path] = 0;
            }
            else if (root == change.Path && change.IsDeletion)
            {
                // A znode that one transaction creates and deletes was never visible.
                created.Remove(root);
            }
            else
            {
                created[root] += isCreate ? 1 : change.IsDeletion ? -1 : 0;
            }
        }
        _transaction.Clear();
        var rows = Enumerable.Reverse(changes).DistinctBy(static change => (change.Path, change.Operation))
            .Where(change => change.Operation != HistoryOperation.Create || created.ContainsKey(change.Path))
            .Select(change => new LogRow(change, change.IsDeletion ? 0 : created.GetValueOrDefault(change.Path)))
            .ToList();
        foreach (var row in rows.Take(RowsPerTransaction))
        {
            if (row.Change is { Operation: HistoryOperation.SetData, Path: var path })
                _writes[path] = (_writes.GetValueOrDefault(path).Count + 1, _rows.Count);
            _rows.Add(row);
        }
        if (rows.Count > RowsPerTransaction) _rows[^1] = _rows[^1] with { Omitted = rows.Count - RowsPerTransaction };
        return rows.Count > 0;
    }

    private LogPage Page() => new(
        _rows.ConvertAll(row => _deleted.TryGetValue(row.Change, out var n) ? row with { Descendants = n } : row),
        _oldest, _hidden);

    private static IEnumerable<string> Upwards(string path) => ZnodePath.Ancestors(path).Prepend(path);
}
