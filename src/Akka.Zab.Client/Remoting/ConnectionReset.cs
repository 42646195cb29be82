using System.IO.Enumeration;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Akka.Remote.Transport;
using SystemActors = Akka.Zab.Client.AkkaLookups.SystemActors;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// Closes an actor system's connections as if the network had failed, on <see cref="SocketTransport"/> or on DotNetty. Akka.Remote
/// then reconnects and resends its system messages. <see cref="AbandonedConnections"/> explains when this is needed.
/// </summary>
internal sealed class ConnectionReset
{
    private readonly ActorSystem _system;
    private readonly SocketTransport? _transport;

    /// <param name="system">An actor system whose remoting, if it has any, has started.</param>
    public ConnectionReset(ActorSystem system)
    {
        (_system, _transport) = (system, SocketTransport.Of(system));
        if (_transport is null && ((ExtendedActorSystem)system).Provider is IRemoteActorRefProvider)
            Requirement.Check(Logging.GetLogger(system, typeof(ConnectionReset)));
    }

    /// <summary>The name of Akka.Remote's actor for each connection, by which an outbound one is found.</summary>
    public static AkkaInternal Requirement { get; } = new(
        "the actor names of AkkaProtocolManager",
        "A node that stops hearing another one cannot reset their connection; SocketTransport does not need these names.",
        MatchesActorNames);

    /// <summary>Closes the connections with these actor systems. On DotNetty, these are the outbound ones.</summary>
    /// <param name="peers">Their addresses.</param>
    /// <param name="isOneWay">
    /// True if they send, but do not answer. On DotNetty, an inbound connection that this system writes to is then
    /// closed too. For a peer that is only paused, that would lose its application's messages for nothing.
    /// </param>
    /// <returns>True if there was any.</returns>
    public bool Reset(IEnumerable<Address> peers, bool isOneWay = false)
    {
        if (_transport is not null) return _transport.Reset(peers);
        var open = peers.SelectMany(peer => OutboundConnections(peer).Concat(isOneWay ? ReadersOf(peer) : [])).ToList();
        foreach (var actor in open) actor.Tell(new Disassociated(DisassociateInfo.Unknown));
        return open.Count > 0;
    }

    /// <summary>Lists the reader of each established connection that an actor system writes to.</summary>
    public static IEnumerable<(Address Peer, IActorRef Reader)> Readers(ActorSystem system) =>
        from each in IdleEndpoints.Endpoints(system)
        from writer in each.Endpoint.Children
        from reader in ChildrenOf(writer)
        select (each.Peer, reader);

    private IEnumerable<IActorRef> OutboundConnections(Address peer) =>
        from manager in ChildrenOf(((ExtendedActorSystem)_system).SystemGuardian.GetChild(SystemActors.Transports))
        from connection in ChildrenOf(manager)
        where FileSystemName.MatchesSimpleExpression(ActorPattern(peer), connection.Path.Name, ignoreCase: false)
        select connection;

    // The actor of an inbound connection is not named after the peer, but its reader can close it.
    private IEnumerable<IActorRef> ReadersOf(Address peer) =>
        from each in Readers(_system) where each.Peer == peer select each.Reader;

    private static IEnumerable<IActorRef> ChildrenOf(IActorRef actor) => (actor as ActorRefWithCell)?.Children ?? [];

    private static string ActorPattern(Address peer) => $"akkaProtocol-*{Uri.EscapeDataString($"@{peer.Host}:{peer.Port}")}-*";

    // Asks Akka.Remote for the name that it would give. The method only needs a counter, so the actor is not constructed.
    private static bool MatchesActorNames()
    {
        var peer = new Address("akka.tcp", "zab", "host", 4051);
        return AkkaLookups.Remote.ConnectionName is { } method
            && method.Invoke(RuntimeHelpers.GetUninitializedObject(AkkaLookups.Remote.ProtocolManager!), [peer])
                is string name
            && FileSystemName.MatchesSimpleExpression(ActorPattern(peer), name, ignoreCase: false);
    }
}
