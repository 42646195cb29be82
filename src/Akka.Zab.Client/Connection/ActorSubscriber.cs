using Akka.Actor;
using Akka.Actor.Internal;

namespace Akka.Zab.Client;

/// <summary>Subscribes an actor to the events of a client, which may have no actor system of its own.</summary>
internal sealed class ActorSubscriber : UntypedActor
{
    private readonly IActorRef _subscriber;
    private readonly ClientSession _session;

    public ActorSubscriber(IActorRef subscriber, ClientSession session) =>
        (_subscriber, _session) = (subscriber, session);

    /// <summary>
    /// Sends the subscriber the current state and every later event, until it stops or the session ends.
    /// </summary>
    public static void Subscribe(IActorRef subscriber, ClientSession session)
    {
        if (!session.Hub.Subscribe(subscriber) || SystemOf(subscriber) is not { } system) return;
        try
        {
            system.SystemActorOf(
                Props.Create(() => new ActorSubscriber(subscriber, session)), $"zab-subscriber-{Guid.NewGuid():N}");
        }
        catch (InvalidOperationException)
        {
            // The subscriber's actor system is shutting down.
            session.Hub.Unsubscribe(subscriber);
        }
    }

    protected override void PreStart()
    {
        Context.Watch(_subscriber);
        _session.Ended.Task.PipeTo(Self, success: static () => PoisonPill.Instance);
    }

    protected override void PostStop() => _session.Hub.Unsubscribe(_subscriber);

    protected override void OnReceive(object message)
    {
        if (message is Terminated) Context.Stop(Self);
    }

    private static ExtendedActorSystem? SystemOf(IActorRef actor) => actor is IInternalActorRef known and not Nobody
        ? known.Provider?.Guardian?.Underlying.System as ActorSystemImpl
        : null;
}
