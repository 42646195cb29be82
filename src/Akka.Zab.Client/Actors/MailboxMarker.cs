using Akka.Actor;
using Akka.Dispatch.MessageQueues;
using Akka.Routing;
using Akka.Zab.Client.Dispatch;

namespace Akka.Zab.Client.Actors;

/// <summary>
/// Observes a local actor's progress without its help. Akka.NET answers an <see cref="Identify"/> in mailbox order, and
/// hides it from the actor. An <c>Ask</c> would also register a temporary actor, which is slow.
/// </summary>
/// <param name="actor">The observed actor.</param>
/// <param name="reached">Called once for each <see cref="Send"/>, usually on the actor's thread.</param>
internal sealed class MailboxMarker(IActorRef actor, Action reached) : MinimalActorRef
{
    private static readonly Identify Marker = new(null);

    public override IActorRefProvider Provider => ((IInternalActorRef)actor).Provider;

    public override ActorPath Path => field ??= Provider.TempPath();

    /// <summary>Reports when the actor has handled its queued messages; at once if their order is unknown.</summary>
    public void Send()
    {
        var isOrdered = actor is ActorRefWithCell local
            && Outbox.CellOf(local) is ActorCell { Props.RouterConfig: NoRouter } cell
            && GatedQueue.OwnQueueOf(cell) is UnboundedMessageQueue or UnboundedDequeMessageQueue;
        if (isOrdered) actor.Tell(Marker, this);
        else reached();
    }

    protected override void TellInternal(object message, IActorRef sender) => reached();
}
