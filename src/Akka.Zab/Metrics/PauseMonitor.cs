using Akka.Zab.Client;

namespace Akka.Zab.Metrics;

/// <summary>
/// Detects pauses of the whole process as gaps between the ticks of a timer that needs no thread pool. Every reading
/// counts as a tick, so the first thread that resumes knows of the pause. Thread-safe.
/// </summary>
internal sealed class PauseMonitor : IDisposable
{
    private const int Remembered = 32;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250), Shortest = 3 * Tick;

    private readonly Lock _lock = new();
    private readonly Queue<Pause> _latest = new();
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private long _readAt;
    private TimeSpan _awake, _inGc = GC.GetTotalPauseDuration();
    private bool _isDisposed;

    public PauseMonitor(TimeProvider time)
    {
        (_time, _readAt) = (time, time.GetTimestamp());
        _timer = ClientThreads.CreateTimer(time, OnTick);
        OnTick();
    }

    /// <summary>For how long the process has run since this monitor started.</summary>
    public TimeSpan Awake
    {
        get
        {
            lock (_lock)
            {
                Read();
                return _awake;
            }
        }
    }

    /// <summary>The latest pauses, oldest first.</summary>
    public Pause[] Latest()
    {
        lock (_lock)
        {
            Read();
            return [.. _latest];
        }
    }

    /// <summary>Subtracts the pauses from a period that ends now.</summary>
    public TimeSpan WithoutPauses(TimeSpan period)
    {
        if (period < Shortest) return period;
        var paused = Latest().Where(pause => _time.GetElapsedTime(pause.EndedAt) < period)
            .Sum(static pause => pause.Length.Ticks);
        return TimeSpan.FromTicks(Math.Max(0, period.Ticks - paused));
    }

    public void Dispose()
    {
        lock (_lock) _isDisposed = true;
        _timer.Dispose();
    }

    private void OnTick()
    {
        lock (_lock)
        {
            Read();
            if (!_isDisposed) _timer.Change(Tick, Timeout.InfiniteTimeSpan);
        }
    }

    private void Read()
    {
        var (now, inGc) = (_time.GetTimestamp(), GC.GetTotalPauseDuration());
        var gap = _time.GetElapsedTime(_readAt, now);
        if (gap < Shortest) _awake += gap;
        else _latest.Enqueue(new Pause(now, gap, inGc - _inGc));
        if (_latest.Count > Remembered) _latest.Dequeue();
        (_readAt, _inGc) = (now, inGc);
    }

    /// <param name="EndedAt">The timestamp of its end.</param>
    /// <param name="Length">Its length, overestimated by up to one tick.</param>
    /// <param name="InGc">The part that garbage collections took.</param>
    internal sealed record Pause(long EndedAt, TimeSpan Length, TimeSpan InGc);
}
