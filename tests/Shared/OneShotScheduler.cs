using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace Akka.Zab.Testing;

/// <summary>The base of the tests' schedulers. It builds every kind of timer from one that fires once.</summary>
internal abstract class OneShotScheduler(Config config, ILoggingAdapter log) : SchedulerBase(config, log)
{
    public override TimeSpan HighResMonotonicClock => MonotonicClock;

    /// <summary>Runs an action later, unless it is cancelled. Only an action that sends has a receiver.</summary>
    protected abstract void Schedule(TimeSpan delay, Action action, ICancelable? cancelable, ICanTell? receiver);

    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef? sender, ICancelable? cancelable) =>
        Schedule(delay, () => receiver.Tell(message, sender), cancelable, receiver);

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef? sender,
        ICancelable? cancelable) =>
        Repeat(initialDelay, interval, () => receiver.Tell(message, sender), cancelable, receiver);

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable? cancelable) =>
        Schedule(delay, action, cancelable, null);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable? cancelable) =>
        Schedule(delay, action.Run, cancelable, null);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable? cancelable) =>
        Repeat(initialDelay, interval, action, cancelable, null);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable? cancelable) =>
        Repeat(initialDelay, interval, action.Run, cancelable, null);

    private void Repeat(
        TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable? cancelable, ICanTell? receiver)
    {
        Schedule(initialDelay, Run, cancelable, receiver);

        void Run()
        {
            action();
            Schedule(interval, Run, cancelable, receiver);
        }
    }
}
