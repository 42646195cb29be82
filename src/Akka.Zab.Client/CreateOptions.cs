namespace Akka.Zab.Client;

/// <summary>What a create does when ancestors of the znode are missing.</summary>
public enum MissingParents
{
    /// <summary>Fail with <see cref="NoNodeException"/>.</summary>
    Refuse,

    /// <summary>Create them as persistent znodes.</summary>
    Create,

    /// <summary>
    /// Create them as containers, which the ensemble deletes some time after their last child is deleted.
    /// </summary>
    CreateContainers,
}

/// <summary>Options for creating a znode.</summary>
public sealed record CreateOptions
{
    /// <summary>The kind of znode. Default <see cref="CreateMode.Persistent"/>.</summary>
    public CreateMode Mode { get; init; } = CreateMode.Persistent;

    /// <summary>The znode's access control list. Default null: <see cref="ZabClientOptions.DefaultAcl"/>.</summary>
    public IReadOnlyList<Acl>? Acl { get; init; }

    /// <summary>For TTL modes, how long the znode may stay childless and unmodified: 1 ms to about 34 years.</summary>
    public TimeSpan TimeToLive { get; init; }

    /// <summary>
    /// What to do if ancestors are missing. Safe while other clients create or delete the same ancestors. Default
    /// <see cref="MissingParents.Refuse"/>.
    /// </summary>
    public MissingParents Parents { get; init; }

    /// <summary>The ACL of created ancestors. Default null: <see cref="ZabClientOptions.DefaultAcl"/>.</summary>
    public IReadOnlyList<Acl>? ParentAcl { get; init; }

    /// <summary>
    /// True to recover from a connection loss even if no server can tell the create's outcome, as on Apache ZooKeeper:
    /// the client checks whether the znode was created, and retries if not. Default false: in that case, the call fails
    /// with <see cref="ConnectionLossException"/>.
    /// </summary>
    /// <remarks>
    /// <para>
    /// With a sequential mode, the name gets the unique prefix <c>_c_GUID-</c>, as in Curator's protected creates, and
    /// the client finds the znode by that prefix. Exactly one znode is created, unless another client deletes it
    /// immediately.
    /// </para>
    /// <para>
    /// With other modes the name is unchanged, and after reconnecting the client inspects the znode. An ephemeral znode
    /// counts as created by this call if this session owns it, so do not create one from two tasks at once. Any other
    /// znode counts if it is newer than the call, was never modified and has the requested data. A concurrent create
    /// with identical data cannot be told apart, so put a unique value in the data if that matters. If the znode has
    /// been modified, the outcome is unknown and the call fails with <see cref="ConnectionLossException"/>.
    /// </para>
    /// </remarks>
    public bool Protected { get; init; }

    internal Create ToRequest(string path, byte[]? data, IReadOnlyList<Acl> defaultAcl) =>
        new(path, data, Acl ?? defaultAcl, Mode) { TimeToLiveMs = (long)TimeToLive.TotalMilliseconds };
}
