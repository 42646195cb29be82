using System.Runtime.CompilerServices;
using Akka.Actor;

namespace Akka.Zab.Client;

/// <summary>Tells packages that do not reference Akka.Cluster whether a cluster node still reaches its peers.</summary>
internal static class ClusterPeers
{
    private static readonly ConditionalWeakTable<ActorSystem, Func<bool>> BySystem = [];

    public static void Register(ActorSystem system, Func<bool> areReached) => BySystem.AddOrUpdate(system, areReached);

    /// <summary>False also for an actor system without <c>WithZabSeedNodes</c> or <c>WithZabDowning</c>.</summary>
    public static bool AreReached(ActorSystem system) =>
        BySystem.TryGetValue(system, out var areReached) && areReached();
}
