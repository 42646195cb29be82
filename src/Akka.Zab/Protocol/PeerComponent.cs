using Akka.Event;

namespace Akka.Zab.Protocol;

/// <summary>
/// A behaviour of the peer, or a part of one. It runs on the peer's thread only. A part's constructor names the state
/// that it uses; only a <see cref="PeerRole"/> has the peer itself.
/// </summary>
internal abstract class PeerComponent(PeerHost host)
{
    protected PeerHost Host => host;

    protected PeerContext Context => host.Context;

    protected PeerSettings Settings => host.Context.Settings;

    protected ILoggingAdapter Log => host.Log;

    protected int Self => host.Context.Self;
}
