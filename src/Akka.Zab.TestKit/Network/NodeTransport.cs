using Akka.Actor;
using Akka.Remote.Transport;

namespace Akka.Zab.TestKit;

/// <summary>
/// The transport adapter through which a host dials the others. Each connection has one such end, so inbound ones pass
/// unchanged.
/// </summary>
/// <remarks>
/// Akka.Remote's own adapters, trttl and gremlin, add their name to the protocol. A host could then no longer reach an
/// <c>akka.tcp</c> address, such as a probe's or a seed node's.
/// </remarks>
internal sealed class NodeTransport(Transport inner, ActorSystem system, NodeNetwork network) : Transport
{
    public override string SchemeIdentifier => inner.SchemeIdentifier;

    public override long MaximumPayloadBytes => inner.MaximumPayloadBytes;

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen() => inner.Listen();

    public override bool IsResponsibleFor(Address remote) => inner.IsResponsibleFor(remote);

    public override Task<bool> ManagementCommand(object message) => inner.ManagementCommand(message);

    public override Task<bool> Shutdown() => inner.Shutdown();

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        if (network.IsCut(system, remoteAddress))
            throw new InvalidAssociationException($"The test has cut the connection to {remoteAddress}.");
        var connection = new FaultableConnection(
            await inner.Associate(remoteAddress).ConfigureAwait(false), network.Remove);
        network.Add(connection, system, remoteAddress);
        return connection;
    }

    /// <summary>Names the adapter to Akka.Remote.</summary>
    internal sealed class Provider : ITransportAdapterProvider
    {
        public Transport Create(Transport wrappedTransport, ExtendedActorSystem system) =>
            new NodeTransport(wrappedTransport, system, ApplicationClusters.Of(system).Network);
    }
}
