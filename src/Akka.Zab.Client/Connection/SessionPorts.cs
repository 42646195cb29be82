using System.Net;

namespace Akka.Zab.Client;

// What a SessionMachine needs from its host, and what a ZabClient needs to reach the machine.

/// <summary>What a server grants in its answer to <see cref="Connect"/>.</summary>
/// <param name="SessionId">The session; never 0.</param>
/// <param name="Secret">The session's password.</param>
/// <param name="TimeoutMs">The negotiated session timeout, in milliseconds.</param>
/// <param name="IsReadOnly">True if the server has no leader.</param>
/// <param name="LastZxidSeen">The zxid in the request that this answers; the server has at least that.</param>
/// <param name="Tracking">Whether and how the servers keep the results of this connection.</param>
internal sealed record SessionGrant(
    long SessionId, byte[] Secret, int TimeoutMs, bool IsReadOnly, long LastZxidSeen, Tracking Tracking = default)
{
    /// <summary>When the request was made, by the client's clock; null if this may answer an earlier attempt.</summary>
    public long? AskedAt { get; init; }

    /// <summary>False for Apache ZooKeeper, whose leader does not renew a session for a follower's sync.</summary>
    public bool IsRenewedBySync { get; init; } = true;
}

/// <summary>A connection on which a server has granted a session. No member blocks or calls the machine.</summary>
internal interface IServerConnection
{
    /// <summary>True if no further call may be sent until replies have arrived or buffers have drained.</summary>
    bool IsFull(long bytesInFlight);

    /// <summary>Adds a request to the next <see cref="Flush"/>. Returns why it cannot be sent, or null.</summary>
    /// <param name="request">The request.</param>
    /// <param name="bytes">Its size in bytes; 0 if the connection does not measure it.</param>
    ErrorReply? TryAdd(NumberedRequest request, out long bytes);

    /// <summary>The largest request that the server accepts, in bytes; null if it has not said.</summary>
    int? RequestLimit { get; }

    /// <summary>Sends what was added.</summary>
    void Flush();

    /// <summary>Ends the connection, and leaves the session to its timeout or the next connection.</summary>
    void Detach();

    /// <summary>Closes a session that the client does not want, and ends the connection.</summary>
    void Discard();
}

/// <summary>Does the I/O of a <see cref="SessionMachine"/>, which calls it. No member blocks or calls the machine.</summary>
internal interface ISessionEnvironment
{
    /// <summary>The servers; null if the transport keeps its own list.</summary>
    ServerRotation? Servers { get; }

    /// <summary>The number of servers.</summary>
    int ServerCount { get; }

    /// <summary>The server that was asked last; null for the member in this process.</summary>
    DnsEndPoint? LastServer { get; }

    /// <summary>Gives up the pending attempt, if any, and asks the next server for a session.</summary>
    void Ask(Connect connect);

    /// <summary>Gives up the pending attempt, if any.</summary>
    void StopAsking();

    /// <summary>Requests one call of <see cref="SessionMachine.OnTimer"/>, replacing the previous request.</summary>
    void WakeAfter(TimeSpan delay);

    /// <summary>Writes to the application's log, if the host has one.</summary>
    void Log(bool isWarning, string text);

    /// <summary>Reports that the session is over; the machine makes no further request.</summary>
    void Stop();
}

/// <summary>Runs a <see cref="SessionMachine"/> so that one thread uses it at a time. Members are thread-safe.</summary>
internal interface ISessionHost
{
    /// <summary>Makes the machine take the calls in its <see cref="CallQueue"/>. Never blocks.</summary>
    void Signal();

    /// <summary>Runs an action after the input that has arrived so far. After the end of the session it may be dropped.</summary>
    void Run(Action<SessionMachine> action);
}
