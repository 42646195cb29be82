using Akka.Zab.Replica;

namespace Akka.Zab.Protocol;

/// <summary>Asks another server's <c>/user/zab-figures</c> for its clients. The reply is <see cref="ServerClients"/>.</summary>
/// <param name="Asker">The sender's server id.</param>
/// <param name="WatchedPath">Asks for the watches that cover this path instead. Earlier releases ignore it.</param>
/// <param name="WatchingSession">Asks for this session's watches instead. Earlier releases ignore it.</param>
internal sealed record GetClients(int Asker, string? WatchedPath = null, long WatchingSession = 0) : IServerMessage;

/// <summary>The clients of a server, for the console.</summary>
/// <param name="Server">Its id.</param>
/// <param name="Clients">The clients of its ZooKeeper port; the list is truncated if there are many.</param>
/// <param name="Due">On the leader: the time until each session expires.</param>
internal sealed record ServerClients(int Server, IReadOnlyList<ConnectedClient> Clients, IReadOnlyList<SessionDue> Due) : IServerMessage
{
    /// <summary>True if the server understood a request for watches.</summary>
    public bool ListsWatches { get; init; }

    /// <summary>The requested watches.</summary>
    public IReadOnlyList<SessionWatch> Watches { get; init; } = [];

    /// <summary>The number of requested watches that did not fit into the message.</summary>
    public int OmittedWatches { get; init; }
}

/// <summary>A connected client.</summary>
/// <param name="Session">Its session.</param>
/// <param name="Remote">Its address and port.</param>
/// <param name="ForMs">Milliseconds since it connected.</param>
/// <param name="Watches">The number of its data watches.</param>
internal readonly record struct ConnectedClient(long Session, string Remote, long ForMs, int Watches);

/// <summary>When a session expires.</summary>
internal readonly record struct SessionDue(long Session, long InMs);
