namespace Akka.Zab.Client;

/// <summary>
/// A recursive delete, which ZooKeeper's clients send as many transactions. It is recognised as consecutive deletes of
/// one session within a subtree that end with the subtree's root.
/// </summary>
/// <param name="Last">The delete of the root.</param>
/// <param name="First">The earliest delete.</param>
/// <param name="Count">The number of deleted znodes.</param>
internal sealed record SubtreeDeletion(HistoryChange Last, HistoryChange First, int Count)
{
    /// <summary>A longer pause separates two deletions by the same session.</summary>
    private static readonly TimeSpan _maxPause = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The same, before a transaction that has deleted a whole subtree. Only a program's previous batch comes so soon.
    /// </summary>
    private static readonly TimeSpan _maxPauseBeforeBatch = TimeSpan.FromSeconds(2);

    /// <summary>How far before its start, and among how many changes, other deletes in the subtree are noted.</summary>
    private static readonly (TimeSpan Time, int Changes) _lookBack = (TimeSpan.FromMinutes(15), 100_000);

    /// <summary>True if the subtree was written between the first delete and the last.</summary>
    public bool HasWrites { get; init; }

    /// <summary>
    /// The deletion with the deletes shortly before it, which may belong to it: after a pause, or by another session.
    /// Null if there are none.
    /// </summary>
    public SubtreeDeletion? Extended { get; init; }

    /// <summary>True if the search for its start ended at a gap in the history.</summary>
    public bool ReachesGap { get; init; }

    /// <summary>The zxid to which an undo of the subtree returns.</summary>
    public long UndoTo => First.Zxid - 1;

    private bool SawWrite { get; init; }

    /// <summary>The number of changes that the search has seen since it passed the start.</summary>
    private int LookedBack { get; init; }

    /// <summary>Finds the deletion that ended with a transaction; null if that did not delete the znode.</summary>
    public static Task<SubtreeDeletion?> FindAsync(
        ZabClient client, string path, long zxid, CancellationToken cancellationToken)
    {
        var options = new HistoryOptions { Recursive = true, Until = HistoryPoint.FromZxid(zxid) };
        return FindAsync(client.ReadHistoryAsync(path, options, cancellationToken), path, zxid);
    }

    /// <summary>Finds a deletion in the changes of its subtree, which are newest first.</summary>
    public static async Task<SubtreeDeletion?> FindAsync(
        IAsyncEnumerable<HistoryChange> changes, string path, long zxid)
    {
        SubtreeDeletion? found = null;
        try
        {
            await foreach (var change in changes.ConfigureAwait(false))
            {
                if (found is null)
                {
                    if (change.Zxid != zxid) break;
                    if (change.Path == path) found = EndingWith(change);
                }
                else
                {
                    if (found.PrecededBy(change) is not { } next) break;
                    found = next;
                }
            }
        }
        catch (HistoryUnavailableException e) when (e.Reason == HistoryUnavailableReason.Gap)
        {
            // The deletes after the gap are all that this server can undo.
            found = found is null ? null : found with { ReachesGap = true };
        }
        return found;
    }

    /// <summary>Starts the search at the delete of a root; null for any other change.</summary>
    public static SubtreeDeletion? EndingWith(HistoryChange change) =>
        change.Operation == HistoryOperation.Delete ? new(change, change, 1) : null;

    /// <summary>Continues the search with the subtree's next older change; null if that ends the search.</summary>
    public SubtreeDeletion? PrecededBy(HistoryChange change)
    {
        var pause = First.Time - change.Time;
        if (pause > _lookBack.Time || LookedBack == _lookBack.Changes
            || (change.Path == Last.Path && change.Operation == HistoryOperation.Create))
        {
            return null;
        }
        var (isOwn, isDelete) = (change.SessionId == Last.SessionId, change.Operation == HistoryOperation.Delete);
        var maxPause = Count > 1 && First.Zxid == Last.Zxid ? _maxPauseBeforeBatch : _maxPause;
        var isPastStart = LookedBack > 0 || pause > maxPause || (isOwn && !isDelete);
        var next = this with
        {
            SawWrite = SawWrite || !change.IsDeletion,
            LookedBack = isPastStart ? LookedBack + 1 : 0,
        };
        if (!isDelete) return next;
        var count = (Extended ?? this).Count + 1;
        return isOwn && !isPastStart
            ? next with { First = change, Count = count, HasWrites = SawWrite, Extended = null }
            : next with { Extended = new(Last, change, count) { HasWrites = true } };
    }
}
