using Akka.Actor;
using Akka.TestKit;

namespace Akka.Zab.Client.Tests.Singletons;

/// <summary>An actor system whose timers fire only when the test says.</summary>
public abstract class SingletonActorTest() : ActorTest("""
    akka.loglevel = WARNING
    akka.scheduler.implementation = "Akka.TestKit.TestScheduler, Akka.TestKit"
    """)
{
    protected void Advance(TimeSpan time) => ((TestScheduler)Sys.Scheduler).Advance(time);

    /// <summary>Returns when the actor has handled its earlier messages.</summary>
    protected void Settle(IActorRef actor)
    {
        var asker = CreateTestProbe();
        actor.Tell(new Identify(null), asker);
        asker.ExpectMsg<ActorIdentity>();
    }

    /// <summary>Passes all messages to a probe.</summary>
    protected sealed class Relay(IActorRef probe) : UntypedActor
    {
        public static Props To(IActorRef probe) => Props.Create(() => new Relay(probe));

        protected override void OnReceive(object message) => probe.Forward(message);
    }
}
