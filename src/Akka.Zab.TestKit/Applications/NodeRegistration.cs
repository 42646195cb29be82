using Akka.Actor;

namespace Akka.Zab.TestKit;

/// <summary>
/// Adds an actor system to its ensemble's <see cref="ApplicationClusters"/>. As an extension it runs before the
/// application's start-up code, which may wait for the cluster.
/// </summary>
internal sealed class NodeRegistration : ExtensionIdProvider<ApplicationClusters>
{
    public override ApplicationClusters CreateExtension(ExtendedActorSystem system)
    {
        var clusters = ApplicationClusters.Of(system);
        if (system.Provider is Remote.IRemoteActorRefProvider)
            clusters.Network.Add(system, system.Provider.DefaultAddress);
        if (system.Provider is Cluster.IClusterActorRefProvider) clusters.Add(Cluster.Cluster.Get(system));
        return clusters;
    }
}
