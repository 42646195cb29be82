namespace Akka.Zab.Client;

/// <summary>Why a request failed. The numbers are ZooKeeper's error codes.</summary>
public enum ZabError
{
    /// <summary>No error.</summary>
    Ok = 0,

    /// <summary>
    /// The server cannot execute the request. Akka.Zab returns this code for a write that would grow the tree beyond
    /// its memory limit, <c>akka.zab.memory.max-tree</c>; nothing was changed.
    /// </summary>
    SystemError = -1,

    /// <summary>In a multi: an operation after the one that failed; it was not tried.</summary>
    RuntimeInconsistency = -2,

    /// <summary>The connection was lost while the request was in flight; its outcome is unknown.</summary>
    ConnectionLoss = -4,

    /// <summary>
    /// The request could not be parsed, is not allowed in this context, or exceeds the server's limit; or the reply
    /// exceeds <c>MaxFrame</c>. Apache ZooKeeper closes the connection on an oversized request instead. After three
    /// such losses, the client refuses requests of that size for a minute.
    /// </summary>
    MarshallingError = -5,

    /// <summary>The server does not support the operation.</summary>
    Unimplemented = -6,

    /// <summary>No response within the caller's timeout; the outcome is unknown.</summary>
    OperationTimeout = -7,

    /// <summary>A path, flag or other argument is invalid.</summary>
    BadArguments = -8,

    /// <summary>Too few servers of the new configuration are following the leader.</summary>
    NewConfigNoQuorum = -13,

    /// <summary>An earlier change of the ensemble is not committed yet.</summary>
    ReconfigInProgress = -14,

    /// <summary>The znode, or the parent of the one to create, does not exist.</summary>
    NoNode = -101,

    /// <summary>The ACL does not permit it.</summary>
    NoAuth = -102,

    /// <summary>The expected version is not the current one.</summary>
    BadVersion = -103,

    /// <summary>An ephemeral znode cannot have children.</summary>
    NoChildrenForEphemerals = -108,

    /// <summary>The znode to create exists already.</summary>
    NodeExists = -110,

    /// <summary>The znode to delete has children.</summary>
    NotEmpty = -111,

    /// <summary>The session has expired or was closed.</summary>
    SessionExpired = -112,

    /// <summary>The ACL is empty or has an invalid entry.</summary>
    InvalidAcl = -114,

    /// <summary>The credentials were refused.</summary>
    AuthFailed = -115,

    /// <summary>The session has moved to another server.</summary>
    SessionMoved = -118,

    /// <summary>There was no such watch to remove.</summary>
    NoWatcher = -121,

    /// <summary>The server is read-only, because it has no leader.</summary>
    NotReadOnly = -119,

    /// <summary>A local session cannot own ephemeral znodes.</summary>
    EphemeralOnLocalSession = -120,

    /// <summary>The server requires authentication first, and closes the connection.</summary>
    SessionClosedRequireAuth = -124,

    /// <summary><c>akka.zab.reconfig</c> is off on the servers.</summary>
    ReconfigDisabled = -123,

    /// <summary>A hard quota would be exceeded.</summary>
    QuotaExceeded = -125,

    /// <summary>The client has more requests in flight than the server allows or has memory for; this one was not executed.</summary>
    ThrottledOp = -127,

    /// <summary>
    /// The server no longer has the changes since the zxid, or the client has dropped unread watch events; read
    /// everything again. Specific to Akka.Zab.
    /// </summary>
    ChangesForgotten = -1001,
}
