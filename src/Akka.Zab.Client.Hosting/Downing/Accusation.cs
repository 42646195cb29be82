using System.Collections.Immutable;
using System.Reflection;
using Akka.Cluster;
using Akka.Event;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Hosting;

/// <summary>A member's record in the gossip that it misses another one's heartbeats.</summary>
/// <param name="Observer">The member that accuses.</param>
/// <param name="Subject">The member that it cannot reach.</param>
internal readonly record struct Accusation(UniqueAddress Observer, UniqueAddress Subject)
{
    // Only this internal event says who accuses whom, and tells a node that it is accused itself.
    private static readonly PropertyInfo? Table = typeof(ClusterEvent)
        .GetNestedType("ReachabilityChanged", BindingFlags.NonPublic)?.GetProperty("Reachability");

    private static readonly PropertyInfo? Observers = Table?.PropertyType.GetProperty("ObserversGroupedByUnreachable");

    /// <summary>Returns the type of the cluster event that lists all accusations; null if Akka.NET lacks it.</summary>
    /// <param name="consequence">A sentence for the warning, which says what happens without the event.</param>
    /// <param name="log">Receives that warning.</param>
    public static Type? FindEvent(string consequence, ILoggingAdapter log) =>
        new AkkaInternal(
            "ClusterEvent.ReachabilityChanged", consequence, static () => Observers?.PropertyType
                == typeof(ImmutableDictionary<UniqueAddress, ImmutableHashSet<UniqueAddress>>))
            .Check(log) ? Table!.DeclaringType : null;

    /// <summary>Reads an event of the type that <see cref="FindEvent"/> has returned.</summary>
    public static Accusation[] ListedBy(object change) =>
    [
        .. from accused in (ImmutableDictionary<UniqueAddress, ImmutableHashSet<UniqueAddress>>)
               Observers!.GetValue(Table!.GetValue(change))!
           from observer in accused.Value
           select new Accusation(observer, accused.Key),
    ];
}
