using Akka.Actor;

namespace Akka.Zab.TestKit;

/// <summary>The Akka.Remote network between the actor systems of an ensemble's hosts. Thread-safe.</summary>
internal sealed class NodeNetwork
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, ActorSystem> _nodes = [];
    private readonly HashSet<ActorSystem> _isolated = [];
    private readonly HashSet<ActorSystem> _crashed = [];
    private readonly HashSet<ActorSystem> _dead = [];
    private readonly List<Split> _splits = [];

    // Akka.Remote compares connections by their addresses, which a later one may share.
    private readonly Dictionary<FaultableConnection, (ActorSystem From, Address To)> _connections =
        new(ReferenceEqualityComparer.Instance);

    /// <summary>True while a node is isolated, or the nodes are split.</summary>
    public bool IsPartitioned
    {
        get
        {
            lock (_lock) return _isolated.Count + _splits.Count > 0;
        }
    }

    /// <summary>Adds a node, in place of an earlier one at its address.</summary>
    public void Add(ActorSystem node, Address address)
    {
        lock (_lock) _nodes[KeyOf(address)] = node;
    }

    /// <summary>Adds a connection that a node has dialled, and closes it if a fault is in its way.</summary>
    public void Add(FaultableConnection connection, ActorSystem from, Address to)
    {
        lock (_lock) _connections[connection] = (from, to);
        if (IsCut(from, to)) connection.Cut();
    }

    public void Remove(FaultableConnection connection)
    {
        lock (_lock) _connections.Remove(connection);
    }

    /// <summary>True if a node is neither isolated nor crashed.</summary>
    public bool IsConnected(ActorSystem node)
    {
        lock (_lock) return !_isolated.Contains(node) && !_crashed.Contains(node);
    }

    /// <summary>True if a fault keeps a node from an address. Only a crash affects foreign addresses.</summary>
    public bool IsCut(ActorSystem from, Address to)
    {
        lock (_lock)
        {
            if (!_nodes.TryGetValue(KeyOf(to), out var peer)) return _crashed.Contains(from);
            return !IsConnected(from) || !IsConnected(peer) || _splits.Exists(split => split.Separates(from, peer));
        }
    }

    /// <summary>True if an observer's failure detector must report a node without waiting for its heartbeats.</summary>
    public bool IsKnownLost(ActorSystem observer, Address address)
    {
        lock (_lock)
        {
            if (!_nodes.TryGetValue(KeyOf(address), out var peer) || peer == observer) return false;
            return _dead.Contains(peer) || peer.WhenTerminated.IsCompleted
                || _isolated.Contains(observer) || _isolated.Contains(peer)
                || _splits.Exists(split => split.Separates(observer, peer) && !split.Unaware.Contains(observer));
        }
    }

    public void Isolate(ActorSystem node) => Change(() => _isolated.Add(node));

    /// <summary>Cuts nodes off from all others, including those that start later.</summary>
    /// <param name="side">The nodes on one side.</param>
    /// <param name="unaware">The nodes that notice only by missing heartbeats.</param>
    public void Separate(IEnumerable<ActorSystem> side, IEnumerable<ActorSystem> unaware)
    {
        var split = new Split([.. side], [.. unaware]);
        Change(() => _splits.Add(split));
    }

    /// <summary>Cuts a node off for good. The others learn of it when it has terminated.</summary>
    public void Crash(ActorSystem node) => Change(() => _crashed.Add(node));

    /// <summary>Lets the others learn of a crash, also if the node cannot terminate.</summary>
    public void ReportDead(ActorSystem node)
    {
        lock (_lock) _dead.Add(node);
    }

    public void Heal()
    {
        lock (_lock)
        {
            _isolated.Clear();
            _splits.Clear();
        }
    }

    // A transport's address has another protocol than its actor system's.
    private static string KeyOf(Address address) => $"{address.System}@{address.Host}:{address.Port}";

    private void Change(Action fault)
    {
        FaultableConnection[] hit;
        lock (_lock)
        {
            fault();
            hit = [.. from one in _connections where IsCut(one.Value.From, one.Value.To) select one.Key];
        }
        foreach (var connection in hit) connection.Cut();
    }

    private sealed record Split(HashSet<ActorSystem> Side, HashSet<ActorSystem> Unaware)
    {
        public bool Separates(ActorSystem one, ActorSystem other) => Side.Contains(one) != Side.Contains(other);
    }
}
