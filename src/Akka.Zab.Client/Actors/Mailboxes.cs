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
        ? Marker.SendTo(local)
        : Task.CompletedTask;

    /// <summary>Receives the answer. An <c>Ask</c> would also register a temporary actor, which is slow.</summary>
    private sealed class Marker(IActorRefProvider provider) : MinimalActorRef
    {
        private readonly TaskCompletionSource _answered = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override IActorRefProvider Provider => provider;

        public override ActorPath Path => field ??= provider.TempPath();

        public static Task SendTo(IInternalActorRef actor)
        {
            var marker = new Marker(actor.Provider);
            actor.Tell(new Identify(null), marker);
            return marker._answered.Task;
        }

        protected override void TellInternal(object message, IActorRef sender) => _answered.TrySetResult();
    }
}
