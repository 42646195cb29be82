using Akka.Zab.Simulation.Checking;
using Akka.Zab.Tree;

namespace Akka.Zab.Nemesis;

/// <summary>Reconstructs the committed history from the journals of all servers.</summary>
internal static class CommittedHistories
{
    /// <summary>All committed transactions in order, with the times that the leaders gave them.</summary>
    /// <param name="journals">The servers' journals, after all have caught up.</param>
    /// <param name="log">Provides the time scale.</param>
    /// <param name="violations">Receives a violation for each batch on which the servers differ.</param>
    public static List<Committed> Of(IReadOnlyList<JournalCopy> journals, ClientLog log, List<Violation> violations)
    {
        var last = journals.Select(journal => journal.Current).MaxBy(segment => segment.End)!;
        var batches = Whole(last, journals.SelectMany(journal => journal.Segments));
        var known = batches.ToDictionary(batch => batch.LastZxid);
        for (var i = 0; i < journals.Count; i++)
        {
            foreach (var batch in journals[i].Current.Batches)
            {
                if (!known.TryGetValue(batch.LastZxid, out var same)
                    || !same.Bytes.AsSpan().SequenceEqual(batch.Bytes))
                    violations.Add(new Violation(
                        "all servers have one history", log.Now,
                        $"journal {i + 1} has {Violation.Zxid(batch.LastZxid)}, which another journal lacks"));
            }
        }

        return
        [
            .. batches.SelectMany(batch => TxnCodec.Decode(batch))
                .Select(txn => new Committed(log.At(txn.Header.Time), txn)),
        ];
    }

    /// <summary>
    /// Gives each transaction a time by which it was certainly committed: when a client first saw it, or the end of the run.
    /// </summary>
    public static List<Committed> SeenBy(
        IReadOnlyList<Committed> committed, IReadOnlyList<ClientEvent> events, long end)
    {
        var seen = events.OfType<Returned>().Where(returned => returned.Zxid != 0)
            .OrderByDescending(returned => returned.Zxid).ToArray();
        var result = new Committed[committed.Count];
        var next = 0;
        var earliest = end;
        for (var i = committed.Count - 1; i >= 0; i--)
        {
            for (; next < seen.Length && seen[next].Zxid >= committed[i].Txn.Header.Zxid; next++)
                earliest = Math.Min(earliest, seen[next].At);
            result[i] = committed[i] with { At = earliest };
        }

        return [.. result];
    }

    /// <summary>
    /// Fills in what precedes a received snapshot from the journal of another server that has the snapshot's last batch.
    /// </summary>
    internal static List<TxnBatch> Whole(Segment last, IEnumerable<Segment> segments)
    {
        var whole = new List<TxnBatch>(last.Batches);
        for (var start = last.After; start != 0;)
        {
            var before = segments
                .Where(segment => segment.After < start && segment.Batches.Any(batch => batch.LastZxid == start))
                .MinBy(segment => segment.After)
                ?? throw new InvalidOperationException($"No journal shows what came before {Violation.Zxid(start)}.");
            whole.InsertRange(0, before.Batches.Where(batch => batch.LastZxid <= start));
            start = before.After;
        }

        return whole;
    }
}
