using Akka.Actor;
using Akka.Cluster;
using Akka.Event;

namespace Akka.Zab.Hosting;

/// <summary>
/// Downs unreachable servers before Akka's resolver can down application nodes for them. Servers run it too, for
/// applications without this package.
/// </summary>
internal sealed class ServerDowningActor : ReceiveActor, IWithTimers
{
    private readonly Cluster.Cluster _cluster;
    private readonly Func<Member, bool> _hears;
    private readonly HashSet<UniqueAddress> _unreachable = [];

    /// <param name="cluster">This node.</param>
    /// <param name="hears">True if a member answers this node's own heartbeats.</param>
    public ServerDowningActor(Cluster.Cluster cluster, Func<Member, bool> hears)
    {
        (_cluster, _hears) = (cluster, hears);
        Receive<ClusterEvent.ReachabilityEvent>(
            change => Track(change.Member, change is ClusterEvent.UnreachableMember));
        Receive<ClusterEvent.IMemberEvent>(
            change => Track(change.Member, _unreachable.Contains(change.Member.UniqueAddress)));
        Receive<ClusterEvent.IClusterDomainEvent>(TrackSelf);
        Receive<Due>(_ => DownServers());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() =>
        _cluster.Subscribe(Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IClusterDomainEvent));

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    // Only Akka's internal ReachabilityChanged tells a node that others accuse it. The last server must go too.
    private void TrackSelf(ClusterEvent.IClusterDomainEvent change)
    {
        var table = change.GetType().GetProperty("Reachability")?.GetValue(change);
        var isReachable = table?.GetType().GetMethod("IsReachable", [typeof(UniqueAddress)]);
        if (isReachable?.Invoke(table, [_cluster.SelfUniqueAddress]) is bool result)
            Track(_cluster.SelfMember, !result);
    }

    // Further changes do not restart the timer, because they do not restart Akka's clock of instability.
    private void Track(Member member, bool isUnreachable)
    {
        if (isUnreachable && member.IsServer() && member.IsActive()) _unreachable.Add(member.UniqueAddress);
        else _unreachable.Remove(member.UniqueAddress);
        if (_unreachable.Count == 0) Timers.CancelAll();
        else if (!Timers.IsTimerActive(nameof(Due)))
            Timers.StartPeriodicTimer(nameof(Due), new Due(), _cluster.StableAfter() / 4);
    }

    private void DownServers()
    {
        // A node that is cut off must not have all servers restart when it returns.
        var nodes = _cluster.Applications();
        if (_cluster.IsTerminated || 2 * nodes.Count(IsInReach) <= nodes.Length) return;
        foreach (var server in _unreachable.OrderBy(_cluster.SelfUniqueAddress.Equals))
        {
            Context.GetLogger().Info("The server {0} is unreachable, and is downed. It can rejoin.", server.Address);
            _cluster.Down(server.Address);
        }
    }

    // In a large cluster, a node monitors only some members.
    private bool IsInReach(Member node) =>
        _cluster.FailureDetector.IsMonitoring(node.Address) ? _hears(node) : !_cluster.State.Unreachable.Contains(node);

    private sealed record Due;
}
