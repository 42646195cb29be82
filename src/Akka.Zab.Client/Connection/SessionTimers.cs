namespace Akka.Zab.Client;

/// <summary>The timers of a session.</summary>
internal enum SessionTimer
{
    /// <summary>The session could not be reattached within its timeout.</summary>
    Expiry,

    /// <summary>The server that was asked has not answered.</summary>
    Attempt,

    /// <summary>The backoff before the next attempt has elapsed.</summary>
    Retry,

    /// <summary>A ping, or the answer to one, is due.</summary>
    Heartbeat,

    /// <summary>A client that holds a lock checks whether its server still answers.</summary>
    Stall,

    /// <summary>A read-only client looks for a server that has a leader.</summary>
    Probe,
}

/// <summary>Multiplexes the timers of a session onto one wake-up. A wake-up that is early or stale fires nothing.</summary>
/// <param name="time">The clock; its timers are not used.</param>
/// <param name="wakeAfter">Requests the wake-up.</param>
internal sealed class SessionTimers(TimeProvider time, Action<TimeSpan> wakeAfter)
{
    private readonly long?[] _due = new long?[(int)SessionTimer.Probe + 1];

    /// <summary>Starts or restarts a timer. A negative delay means never.</summary>
    public void Start(SessionTimer timer, TimeSpan delay)
    {
        _due[(int)timer] = TimerDelay.OrNever(delay) < TimeSpan.Zero
            ? null
            : time.GetTimestamp() + (long)(delay.Ticks * ((double)time.TimestampFrequency / TimeSpan.TicksPerSecond));
        RequestWakeUp();
    }

    public void Cancel(SessionTimer timer) => _due[(int)timer] = null;

    public void CancelAll() => Array.Clear(_due);

    public bool IsRunning(SessionTimer timer) => _due[(int)timer] is not null;

    /// <summary>Stops and returns a timer that is due. If there is none, requests the next wake-up and returns null.</summary>
    /// <param name="late">How long ago the timer was due.</param>
    public SessionTimer? TakeDue(out TimeSpan late)
    {
        var now = time.GetTimestamp();
        late = TimeSpan.Zero;
        for (var timer = 0; timer < _due.Length; timer++)
        {
            if (_due[timer] is not { } due || due > now) continue;
            late = time.GetElapsedTime(due, now);
            _due[timer] = null;
            return (SessionTimer)timer;
        }
        RequestWakeUp();
        return null;
    }

    private void RequestWakeUp()
    {
        var next = long.MaxValue;
        foreach (var due in _due) next = Math.Min(next, due ?? long.MaxValue);
        if (next != long.MaxValue) wakeAfter(TimerDelay.Until(next, time));
    }
}

/// <summary>Converts a deadline into the delay of a timer.</summary>
internal static class TimerDelay
{
    /// <summary>Maps a delay that is too long for a timer, such as <see cref="TimeSpan.MaxValue"/>, to an infinite one.</summary>
    public static TimeSpan OrNever(TimeSpan delay) => delay.TotalMilliseconds > int.MaxValue ? Timeout.InfiniteTimeSpan : delay;

    /// <summary>Rounds up to whole milliseconds, because a timer that fires early would be set again and again.</summary>
    public static TimeSpan Until(long timestamp, TimeProvider time)
    {
        var (left, frequency) = (Math.Max(0, timestamp - time.GetTimestamp()), time.TimestampFrequency);
        return TimeSpan.FromMilliseconds((left / frequency * 1000) + (((left % frequency * 1000) + frequency - 1) / frequency));
    }
}
