using System.Runtime.CompilerServices;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;

namespace Akka.Zab.Hosting;

/// <summary>
/// Akka.NET's failure detector, except that it accuses no further server while the resolver waits to decide on a node.
/// The accusation would restart <c>stable-after</c>, and Akka downs all nodes if the decision comes too late.
/// </summary>
internal sealed class ApplicationFailureDetector(Config config, EventStream events)
    : PhiAccrualFailureDetector(config, events)
{
    // Akka.NET gives a detector nothing but the event stream of its actor system.
    private static readonly ConditionalWeakTable<EventStream, Cluster.Cluster> Clusters = [];

    private readonly EventStream _events = events;
    private long _resolvedAt = Environment.TickCount64;

    // Akka.NET reads this every second, which also keeps the time of the last stable state.
    public override bool IsAvailable => IsSpared() || base.IsAvailable;

    public static void Attach(Cluster.Cluster cluster) => Clusters.AddOrUpdate(cluster.System.EventStream, cluster);

    private bool IsSpared()
    {
        if (!Clusters.TryGetValue(_events, out var cluster)) return false;
        var (state, now) = (cluster.State, Environment.TickCount64);
        if (!state.Unreachable.Any(ClusterMembers.IsCountedNode))
        {
            Volatile.Write(ref _resolvedAt, now);
            return false;
        }
        // Members that fail together are resolved together. A silent leader must be accused, or nobody decides.
        return now - Volatile.Read(ref _resolvedAt) > cluster.StableAfter().TotalMilliseconds / 4
            && state.Members.FirstOrDefault(member => member.IsServer() && $"{member.Address}" == Address) is { } server
            && server.IsActive() && !state.Unreachable.Contains(server)
            && state.Leader is { } leader && !leader.Equals(server.Address)
            && cluster.FailureDetector.IsAvailable(leader)
            && !Participation.Of(cluster).IsEvicting;
    }
}
