using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;

namespace Akka.Zab.Hosting;

/// <summary>
/// Akka.NET's failure detector, except that it accuses no further server while the resolver waits to decide on a node.
/// The accusation would restart <c>stable-after</c>, and Akka downs all nodes if the decision comes too late. It also
/// accuses a crashed node as soon as that is evicted.
/// </summary>
internal sealed class ApplicationFailureDetector(Config config, EventStream events)
    : PhiAccrualFailureDetector(config, events)
{
    // Akka.NET gives a detector nothing but the event stream of its actor system.
    private static readonly ConditionalWeakTable<EventStream, Node> Nodes = [];

    private readonly EventStream _events = events;
    private long _resolvedAt = Environment.TickCount64;

    // Akka.NET reads this every second, which also keeps the time of the last stable state.
    public override bool IsAvailable => Nodes.TryGetValue(_events, out var node)
        ? !node.HasCrashed(Address) && (IsSpared(node.Cluster) || base.IsAvailable)
        : base.IsAvailable;

    public static void Attach(Cluster.Cluster cluster) => NodeOf(cluster);

    /// <summary>Accuses an evicted node whose port is closed, because Akka removes only unreachable members.</summary>
    public static async Task AccuseIfClosedAsync(Cluster.Cluster cluster, Member evicted)
    {
        if (!await PortProbe.IsClosedAsync(evicted.Address).ConfigureAwait(false)) return;
        NodeOf(cluster).AddCrashed(evicted.UniqueAddress);
        // A node that has just joined has no detector for it yet.
        if (!cluster.FailureDetector.IsMonitoring(evicted.Address) && NodeOf(cluster).HasCrashed($"{evicted.Address}"))
            cluster.FailureDetector.Heartbeat(evicted.Address);
    }

    private static Node NodeOf(Cluster.Cluster of) => Nodes.GetValue(of.System.EventStream, _ => new(of));

    private bool IsSpared(Cluster.Cluster cluster)
    {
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

    private sealed class Node(Cluster.Cluster cluster)
    {
        private ImmutableHashSet<UniqueAddress> _crashed = [];

        public Cluster.Cluster Cluster => cluster;

        private IEnumerable<UniqueAddress> Members => cluster.State.Members.Select(static one => one.UniqueAddress);

        public void AddCrashed(UniqueAddress node) =>
            ImmutableInterlocked.Update(ref _crashed, crashed => crashed.Intersect(Members).Add(node));

        // A later process at the same address is another member.
        public bool HasCrashed(string address) =>
            Volatile.Read(ref _crashed).Any(node => $"{node.Address}" == address && Members.Contains(node));
    }
}
