using Akka.Actor;
using Akka.Cluster;
using Akka.Event;

namespace Akka.Zab.Hosting;

/// <summary>
/// Downs unreachable servers before Akka's resolver can down application nodes for them. Servers run it too, for
/// applications without this package. On a node that runs that resolver, it also decides a <see cref="BridgedCut"/>.
/// </summary>
internal sealed class ServerDowningActor : ReceiveActor, IWithTimers
{
    private readonly Cluster.Cluster _cluster;
    private readonly Func<Member, bool> _hears;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Dictionary<UniqueAddress, Member> _unreachable = [];
    private TimeSpan _unstableSince;
    private BridgedCut _cut = BridgedCut.None;

    /// <param name="cluster">This node.</param>
    /// <param name="hears">True if a member answers this node's own heartbeats.</param>
    public ServerDowningActor(Cluster.Cluster cluster, Func<Member, bool> hears)
    {
        (_cluster, _hears) = (cluster, hears);
        Receive<ClusterEvent.ReachabilityEvent>(
            change => Track(change.Member, change is ClusterEvent.UnreachableMember));
        Receive<ClusterEvent.IMemberEvent>(
            change => Track(change.Member, _unreachable.ContainsKey(change.Member.UniqueAddress)));
        ReceiveAccusations();
        Receive<ClusterEvent.IClusterDomainEvent>(static _ => { });
        Receive<Due>(_ => DownServers());
        Receive<CheckCut>(_ => DownOtherSide());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void PreStart() =>
        _cluster.Subscribe(Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IClusterDomainEvent));

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    // The last server must go too, and only the accusations tell it so.
    private void ReceiveAccusations()
    {
        const string Consequence =
            "A node without WithZabSeedNodes that cannot reach the last server may be downed with it.";
        if (Accusation.FindEvent(Consequence, _log) is not { } accusations) return;
        Receive(accusations, change => Track(
            _cluster.SelfMember,
            Accusation.ListedBy(change).Any(one => one.Subject.Equals(_cluster.SelfUniqueAddress))));
    }

    // Further changes do not restart the timer, because they do not restart Akka's clock of instability.
    private void Track(Member member, bool isUnreachable)
    {
        if (_unreachable.Count == 0) _unstableSince = Now;
        if (isUnreachable && member.IsActive()) _unreachable[member.UniqueAddress] = member;
        else _unreachable.Remove(member.UniqueAddress);
        Repeat(new Due(), _cluster.StableAfter() / 4, _unreachable.Values.Any(ClusterMembers.IsServer));
        // Another strategy could keep the smaller side. A server has none, and so never downs a node here.
        var mayBeCut = _unreachable.Values.Any(static node => !node.IsServer())
            && _cluster.Strategy() is ClusterMembers.KeepMajority or "lease-majority";
        Repeat(new CheckCut(), _cluster.StableAfter() / 40, mayBeCut);
        if (!mayBeCut) _cut = BridgedCut.None;
    }

    private void Repeat(object message, TimeSpan interval, bool isNeeded)
    {
        if (!isNeeded) Timers.Cancel(message);
        else if (!Timers.IsTimerActive(message)) Timers.StartPeriodicTimer(message, message, interval);
    }

    private void DownOtherSide()
    {
        if (_cluster.IsTerminated || Participation.Of(_cluster).IsEvicting)
        {
            _cut = BridgedCut.None;
            return;
        }
        var role = _cluster.VoterRole();
        var members = _cluster.State.Members.Where(ClusterMembers.IsActive).Select(member => new BridgedCut.Node(
            member.Address, member.Status, IsSelf(member), member.IsServer(), member.IsVoter(role),
            IsSilent: !IsInReach(member), IsAccused: _unreachable.ContainsKey(member.UniqueAddress)));
        _cut = _cut.Observe([.. members], Now);
        foreach (var address in _cut.Decide(Now, _cluster.StableAfter()))
        {
            _log.Warning("Downing {0}, which is cut off from this node's side of the cluster.", address);
            _cluster.Down(address);
        }
    }

    private void DownServers()
    {
        // A node that is cut off must not have all servers restart when it returns.
        var nodes = _cluster.Applications();
        if (_cluster.IsTerminated || 2 * nodes.Count(IsInReach) <= nodes.Length) return;
        foreach (var server in _unreachable.Values.Where(MustGo).OrderBy(IsSelf))
        {
            _log.Info("The server {0} is downed, because at least one node cannot reach it.", server.Address);
            _cluster.Down(server.Address);
        }
    }

    // Downing restarts stable-after, which can delay the decision on a node until Akka downs all. That is worth it only
    // early, and for a server that still gossips: the resolver would down its accusers with it.
    private bool MustGo(Member member) => member.IsServer()
        && (!_unreachable.Values.Any(ClusterMembers.IsCountedNode)
            || (_cluster.State.SeenBy.Contains(member.Address) && Now - _unstableSince < _cluster.StableAfter() * 0.6));

    // In a large cluster, a node monitors only some members.
    private bool IsInReach(Member node) =>
        _cluster.FailureDetector.IsMonitoring(node.Address) ? _hears(node) : !_cluster.State.Unreachable.Contains(node);

    private bool IsSelf(Member member) => member.UniqueAddress.Equals(_cluster.SelfUniqueAddress);

    private sealed record Due;

    private sealed record CheckCut;
}
