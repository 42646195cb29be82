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
/// <param name="DataVersion">The version that was compared, if the data must be set.</param>
/// <param name="AclVersion">The ACL version that was compared, if the ACL must be set. For a new znode, 0 means an interim ACL.</param>
internal readonly record struct ImportDecision(ImportAction Action, string? Reason = null, int? DataVersion = null, int? AclVersion = null)
{
    /// <summary>Decides about a znode that exists and was read.</summary>
    public static ImportDecision ForExisting(ExportedZnode source, DataReply data, AclReply acl, bool overwrite)
    {
        if (data.Stat.EphemeralOwner != 0) return new(ImportAction.Conflict, "an ephemeral znode has this path");
        var sameData = (data.Data is null) == (source.Data is null) && data.Data.AsSpan().SequenceEqual(source.Data);
        var sameAcl = ImportAcls.AreSame(acl.Acl, source.Acl);
        var difference = (sameData, sameAcl || ImportAcls.IsInterim(acl.Acl, source.Acl)) switch
        {
            (true, true) => null,
            (false, true) => "data differs",
            (true, false) => "ACL differs",
            (false, false) => "data and ACL differ",
        };
        var action = difference is not null ? (overwrite ? ImportAction.Overwrite : ImportAction.Conflict)
            : sameAcl ? ImportAction.Unchanged
            : ImportAction.Finish;
        return new(action, difference, sameData ? null : data.Stat.Version, sameAcl ? null : acl.Stat.AclVersion);
    }
}
