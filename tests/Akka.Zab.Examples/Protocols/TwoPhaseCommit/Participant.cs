using Akka.Actor;

namespace Akka.Zab.Examples.Protocols.TwoPhaseCommit;

/// <summary>The durable state of an account.</summary>
internal abstract record Account;

/// <summary>No transfer is in progress.</summary>
internal sealed record Settled(int Balance) : Account;

/// <summary>The account has voted yes. Its balance is either of these, and only the coordinator knows which.</summary>
internal sealed record InDoubt(int Undo, int Redo) : Account;

/// <summary>An account that takes part in a transfer.</summary>
internal sealed class Participant : ReceiveActor, IWithUnboundedStash
{
    private readonly Disk<Account> disk;

    public Participant(Disk<Account> disk)
    {
        this.disk = disk;
        Continue();
    }

    public IStash Stash { get; set; } = null!;

    /// <summary>Selects the behaviour from the durable state, so that it also works after a crash.</summary>
    private void Continue()
    {
        if (disk.Content is InDoubt vote)
            Await(vote);
        else
            Serve(((Settled)disk.Content).Balance);
    }

    private void Serve(int balance)
    {
        Receive<GetBalance>(_ => Sender.Tell(balance));
        Receive<Prepare>(prepare => balance + prepare.Change < 0, _ => Sender.Tell(new No()));
        Receive<Prepare>(prepare =>
        {
            disk.Write(new InDoubt(Undo: balance, Redo: balance + prepare.Change));
            Sender.Tell(new Yes());
            Become(Continue);
        });
        Receive<Decision>(_ => Sender.Tell(new Done()));
    }

    private void Await(InDoubt vote)
    {
        Receive<Decision>(decision =>
        {
            disk.Write(new Settled(decision.Commit ? vote.Redo : vote.Undo));
            Sender.Tell(new Done());
            Become(Continue);
            Stash.UnstashAll();
        });

        Receive<GetBalance>(_ => Stash.Stash()); // the customer has to wait, too
    }
}
