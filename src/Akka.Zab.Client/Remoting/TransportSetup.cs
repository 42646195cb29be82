using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;

namespace Akka.Zab.Client.Remoting;

/// <summary>Completes the transport's section with settings that are known only when the actor system starts.</summary>
internal sealed class TransportSetup(Func<ActorSystem, Config, Config> complete) : Setup
{
    public static Config Apply(ActorSystem system, Config section) =>
        system.Settings.Setup.Get<TransportSetup>() is { HasValue: true } setup
            ? setup.Value.Complete(system, section)
            : section;

    private Config Complete(ActorSystem system, Config section) => complete(system, section);
}
