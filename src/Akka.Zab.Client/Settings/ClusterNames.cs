namespace Akka.Zab.Client;

/// <summary>The names on which servers and applications in one Akka cluster agree.</summary>
internal static class ClusterNames
{
    /// <summary>The role of every node that runs application actors. Only these nodes count in the split-brain majority.</summary>
    public const string ApplicationRole = "zab-app";

    /// <summary>The default role of a server.</summary>
    public const string ServerRole = "znode";

    /// <summary>The role of the nodes and servers that are able to let the ensemble decide who is downed.</summary>
    public const string EvictingRole = "zab-evicting";

    /// <summary>The role of the nodes that may be evicted as soon as their session has ended.</summary>
    public const string EarlyDowningRole = "zab-downing";

    /// <summary>The system actor of each member to which a node announces whether it takes part in evictions.</summary>
    public const string Participation = "zab-participation";

    /// <summary>The application's system actor that a server tells its address if it was dialled by another one.</summary>
    public const string SeedCheck = "zab-seed-check";

    /// <summary>The server's actor to which a node sends its <see cref="ClusterReport"/>.</summary>
    public const string Applications = "/user/seat/applications";

    /// <summary>The setting with the servers' addresses. Akka's own list of seeds may also have other nodes.</summary>
    public const string ServersKey = "akka.cluster.zab-servers";

    /// <summary>The setting that is on if a node asks the ensemble for those addresses.</summary>
    public const string AsksServersKey = "akka.cluster.zab-ask-servers";

    /// <summary>The settings that restrict each split-brain strategy to a role.</summary>
    public static IEnumerable<string> ResolverRoleKeys =>
        from strategy in (string[])["keep-majority", "lease-majority", "static-quorum", "keep-oldest"]
        select $"akka.cluster.split-brain-resolver.{strategy}.role";
}
