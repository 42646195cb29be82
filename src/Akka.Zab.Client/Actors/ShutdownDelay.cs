using Akka.Actor;

namespace Akka.Zab.Client.Actors;

/// <summary>
/// A user actor that delays the end of its actor system until the locks of the other user actors are released. Afterwards the
/// connection and an embedded member stop, and a lock would be held until its session expires.
/// </summary>
/// <param name="front">The client actor.</param>
internal sealed class ShutdownDelay(IActorRef front) : UntypedActor
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(3);

    private bool _hasFrontStopped;

    protected override void PreStart() => Context.Watch(front);

    protected override void PostStop()
    {
        if (!_hasFrontStopped) Task.WaitAny([front.Ask<Done>(new AwaitReleases(), Limit)], Limit);
    }

    protected override void OnReceive(object message)
    {
        if (message is not Terminated) return;
        _hasFrontStopped = true;
        Context.Stop(Self);
    }

    /// <summary>Answered by <see cref="Done"/> when no user actor has a claim any more.</summary>
    internal sealed record AwaitReleases : INoSerializationVerificationNeeded;
}
