using Akka.Zab.Client.Restoring;

namespace Akka.Zab.Client;

/// <summary>Everything that <see cref="UndoPlanner"/> decides from.</summary>
/// <param name="To">The state to restore.</param>
/// <param name="Now">The present state.</param>
/// <param name="Differences">The znodes to restore that differ between the two.</param>
/// <param name="Options">The caller's options.</param>
internal sealed record UndoInput(HistoryPosition To, HistoryPosition Now, IReadOnlyList<ZnodeDifference> Differences, UndoOptions Options)
{
    /// <summary>The ancestors of those znodes that were deleted or recreated, or are hidden.</summary>
    public IReadOnlyList<ZnodeDifference> Ancestors { get; init; } = [];

    /// <summary>The transaction to undo; null for an undo of a path.</summary>
    public long? Transaction { get; init; }

    /// <summary>True if the client cannot see all changes of <see cref="Transaction"/>.</summary>
    public bool IsTransactionHidden { get; init; }

    /// <summary>By path, the first change after <see cref="Transaction"/>.</summary>
    public IReadOnlyDictionary<string, HistoryChange> LaterChanges { get; init; } = new Dictionary<string, HistoryChange>();

    /// <summary>The znodes of which <see cref="Transaction"/> is undone in only the data, or only the ACL.</summary>
    public IReadOnlyDictionary<string, ZnodeDifferences> Parts { get; init; } =
        new Dictionary<string, ZnodeDifferences>();

    /// <summary>The servers and the client.</summary>
    public Destination Destination { get; init; } = new();

    /// <summary>By path, the counters of the znodes that were deleted after <see cref="To"/>.</summary>
    public Dictionary<string, Counters> Deleted { get; } = [];

    /// <summary>By path, the znode's state at its first and its last deletion after <see cref="To"/>.</summary>
    public Dictionary<string, (PastZnode First, PastZnode Last)> LastStates { get; } = [];

    /// <summary>Znodes below which an ACL has hidden deletions after <see cref="To"/>.</summary>
    public List<string> HiddenDeletions { get; } = [];

    /// <summary>True if the history lacks a period after <see cref="To"/>.</summary>
    public bool HasGap { get; init; }

    /// <summary>True if the caller named a quota or a transaction, and not just a subtree that has quotas.</summary>
    public bool RestoresQuotas { get; init; }

    /// <summary>The latest change of a quota of the subtree, which the undo leaves as it is; null for none.</summary>
    public HistoryChange? QuotaChange { get; init; }
}
