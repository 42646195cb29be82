using Akka.Actor;
using Akka.Remote.Transport;

namespace Akka.Zab.Client.Remoting;

/// <summary>The connections of an actor system on Akka.NET's own transport.</summary>
internal static class AkkasTransport
{
    /// <summary>
    /// Ends the connections that an actor system has opened to others, as if the network had: Akka.Remote makes new ones, and
    /// sends again what it must deliver.
    /// </summary>
    /// <param name="system">The actor system.</param>
    /// <param name="others">The addresses of the others.</param>
    public static void ConnectAnew(ActorSystem system, IEnumerable<Address> others)
    {
        foreach (var other in others)
        {
            // Each connection has an actor that the transport tells when it has ended. Its name has the address.
            var name = $"akkaProtocol-*{Uri.EscapeDataString($"@{other.Host}:{other.Port}")}-*";
            system.ActorSelection($"/system/transports/*/{name}").Tell(new Disassociated(DisassociateInfo.Unknown));
        }
    }
}
