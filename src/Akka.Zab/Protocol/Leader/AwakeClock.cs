namespace Akka.Zab.Protocol;

/// <summary>
/// Measures the time in which this process has run. After a pause (a suspended machine, a long GC, a debugger) the
/// clients' heartbeats are still unread, so the pause must not expire their sessions. The step between two readings of
/// the monotonic clock is therefore limited, and a step backwards counts as 0.
/// </summary>
/// <param name="startMs">The first reading.</param>
/// <param name="longestStepMs">The limit of one step.</param>
internal struct AwakeClock(long startMs, long longestStepMs)
{
    private long _reading = startMs;

    /// <summary>The running time in milliseconds.</summary>
    public long NowMs { get; private set; }

    /// <summary>Adds a step, and returns the running time. Call it at least once per longest step.</summary>
    public long Advance(long readingMs) => Advance(readingMs, longestStepMs);

    /// <summary>Adds a step with its own limit, for a timer whose interval changes.</summary>
    public long Advance(long readingMs, long longestMs)
    {
        NowMs += Math.Clamp(readingMs - _reading, 0, longestMs);
        _reading = readingMs;
        return NowMs;
    }
}
