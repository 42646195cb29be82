using Akka.Zab.Client;

namespace Akka.Zab.Simulation.Clients;

/// <summary>The client's end of a <see cref="ClientLink"/>.</summary>
internal interface ILinkClient
{
    int Id { get; }

    /// <summary>Records that requests have reached a server.</summary>
    void WasHeard(int server);

    void Connected(ClientLink from, Connected connected);

    void Delivered(ClientLink from, ClientOutput[] outputs);

    /// <summary>Handles a connection that the server has refused or closed.</summary>
    void Disconnected(ClientLink from, DisconnectReason reason);

    /// <summary>Handles a connection that has broken.</summary>
    void Lost(ClientLink from);
}
