namespace Akka.Zab.Client;

/// <summary>What a transaction did to a znode.</summary>
public enum HistoryOperation
{
    /// <summary>A client created it.</summary>
    Create = 0,

    /// <summary>A client set its data.</summary>
    SetData = 1,

    /// <summary>A client set its ACL.</summary>
    SetAcl = 2,

    /// <summary>A client deleted it.</summary>
    Delete = 3,

    /// <summary>The ephemeral znode was deleted because its session was closed.</summary>
    SessionClosed = 4,

    /// <summary>The ephemeral znode was deleted because its session expired.</summary>
    SessionExpired = 5,

    /// <summary>The ensemble deleted an empty container, or a znode whose time to live had passed.</summary>
    AutoDelete = 6,

    /// <summary>The ensemble's membership changed, and with it <c>/zookeeper/config</c>.</summary>
    Reconfigure = 7,
}

/// <summary>One change of one znode. A multi and the end of a session give several with the same zxid.</summary>
/// <param name="Zxid">The transaction.</param>
/// <param name="Time">The leader's clock at the transaction, in UTC.</param>
/// <param name="Operation">What happened.</param>
/// <param name="Path">The znode.</param>
public sealed record HistoryChange(long Zxid, DateTimeOffset Time, HistoryOperation Operation, string Path)
{
    /// <summary>The session that made the change, or that ended; 0 if the ensemble made it.</summary>
    public long SessionId { get; init; }

    /// <summary>The client's address; null if it was not recorded, or if <see cref="IsAuthorHidden"/>.</summary>
    public string? Address { get; init; }

    /// <summary>The client's identities, such as <c>digest:alice</c>, without secrets; empty if it had none or they are unknown.</summary>
    public IReadOnlyList<string> Identities { get; init; } = [];

    /// <summary>True if the address and identities were withheld, because the caller lacks the ADMIN permission.</summary>
    public bool IsAuthorHidden { get; init; }

    /// <summary>The data version after a create or set, or the ACL version after a setAcl; otherwise null.</summary>
    public int? Version { get; init; }

    /// <summary>The size of the new data in bytes; null if no data was written or the caller may not read it.</summary>
    public int? DataLength { get; init; }

    /// <summary>True if the znode no longer existed after this change.</summary>
    public bool IsDeletion => Operation is HistoryOperation.Delete or HistoryOperation.SessionClosed
        or HistoryOperation.SessionExpired or HistoryOperation.AutoDelete;
}

/// <summary>The changes of one transaction.</summary>
/// <param name="Position">Its zxid and time.</param>
/// <param name="Changes">The changes that the caller may see, in the order in which they were applied.</param>
/// <param name="IsComplete">False if changes were left out, because of ACLs or because they are outside the chroot.</param>
public sealed record HistoryTransaction(HistoryPosition Position, IReadOnlyList<HistoryChange> Changes, bool IsComplete);
