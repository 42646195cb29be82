using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace Akka.Zab.Simulation.Scripts;

/// <summary>The timers of a stage. Unlike the TestKit's scheduler it can be reset, and idle time is free.</summary>
public sealed class StageScheduler(Config config, ILoggingAdapter log) : SchedulerBase(config, log)
{
    private static readonly DateTimeOffset Beginning = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly PriorityQueue<Entry, (TimeSpan Due, long Number)> timers = new();
    private TimeSpan now;
    private long scheduled;

    private sealed record Entry(Action Action, TimeSpan? Interval, ICancelable? Cancelable);

    public override TimeSpan MonotonicClock => now;

    public override TimeSpan HighResMonotonicClock => now;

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
            if (timer.Interval is { } interval)
                Add(interval, timer);
        }

        return fired;
    }

    internal void Reset()
    {
        timers.Clear();
        now = TimeSpan.Zero;
    }

    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef? sender, ICancelable? cancelable) =>
        Add(delay, new(() => receiver.Tell(message, sender), null, cancelable));

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef? sender,
        ICancelable? cancelable) =>
        Add(initialDelay, new(() => receiver.Tell(message, sender), interval, cancelable));

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable? cancelable) =>
        Add(delay, new(action, null, cancelable));

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable? cancelable) =>
        Add(delay, new(action.Run, null, cancelable));

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable? cancelable) =>
        Add(initialDelay, new(action, interval, cancelable));

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable? cancelable) =>
        Add(initialDelay, new(action.Run, interval, cancelable));

    private void Add(TimeSpan delay, Entry timer) => timers.Enqueue(timer, (now + delay, ++scheduled));
}
