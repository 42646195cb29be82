using Akka.Actor;
using Akka.Dispatch.MessageQueues;
using Akka.Routing;

namespace Akka.Zab.Client.Actors;

/// <summary>Observes an actor's progress without its help.</summary>
internal static class Mailboxes
{
    /// <summary>Completes when an actor has had its queued messages; at once if their order is unknown.</summary>
    /// <remarks>Akka.NET answers an <see cref="Identify"/> in mailbox order, and hides it from the actor.</remarks>
    public static Task Mark(IActorRef actor) => actor is ActorRefWithCell local && Outbox.CellOf(local) is ActorCell
    {
        Mailbox.MessageQueue: UnboundedMessageQueue or UnboundedDequeMessageQueue, Props.RouterConfig: NoRouter,
    }
        ? actor.Ask(new Identify(null), Timeout.InfiniteTimeSpan)
        : Task.CompletedTask;
}
