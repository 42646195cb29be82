using Akka.Actor;
using Akka.Event;
using Akka.Remote;

namespace Akka.Zab.Client.Remoting;

/// <summary>Reconnects to a peer that does not answer after both sides have connected to each other.</summary>
/// <remarks>
/// Akka.Remote stops reading a connection that it has dialled as soon as it accepts one from the same peer. If the peer
/// abandons that second connection, it writes to the first, and all its messages are dropped. A peer on
/// <see cref="SocketTransport"/> notices that itself, but one on DotNetty does not.
/// </remarks>
/// <param name="timeout">How long the peer may take to answer.</param>
/// <param name="reset">Closes the connection that was dialled to an address; false if there is none.</param>
internal sealed class CrossedConnections(TimeSpan timeout, Func<Address, bool> reset) : UntypedActor, IWithTimers
{
    /// <summary>The name of this system actor.</summary>
    public const string Name = "zab-crossed-connections";

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly HashSet<Address> _dialled = [];

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Starts the actor in a node of an Akka cluster.</summary>
    public static void Start(ActorSystem system)
    {
        // A peer that is silent for this long is about to be marked unreachable, so a merely slow one is left alone.
        var detector = system.Settings.Config.GetConfig("akka.cluster.failure-detector");
        var timeout = detector.GetTimeSpan("heartbeat-interval") + detector.GetTimeSpan("acceptable-heartbeat-pause");
        var connections = new ConnectionReset(system);
        Func<Address, bool> reset = peer => connections.Reset([peer]);
        ((ExtendedActorSystem)system).SystemActorOf(Props.Create(() => new CrossedConnections(timeout, reset)), Name);
    }

    protected override void PreStart()
    {
        _system.EventStream.Subscribe(Self, typeof(AssociationEvent));
        // A node begins to join before this actor starts, so its first connections may have crossed already.
        _dialled.UnionWith(ConnectionReset.Readers(_system).Select(static each => each.Peer));
        foreach (var peer in _dialled) Probe(peer);
    }

    protected override void PostStop() => _system.EventStream.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case AssociatedEvent { IsInbound: false } dialled:
                _dialled.Add(dialled.RemoteAddress);
                break;
            case AssociatedEvent accepted when _dialled.Contains(accepted.RemoteAddress):
                Probe(accepted.RemoteAddress);
                break;
            case DisassociatedEvent { IsInbound: false } closed:
                _dialled.Remove(closed.RemoteAddress);
                Timers.Cancel(closed.RemoteAddress.ToString());
                break;
            case ActorIdentity { MessageId: string peer }:
                Timers.Cancel(peer);
                break;
            case Unanswered unanswered:
                Reconnect(unanswered.Peer);
                break;
        }
    }

    private void Probe(Address peer)
    {
        Timers.StartSingleTimer(peer.ToString(), new Unanswered(peer), timeout);
        _system.Provider.RootGuardianAt(peer).Tell(new Identify(peer.ToString()), Self);
    }

    private void Reconnect(Address peer)
    {
        if (!reset(peer)) return;
        _log.Warning(
            "Reconnecting to {0}, which has not answered on a new connection within {1} s. Akka.Remote can drop a "
            + "peer's messages after both sides have connected at the same time.", peer, timeout.TotalSeconds);
    }

    private sealed record Unanswered(Address Peer) : INoSerializationVerificationNeeded;
}
