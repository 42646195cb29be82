using Akka.Actor;
using Akka.Cluster;
using Akka.Zab.Hosting;

namespace Akka.Zab.Extensions.Tests.Evictions;

/// <summary>A node of <see cref="SimulatedCluster"/>: the real planner, with models of gossip and heartbeats.</summary>
internal sealed class SimulatedNode(int id, int count, EvictionRules rules)
{
    /// <summary>Akka's default for <c>monitored-by-nr-of-members</c>.</summary>
    private const int Monitored = 9;

    private readonly Dictionary<int, int> _lastHeard = [];

    public int Id => id;

    public UniqueAddress Address { get; } = new(new Address("akka.tcp", "orders", "node", id + 1), id);

    public EvictionPlanner Planner { get; } = new(rules);

    public MemberStatus Status { get; set; } = MemberStatus.Up;

    public Gossip Gossip { get; } = new(count);

    /// <summary>True after a crash, and after the node has downed itself.</summary>
    public bool HasEnded { get; set; }

    /// <summary>The time until which it shuts down, after it has downed itself.</summary>
    public int StopsAt { get; set; }

    /// <summary>Which nodes had a znode when this one last had a server.</summary>
    public bool[] SeenZnodes { get; set; } = [.. Enumerable.Repeat(true, count)];

    /// <summary>Accuses the silent nodes among its successors in the ring, which grows past those it accuses.</summary>
    public void Monitor(Func<int, bool> answers, Func<int, int> detectionTime, int now)
    {
        List<int> accused = [];
        var heard = 0;
        foreach (var other in Enumerable.Range(id + 1, count - 1).Select(other => other % count))
        {
            var isMonitored = !Gossip.IsDown[other] && (heard < Monitored || Gossip.Rows[id].Accused.Contains(other));
            if (!isMonitored)
            {
                _lastHeard.Remove(other);
                continue;
            }
            if (answers(other) || !_lastHeard.ContainsKey(other)) _lastHeard[other] = now;
            if (now - _lastHeard[other] >= detectionTime(other)) accused.Add(other);
            else heard++;
        }
        if (!accused.SequenceEqual(Gossip.Rows[id].Accused)) Gossip.Rows[id] = new(now, [.. accused]);
    }
}

/// <summary>What one member knows: who is downed, and each observer's latest accusations.</summary>
internal sealed class Gossip(int count)
{
    public bool[] IsDown { get; } = new bool[count];

    public Row[] Rows { get; } = [.. Enumerable.Repeat(new Row(-1, []), count)];

    public void Exchange(Gossip other)
    {
        for (var i = 0; i < count; i++)
        {
            IsDown[i] = other.IsDown[i] |= IsDown[i];
            Rows[i] = other.Rows[i] = Rows[i].Version > other.Rows[i].Version ? Rows[i] : other.Rows[i];
        }
    }

    internal sealed record Row(int Version, int[] Accused);
}
