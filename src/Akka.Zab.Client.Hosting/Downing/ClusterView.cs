using Akka.Cluster;

namespace Akka.Zab.Hosting;

/// <summary>The cluster and its znodes, as one node sees them at one moment.</summary>
/// <param name="Self">The observing node.</param>
/// <param name="Status">Its status.</param>
/// <param name="IsConnected">True if it has its znode and a server.</param>
/// <param name="Peers">The other active application nodes that have no eviction record.</param>
/// <param name="Accusations">Who misses whose heartbeats, among the active members.</param>
internal sealed record ClusterView(
    UniqueAddress Self, MemberStatus Status, bool IsConnected, IReadOnlyList<ClusterView.Peer> Peers,
    IReadOnlyCollection<Accusation> Accusations)
{
    /// <summary>Another application node.</summary>
    /// <param name="Address">Its address and uid.</param>
    /// <param name="HasZnode">True if its ephemeral znode exists.</param>
    /// <param name="IsUnreachable">True if an active member accuses it in the gossip, or has quarantined it.</param>
    public sealed record Peer(UniqueAddress Address, bool HasZnode, bool IsUnreachable)
    {
        /// <summary>False while it joins or leaves.</summary>
        public bool IsUp { get; init; } = true;

        /// <summary>True if it calls <c>WithZabDowning</c>.</summary>
        public bool IsEarly { get; init; }

        public bool IsLeaving { get; init; }

        /// <summary>True if it has no permit, and its port seems closed. That is no proof of a crash.</summary>
        public bool SeemsCrashed { get; init; }

        /// <summary>True if it has the observer's host name.</summary>
        public bool IsNeighbour { get; init; }
    }
}
