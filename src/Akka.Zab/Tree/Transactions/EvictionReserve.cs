using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>
/// The room beyond the tree's limit and each hard quota for the znodes of an Akka cluster's evictions, without which a
/// crashed node would never be removed. Any client can use their names, so the room is bounded.
/// </summary>
internal static class EvictionReserve
{
    /// <summary>The tree may exceed its limit by an eighth. Locks get only half of that, so they leave room.</summary>
    public const int TreeDivisor = 8;

    private const int MaxDataBytes = 4096;

    /// <summary>The usage by which each hard quota may be exceeded.</summary>
    public static QuotaUsage BeyondQuota => new(1000, 256 << 10);

    /// <summary>True if a new znode may use the reserve: it is small, and has the name of such a znode.</summary>
    public static bool Admits(string path, byte[]? data)
    {
        var name = path.AsSpan(path.LastIndexOf('/') + 1);
        return name[..(name.IndexOf('@') + 1)] is "evicted@" or "node@" or "permit@" or "fenced@"
            && (data?.Length ?? 0) <= MaxDataBytes;
    }
}
