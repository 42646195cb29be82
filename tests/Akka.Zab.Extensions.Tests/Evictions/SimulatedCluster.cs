using Akka.Cluster;
using Akka.Zab.Hosting;

namespace Akka.Zab.Extensions.Tests.Evictions;

/// <summary>
/// Runs the nodes' planners in steps of one second, with the default times. The ensemble is a model of sessions and of
/// the eviction's transaction. A seed chooses the delays, the gossip's partners and the order of the nodes.
/// </summary>
internal sealed class SimulatedCluster
{
    public const int StableAfter = 20;
    private const int SessionTimeout = 10;
    private const int ShutdownTime = 15;

    private readonly Random _random;
    private readonly bool _isEarly;
    private readonly int _salt;
    private readonly Gossip? _server;
    private readonly bool[] _hasZnode;
    private readonly int[] _lastContact;
    private readonly int[] _reconnectsAt;
    private int _now;

    /// <param name="count">The number of nodes.</param>
    /// <param name="random">The source of every choice.</param>
    /// <param name="isEarly">True if the nodes call <c>WithZabDowning</c>.</param>
    public SimulatedCluster(int count, Random random, bool isEarly)
    {
        var rules = new EvictionRules(TimeSpan.FromSeconds(StableAfter), TimeSpan.FromSeconds(SessionTimeout));
        _random = random;
        _isEarly = isEarly;
        _salt = random.Next(1000);
        Permits = new SimulatedPermits(count, new Random(_salt));
        // Servers that are seed nodes carry the gossip across a cut.
        _server = !isEarly || random.Next(2) == 0 ? new Gossip(count) : null;
        _hasZnode = [.. Enumerable.Repeat(true, count)];
        _lastContact = new int[count];
        _reconnectsAt = new int[count];
        Nodes = [.. Enumerable.Range(0, count).Select(id => new SimulatedNode(id, count, rules))];
        // Every rule counts from the observer's connection, which must be older than the longest wait.
        for (; _now <= 3 * StableAfter; _now += StableAfter / 4)
            foreach (var node in Nodes) node.Planner.Observe(new(node.Address, node.Status, true, [], []), Now);
        _now -= StableAfter / 4;
        Array.Fill(_lastContact, _now);
    }

    public SimulatedNode[] Nodes { get; }

    public SimulatedPermits Permits { get; }

    /// <summary>The nodes that have an eviction record.</summary>
    public SortedSet<int> Evicted { get; } = [];

    /// <summary>True if no packet passes between two nodes. It is asked in both directions.</summary>
    public Func<int, int, bool> IsCut { get; set; } = static (_, _) => false;

    public Func<int, bool> LacksServers { get; set; } = static _ => false;

    public Func<int, bool> IsPaused { get; set; } = static _ => false;

    /// <summary>True if a node's port seems closed, and so no packet passes between it and its peers.</summary>
    public Func<int, bool> Rejects { get; set; } = static _ => false;

    /// <summary>True if the port of a node that has ended is closed; false if its machine has vanished.</summary>
    public bool ShowsCrashes { get; set; }

    public bool HasQuorum { get; set; } = true;

    public IEnumerable<SimulatedNode> Running => Nodes.Where(static node => !node.HasEnded);

    private TimeSpan Now => TimeSpan.FromSeconds(_now);

    public void Heal()
    {
        IsCut = static (_, _) => false;
        LacksServers = static _ => false;
        IsPaused = static _ => false;
        Rejects = static _ => false;
        HasQuorum = true;
    }

    /// <summary>Advances the time, and checks after each step that a node remains that stays in the cluster.</summary>
    public void Run(int seconds)
    {
        for (var end = _now + seconds; _now < end;)
        {
            _now++;
            SimulatedNode[] awake = [.. Running.Where(node => !IsPaused(node.Id))];
            _random.Shuffle(awake);
            foreach (var node in awake) Communicate(node);
            ExpireSessions();
            Permits.Step(ReachesServers, HasQuorum, Evicted);
            foreach (var node in awake) Decide(node);
            Assert.Contains(Nodes, node => node.Status == MemberStatus.Up && !Evicted.Contains(node.Id));
        }
    }

    private bool Answers(int node, int other) =>
        !Nodes[other].HasEnded && !IsPaused(other) && !IsCut(node, other) && !IsCut(other, node)
        && !Rejects(node) && !Rejects(other);

    private bool ReachesServers(int node) =>
        IsConnected(node) || (_now < Nodes[node].StopsAt && HasQuorum && !LacksServers(node) && !IsPaused(node));

    private bool SeemsClosed(int observer, int node) =>
        Rejects(observer) || Rejects(node) || (ShowsCrashes && Nodes[node].HasEnded);

    private bool IsConnected(int node) => _lastContact[node] == _now;

    private void Communicate(SimulatedNode node)
    {
        var id = node.Id;
        node.Monitor(other => Answers(id, other), other => 4 + (((31 * id) + (17 * other) + _salt) % 3), _now);
        if (_random.Next(Nodes.Length) is var partner && Answers(id, partner))
            node.Gossip.Exchange(Nodes[partner].Gossip);
        if (!HasQuorum || LacksServers(id)) _reconnectsAt[id] = _now + _random.Next(1, 8);
        if (_now < _reconnectsAt[id]) return;
        if (_random.Next(Math.Max(2, Nodes.Length / 3)) == 0) _server?.Exchange(node.Gossip);
        _lastContact[id] = _now;
        _hasZnode[id] = true;
    }

    private void ExpireSessions()
    {
        for (var id = 0; id < Nodes.Length; id++)
        {
            // A new leader gives every session its whole timeout.
            if (!HasQuorum) _lastContact[id] = _now - 1;
            else if (_now - _lastContact[id] >= SessionTimeout) _hasZnode[id] = false;
        }
    }

    private void Decide(SimulatedNode node)
    {
        if (IsConnected(node.Id))
        {
            node.SeenZnodes = [.. _hasZnode];
            foreach (var evicted in Evicted) node.Gossip.IsDown[evicted] = true;
        }
        node.HasEnded = node.Gossip.IsDown[node.Id];
        if (node.HasEnded)
        {
            node.StopsAt = _now + ShutdownTime;
            return;
        }
        var evictions = node.Planner.Observe(ViewOf(node), Now);
        if (evictions.Length == 0) return;
        Assert.True(IsConnected(node.Id));
        Evicted.UnionWith(evictions.Select(static eviction => eviction.Node.Uid));
        node.Planner.OnRecorded(evictions);
        // Akka promotes a joining node once no member is left that is up.
        if (node.Status == MemberStatus.WeaklyUp
            && Nodes.All(other => other.Status != MemberStatus.Up || Evicted.Contains(other.Id)))
        {
            node.Status = MemberStatus.Up;
        }
    }

    private ClusterView ViewOf(SimulatedNode node)
    {
        var gossip = node.Gossip;
        var isAccused = new bool[Nodes.Length];
        List<Accusation> accusations = [];
        foreach (var observer in Nodes.Where(observer => !gossip.IsDown[observer.Id]))
        {
            foreach (var subject in gossip.Rows[observer.Id].Accused)
            {
                isAccused[subject] = true;
                accusations.Add(new Accusation(observer.Address, Nodes[subject].Address));
            }
        }
        var peers =
            from other in Nodes
            where other != node && !gossip.IsDown[other.Id]
            select new ClusterView.Peer(other.Address, node.SeenZnodes[other.Id], isAccused[other.Id])
            {
                IsUp = other.Status == MemberStatus.Up,
                IsEarly = _isEarly,
                IsLeaving = other.Status == MemberStatus.Leaving,
                SeemsCrashed = IsConnected(node.Id) && !Permits.Exists(other.Id) && SeemsClosed(node.Id, other.Id),
            };
        return new ClusterView(node.Address, node.Status, IsConnected(node.Id), [.. peers], accusations);
    }
}
