using System.Reflection;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Hosting;

namespace Akka.Zab.Extensions.Tests.Clusters;

public class LeaseGuardRegistrationTests
{
    [Fact]
    public void Registering_the_guard_does_not_fail_an_actor_that_is_starting()
    {
        var (resolver, guard) = (new ActorProducerPipelineResolver(static () => NoLogger.Instance), new LeaseGuard());
        resolver.Register(new Interruption(() => guard.AddTo(resolver)));
        // Akka.NET calls this at the start of each actor.
        var resolve = resolver.GetType().GetMethod("ResolvePipeline", BindingFlags.Instance | BindingFlags.NonPublic)!;

        resolve.Invoke(resolver, [typeof(ReceiveActor)]);

        Assert.True(resolver.IsRegistered(guard));
    }

    /// <summary>Runs an action while the resolver enumerates its plug-ins, as another thread may.</summary>
    private sealed class Interruption(Action action) : ActorProducerPluginBase
    {
        public override bool CanBeAppliedTo(Type actorType)
        {
            action();
            return false;
        }
    }
}
