using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;

namespace Akka.Zab.Testing;

/// <summary>A scheduler whose clock a test can stop. Timers still fire, but a server's sessions do not age.</summary>
internal sealed class StoppableClock(Config config, ILoggingAdapter log) : OneShotScheduler(config, log), IDisposable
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

    protected override void Schedule(TimeSpan delay, Action action, ICancelable? cancelable, ICanTell? receiver) =>
        _timers.Advanced.ScheduleOnce(delay, action, cancelable);
}
