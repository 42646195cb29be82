using Akka.Zab.Client.Restoring;

namespace Akka.Zab.Client.Subtrees;

/// <summary>What an import does with a znode.</summary>
public enum ImportAction
{
    /// <summary>Nothing: the znode exists with the same data and ACL.</summary>
    Unchanged,

    /// <summary>Creates the znode.</summary>
    Create,

    /// <summary>Replaces the interim ACL that an interrupted import left.</summary>
    Finish,

    /// <summary>Overwrites the data, the ACL or both.</summary>
    Overwrite,

    /// <summary>Nothing: the exported znode is ephemeral.</summary>
    Skip,

    /// <summary>Nothing: the znode exists, but the client may not read it, so it could not be compared.</summary>
    Unreadable,

    /// <summary>Prevents the import: the znode differs and overwriting is not allowed, or an ephemeral znode has its path.</summary>
    Conflict,
}

/// <summary>The part of a <see cref="SubtreeImport"/> that concerns one znode.</summary>
public sealed class ImportStep
{
    internal ImportStep(string path, ExportedZnode source, ImportDecision decision) => (Path, Source, Decision) = (path, source, decision);

    /// <summary>The znode's path in the destination.</summary>
    public string Path { get; }

    /// <summary>What the import does with it.</summary>
    public ImportAction Action => Decision.Action;

    /// <summary>A few words for people, such as "data differs"; null if the action says everything.</summary>
    public string? Reason => Decision.Reason;

    internal ExportedZnode Source { get; }

    internal ImportDecision Decision { get; }
}

/// <summary>All that a plan keeps in memory for one znode.</summary>
/// <param name="Action">What the import does.</param>
/// <param name="Reason">A few words for people, or null.</param>
/// <param name="Writes">The changes of the znode.</param>
/// <param name="Current">The stat and the ACL that were compared, if the znode exists and is changed.</param>
/// <param name="Sequence">The lowest value of its sequence counter afterwards.</param>
/// <param name="NewChildren">The number of its children that the import creates.</param>
internal readonly record struct ImportDecision(
    ImportAction Action, string? Reason = null, UndoActions Writes = UndoActions.None, PastZnode? Current = null,
    int Sequence = 0, int NewChildren = 0)
{
    public static ImportDecision Create { get; } = new(ImportAction.Create, Writes: UndoActions.Create);

    /// <summary>True if the destination decides the ACL, and not the export.</summary>
    public bool IgnoresAcl { get; init; }

    /// <summary>True if it sets the data, and keeps an ACL that matches the export's only by its user names.</summary>
    public bool WritesUnderMaskedAcl =>
        !IgnoresAcl && Action != ImportAction.Conflict && Writes == UndoActions.SetData
        && Current?.Acl.Any(ImportAcls.IsMasked) == true;

    /// <summary>Decides about a znode that exists.</summary>
    /// <param name="source">The exported znode.</param>
    /// <param name="data">The current data; null if the client may not read it.</param>
    /// <param name="acl">The current ACL.</param>
    /// <param name="overwrite">False to make a difference a conflict.</param>
    /// <param name="keepsAcl">True if any ACL counts as equal.</param>
    public static ImportDecision ForExisting(
        ExportedZnode source, DataReply? data, AclReply acl, bool overwrite, bool keepsAcl = false)
    {
        var sameAcl = keepsAcl || ImportAcls.AreSame(acl.Acl, source.Acl);
        var isInterim = !sameAcl && InterimAcl.Is(acl.Acl, source.Acl);
        if (data is null && !isInterim) return new(ImportAction.Unreadable);
        if (acl.Stat.EphemeralOwner != 0) return new(ImportAction.Conflict, "an ephemeral znode has this path");
        var sameData = data is not null && (data.Data is null) == (source.Data is null)
            && data.Data.AsSpan().SequenceEqual(source.Data);
        // The import has withheld the value, or created it unreadably, and nobody has set it since.
        var isUnfinished = isInterim && data?.Data is null
            && (acl.Stat.DataLength == 0 || acl.Stat.ModifiedZxid == acl.Stat.CreatedZxid);
        var difference = (sameData || isUnfinished, sameAcl || isInterim) switch
        {
            (true, true) => null,
            (false, true) => "data differs",
            (true, false) => "ACL differs",
            (false, false) => "data and ACL differ",
        };
        var action = difference is not null ? (overwrite ? ImportAction.Overwrite : ImportAction.Conflict)
            : sameAcl ? ImportAction.Unchanged
            : ImportAction.Finish;
        return new(
            action, difference, (sameData ? 0 : UndoActions.SetData) | (sameAcl ? 0 : UndoActions.SetAcl),
            new PastZnode("", default) { Stat = data?.Stat ?? acl.Stat, Acl = acl.Acl, IsHidden = data is null });
    }
}
