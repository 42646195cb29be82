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

    public PeerStatus? Ask() => IsUp ? stage.Ask<PeerStatus>(PeerRef, Status) : null;

    protected override Member AsVoter => StageOptions.Describe(Id, MemberRole.Participant);

    protected override Props CreateHistory(IActorRef replica, JournalStores stores) =>
        stage.History(Id, replica, stores);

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
