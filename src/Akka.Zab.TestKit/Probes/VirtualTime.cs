using Akka.Actor;
using Akka.TestKit;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.TestKit.Probes;

/// <summary>Advances a fake clock together with the <see cref="TestScheduler"/> that fires the timers of actors.</summary>
internal sealed class VirtualTime(ActorSystem system)
{
    /// <summary>The clock for the code under test. Advancing only this one fires no actor timer, as in a suspended process.</summary>
    public FakeTimeProvider Clock { get; } = new UptimeClock(system.Scheduler.Now);

    public void Advance(TimeSpan by)
    {
        Clock.Advance(by);
        ((TestScheduler)system.Scheduler).Advance(by);
    }

    // GetElapsedTime converts through double, which would round the 18 digits of a date to the wrong millisecond.
    private sealed class UptimeClock(DateTimeOffset start) : FakeTimeProvider(start)
    {
        public override long GetTimestamp() => base.GetTimestamp() - Start.UtcTicks + TimeSpan.TicksPerDay;
    }
}
