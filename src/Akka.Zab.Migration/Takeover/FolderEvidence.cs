namespace Akka.Zab.Migration;

/// <summary>How far a folder is known to hold the last state of a stopped ZooKeeper server.</summary>
internal enum Finality
{
    /// <summary>The folder may be an earlier copy.</summary>
    Unproven,

    /// <summary>The folder is final, unless it lacks something that the leader sent.</summary>
    UnlessBehind,

    /// <summary>The folder is the server's own. If it is behind, so was the server.</summary>
    Own,
}

/// <summary>What was observed about one folder of logs.</summary>
internal sealed record FolderEvidence
{
    /// <summary>True if a running ZooKeeper used it, false if its server used another; null if unknown.</summary>
    public bool? WasInUse { get; init; }

    /// <summary>True if a zoo.cfg names it, and its server has an address of this machine.</summary>
    public bool IsConfiguredHere { get; init; }

    /// <summary>True if its server never answered during following.</summary>
    public bool WasAlwaysDown { get; init; }

    /// <summary>True if its log grew in step with the leader's stream.</summary>
    public bool KeptUp { get; init; }

    /// <summary>True if its last log was copied after ZooKeeper could no longer commit.</summary>
    public bool IsCopiedAfterStop { get; init; }

    public Finality Finality => this switch
    {
        { WasInUse: true } => Finality.Own,
        { WasInUse: null, IsConfiguredHere: true } when KeptUp || WasAlwaysDown => Finality.Own,
        { WasInUse: null } when KeptUp || IsConfiguredHere => Finality.UnlessBehind,
        { IsCopiedAfterStop: true } => Finality.UnlessBehind,
        _ => Finality.Unproven,
    };
}
