using Akka.Actor;

namespace Akka.Zab.Examples.Protocols.ThreePhaseCommit;

/// <summary>Starts each phase only when all participants have finished the previous one.</summary>
internal sealed class Coordinator(Dictionary<IActorRef, int> changes) : ReceiveActor, IWithTimers
{
    /// <summary>Shorter than a participant's timeout, so that none aborts while votes are still collected.</summary>
    public static readonly TimeSpan ResponseTimeout = Participant.ResponseTimeout / 2;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        foreach (var (participant, change) in changes)
            participant.Tell(new CanCommit(change));
        Become(() => Collect<Yes>(then: PreCommit, inSilence: () => End(new Abort())));
    }

    /// <summary>The transaction can no longer abort. A silent participant is assumed to have crashed.</summary>
    private void PreCommit()
    {
        Tell(new PreCommit());
        Become(() => Collect<Ready>(then: () => End(new DoCommit()), inSilence: () => End(new DoCommit())));
    }

    private void Collect<TAnswer>(Action then, Action inSilence)
    {
        var silent = changes.Keys.ToHashSet();
        Timers.StartSingleTimer("timeout", new Silence(), ResponseTimeout);

        Receive<TAnswer>(_ =>
        {
            silent.Remove(Sender);
            if (silent.Count == 0)
                then();
        });
        Receive<No>(_ => End(new Abort()));
        Receive<Silence>(_ => inSilence());
    }

    private void End(object decision)
    {
        Tell(decision);
        Context.Stop(Self);
    }

    private void Tell(object message)
    {
        foreach (var participant in changes.Keys)
            participant.Tell(message);
    }
}
