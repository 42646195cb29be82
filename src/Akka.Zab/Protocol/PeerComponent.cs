using Akka.Event;

namespace Akka.Zab.Protocol;

/// <summary>A behaviour of the peer, or a part of one. It runs on the peer's thread only.</summary>
internal abstract class PeerComponent(Peer peer)
{
    protected Peer Peer => peer;

    protected PeerContext Context => peer.World;

    protected PeerSettings Settings => peer.World.Settings;

    protected Membership Membership => peer.Membership;

    /// <summary>The current quorum; during a reconfiguration, the joint quorum of the old and the new configuration.</summary>
    protected IQuorum Quorum => peer.Membership;

    protected PeerHistory History => peer.History;

    protected ILoggingAdapter Log => peer.Log;

    protected int Self => peer.World.Self;
}
