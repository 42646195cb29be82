using System.Net;
using Akka.Actor;
using Akka.Zab.Client.Diagnostics;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Client.Transport;

/// <summary>The servers are actor systems, and the sessions actors there.</summary>
/// <param name="system">The actor system to connect from.</param>
/// <param name="servers">The addresses of the actor systems.</param>
/// <param name="options">How to connect.</param>
internal sealed class AkkaTransport(ActorSystem system, ServerRotation servers, ZabClientOptions options)
    : ClientTransport(new ClientTelemetry("akka.zab", options.Chroot))
{
    private readonly Func<IActorContext, IActorRef, IActorRef> _try = TlsProbeActor.For(system);

    public override DnsEndPoint? LastServer =>
        Address.Parse(servers.Last) is { Host: { } host, Port: { } port } ? new DnsEndPoint(host, port) : null;

    public override int ServerCount => servers.Count;

    public override ServerRotation Servers => servers;

    public override bool IsRemote => LastServer is not null;

    public override IActorRef NextServer(IActorContext client)
    {
        var server = ClientsOf(servers.Next(), ((ExtendedActorSystem)client.System).Provider);
        SocketTransport.Of(client.System)?.RequireServer(server.Path.Address);
        IdleEndpoints.CoverServer(client.System, server.Path.Address);
        return _try(client, server);
    }

    // A member in this process serves on while the application's actors stop, and with them the one at the public path.
    private static IActorRef ClientsOf(string server, IActorRefProvider provider) =>
        provider.ResolveActorRef($"{server}/system/zab/clients") is ActorRefWithCell inside
            ? inside
            : provider.ResolveActorRef($"{server}/user/zab/clients");

    public override void GiveUp(IActorContext client)
    {
        foreach (var probe in client.GetChildren()) client.Stop(probe);
    }
}
