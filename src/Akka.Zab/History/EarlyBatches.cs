using Akka.Zab.Tree;

namespace Akka.Zab.History;

/// <summary>
/// Selects the batches that can be applied while the journal is still being read: those that a later row marks as committed,
/// because they are never truncated. The latest batches are left to the peer, which keeps them for returning servers and watches.
/// </summary>
/// <param name="state">The state of the rows read so far.</param>
/// <param name="leave">How many bytes of the latest batches are left to the peer.</param>
internal sealed class EarlyBatches(JournalState state, long leave)
{
    // Small enough that little remains after the last row, and large enough to need few messages.
    private readonly long partBytes = Math.Min(leave / 8, 1 << 20);
    private long bytes;
    private long last;

    /// <summary>
    /// True if a row truncated batches that were already returned. No server writes such a row; if one is read, the tree is
    /// rebuilt.
    /// </summary>
    public bool AreCut => state.LastZxid < last;

    /// <summary>Returns the next batches that can be applied, in order; usually none.</summary>
    /// <param name="row">The row that was read last.</param>
    public BatchAppended[] After(HistoryEvent row)
    {
        bytes += (row as BatchAppended)?.Size ?? 0;
        if (bytes < partBytes || state.Committed <= last)
            return [];
        bytes = 0;
        var batches = state.Index.Between(last, state.Committed, leave);
        if (batches.Length > 0)
            last = batches[^1].LastZxid;
        return batches;
    }
}
