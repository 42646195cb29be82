using Akka.Cluster;

namespace Akka.Zab.Hosting;

/// <summary>Why a node is evicted.</summary>
internal enum EvictionReason
{
    /// <summary>Its permit has expired, and its port is closed.</summary>
    Crashed,

    /// <summary>It calls <c>WithZabDowning</c>, is unreachable, and its session has ended.</summary>
    Expired,

    /// <summary>It has been unreachable for too long, and has no session.</summary>
    Gone,

    /// <summary>It is reachable, but has had no session for too long.</summary>
    NoSession,

    /// <summary>It has a session, but its link to the evicting node is broken.</summary>
    BrokenLink,

    /// <summary>It has a session, but another member has not reached it for too long.</summary>
    Unreachable,

    /// <summary>The cluster has downed it without an eviction.</summary>
    Downed,
}

/// <summary>A node to evict.</summary>
/// <param name="Node">Its address and uid.</param>
/// <param name="Reason">Why it must go.</param>
internal sealed record Eviction(UniqueAddress Node, EvictionReason Reason)
{
    /// <summary>True if the reason holds only while the node has no znode.</summary>
    public bool NeedsAbsence => Reason is EvictionReason.Expired or EvictionReason.Gone or EvictionReason.NoSession;

    /// <summary>The reason, as the record and the log give it.</summary>
    public string Explanation => Reason switch
    {
        EvictionReason.Crashed => "Its permit had expired, and it accepted no connection.",
        EvictionReason.Expired => "It was unreachable when its session ended.",
        EvictionReason.Gone => "It stayed unreachable, and its znode was gone.",
        EvictionReason.NoSession => "It had no session, so it could hold no lease.",
        EvictionReason.BrokenLink => "It had a session, but its link to the evicting node was broken.",
        EvictionReason.Unreachable => "It had a session, but another node could not reach it.",
        _ => "It was downed, as by an operator or a restart at its address.",
    };
}
