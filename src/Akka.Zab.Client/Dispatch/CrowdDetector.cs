namespace Akka.Zab.Client.Dispatch;

/// <summary>Detects that many connections have expensive work at about the same time. Thread-safe.</summary>
internal sealed class CrowdDetector(TimeProvider time)
{
    /// <summary>Connections are a crowd if their first steps within one period have more bytes than this.</summary>
    private const int MaxBytes = 1 << 20;

    private const int PeriodsPerSecond = 10;

    private readonly Lock _lock = new();
    private long _period;
    private long _demand;
    private bool _wasCrowded;

    /// <summary>Counts a connection's step. Returns true if this period or the previous one has a crowd.</summary>
    /// <param name="bytes">The size of the step.</param>
    /// <param name="lastPeriod">The period in which the connection was last counted; 0 at first.</param>
    public bool IsCrowdedWith(long bytes, ref long lastPeriod)
    {
        lock (_lock)
        {
            var period = 1 + (time.GetTimestamp() / (time.TimestampFrequency / PeriodsPerSecond));
            if (period != _period)
            {
                _wasCrowded = period == _period + 1 && _demand > MaxBytes;
                (_period, _demand) = (period, 0);
            }
            if (lastPeriod != period) _demand += bytes;
            lastPeriod = period;
            return _demand > MaxBytes || _wasCrowded;
        }
    }
}
