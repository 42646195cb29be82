using System.Diagnostics;

namespace Akka.Zab.Metrics;

/// <summary>The times at which the latest batches entered the history.</summary>
/// <param name="timing">The metric that uses the times. Nothing is recorded while it has no listener.</param>
internal sealed class BatchTimes(Timing timing)
{
    // This exceeds the number of batches in flight to a server that keeps up.
    private const int Kept = 256;

    private readonly (long LastZxid, long At)[] latest = new (long, long)[Kept];
    private int next;

    /// <summary>Records the arrival of a batch.</summary>
    public void Add(long lastZxid)
    {
        if (!timing.IsWanted) return;
        latest[next] = (lastZxid, Stopwatch.GetTimestamp());
        next = (next + 1) % Kept;
    }

    /// <summary>Returns the age of the batch that ends with this transaction; null if it is unknown.</summary>
    public TimeSpan? AgeOf(long lastZxid)
    {
        for (var back = 1; back <= Kept; back++)
        {
            var (zxid, at) = latest[(next - back + Kept) % Kept];
            if (zxid == lastZxid && at != 0) return Stopwatch.GetElapsedTime(at);
            if (zxid < lastZxid) return null;
        }
        return null;
    }
}
