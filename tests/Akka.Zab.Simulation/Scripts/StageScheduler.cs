using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Zab.Testing;

namespace Akka.Zab.Simulation.Scripts;

/// <summary>The timers of a stage. Unlike the TestKit's scheduler it can be reset, and idle time is free.</summary>
internal sealed class StageScheduler(Config config, ILoggingAdapter log) : OneShotScheduler(config, log)
{
    private static readonly DateTimeOffset Beginning = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly PriorityQueue<Entry, (TimeSpan Due, long Number)> timers = new();
    private TimeSpan now;
    private long scheduled;

    private sealed record Entry(Action Action, ICancelable? Cancelable);

    public override TimeSpan MonotonicClock => now;

    protected override DateTimeOffset TimeNow => Beginning + now;

    /// <summary>Fires the timers that become due, but none that those start; true if any fired.</summary>
    internal bool Advance(TimeSpan by)
    {
        now += by;
        var (last, fired) = (scheduled, false);
        while (timers.TryPeek(out var timer, out var at) && at.Due <= now && at.Number <= last)
        {
            timers.Dequeue();
            if (timer.Cancelable is { IsCancellationRequested: true })
                continue;
            fired = true;
            timer.Action();
        }

        return fired;
    }

    internal void Reset()
    {
        timers.Clear();
        now = TimeSpan.Zero;
    }

    protected override void Schedule(TimeSpan delay, Action action, ICancelable? cancelable, ICanTell? receiver) =>
        timers.Enqueue(new Entry(action, cancelable), (now + delay, ++scheduled));
}
