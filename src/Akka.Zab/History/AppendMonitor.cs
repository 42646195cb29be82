using Akka.Event;
using Akka.Zab.Tree;

namespace Akka.Zab.History;

/// <summary>Records the metrics of journal appends, and logs the slow ones.</summary>
internal sealed class AppendMonitor(HistorySettings settings, ILoggingAdapter log)
{
    private int inFlight;

    /// <summary>Counts a batch that is passed to the journal. Returns the timestamp for <see cref="End"/>.</summary>
    public long Begin(TxnBatch batch)
    {
        var metrics = settings.Metrics;
        metrics.TxnsJournalled.Add(batch.Count);
        metrics.BatchSize.Record(batch.Count);
        metrics.AppendsInFlight.Record(inFlight++);
        return settings.Time.GetTimestamp();
    }

    /// <summary>Records how long a row took to become durable.</summary>
    public void End(BatchAppended row, long startedAt)
    {
        inFlight--;
        var took = settings.Time.GetElapsedTime(startedAt);
        settings.Metrics.Stages.Written(row.LastZxid, took);
        if (settings.Metrics.Fsync.IsWanted)
            settings.Metrics.Fsync.Record(took);
        if (took >= settings.SlowAppend)
        {
            settings.Metrics.SlowFsyncs.Add(1);
            log.Warning(
                "The journal took {0:0} ms to write {1} bytes, up to {2}", took.TotalMilliseconds, row.Size,
                Zxid.Text(row.LastZxid));
        }
    }
}
