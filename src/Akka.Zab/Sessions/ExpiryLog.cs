using Akka.Event;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Sessions;

/// <summary>Logs expiries, and keeps the latest for the console. Thread-safe.</summary>
internal sealed class ExpiryLog(ILoggingAdapter log, TimeProvider time)
{
    public const int MaxKept = 1000;

    private readonly LimitedLog _lines = LimitedLog.ForClientEvents(log, time);
    private readonly Queue<Expiry> _latest = new();
    private long _omitted;
    private long _omittedSince;

    /// <summary>Returns the latest expiries, newest first.</summary>
    public Expiry[] Latest()
    {
        lock (_latest) return [.. _latest.Reverse()];
    }

    public void Add(Expiry expiry, bool isLogged)
    {
        lock (_latest)
        {
            if (_latest.Count == MaxKept) _latest.Dequeue();
            _latest.Enqueue(expiry);
            if (!isLogged) return;
            // Separate limits keep a crowd of idle clients, or of another server's, from hiding a lock holder.
            var kind = expiry.Session.Server == 0 ? "elsewhere" : expiry.Held.Count > 0 ? "owner" : "idle";
            if (_lines.TryTake(kind, out _))
            {
                log.Info("{0}", expiry.ToLogLine());
                return;
            }
            if (_omitted++ == 0) _omittedSince = time.GetTimestamp();
            if (log.IsDebugEnabled) log.Debug("{0}", expiry.ToLogLine());
        }
    }

    /// <summary>Logs the number of omitted lines, which no later expiry may come to report.</summary>
    public void Summarize()
    {
        lock (_latest)
        {
            if (_omitted == 0 || time.GetElapsedTime(_omittedSince) < LimitedLog.EventInterval) return;
            log.Info("{0} more sessions have expired. The console's Sessions page lists the latest.", _omitted);
            _omitted = 0;
        }
    }
}
