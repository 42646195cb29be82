using Akka.Actor;
using Akka.DependencyInjection;

namespace Akka.Zab.TestKit;

/// <summary>
/// Joins <see cref="ApplicationClusters"/>. As an extension it runs before the application's start-up code, which may
/// wait for the cluster.
/// </summary>
internal sealed class ClusterJoin : ExtensionIdProvider<ApplicationClusters>
{
    public override ApplicationClusters CreateExtension(ExtendedActorSystem system)
    {
        var clusters = DependencyResolver.For(system).Resolver.GetService<ApplicationClusters>();
        if (system.Provider is Cluster.IClusterActorRefProvider) clusters.Join(Cluster.Cluster.Get(system));
        return clusters;
    }
}
