namespace Akka.Zab.Client;

// The errors that a caller may want to catch by type; ZabException.For makes them.

/// <summary>The znode, or the parent of the one to create, does not exist.</summary>
/// <param name="path">The path of the request, if it has one.</param>
public sealed class NoNodeException(string? path = null) : ZabException(ZabError.NoNode, path);

/// <summary>The znode to create exists already.</summary>
/// <param name="path">The path of the request, if it has one.</param>
public sealed class NodeExistsException(string? path = null) : ZabException(ZabError.NodeExists, path);

/// <summary>The expected version is not the current one, usually because another client wrote first.</summary>
/// <param name="path">The path of the request, if it has one.</param>
public sealed class BadVersionException(string? path = null) : ZabException(ZabError.BadVersion, path);

/// <summary>The znode to delete has children.</summary>
/// <param name="path">The path of the request, if it has one.</param>
public sealed class NotEmptyException(string? path = null) : ZabException(ZabError.NotEmpty, path);

/// <summary>An ephemeral znode cannot have children.</summary>
/// <param name="path">The path of the request, if it has one.</param>
public sealed class NoChildrenForEphemeralsException(string? path = null)
    : ZabException(ZabError.NoChildrenForEphemerals, path);

/// <summary>The ACL does not permit the operation to this connection's identities.</summary>
/// <param name="path">The path of the request, if it has one.</param>
public sealed class NoAuthException(string? path = null) : ZabException(ZabError.NoAuth, path);

/// <summary>The credentials were refused.</summary>
/// <param name="path">The path of the request, if it has one.</param>
public sealed class AuthFailedException(string? path = null) : ZabException(ZabError.AuthFailed, path);

/// <summary>The ACL is empty or has an invalid entry.</summary>
/// <param name="path">The path of the request, if it has one.</param>
public sealed class InvalidAclException(string? path = null) : ZabException(ZabError.InvalidAcl, path);

/// <summary>A path, flag or other argument is invalid.</summary>
/// <param name="path">The path of the request, if it has one.</param>
public sealed class BadArgumentsException(string? path = null) : ZabException(ZabError.BadArguments, path);

/// <summary>The server does not support the operation: it is an Apache ZooKeeper, or the feature is disabled.</summary>
/// <param name="path">The path of the request, if it has one.</param>
public sealed class UnimplementedException(string? path = null) : ZabException(ZabError.Unimplemented, path);

/// <summary>
/// The connection was lost while the request was in flight, and no server could tell its outcome. A read throws this
/// only if a later write in flight may have changed its result; otherwise it is retried.
/// </summary>
/// <remarks>
/// <para>
/// A write's outcome is unknown if the session ends first, or no server answers for the session timeout. It is also
/// unknown if the servers keep no results: on Apache ZooKeeper, with <c>sessions.hold = off</c>, or on a connection
/// that began as a local session. The next server also lacks the result if it started from a later snapshot.
/// </para>
/// <para>
/// Rarely, the result was evicted (a session keeps up to 16 MiB), it exceeds <c>MaxFrame</c>, or the write was sent
/// again ten times without progress. Leadership transfers, backups, and the removal or resumption of a watch are never
/// recovered. If a write may not have been applied, those queued behind it fail too, without being sent.
/// </para>
/// </remarks>
/// <param name="path">The path of the request, if it has one.</param>
public sealed class ConnectionLossException(string? path = null) : ZabException(ZabError.ConnectionLoss, path);

/// <summary>No server responded within the caller's timeout.</summary>
public sealed class OperationTimeoutException : ZabException
{
    /// <summary>Creates the exception.</summary>
    /// <param name="path">The path of the request, if it has one.</param>
    public OperationTimeoutException(string? path = null) : base(ZabError.OperationTimeout, path)
    {
    }

    /// <summary>The failure to connect.</summary>
    /// <param name="servers">Every server, and why it did not take the client.</param>
    /// <param name="inner">What ended the waiting.</param>
    internal OperationTimeoutException(ServerRotation? servers, Exception inner) : base(
        ZabError.OperationTimeout, null, servers is null ? "No server answered in time." : $"No server answered in time: {servers.DescribeFailures()}.", inner)
    {
    }
}

/// <summary>
/// The session has expired, or the client was disposed. Its holds are lost and all later calls fail; continue with a
/// new client.
/// </summary>
/// <remarks>
/// Also thrown during a long outage by a client that keeps its session for its recipes
/// (<see cref="ZabClientOptions.ExpireSessionLocally"/>). That client can recover, so dispose it if you replace it.
/// </remarks>
/// <param name="path">The path of the request, if it has one.</param>
public sealed class SessionExpiredException(string? path = null) : ZabException(ZabError.SessionExpired, path);

/// <summary>A hard quota would be exceeded.</summary>
/// <param name="path">The path of the request, if it has one.</param>
public sealed class QuotaExceededException(string? path = null) : ZabException(ZabError.QuotaExceeded, path);

/// <summary>The client has more requests in flight than the server allows; this one was not executed.</summary>
/// <param name="path">The path of the request, if it has one.</param>
public sealed class ThrottledException(string? path = null) : ZabException(ZabError.ThrottledOp, path);
