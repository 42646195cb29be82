namespace Akka.Zab.Client.Restoring;

/// <summary>What an undo or an import does to one znode.</summary>
/// <param name="Path">The znode.</param>
/// <param name="Actions">The change.</param>
/// <param name="Current">Its stat and ACL when the plan was made; null if it did not exist.</param>
/// <param name="Wanted">Its data, ACL and type afterwards; null if it is deleted.</param>
internal sealed record ZnodeWrite(string Path, UndoActions Actions, PastZnode? Current, PastZnode? Wanted)
{
    public Counters Counters { get; init; }

    /// <summary>True if it has no ACL to restore, and is created like any new znode.</summary>
    public bool MayInherit { get; init; }

    /// <summary>True if the same run has created its parent with the open ACL.</summary>
    public bool HasOpenParent { get; init; }

    /// <summary>The permissions on this znode that the writes of its children need.</summary>
    public Permissions ForChildren { get; init; }

    /// <summary>The permissions that it needs on its parent.</summary>
    public Permissions OnParent =>
        (Has(UndoActions.Create) ? Permissions.Create : 0) | (Has(UndoActions.Delete) ? Permissions.Delete : 0);

    /// <summary>What it adds to the usage of a quota.</summary>
    public (long Znodes, long Bytes) Growth => Has(UndoActions.Create | UndoActions.Delete | UndoActions.SetData)
        ? (Current is null ? 1 : Wanted is null ? -1 : 0, (Wanted?.Data?.Length ?? 0) - (Current?.Stat.DataLength ?? 0))
        : default;

    public bool Has(UndoActions any) => (Actions & any) != 0;
}
