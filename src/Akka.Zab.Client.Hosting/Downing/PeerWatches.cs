using Akka.Cluster;

namespace Akka.Zab.Hosting;

/// <summary>Follows the znodes of the other nodes, including those that the cluster has downed.</summary>
/// <remarks>
/// A downed node may still run, and have no record: an operator has downed it, or the record was deleted or lost in a
/// restore. When it returns, it would evict the nodes that it remembers. Those remember it too, and ask first.
/// </remarks>
/// <param name="znodes">This node's access to the znodes.</param>
/// <param name="onFault">Called on any thread when a node may have to be evicted or downed.</param>
internal sealed class PeerWatches(NodeZnodes znodes, Action onFault) : IDisposable
{
    private const int MaxDowned = 256;

    private readonly Dictionary<UniqueAddress, (NodeWatch Watch, PeerPort Port)> _members = [];
    private readonly OrderedDictionary<UniqueAddress, NodeWatch> _downed = [];

    /// <summary>The downed nodes that need a record: to free their leases, or because they have returned.</summary>
    public IEnumerable<UniqueAddress> Unrecorded => _downed
        .Where(static node => node.Value is { IsLoaded: true, IsEvicted: false })
        .Where(static node => node.Value.HasZnode || node.Value.EvictedFor is null)
        .Select(static node => node.Key);

    /// <summary>Returns a member's watch; null if it is no application node, or has been downed.</summary>
    public NodeWatch? Find(UniqueAddress member) => _members.GetValueOrDefault(member).Watch;

    /// <summary>Returns the port of a member that has a watch; otherwise null.</summary>
    public PeerPort? PortOf(UniqueAddress member) => _members.GetValueOrDefault(member).Port;

    public void Add(UniqueAddress member)
    {
        if (_members.ContainsKey(member)) return;
        var port = new PeerPort(member.Address, 2 * PermitKeeper.TimeoutShare * znodes.SessionTimeout, onFault);
        _members[member] = (znodes.Watch(member, onFault), port);
    }

    public void Remove(UniqueAddress member)
    {
        if (_members.Remove(member, out var peer)) peer.Watch.Dispose();
    }

    /// <summary>Keeps following a member that has been downed, in place of the oldest if there are too many.</summary>
    public void KeepAsDowned(UniqueAddress member)
    {
        if (!_members.Remove(member, out var peer)) return;
        _downed[member] = peer.Watch;
        if (_downed.Count <= MaxDowned) return;
        _downed.GetAt(0).Value.Dispose();
        _downed.RemoveAt(0);
    }

    public void Dispose()
    {
        foreach (var watch in _members.Values.Select(static peer => peer.Watch).Concat(_downed.Values)) watch.Dispose();
    }
}
