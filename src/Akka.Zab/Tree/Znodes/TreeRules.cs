namespace Akka.Zab.Tree;

/// <summary>What the settings decide about the tree. The same on every server of an ensemble, except the sizes.</summary>
internal sealed record TreeRules
{
    /// <summary>The defaults: those of ZooKeeper.</summary>
    public static TreeRules Default { get; } = new();

    /// <summary>Whether znodes with a time to live may be made.</summary>
    public bool TimeToLive { get; init; }

    /// <summary>Whether hard quotas are enforced.</summary>
    public bool EnforceQuota { get; init; }

    /// <summary>
    /// Whether a znode that is open to everybody is closed to everybody but the superuser, and none is made any more.
    /// </summary>
    public bool DenyOpen { get; init; }

    /// <summary>Whether a znode that is created with the open ACL gets its parent's.</summary>
    public bool InheritAcl { get; init; }

    /// <summary>Whether ACLs may name ids of the scheme <c>digest</c>.</summary>
    public bool Digest { get; init; } = true;

    /// <summary>The <see cref="Footprint"/> beyond which writes that grow the tree are refused, in bytes.</summary>
    public long MaxBytes { get; init; } = long.MaxValue;

    /// <summary>The memory limit of this server's watches, in bytes: see <see cref="WatchLimit"/>.</summary>
    public long MaxWatchBytes { get; init; } = long.MaxValue;

    /// <summary>How many bytes of recent changes are kept for watches that resume.</summary>
    public long ChangeLogBytes { get; init; } = ChangeLog.DefaultBytes;
}
