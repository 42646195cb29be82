using System.Collections.Immutable;
using Akka.Cluster;
using Akka.Event;
using Akka.Zab.Client.Remoting;
using static Akka.Zab.Client.AkkaLookups.Cluster;

namespace Akka.Zab.Hosting;

/// <summary>A member's record in the gossip that it misses another one's heartbeats.</summary>
/// <param name="Observer">The member that accuses.</param>
/// <param name="Subject">The member that it cannot reach.</param>
internal readonly record struct Accusation(UniqueAddress Observer, UniqueAddress Subject)
{
    /// <summary>Returns the type of the cluster event that lists all accusations; null if Akka.NET lacks it.</summary>
    /// <param name="consequence">A sentence for the warning, which says what happens without the event.</param>
    /// <param name="log">Receives that warning.</param>
    public static Type? FindEvent(string consequence, ILoggingAdapter log) =>
        new AkkaInternal(
            "ClusterEvent.ReachabilityChanged", consequence,
            static () => Reachability is not null && Observers?.PropertyType
                == typeof(ImmutableDictionary<UniqueAddress, ImmutableHashSet<UniqueAddress>>))
            .Check(log) ? Reachability!.DeclaringType : null;

    /// <summary>Reads an event of the type that <see cref="FindEvent"/> has returned.</summary>
    public static Accusation[] ListedBy(object change) =>
    [
        .. from accused in (ImmutableDictionary<UniqueAddress, ImmutableHashSet<UniqueAddress>>)
               Observers!.GetValue(Reachability!.GetValue(change))!
           from observer in accused.Value
           select new Accusation(observer, accused.Key),
    ];
}
