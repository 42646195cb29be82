using Akka.Actor;

namespace Akka.Zab.TestKit;

/// <summary>Replaces an ensemble's seed nodes: hosts with the same actor system name form one Akka cluster.</summary>
internal sealed class ApplicationClusters : IExtension
{
    private readonly List<Cluster.Cluster> _nodes = [];

    /// <summary>Joins a node to those that are running, or else to itself.</summary>
    public void Join(Cluster.Cluster node)
    {
        lock (_nodes)
        {
            _nodes.RemoveAll(static other => other.IsTerminated);
            var seeds = _nodes.Select(static other => other.SelfAddress)
                .Where(address => address.System == node.SelfAddress.System).ToList();
            node.JoinSeedNodes(seeds.Count > 0 ? seeds : [node.SelfAddress]);
            _nodes.Add(node);
        }
    }
}
