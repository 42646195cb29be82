using Akka.Actor;
using Akka.TestKit;

namespace Akka.Zab.Examples.Protocols;

/// <summary>
/// Runs actors on one thread in virtual time. Actors reply before the next line of a test runs, and time passes only
/// when the test advances it.
/// </summary>
public abstract class Story() : ActorTest(InVirtualTime)
{
    private const string InVirtualTime = """
        akka.loglevel = OFF
        akka.stdout-loglevel = OFF
        akka.loggers = [] # the TestKit's logger prints dead letters at any level
        akka.scheduler.implementation = "Akka.TestKit.TestScheduler, Akka.TestKit"
        akka.actor.default-dispatcher.type = "Akka.TestKit.CallingThreadDispatcherConfigurator, Akka.TestKit"
        akka.actor.internal-dispatcher.type = "Akka.TestKit.CallingThreadDispatcherConfigurator, Akka.TestKit"
        """;

    protected void Pass(TimeSpan time) => ((TestScheduler)Sys.Scheduler).Advance(time);

    /// <summary>Stops the actor. Its disk keeps what it wrote.</summary>
    protected void Crash(IActorRef actor) => Sys.Stop(actor);
}

/// <summary>Durable state, which outlives its actor.</summary>
internal sealed class Disk<T>(T content, Action<T>? written = null)
{
    private bool hasPower = true;

    public T Content { get; private set; } = content;

    /// <summary>Makes the next write fail, so that its actor restarts with the previous content.</summary>
    public void LosesPower() => hasPower = false;

    public void Write(T content)
    {
        if (!hasPower)
        {
            hasPower = true;
            throw new IOException("The power fails.");
        }

        Content = content;
        written?.Invoke(content);
    }
}

/// <summary>Helpers for probes that stand in for a party of the protocol.</summary>
internal static class Party
{
    extension(TestProbe party)
    {
        public void Says(object message, IActorRef to) => to.Tell(message, party);

        public void Hears(object message) => Assert.Equal(message, party.ReceiveOne(TimeSpan.Zero));

        public void HearsNothing() => Assert.Null(party.ReceiveOne(TimeSpan.Zero));
    }
}
