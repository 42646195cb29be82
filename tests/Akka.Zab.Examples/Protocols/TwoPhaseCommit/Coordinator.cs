using Akka.Actor;

namespace Akka.Zab.Examples.Protocols.TwoPhaseCommit;

/// <summary>Asks every participant, decides, and repeats the decision until all of them have applied it.</summary>
internal sealed class Coordinator : ReceiveActor
{
    public static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(1);

    private readonly Disk<Decision?> disk;
    private readonly Dictionary<IActorRef, int> changes;

    public Coordinator(Disk<Decision?> disk, Dictionary<IActorRef, int> changes)
    {
        (this.disk, this.changes) = (disk, changes);
        SetReceiveTimeout(ResponseTimeout);
        if (disk.Content is { } decision)
            Announce(decision);
        else
            Ask();
    }

    private void Ask()
    {
        // A coordinator that crashes before it decides finds this record when it restarts.
        disk.Write(new Decision(Commit: false));

        var silent = changes.Keys.ToHashSet();
        foreach (var (participant, change) in changes)
            participant.Tell(new Prepare(change));

        Receive<Yes>(_ =>
        {
            silent.Remove(Sender);
            if (silent.Count == 0)
                Decide(new Decision(Commit: true));
        });
        Receive<No>(_ => Decide(new Decision(Commit: false)));
        Receive<ReceiveTimeout>(_ => Decide(new Decision(Commit: false)));
    }

    private void Decide(Decision decision)
    {
        disk.Write(decision);
        Become(() => Announce(decision));
    }

    private void Announce(Decision decision)
    {
        var silent = changes.Keys.ToHashSet();
        TellTheSilent();

        Receive<Done>(_ => silent.Remove(Sender));
        Receive<ReceiveTimeout>(_ => TellTheSilent());

        void TellTheSilent()
        {
            foreach (var participant in silent)
                participant.Tell(decision);
        }
    }
}
