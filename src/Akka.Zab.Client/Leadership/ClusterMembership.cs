using System.Collections;
using Akka.Actor;
using Lookups = Akka.Zab.Client.AkkaLookups.Cluster;

namespace Akka.Zab.Client.Leadership;

/// <summary>The members of an actor system's Akka cluster.</summary>
/// <remarks>This assembly does not reference Akka.Cluster, so it calls that package's public API by name.</remarks>
internal sealed class ClusterMembership(object cluster)
{
    /// <summary>Returns null if the actor system has no cluster provider.</summary>
    public static ClusterMembership? Of(ActorSystem system) =>
        Lookups.State?.DeclaringType is { } type && system.TryGetExtension(type, out var found) ? new(found) : null;

    /// <summary>True for a member of any status. Before this node has joined, nobody is a member.</summary>
    public bool Contains(Address node) =>
        ((IEnumerable)Lookups.Members!.GetValue(Lookups.State!.GetValue(cluster))!).Cast<object>()
            .Any(member => node.Equals(Lookups.Address!.GetValue(member)));

    /// <summary>Runs an action when this node is removed from its cluster.</summary>
    public void OnRemoved(Action action) => Lookups.OnRemoved!.Invoke(cluster, [action]);
}
