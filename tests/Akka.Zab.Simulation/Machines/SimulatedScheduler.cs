using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Zab.Testing;

namespace Akka.Zab.Simulation.Machines;

/// <summary>The scheduler of a <see cref="Machine"/>: in the virtual time of its world.</summary>
internal sealed class SimulatedScheduler(Config config, ILoggingAdapter log) : OneShotScheduler(config, log)
{
    /// <summary>Where this is the scheduler.</summary>
    internal Machine Machine { get; } = Machine.BeingMade!;

    public override TimeSpan MonotonicClock => Machine.Monotonic;

    protected override DateTimeOffset TimeNow => Machine.WallClock;

    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef? sender, ICancelable? cancelable)
    {
        if (Machine.Altered(message) is { } altered)
            base.InternalScheduleTellOnce(delay, receiver, altered, sender, cancelable);
    }

    protected override void Schedule(TimeSpan delay, Action action, ICancelable? cancelable, ICanTell? receiver) =>
        Machine.Schedule(delay, action, cancelable);
}
