using System.Net;
using Akka.Actor;
using Akka.Zab.Client.Diagnostics;

namespace Akka.Zab.Client.Transport;

/// <summary>Finds the actors that a <see cref="ClientActor"/> asks for a session.</summary>
/// <param name="telemetry">The client's metrics.</param>
internal abstract class ClientTransport(ClientTelemetry telemetry)
{
    /// <summary>The client's metrics.</summary>
    public ClientTelemetry Telemetry => telemetry;

    /// <summary>The server that was asked last; null for the member in this process.</summary>
    public abstract DnsEndPoint? LastServer { get; }

    /// <summary>The number of servers.</summary>
    public abstract int ServerCount { get; }

    /// <summary>The servers, with the reason of each one's last failure; null if there is no such list.</summary>
    public virtual ServerRotation? Servers => null;

    /// <summary>True if the servers are in other processes.</summary>
    public virtual bool IsRemote => false;

    /// <summary>The actor to ask for a session at the next server of the list.</summary>
    /// <param name="client">The context of the client's actor.</param>
    public abstract IActorRef NextServer(IActorContext client);

    /// <summary>Gives up all attempts. Until then an earlier one may still succeed, as after a slow lookup.</summary>
    /// <param name="client">The context of the client's actor.</param>
    public virtual void GiveUp(IActorContext client)
    {
    }
}
