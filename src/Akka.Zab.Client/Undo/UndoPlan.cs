using Akka.Zab.Client.Restoring;

namespace Akka.Zab.Client;

/// <summary>What an undo does with a znode.</summary>
[Flags]
public enum UndoActions
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>Deletes it. Together with <see cref="Create"/>, this replaces a znode whose type differs.</summary>
    Delete = 1,

    /// <summary>Creates it with its earlier name, data, ACL and type.</summary>
    Create = 2,

    /// <summary>Sets its earlier data.</summary>
    SetData = 4,

    /// <summary>Sets its earlier ACL.</summary>
    SetAcl = 8,

    /// <summary>Advances its sequence counter past all numbers that it had handed out.</summary>
    AdvanceCounter = 16,
}

/// <summary>The change that an undo makes to one znode.</summary>
/// <param name="Path">The znode.</param>
/// <param name="Actions">The change.</param>
/// <param name="Current">The znode when the plan was made; null if it did not exist.</param>
/// <param name="Restored">The znode as it was; null if it did not exist.</param>
public sealed record UndoStep(string Path, UndoActions Actions, PastZnode? Current, PastZnode? Restored)
{
    /// <summary>
    /// The permissions that some client may gain, although the znode's latest ACL denied them. For a deleted znode,
    /// that is its ACL at the deletion. Ask for consent before you apply a plan in which a step has any.
    /// </summary>
    public Permissions Grants { get; internal init; }

    internal Counters Counters { get; init; }
}

/// <summary>Why an undo is refused, skips a znode, or cannot restore all of it.</summary>
public enum UndoReason
{
    /// <summary>The znode or its parent was changed after the transaction to undo.</summary>
    Changed = 0,

    /// <summary>The znode was created after the point.</summary>
    CreatedSince = 1,

    /// <summary>ACLs hide the znode, or the password hashes of its ACL.</summary>
    Hidden = 2,

    /// <summary>The znode is or was ephemeral.</summary>
    Ephemeral = 3,

    /// <summary>The znode would have to be deleted, but has children that stay.</summary>
    HasChildren = 4,

    /// <summary>The znode is in <c>/zookeeper</c>.</summary>
    Reserved = 5,

    /// <summary>Sequence numbers or versions may be handed out again.</summary>
    CounterBehind = 6,

    /// <summary>The znode is restored as a container without data or a lasting child, so it is deleted again.</summary>
    EmptyContainer = 7,
}

/// <summary>A conflict, a skipped znode or a warning of an <see cref="UndoPlan"/>.</summary>
/// <param name="Path">The znode.</param>
/// <param name="Reason">The cause.</param>
/// <param name="Message">An explanation for people, without the path.</param>
public sealed record UndoNote(string Path, UndoReason Reason, string Message)
{
    /// <summary>The transaction that is the cause; null if there is none.</summary>
    public long? Zxid { get; init; }
}

/// <summary>The writes that restore an earlier state, for <see cref="UndoExtensions.ApplyUndoAsync"/>. Immutable.</summary>
public sealed class UndoPlan
{
    internal UndoPlan()
    {
    }

    /// <summary>The state that is restored.</summary>
    public HistoryPosition To { get; internal init; }

    /// <summary>The state that it was compared with.</summary>
    public HistoryPosition PlannedAt { get; internal init; }

    /// <summary>The znodes that change, parents first.</summary>
    public IReadOnlyList<UndoStep> Steps { get; internal init; } = [];

    /// <summary>The reasons why the plan cannot be applied; empty if it can.</summary>
    public IReadOnlyList<UndoNote> Conflicts { get; internal init; } = [];

    /// <summary>The znodes that differ but are left as they are.</summary>
    public IReadOnlyList<UndoNote> Skipped { get; internal init; } = [];

    /// <summary>The znodes that are restored only in part.</summary>
    public IReadOnlyList<UndoNote> Warnings { get; internal init; } = [];

    /// <summary>The number of transactions: 1 if the undo is atomic, and 0 if there is a conflict or nothing to do.</summary>
    public int TransactionCount => Transactions.Count;

    internal IReadOnlyList<WriteRequest> Transactions { get; init; } = [];

    /// <summary>The checks that precede the first of several transactions.</summary>
    internal IEnumerable<WriteRequest> Checks { get; init; } = [];

    internal Destination Destination { get; init; } = new();
}

/// <summary>An undo was refused or interrupted. The message says why, and whether anything was changed.</summary>
public sealed class UndoFailedException : ZabException
{
    internal UndoFailedException(ZabError error, string? path, string message, int appliedTransactions, Exception? inner = null)
        : base(error, path, message, inner) => AppliedTransactions = appliedTransactions;

    /// <summary>The number of the plan's transactions that are known to have been applied.</summary>
    public int AppliedTransactions { get; }
}
