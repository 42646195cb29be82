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

    /// <summary>The client's identities.</summary>
    public IReadOnlyList<Identity> Identities { get; init; } = [];

    /// <summary>The client's chroot; null if it has none.</summary>
    public string? Chroot { get; init; }
}
