using Akka.Cluster;

namespace Akka.Zab.Hosting;

/// <summary>Times the faults in one node's successive views, and applies the rules to them. It does no I/O.</summary>
internal sealed class EvictionPlanner(EvictionRules rules)
{
    /// <summary>The longest time between two views that is never a pause: a few of the actor's ticks.</summary>
    private static readonly TimeSpan UsualGap = TimeSpan.FromSeconds(1);

    private readonly FaultTimes _unreachable = new();
    private readonly FaultTimes _missing = new();
    private readonly FaultTimes _broken = new();
    private TimeSpan? _observedAt;
    private TimeSpan _connectedAt;
    private bool _hasCutLink;
    private bool _hasBeenConnected;
    private bool _hasHadOutage;

    /// <summary>Records a view, and returns the nodes to evict now.</summary>
    /// <param name="view">The present view.</param>
    /// <param name="now">The monotonic time.</param>
    public Eviction[] Observe(ClusterView view, TimeSpan now)
    {
        // A paused process has not seen what happened meanwhile.
        var gap = now - _observedAt;
        var isContinuous = gap <= UsualGap || gap <= rules.StableAfter / 4;
        if (!view.IsConnected || !isContinuous) (_connectedAt, _hasHadOutage) = (now, _hasBeenConnected);
        _hasBeenConnected |= view.IsConnected;
        _observedAt = now;
        var links = BrokenLinks(view);
        var own = links[view.Self].ToHashSet();
        _unreachable.Update(view.Peers.Where(static peer => peer.IsUnreachable), now);
        _missing.Update(view.Peers.Where(static peer => !peer.HasZnode), now);
        _broken.Update(view.Peers.Where(peer => own.Contains(peer.Address)), now);
        return rules.Choose(
            new(view.Status, now - _connectedAt, own.Count, _hasCutLink, view.IsConnected && !_hasHadOutage),
            [
                .. view.Peers.Select(peer => new EvictionRules.Suspect(
                    peer, _unreachable.Of(peer, now), _missing.Of(peer, now), _broken.Of(peer, now),
                    links[peer.Address].Count())),
            ]);
    }

    /// <summary>Notes that the ensemble has recorded these evictions of this node.</summary>
    public void OnRecorded(IEnumerable<Eviction> evictions) =>
        _hasCutLink |= evictions.Any(static eviction => eviction.Reason == EvictionReason.BrokenLink);

    /// <summary>Returns the far ends of each node's broken links. A node without a znode has another fault.</summary>
    private static ILookup<UniqueAddress, UniqueAddress> BrokenLinks(ClusterView view)
    {
        HashSet<UniqueAddress> live =
            [view.Self, .. view.Peers.Where(static peer => peer.HasZnode).Select(static peer => peer.Address)];
        var links = view.Accusations.Where(link => live.Contains(link.Observer) && live.Contains(link.Subject));
        return links.SelectMany(static link => new[] { link, new Accusation(link.Subject, link.Observer) })
            .Distinct().ToLookup(static link => link.Observer, static link => link.Subject);
    }

    /// <summary>When each node got one kind of fault, which it has had ever since.</summary>
    private sealed class FaultTimes
    {
        private Dictionary<UniqueAddress, TimeSpan> _since = [];

        public void Update(IEnumerable<ClusterView.Peer> faulty, TimeSpan now) => _since =
            faulty.ToDictionary(static peer => peer.Address, peer => _since.GetValueOrDefault(peer.Address, now));

        public TimeSpan? Of(ClusterView.Peer peer, TimeSpan now) =>
            _since.TryGetValue(peer.Address, out var since) ? now - since : null;
    }
}
