using Akka.Actor;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Simulation.Clients;
using Akka.Zab.Simulation.Machines;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Worlds;

/// <summary>Sits between the sessions of one server process and its peer and replica.</summary>
internal sealed class SessionTaps(World world, Server server)
{
    private readonly int life = server.Life;
    private readonly Dictionary<int, long> lastSubmitted = [];
    private readonly Queue<SubmitWrites> delayed = new();
    private IActorRef? peer;
    private bool isDelaying;
    private bool isServing;

    /// <summary>The peer as the sessions know it.</summary>
    public IActorRef Peer => peer ??= new WatchedRef((IInternalActorRef)server.PeerRef, ToPeer);

    /// <summary>What the peer said when it last started to serve.</summary>
    public ServingChanged? LastServed { get; private set; }

    /// <summary>True if the replica's tree was replaced since the server last served.</summary>
    public bool HasNewTree { get; private set; }

    /// <summary>The zxid of the tree from which the replica last started.</summary>
    public long SnapshotZxid { get; private set; }

    /// <summary>Keeps the sessions' writes from the peer for some microseconds, as a descheduled thread does.</summary>
    public bool DelayWrites(long microseconds)
    {
        if (isDelaying)
            return false;
        isDelaying = true;
        world.After(microseconds, () =>
        {
            isDelaying = false;
            while (server.Life == life && server.IsUp && delayed.TryDequeue(out var writes))
                Peer.Tell(writes, ActorRefs.NoSender);
        });
        return true;
    }

    /// <summary>Sees what the peer or a session tells the replica, and taps each connection that is attached.</summary>
    public object? ToReplica(object message)
    {
        switch (message)
        {
            case AttachSession attach:
                var session = (IInternalActorRef)attach.Session;
                return attach with { Session = new WatchedRef(session, told => new Tapped(attach, told)) };
            case ResetReplica reset:
                (HasNewTree, SnapshotZxid) = (true, reset.Tree.LastZxid);
                break;
            case ServingChanged { Serving: true } start:
                (LastServed, isServing) = (start, true);
                break;
            case ServingChanged when isServing:
                (HasNewTree, isServing) = (false, false);
                break;
        }

        return world.AlterLocal(server, message);
    }

    private object? ToPeer(object message)
    {
        if (message is not SubmitWrites { Writes: [{ RequestId: var first }, ..] } writes)
            return message;
        if (isDelaying)
        {
            delayed.Enqueue(writes);
            return null;
        }

        var connection = RequestIds.ConnectionOf(first);
        if (server.Serves && writes.Period != server.Serving!.Period)
            world.Coverage.Hit(HoldGoals.WriteOfEarlierPeriod);
        else if (lastSubmitted.TryGetValue(connection, out var last) && first <= last)
            world.Coverage.Hit(HoldGoals.WriteResent);
        lastSubmitted[connection] = writes.Writes[^1].RequestId;
        return world.AlterLocal(server, writes);
    }
}
