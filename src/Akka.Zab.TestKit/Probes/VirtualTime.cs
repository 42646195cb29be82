using Akka.Actor;
using Akka.TestKit;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.TestKit.Probes;

/// <summary>Advances a fake clock together with the <see cref="TestScheduler"/> that fires the timers of actors.</summary>
internal sealed class VirtualTime(ActorSystem system)
{
    /// <summary>The clock for the code under test. Advancing only this one fires no actor timer, as in a suspended process.</summary>
    public FakeTimeProvider Clock { get; } = new(system.Scheduler.Now);

    public void Advance(TimeSpan by)
    {
        Clock.Advance(by);
        ((TestScheduler)system.Scheduler).Advance(by);
    }
}
