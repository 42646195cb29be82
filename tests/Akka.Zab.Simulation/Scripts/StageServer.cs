using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Simulation.Disks;
using Akka.Zab.Simulation.Machines;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Scripts;

/// <summary>One server of a <see cref="Stage"/>: its actors while it is up.</summary>
internal sealed class StageServer(Stage stage, int id) : SimulatedServer(id, stage.Safety)
{
    private static readonly object Status = new GetPeerStatus();

    private IActorRef host = ActorRefs.Nobody;
    private (Action RollBack, long Last, int Epoch)? copy;

    public override StoredData Stored { get; } = new(stage.System.Actors);

    public StageDisk Disk => field ??= new StageDisk(Stored, text => stage.Note($"{Id} journals {text}"));

    /// <summary>What its peer says of itself, as of the last step.</summary>
    public PeerStatus? Seen { get; set; }

    /// <summary>The committed tree; as it was last, if the server is down.</summary>
    public ZnodeTree Tree { get; set; } = ZnodeTree.Empty;

    /// <summary>True if it has sent, stored, committed or answered something since its last crash point.</summary>
    public bool HasActed { get; set; }

    public bool Serves => IsUp && Seen is { Serving: true };

    public override bool Leads => Serves && Seen!.Role == ServerRole.Leading;

    public void Start(bool isAlone = false)
    {
        Seen = null;
        host = stage.System.Start(BeginLife(isAlone));
    }

    /// <summary>The process is gone between two steps: it says nothing any more.</summary>
    public void Crash()
    {
        EndLife();
        StageSystem.Stop(host);
        Disk.Crash();
        Seen = null;
    }

    /// <summary>The process ends in good order.</summary>
    public void Stop()
    {
        StageSystem.Stop(host);
        Crash();
    }

    /// <summary>Takes a snapshot of the data disk.</summary>
    public void CopyDisk() => copy = (Stored.Checkpoint(), Stored.History.Last, Stored.History.AcceptedEpoch);

    /// <summary>Reverts the data disk. Without later writes in the backups, that would need <c>zab rejoin</c>.</summary>
    public void RevertDisk()
    {
        if (IsUp || copy is not var (rollBack, last, epoch) || Stored.BackedUp <= last
            || Zxid.Epoch(Stored.BackedUp) < epoch)
        {
            throw new ImpossibleStepException($"{Id} is up, or has no copy that its backups are ahead of");
        }

        rollBack();
        copy = null;
    }

    public PeerStatus? Ask() => IsUp ? stage.Ask<PeerStatus>(PeerRef, Status) : null;

    protected override Member AsVoter => StageOptions.Describe(Id, MemberRole.Participant);

    protected override bool HasBackups => stage.HasBackups;

    protected override Props CreateHistory(IActorRef replica, JournalStores stores) =>
        stage.History(Id, replica, stores with { CanCatchUp = !IsAlone && !LacksJoin && stage.Servers.Length > 1 });

    protected override Props CreateSessions(IActorRef replica) => stage.Sessions(Id, replica);

    protected override PeerContext CreateContext(IActorRef history, IActorRef replica, IActorRef sessions) =>
        stage.Context(this, history, replica, sessions);

    protected override void Failed(string reason) => stage.Failed(this, reason);

    protected override object ShowToReplica(object message)
    {
        switch (message)
        {
            case CommitBatches commit:
                stage.Committed(this, commit.Batches);
                break;
            case ResetReplica reset:
                stage.Reset(this, reset.Tree);
                break;
            case ServingChanged changed:
                stage.Serving(this, changed);
                break;
        }

        return message;
    }
}
