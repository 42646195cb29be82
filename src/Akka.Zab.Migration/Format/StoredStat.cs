using Akka.Zab.Tree;

namespace Akka.Zab.Migration;

/// <summary>A znode's Stat as ZooKeeper stores it, in the order of a snapshot.</summary>
/// <remarks><c>Creations</c> is the number of children ever created, not the cversion that clients see.</remarks>
internal record struct StoredStat(
    long Czxid, long Mzxid, long Ctime, long Mtime, int Version, int Creations, int Aversion, long Owner, long Pzxid)
{
    public static StoredStat Of(in Znode znode)
    {
        var (head, parent) = (znode.Head.Unpack(), znode.Body as Parent);
        var owner = head.Lifetime switch
        {
            0 => head.EphemeralOwner,
            HeadStat.Container => StoredOwner.Container,
            var milliseconds => StoredOwner.OfTtl(milliseconds),
        };
        return new StoredStat(
            head.CreatedZxid, head.ModifiedZxid, head.CreatedTime, head.ModifiedTime, head.Version, parent?.Creations ?? 0,
            head.AclVersion, owner, parent?.ChildrenZxid ?? head.CreatedZxid);
    }
}

/// <summary>The stored owner of a znode: 0, a session, or the mark of a container or a TTL.</summary>
internal static class StoredOwner
{
    public const long Container = long.MinValue;

    private const long TtlMark = -1L << 56;
    private const long TtlBits = (1L << 40) - 1;

    public static long OfTtl(long milliseconds) => TtlMark | milliseconds;

    /// <summary>
    /// Returns the <see cref="HeadStat.Lifetime"/> that an owner encodes, or 0. Session ids of servers 128 and 255 can
    /// look the same, so check the open sessions first.
    /// </summary>
    public static long LifetimeOf(long owner) => owner switch
    {
        Container => HeadStat.Container,
        // ZooKeeper 3.5.3 marked a TTL with the top bit alone.
        _ when (owner & ~TtlBits) is TtlMark or Container => owner & TtlBits,
        _ => 0,
    };
}
