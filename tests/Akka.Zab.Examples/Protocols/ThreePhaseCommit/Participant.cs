using Akka.Actor;

namespace Akka.Zab.Examples.Protocols.ThreePhaseCommit;

/// <summary>An account that takes part in a transfer, and decides by itself after a timeout.</summary>
internal sealed class Participant : ReceiveActor, IWithTimers, IWithUnboundedStash
{
    public static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(2);

    private readonly IActorRef[] others;

    public Participant(int balance, params IActorRef[] others)
    {
        this.others = others;
        Serve(balance);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public IStash Stash { get; set; } = null!;

    private void Serve(int balance)
    {
        Receive<GetBalance>(_ => Sender.Tell(balance));
        Receive<CanCommit>(can => balance + can.Change < 0, _ => Sender.Tell(new No()));
        Receive<CanCommit>(can =>
        {
            Sender.Tell(new Yes());
            Become(() => Voted(undo: balance, redo: balance + can.Change));
        });
    }

    /// <summary>The participant does not know the other votes, so it aborts on a timeout.</summary>
    private void Voted(int undo, int redo)
    {
        Timers.StartSingleTimer("timeout", new Silence(), ResponseTimeout);
        Receive<PreCommit>(preCommit =>
        {
            Sender.Tell(new Ready());
            foreach (var other in others)
                other.Forward(preCommit);
            Become(() => Prepared(redo));
        });
        Receive<Abort>(_ => End(undo));
        Receive<Silence>(_ => End(undo));
        Receive<GetBalance>(_ => Stash.Stash());
    }

    /// <summary>The participant knows that all voted yes, so it commits on a timeout.</summary>
    private void Prepared(int redo)
    {
        Timers.StartSingleTimer("timeout", new Silence(), ResponseTimeout);
        Receive<DoCommit>(_ => End(redo));
        Receive<Silence>(_ => End(redo));
        Receive<GetBalance>(_ => Stash.Stash());
    }

    private void End(int balance)
    {
        Timers.CancelAll();
        Become(() => Serve(balance));
        Stash.UnstashAll();
    }
}
