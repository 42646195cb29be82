using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace Akka.Zab.Testing;

/// <summary>A scheduler whose clock a test can stop. Timers still fire, but a server's sessions do not age.</summary>
internal sealed class StoppableClock(Config config, ILoggingAdapter log) : SchedulerBase(config, log), IDisposable
{
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly IScheduler _timers = new HashedWheelTimerScheduler(config, log);

    /// <summary>The HOCON that selects this scheduler.</summary>
    public static string Setting =>
        $"akka.scheduler.implementation = \"{typeof(StoppableClock).AssemblyQualifiedName}\"";

    public override TimeSpan MonotonicClock
    {
        get { lock (_clock) return _clock.Elapsed; }
    }

    public override TimeSpan HighResMonotonicClock => MonotonicClock;

    protected override DateTimeOffset TimeNow => _timers.Now;

    /// <summary>Runs a part of a test in which no time passes for a server.</summary>
    public static async Task WhileStoppedAsync(ActorSystem server, Func<Task> body)
    {
        var clock = ((StoppableClock)server.Scheduler)._clock;
        lock (clock) clock.Stop();
        await body();
        lock (clock) clock.Start();
    }

    public void Dispose() => ((IDisposable)_timers).Dispose();

    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        _timers.ScheduleTellOnce(delay, receiver, message, sender, cancelable);

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender,
        ICancelable cancelable) =>
        _timers.ScheduleTellRepeatedly(initialDelay, interval, receiver, message, sender, cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) =>
        _timers.Advanced.ScheduleOnce(delay, action, cancelable);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        _timers.Advanced.ScheduleRepeatedly(initialDelay, interval, action, cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        _timers.Advanced.ScheduleOnce(delay, action, cancelable);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        _timers.Advanced.ScheduleRepeatedly(initialDelay, interval, action, cancelable);
}
