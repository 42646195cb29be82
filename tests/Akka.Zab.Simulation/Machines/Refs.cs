using Akka.Actor;

namespace Akka.Zab.Simulation.Machines;

/// <summary>
/// Stands before an actor: what is told to it is shown first to somebody who may replace it, or keep it by returning
/// null. The message goes on within the same step.
/// </summary>
internal sealed class WatchedRef(IInternalActorRef target, Func<object, object?> show) : MinimalActorRef
{
    /// <summary>Replaces the sender, so that the actor's answers can be watched too.</summary>
    public Func<IActorRef>? Sender { get; init; }

    public override ActorPath Path => target.Path;

    public override IActorRefProvider Provider => target.Provider;

    protected override void TellInternal(object message, IActorRef? sender)
    {
        if (show(message) is { } shown)
            target.Tell(shown, Sender?.Invoke() ?? sender);
    }
}
