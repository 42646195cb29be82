using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Remoting;

namespace Akka.Zab.Hosting;

/// <summary>
/// <c>/user/zab</c>: the well-known paths at which clients and other servers reach a member. Each child forwards messages to the
/// actor of the same name below <c>/system/zab</c>.
/// </summary>
/// <remarks>
/// Only the first message of a conversation is forwarded; later ones go directly to the actor that replied. A request that no actor
/// of the member handles is answered here, with a failure that says where to send it.
/// </remarks>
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
        Context.System.EventStream.Subscribe(Self, typeof(DeadLetter));
        Context.System.EventStream.Subscribe(Self, typeof(UnhandledMessage));
        foreach (var name in (string[])[Clients, Peer, HealthProbe]) Context.ActorOf(Actor.Props.Create(() => new Forwarder(name)), name);
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Request or Connect or ClientRequests:
                Redirect(Sender);
                break;
            case AllDeadLetters { Message: Request } letter when IsMembers(letter.Recipient):
                Redirect(letter.Sender);
                break;
            case AllDeadLetters:
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private static bool IsMembers(IActorRef? actor) =>
        actor is IActorRefScope { IsLocal: true } && MisdirectedRequests.IsMemberPath(actor.Path.Elements);

    private void Redirect(IActorRef? sender)
    {
        if (sender.IsNobody() || sender is DeadLetterActorRef) return;
        // A remote sender's address may be forged, so a guarded transport answers on the connection instead.
        if (sender is IActorRefScope { IsLocal: false } && GuardedTransport.GuardOf(Context.System) is not null) return;
        sender!.Tell(new Status.Failure(new InvalidOperationException(MisdirectedRequests.Advice)), Self);
    }

    private sealed class Forwarder(string name) : UntypedActor
    {
        private readonly ActorSelection _target = Context.ActorSelection($"/system/{ZabSupervisor.Name}/{name}");

        protected override void OnReceive(object message)
        {
            if (message is Request) Context.Parent.Forward(message);
            else _target.Tell(message, Sender);
        }
    }
}
