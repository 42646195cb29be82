using Akka.Actor;
using Akka.Zab.Protocol;

namespace Akka.Zab.TestKit;

/// <summary>
/// Carries messages between the servers in memory. It reports a cut link to both ends at once, as a connection reset does, so
/// no timeout has to run out.
/// </summary>
internal sealed class PeerNetwork(int size)
{
    private readonly Lock _lock = new();
    private readonly SortedDictionary<int, IActorRef> _peers = [];
    private readonly int[] _sides = new int[size + 1];
    private int _partitions;

    /// <summary>The ids of the servers that are up.</summary>
    public int[] Attached
    {
        get
        {
            lock (_lock) return [.. _peers.Keys];
        }
    }

    /// <summary>The servers that are up, connected and a majority; empty if there are none.</summary>
    public int[] Majority => Groups.FirstOrDefault(group => group.Length > size / 2) ?? [];

    private int[][] Groups
    {
        get
        {
            lock (_lock) return [.. _peers.Keys.GroupBy(id => _sides[id], (_, ids) => ids.ToArray())];
        }
    }

    public IPeerDirectory DirectoryOf(int id) => new PeersOf(this, id);

    public IActorRef? PeerOf(int id)
    {
        lock (_lock) return _peers.GetValueOrDefault(id);
    }

    public void Attach((int Id, IActorRef Peer)[] servers) => Change(() =>
    {
        foreach (var (id, peer) in servers) _peers[id] = peer;
    });

    public void Detach(int id) => Change(() => _peers.Remove(id));

    /// <summary>Moves servers to a new side, where they reach only each other.</summary>
    public void Partition(int[] ids) => Change(() =>
    {
        _partitions++;
        foreach (var id in ids) _sides[id] = _partitions;
    });

    public void Heal() => Change(() => Array.Clear(_sides));

    public override string ToString() => Groups is { Length: > 0 } groups
        ? $"the running servers are {string.Join(" and ", groups.Select(group => $"[{string.Join(", ", group)}]"))}"
        : "no server is running";

    private bool Connects(int from, int to) => _peers.ContainsKey(from) && _peers.ContainsKey(to) && _sides[from] == _sides[to];

    private void Change(Action change)
    {
        lock (_lock)
        {
            change();
            foreach (var (id, peer) in _peers)
            {
                for (var other = 1; other <= size; other++)
                    if (!Connects(id, other)) peer.Tell(new ServerUnreachable(other), ActorRefs.NoSender);
            }
        }
    }

    // The lock keeps a message from arriving after the report that its link is cut.
    private void Send(int from, int to, IActorRef? target, object message, IActorRef? sender)
    {
        lock (_lock)
        {
            if (Connects(from, to))
                (target ?? _peers[to]).Tell(message, sender is IInternalActorRef actor ? new ReturnPath(this, to, from, actor) : sender);
            else
                _peers.GetValueOrDefault(from)?.Tell(new ServerUnreachable(to), ActorRefs.NoSender);
        }
    }

    private sealed class PeersOf(PeerNetwork network, int self) : IPeerDirectory
    {
        public ICanTell Peer(int server) => new Route(network, self, server);
    }

    private sealed class Route(PeerNetwork network, int from, int to) : ICanTell
    {
        public void Tell(object message, IActorRef sender) => network.Send(from, to, null, message, sender);
    }

    /// <summary>Stands for the sender of a message, so that replies cross the network too.</summary>
    private sealed class ReturnPath(PeerNetwork network, int from, int to, IInternalActorRef target) : MinimalActorRef
    {
        public override ActorPath Path => target.Path;

        public override IActorRefProvider Provider => target.Provider;

        protected override void TellInternal(object message, IActorRef sender) => network.Send(from, to, target, message, sender);
    }
}
