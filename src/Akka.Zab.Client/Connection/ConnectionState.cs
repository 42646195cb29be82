namespace Akka.Zab.Client;

/// <summary>The state of a client's connection to the ensemble.</summary>
public enum ConnectionState
{
    /// <summary>Connecting or reconnecting. The session may still be alive; requests are queued.</summary>
    Disconnected,

    /// <summary>Connected to a server, with a live session.</summary>
    Connected,

    /// <summary>
    /// Connected to a server that has no leader, with a session local to that server. Reads may be stale; all other
    /// requests fail with <see cref="ZabError.NotReadOnly"/>. Requires <see cref="ZabClientOptions.AllowReadOnly"/>.
    /// </summary>
    ConnectedReadOnly,

    /// <summary>
    /// The session has expired: its ephemeral znodes are deleted, and this client can no longer be used.
    /// </summary>
    Expired,

    /// <summary>The client closed the session.</summary>
    Closed,
}

/// <summary>Sent to the subscribers of a <see cref="ZabClient"/> when the connection state changes.</summary>
/// <param name="State">The new state.</param>
public sealed record ConnectionStateChanged(ConnectionState State);
