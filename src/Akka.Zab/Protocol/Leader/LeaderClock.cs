using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>The wall clock that dates a leader's transactions. It finds its steps by the monotonic clock.</summary>
/// <param name="monotonic">Reads the monotonic clock.</param>
/// <param name="wallClock">Reads the wall clock, in Unix milliseconds.</param>
internal sealed class LeaderClock(Func<TimeSpan> monotonic, Func<long> wallClock)
{
    private long? offset;

    /// <summary>Returns the time, and the step since the last call if the transaction log needs to record it.</summary>
    /// <param name="hasDatedWrites">True if this leader has made a transaction.</param>
    public (long Time, ClockMark? Step) Read(bool hasDatedWrites)
    {
        var (before, time, after) = (monotonic(), wallClock(), monotonic());
        // A pause between the readings would look like a step.
        if ((after - before).TotalMilliseconds > ClockMark.Jitter / 4)
            return (time, null);
        var current = time - (long)after.TotalMilliseconds;
        var size = current - (offset ?? current);
        offset = current;
        // A clock that was ahead and has dated nothing must not make the times until its last reading ambiguous.
        var matters = size > ClockMark.Jitter || (size < -ClockMark.Jitter && hasDatedWrites);
        return (time, matters ? new ClockMark(time - size, time) : null);
    }
}
