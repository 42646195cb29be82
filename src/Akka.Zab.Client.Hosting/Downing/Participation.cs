using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Cluster;
using Akka.Zab.Client;

namespace Akka.Zab.Hosting;

/// <summary>
/// Says whether the ensemble or Akka's resolver decides who is downed. Nodes and servers both compile this file,
/// because a resolver that nobody else runs may never get to decide, and then downs all nodes. Thread-safe.
/// </summary>
/// <remarks>
/// The role only says that a member is able to take part. Whether it does can depend on its last settings, its actors'
/// leases and its permissions, so each node also announces the folder of its znodes.
/// </remarks>
internal sealed class Participation(Cluster.Cluster cluster)
{
    /// <summary>The folder that a node announces if it takes no part.</summary>
    public const string NoFolder = "";

    private static readonly ConditionalWeakTable<Cluster.Cluster, Participation> ByCluster = [];

    private readonly ConcurrentDictionary<UniqueAddress, string> _folders = new();

    /// <summary>True if every active member takes part.</summary>
    public bool IsEvicting => FindObstacle() is null;

    /// <summary>The folders that the nodes have announced, with their chroots.</summary>
    public IEnumerable<string> Folders => _folders.Values.Where(static folder => folder != NoFolder).Distinct();

    public static Participation Of(Cluster.Cluster cluster) => ByCluster.GetValue(cluster, static key => new(key));

    /// <summary>Returns why Akka's resolver must decide; null if the ensemble can.</summary>
    /// <param name="members">The active members, each with its folder; null if it has not announced one.</param>
    public static string? FindObstacle(IEnumerable<(Member Member, string? Folder)> members)
    {
        string? shared = null;
        foreach (var (member, folder) in members)
        {
            if (!member.HasRole(ClusterNames.EvictingRole))
                return $"{member.Address} lacks the role {ClusterNames.EvictingRole}";
            if (folder == NoFolder) return $"{member.Address} takes no part in evictions, and its log says why";
            shared ??= folder;
            if (folder is not null && folder != shared) return $"the nodes have their leases in {shared} and {folder}";
        }
        return null;
    }

    /// <inheritdoc cref="FindObstacle(IEnumerable{ValueTuple{Member, string}})"/>
    public string? FindObstacle() => FindObstacle(cluster.State.Members.Where(ClusterMembers.IsActive)
        .Select(member => (member, _folders.GetValueOrDefault(member.UniqueAddress))));

    /// <summary>True if a node has announced that it takes no part.</summary>
    public bool Abstains(UniqueAddress node) => _folders.GetValueOrDefault(node) == NoFolder;

    /// <summary>Records a node's announcement.</summary>
    public void SetFolder(UniqueAddress node, string folder)
    {
        var members = cluster.State.Members.Select(static member => member.UniqueAddress);
        foreach (var gone in _folders.Keys.Except(members.Append(cluster.SelfUniqueAddress)))
            _folders.TryRemove(gone, out _);
        _folders[node] = folder;
    }
}
