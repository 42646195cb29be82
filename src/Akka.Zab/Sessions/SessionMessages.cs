using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Replica;

namespace Akka.Zab.Sessions;

/// <summary>
/// Where a session delivers to its client: a TCP connection, or an actor somewhere. Called by the session's actor only,
/// one call at a time; must not block and must not throw.
/// </summary>
internal interface IClientSink
{
    /// <summary>
    /// Whether it takes care itself that its client has not too many requests under way; otherwise the session does.
    /// </summary>
    bool HoldsBack => false;

    /// <summary>True if the sink counts its client's requests itself; otherwise the session does.</summary>
    bool CountsRequests => false;

    /// <summary>True for an Akka client in another process, which has agreed on a window of bytes in flight.</summary>
    bool HasWindow => false;

    /// <summary>
    /// What a message for the session means: itself if it is from this client and all before it has come; null if it is from
    /// somebody else.
    /// </summary>
    object? Admit(object message, IActorRef sender) => message;

    /// <summary>
    /// The session is open or reattached: requests go to <paramref name="connected"/>'s Session from now on.
    /// </summary>
    void Connected(Connected connected);

    /// <summary>Before <see cref="Connected"/>: by this it may answer reads itself. It need not.</summary>
    void Offer(DirectReads reads)
    {
    }

    /// <summary>Before <see cref="Connected"/>, if it has a window: where the output beyond it is counted.</summary>
    void Offer(OutputBudget.Account account)
    {
    }

    /// <summary>The session was not attached. Nothing follows.</summary>
    void Refused(DisconnectReason reason);

    /// <summary>Replies and events in order; to be flushed once. The array is the sink's from now on.</summary>
    void Deliver(ClientOutput[] outputs);

    /// <summary>Continues with long output, after the sink has had a <see cref="SinkTurn"/> sent.</summary>
    void TakeTurn()
    {
    }

    /// <summary>
    /// The connection has ended from this side, after everything that was delivered. Nothing follows.
    /// </summary>
    void Disconnected(DisconnectReason reason);
}

/// <summary>Budget to session: too much output waits, so the connection must end.</summary>
internal sealed record OutputOverflow : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>Slow lane to session: its sink may encode long output now.</summary>
internal sealed record SinkTurn : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>
/// Port to the session registry (<c>/system/zab/sessions</c>): a client wants to open or reattach a session. The registry
/// makes a session actor for the connection; what comes of it, the sink is told. Until then the client's requests wait
/// with the port.
/// </summary>
/// <param name="Request">What the client asks for.</param>
/// <param name="Sink">Where the session delivers to.</param>
/// <param name="Remote">The client's address and port, or the path of its actor: for logs and the scheme <c>ip</c>.</param>
internal sealed record AttachClient(Connect Request, IClientSink Sink, string Remote)
{
    /// <summary>The subject of the certificate that the client has proved to own; null for none.</summary>
    public string? Certificate { get; init; }
}

// To the session actor that Connected names: ClientRequests with requests, in order; Detach when the connection is
// gone.

/// <summary>Session to registry, at most once in a while: the session's client was heard from.</summary>
internal sealed record SessionTouched(long SessionId);

/// <summary>Client port to session: replaces a setWatches with a path that exceeds the request limit.</summary>
internal sealed record OversizedWatches : Request;

/// <summary>Session to registry: the connection ends because its watches exceed a limit.</summary>
internal sealed record RestoreFailed(long SessionId, int TimeoutMs);

/// <summary>Session to registry: the client has proved that the session is its own, and is attached to it.</summary>
internal sealed record SessionEstablished(long SessionId)
{
    /// <summary>What is to be kept of it where only this server knows it; null for a session of the ensemble.</summary>
    public LocalSession? Local { get; init; }

    /// <summary>Whether it was there before; if it is not any more, it has ended meanwhile.</summary>
    public bool IsReattached { get; init; }
}

/// <summary>
/// Session to registry: the client has seen a later transaction than this server has applied, and is to try another.
/// </summary>
internal sealed record ClientIsAhead(string Remote, long Seen, long Applied);

/// <summary>Session to registry: the client has closed a local session.</summary>
internal sealed record LocalSessionClosed(long SessionId);

/// <summary>
/// Session to registry: a local session is one of the ensemble's from now on, for whose opening the leader was asked.
/// Registry to another connection of that session: the same.
/// </summary>
internal sealed record SessionUpgraded(long SessionId);

/// <summary>Registry to session: the local session has expired, or was closed through another connection.</summary>
internal sealed record LocalSessionEnded;

/// <summary>Gateway to session: the client has stopped, or has another connection.</summary>
internal sealed record ClientGone;

/// <summary>Registry to its sessions: this server serves no longer; let the client go.</summary>
internal sealed record ReleaseClient(DisconnectReason Reason);

/// <summary>Session to itself: the connection has been held as long as it may be, unless it has resumed since.</summary>
/// <param name="Period">The service period that ended with the hold.</param>
internal sealed record HoldExpired(int Period) : IDeadLetterSuppression;

/// <summary>Anyone to the registry: answered by <see cref="SessionsStatus"/>.</summary>
internal sealed record GetSessionsStatus;

/// <summary>The registry's view of things.</summary>
/// <param name="Connected">How many clients are connected here.</param>
internal sealed record SessionsStatus(int Connected)
{
    /// <summary>How many local sessions there are.</summary>
    public int Local { get; init; }
}

/// <summary>Asks the registry for <see cref="KnownClients"/>.</summary>
internal sealed record GetKnownClients;

/// <summary>The clients that are connected to this server, and the latest expiries, newest first.</summary>
internal sealed record KnownClients(ClientRecord[] Connected, Expiry[] Expired);
