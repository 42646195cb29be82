namespace Akka.Zab.History;

/// <summary>
/// Applies the rows that a start reads, as far as they are consecutive. Zxids alone do not show a hole at the end of an
/// epoch. The rows after a hole are left out, until one of them makes the missing rows irrelevant.
/// </summary>
internal sealed class JournalReplay(JournalState state)
{
    private long firstRow, lastRow;

    // The rows since the last hole, as if all earlier ones were deleted.
    private JournalState? afterHole;

    /// <summary>The first missing row; null if the state lacks nothing.</summary>
    public long? Hole { get; private set; }

    /// <summary>True if the journal neither starts with its first row nor names a snapshot.</summary>
    public bool LacksStart => firstRow > 1 && state.Snapshot.Number == 0;

    /// <inheritdoc cref="JournalState.Apply"/>
    public void Apply(HistoryEvent historyEvent, long row, bool keep)
    {
        if (firstRow == 0)
            firstRow = row;
        else
            Expect(row - 1);
        lastRow = row;
        if (afterHole is null || Discards(historyEvent))
        {
            (Hole, afterHole) = (null, null);
            state.Apply(historyEvent, row, keep);
            return;
        }

        afterHole.Apply(historyEvent, row, keep);
        // A promise holds whatever was lost before it.
        if (historyEvent is EpochAccepted)
            state.Apply(historyEvent, row, keep);
        if (historyEvent is HistoryReplaced || afterHole.Index.StartsInSnapshot)
        {
            state.ContinueAs(afterHole);
            (Hole, afterHole) = (null, null);
        }
    }

    /// <summary>Notes a hole unless the rows up to this one were applied.</summary>
    public void Expect(long row)
    {
        if (row > lastRow)
            (Hole, afterHole) = (Hole ?? lastRow + 1, new JournalState());
    }

    /// <summary>Returns the rows, for one atomic write, that give up the vote and everything after a hole.</summary>
    public HistoryEvent[] AcceptLoss()
    {
        var lost = new VoteChanged(VoteState.Lost, state.VoteRow?.EnsembleId ?? 0);
        HistoryEvent[] rows = Hole is null ? [lost] : [new HistoryTruncated(state.LastZxid), lost];
        (Hole, afterHole) = (null, null);
        return rows;
    }

    // The batches that a truncation kept may have been deleted since, after a later snapshot.
    private bool Discards(HistoryEvent row) => row is HistoryTruncated truncated
        && (truncated.KeepUpTo <= state.LastZxid || (LacksStart && state.Index.Count == 0));
}
