using Akka.Zab.Client;

namespace Akka.Zab.Pages.History;

/// <summary>The znodes of a large subtree that differ, but are not listed.</summary>
internal sealed record OmittedRows(string Path, int Count);

/// <summary>A znode that differs from then. It keeps no data, because a comparison may have thousands.</summary>
/// <param name="Path">The znode.</param>
/// <param name="Kind">What differs.</param>
/// <param name="Written">When its data was last written, if that is what differs and the stat is readable.</param>
public sealed record ChangeRow(string Path, ZnodeDifferences Kind, HistoryPosition? Written = null)
{
    /// <summary>The last change that explains the difference; null if it is unknown.</summary>
    public HistoryChange? Last { get; init; }

    /// <summary>What this row stands for, if it is the newest of a large subtree.</summary>
    internal OmittedRows? More { get; init; }

    /// <summary>The zxid and time of the last change; null if they are unknown.</summary>
    public HistoryPosition? At => Last is { } last ? new HistoryPosition(last.Zxid, last.Time) : Written;

    /// <summary>False if the znode only could not be compared.</summary>
    public bool IsChange => Kind != ZnodeDifferences.Hidden;

    public bool IsCreated => Has(ZnodeDifferences.Created);

    public bool IsDeleted => Has(ZnodeDifferences.Deleted);

    /// <summary>True for a created or deleted entry of a queue or lock.</summary>
    public bool IsQueueEntry => (IsCreated || IsDeleted) && RecipeEntry.Is(Path);

    public string Sign => IsCreated ? "+" : IsDeleted ? "−" : "~";

    public string What =>
        IsCreated ? "created"
        : IsDeleted ? "deleted"
        : Has(ZnodeDifferences.Recreated) ? "recreated"
        : !Has(ZnodeDifferences.Acl) ? "changed"
        : Has(ZnodeDifferences.Data) ? "data, permissions" : "permissions";

    /// <summary>Undo restores the subtree of a created or deleted znode, and otherwise only the znode.</summary>
    public UndoOptions Undo => new()
    {
        Recursive = IsCreated || IsDeleted,
        NewZnodes = IsCreated ? NewZnodes.Delete : NewZnodes.Keep,
        OverwritesRecreated = !IsDeleted,
    };

    public static ChangeRow Of(ZnodeDifference difference) => new(
        difference.Path,
        difference.Kind,
        difference.After is { IsHidden: false, Stat: var stat } && !difference.Kind.HasFlag(ZnodeDifferences.Acl)
            ? new HistoryPosition(stat.ModifiedZxid, DateTimeOffset.FromUnixTimeMilliseconds(stat.ModifiedTime))
            : null);

    /// <summary>Returns the difference that one change made.</summary>
    public static ChangeRow Of(HistoryChange change)
    {
        var kind = change.Operation switch
        {
            HistoryOperation.Create => ZnodeDifferences.Created,
            HistoryOperation.SetAcl => ZnodeDifferences.Acl,
            _ => change.IsDeletion ? ZnodeDifferences.Deleted : ZnodeDifferences.Data,
        };
        return new ChangeRow(change.Path, kind) { Last = change };
    }

    /// <summary>True if a change of this znode can have caused the difference.</summary>
    public bool IsExplainedBy(HistoryChange change) => change.Operation switch
    {
        HistoryOperation.SetData or HistoryOperation.Reconfigure => Has(ZnodeDifferences.Data),
        HistoryOperation.SetAcl => Has(ZnodeDifferences.Acl),
        HistoryOperation.Create => !IsDeleted,
        _ => IsDeleted,
    };

    private bool Has(ZnodeDifferences kind) => (Kind & kind) != 0;
}
