using Akka.Actor;
using Akka.Cluster;
using Akka.Zab.Client;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Client.Leadership;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Zab.Hosting;

/// <summary>
/// Tells a fault of this node from an outage of the servers. An outage affects every node, so failing their readiness
/// would take the whole application out of its load balancer.
/// </summary>
internal static class NodeHealth
{
    /// <summary>Lets the health checks of packages without Akka.Cluster tell the two apart too.</summary>
    public static void Register(Cluster.Cluster cluster) =>
        ClusterPeers.Register(cluster.System, () => FindProblem(cluster) is null);

    /// <summary>Returns the status of a check that fails only because no server answers.</summary>
    public static HealthStatus WithoutServers(ActorSystem system) =>
        ((ExtendedActorSystem)system).Provider is IClusterActorRefProvider
        && FindProblem(Cluster.Cluster.Get(system)) is not null
            ? HealthStatus.Unhealthy
            : HealthStatus.Degraded;

    /// <summary>The health check <c>zab-lease</c>.</summary>
    public static async Task<HealthCheckResult> CheckAsync(ActorSystem system, CancellationToken cancellationToken)
    {
        var node = EvictingNode.Of(system);
        if (node.IsEvicted) return HealthCheckResult.Unhealthy("The ensemble has evicted this node.");
        if (node.IsDisconnected && FindProblem(Cluster.Cluster.Get(system)) is { } isolation)
            return HealthCheckResult.Unhealthy($"{isolation} It has no session either.");
        if (await LeaseAccess.Of(system).FindProblemAsync(cancellationToken).ConfigureAwait(false) is { } problem)
            return new(problem.IsOutage ? WithoutServers(system) : HealthStatus.Unhealthy, problem.Text);
        var wait = NodePermit.Of(system).IsValid ? null : "This node's singletons and shards wait for its permit. ";
        return $"{wait}{node.Refusal}".Trim() is { Length: > 0 } text
            ? HealthCheckResult.Degraded(text)
            : HealthCheckResult.Healthy();
    }

    /// <summary>Returns how this node has lost its peers; null if it reaches some, or has none.</summary>
    private static string? FindProblem(Cluster.Cluster cluster)
    {
        if (cluster.IsTerminated || cluster.SelfMember.Status == MemberStatus.Down)
            return "This node is no longer a member of its cluster.";
        var peers = cluster.State.Members
            .Where(member => member.IsActive() && !member.IsServer() && !member.Address.Equals(cluster.SelfAddress))
            .ToList();
        var missed = peers.Count(peer => !cluster.FailureDetector.IsAvailable(peer.Address));
        // In a large cluster, a node monitors only some members.
        return missed > 0 && missed >= Math.Min(peers.Count, cluster.Settings.MonitoredByNrOfMembers)
            ? "This node reaches no other node."
            : null;
    }
}
