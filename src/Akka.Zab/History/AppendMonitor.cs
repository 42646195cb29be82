using Akka.Event;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Tree;

namespace Akka.Zab.History;

/// <summary>
/// Records the metrics of journal appends, and reports the slow ones. A pause of the process does not count, and the
/// appends that have waited for one slow sync count as one.
/// </summary>
internal sealed class AppendMonitor(HistorySettings settings, HistoryServices services, ILoggingAdapter log)
{
    private readonly LimitedLog warnings = new(log, services.Time);
    private int inFlight;
    private int slowInRow;
    private long slowEndedAt = long.MinValue, countedAt = long.MinValue;

    /// <summary>Counts a batch that is passed to the journal. Returns the timestamp for <see cref="End"/>.</summary>
    public long Begin(TxnBatch batch)
    {
        var metrics = services.Metrics;
        metrics.TxnsJournalled.Add(batch.Count);
        metrics.BatchSize.Record(batch.Count);
        metrics.AppendsInFlight.Record(inFlight++);
        return services.Time.GetTimestamp();
    }

    /// <summary>Records how long a row took to become durable.</summary>
    public void End(BatchAppended row, long startedAt)
    {
        inFlight--;
        var now = services.Time.GetTimestamp();
        var took = services.WithoutPauses(services.Time.GetElapsedTime(startedAt, now));
        services.Metrics.Stages.Written(row.LastZxid, took);
        if (services.Metrics.Fsync.IsWanted)
            services.Metrics.Fsync.Record(took);
        if (startedAt >= slowEndedAt)
            TrackSlowness(took, now);
        if (took < settings.SlowAppend || startedAt < countedAt)
            return;
        countedAt = now;
        services.Metrics.SlowFsyncs.Add(1);
        var ms = (long)took.TotalMilliseconds;
        warnings.Warn("slow", $"The journal took {ms} ms to write {row.Size} bytes, up to {Zxid.Text(row.LastZxid)}.");
    }

    // A disk that is always slow hurts long before a single write deserves a warning.
    private void TrackSlowness(TimeSpan took, long now)
    {
        const int Lasting = 3, Fraction = 10;
        if (took >= settings.SlowAppend / Fraction)
        {
            slowEndedAt = now;
            if (++slowInRow >= Lasting)
                services.OnSlowness(took);
        }
        else if (slowInRow > 0)
        {
            slowInRow = 0;
            services.OnSlowness(TimeSpan.Zero);
        }
    }
}
