using System.Collections;
using Akka.Actor;

namespace Akka.Zab.Client.Leadership;

/// <summary>The members of an actor system's Akka cluster.</summary>
/// <remarks>This assembly does not reference Akka.Cluster, so it calls that package's public API by name.</remarks>
internal sealed class ClusterMembership(object cluster)
{
    private const string Cluster = "Akka.Cluster.Cluster, Akka.Cluster", Member = "Akka.Cluster.Member, Akka.Cluster";
    private const string State = "Akka.Cluster.ClusterEvent+CurrentClusterState, Akka.Cluster";

    /// <summary>Returns null if the actor system has no cluster provider.</summary>
    public static ClusterMembership? Of(ActorSystem system) =>
        Type.GetType(Cluster) is { } type && system.TryGetExtension(type, out var cluster) ? new(cluster) : null;

    /// <summary>True for a member of any status. Before this node has joined, nobody is a member.</summary>
    public bool Contains(Address node)
    {
        var state = Type.GetType(Cluster)!.GetProperty("State")!.GetValue(cluster);
        var members = (IEnumerable)Type.GetType(State)!.GetProperty("Members")!.GetValue(state)!;
        var address = Type.GetType(Member)!.GetProperty("Address")!;
        return members.Cast<object>().Any(member => node.Equals(address.GetValue(member)));
    }

    /// <summary>Runs an action when this node is removed from its cluster.</summary>
    public void OnRemoved(Action action) =>
        Type.GetType(Cluster)!.GetMethod("RegisterOnMemberRemoved", [typeof(Action)])!.Invoke(cluster, [action]);
}
