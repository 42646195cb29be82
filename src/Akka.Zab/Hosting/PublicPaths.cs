using Akka.Actor;

namespace Akka.Zab.Hosting;

/// <summary>
/// <c>/user/zab</c>: the well-known paths at which clients and other servers reach a member. Each child forwards messages to the
/// actor of the same name below <c>/system/zab</c>.
/// </summary>
/// <remarks>Only the first message of a conversation is forwarded; later ones go directly to the actor that replied.</remarks>
internal sealed class PublicPaths : UntypedActor
{
    /// <summary>Where Akka clients connect.</summary>
    public const string Clients = "clients";

    /// <summary>Where votes, and requests to follow, arrive.</summary>
    public const string Peer = "peer";

    /// <summary>Where health probes from other servers arrive.</summary>
    public const string HealthProbe = "standing";

    public static Props Props { get; } = Actor.Props.Create(() => new PublicPaths());

    protected override void PreStart()
    {
        foreach (var name in (string[])[Clients, Peer, HealthProbe]) Context.ActorOf(Actor.Props.Create(() => new Forwarder(name)), name);
    }

    protected override void OnReceive(object message) => Unhandled(message);

    private sealed class Forwarder(string name) : UntypedActor
    {
        private readonly ActorSelection _target = Context.ActorSelection($"/system/{ZabSupervisor.Name}/{name}");

        protected override void OnReceive(object message) => _target.Tell(message, Sender);
    }
}
