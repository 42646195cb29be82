using Akka.Cluster;

namespace Akka.Zab.Hosting;

/// <summary>
/// Chooses the nodes that one node asks the ensemble to evict. The ensemble refuses the request of an evicted node, so
/// these rules decide only when and whom: some node always remains.
/// </summary>
/// <param name="StableAfter">How long a fault must last, unless a session decides it.</param>
/// <param name="SessionTimeout">The session timeout of the nodes' znodes.</param>
internal sealed record EvictionRules(TimeSpan StableAfter, TimeSpan SessionTimeout)
{
    /// <summary>Returns the nodes to evict now.</summary>
    public Eviction[] Choose(Observer self, IReadOnlyList<Suspect> others)
    {
        // A node that leaves must not evict the last one that stays, and one that joins lets the others go first.
        if (self.Status is not (MemberStatus.Up or MemberStatus.WeaklyUp or MemberStatus.Joining)) return [];
        var isUp = self.Status == MemberStatus.Up;
        var wait = isUp ? StableAfter : 2 * StableAfter;
        var remaining = 1 + others.Count(
            static other => other.Peer is { HasZnode: true, IsUnreachable: false, SeemsCrashed: false });
        var halfRemain = 2 * remaining > others.Count;
        var mayHurry = halfRemain && self.Connected >= wait / 2;
        return
        [
            .. from other in others
               let reason = HasCrashed(other.Peer) ? EvictionReason.Crashed
                   : other.Peer.HasZnode ? WithSession(other)
                   : WithoutSession(other)
               where reason is not null
               select new Eviction(other.Peer.Address, reason.Value),
        ];

        // A node that has left closes its port before the gossip says so. One that has just come up has not returned
        // from an outage, and one that is still joining need not wait for the earlier process of its own host.
        bool HasCrashed(ClusterView.Peer peer) => peer.SeemsCrashed && (peer.IsUnreachable || !peer.IsLeaving)
            && (mayHurry || (isUp ? halfRemain && self.IsFirstConnection : peer.IsNeighbour));

        EvictionReason? WithoutSession(Suspect other)
        {
            if (other.Peer is { IsEarly: true, IsUnreachable: true } && mayHurry) return EvictionReason.Expired;
            if (HasLasted(other.Unreachable, wait)) return EvictionReason.Gone;
            // A node that starts needs time to open its session, however short stable-after is.
            return HasLasted(other.Missing, wait) && HasLasted(other.Missing, SessionTimeout)
                ? EvictionReason.NoSession
                : null;
        }

        EvictionReason? WithSession(Suspect other)
        {
            if (!isUp && other.Peer.IsUp) return null;
            // The end with more broken links is the likelier cause, so it asks later. A node that has won one tie
            // loses the next, or a node whose links break one by one could evict all others.
            var asksFirst = other.BrokenLinks > self.BrokenLinks
                || (other.BrokenLinks == self.BrokenLinks && !self.HasCutLink);
            if (HasLasted(other.Broken, asksFirst ? wait : 2 * wait)) return EvictionReason.BrokenLink;
            return HasLasted(other.Unreachable, 3 * wait) ? EvictionReason.Unreachable : null;
        }

        // After an outage of the whole network, the first node that returns must wait for the others.
        bool HasLasted(TimeSpan? fault, TimeSpan time) => fault >= time && self.Connected >= time;
    }

    /// <summary>The node that chooses.</summary>
    /// <param name="Status">Its status.</param>
    /// <param name="Connected">How long it has had its znode and a server, without a break.</param>
    /// <param name="BrokenLinks">Its broken links to nodes that have a znode.</param>
    /// <param name="HasCutLink">True if it has evicted a node for a broken link before.</param>
    /// <param name="IsFirstConnection">True if it has had no break since its start.</param>
    public sealed record Observer(
        MemberStatus Status, TimeSpan Connected, int BrokenLinks, bool HasCutLink, bool IsFirstConnection);

    /// <summary>Another node. A duration is null if the node does not have that fault.</summary>
    /// <param name="Peer">Its present state.</param>
    /// <param name="Unreachable">How long it has been unreachable.</param>
    /// <param name="Missing">How long its znode has been missing.</param>
    /// <param name="Broken">How long either it or the observer has accused the other.</param>
    /// <param name="BrokenLinks">Its broken links to nodes that have a znode.</param>
    public sealed record Suspect(
        ClusterView.Peer Peer, TimeSpan? Unreachable, TimeSpan? Missing, TimeSpan? Broken, int BrokenLinks);
}
