namespace Akka.Zab.Sessions;

/// <summary>Limits log entries that clients can cause at will, and counts the ones that it drops. Thread-safe.</summary>
internal sealed class LogBudget(TimeProvider time)
{
    public const int EntriesPerPeriod = 20;

    public static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private long _since = time.GetTimestamp();
    private long _suppressed;
    private int _used;

    /// <summary>True if an entry may be written now.</summary>
    /// <param name="suppressed">The number of entries that were dropped since the last one.</param>
    public bool TryTake(out long suppressed)
    {
        lock (_lock)
        {
            if (time.GetElapsedTime(_since) >= Period) (_since, _used) = (time.GetTimestamp(), 0);
            suppressed = _suppressed;
            if (_used == EntriesPerPeriod)
            {
                _suppressed++;
                return false;
            }
            _used++;
            _suppressed = 0;
            return true;
        }
    }
}
