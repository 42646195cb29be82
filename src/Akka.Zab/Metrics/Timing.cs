using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Akka.Zab.Metrics;

/// <summary>
/// A duration metric, recorded in milliseconds under ZooKeeper's names and in seconds under ours. The clock is not read while the
/// metric has no listener.
/// </summary>
/// <param name="milliseconds">The instruments with ZooKeeper's names.</param>
/// <param name="seconds">Our own instrument; null for none.</param>
internal sealed class Timing(Histogram<double>[] milliseconds, Histogram<double>? seconds = null)
{
    /// <summary>True if any of the instruments has a listener.</summary>
    public bool IsWanted
    {
        get
        {
            if (seconds?.Enabled == true) return true;
            foreach (var histogram in milliseconds)
                if (histogram.Enabled) return true;
            return false;
        }
    }

    /// <summary>Returns a start timestamp for <see cref="End"/>; 0 if there is no listener.</summary>
    public long Begin() => IsWanted ? Stopwatch.GetTimestamp() : 0;

    /// <summary>Records the time since <see cref="Begin"/>.</summary>
    public void End(long began)
    {
        if (began != 0) Record(Stopwatch.GetElapsedTime(began));
    }

    /// <summary>Records a duration.</summary>
    public void Record(TimeSpan took)
    {
        seconds?.Record(took.TotalSeconds);
        foreach (var histogram in milliseconds) histogram.Record(took.TotalMilliseconds);
    }
}
