using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Zab.Hosting;
using Akka.Zab.Protocol;

namespace Akka.Zab.Server.Host.ClusterMembership;

/// <summary><c>/user/seat</c>: keeps this server in the Akka cluster, as <see cref="MembershipState"/> decides.</summary>
internal sealed class MembershipActor : ReceiveActor, IWithTimers
{
    /// <summary>The consecutive checks in which the others must lack this node. Fewer could mean that it is still joining.</summary>
    const int MissingThreshold = 4;

    static readonly TimeSpan _fastInterval = TimeSpan.FromSeconds(1);
    static readonly TimeSpan _suspectInterval = TimeSpan.FromSeconds(3);
    static readonly TimeSpan _slowInterval = TimeSpan.FromSeconds(10);

    readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    readonly ILoggingAdapter _log = Context.GetLogger();
    readonly ClusterPlan _plan;
    readonly MemberActors _server;
    readonly KnownNodes _knownNodes;
    readonly IActorRef _applications;
    readonly TaskCompletionSource _restartRequested;

    (bool Serves, bool Leads) _role;
    TimeSpan _since = Now;
    TimeSpan _nextRestartCheck;
    int _missing;
    Address[] _servers = [];
    ImmutableArray<Address> _seeds = [];

    public MembershipActor(ClusterPlan plan, MemberActors server, KnownNodes knownNodes, TaskCompletionSource restartRequested)
    {
        (_plan, _server, _knownNodes, _restartRequested) = (plan, server, knownNodes, restartRequested);
        _applications = Context.ActorOf(Props.Create(() => new ApplicationsActor(knownNodes)), "applications");
        Receive<Tick>(_ => _server.Peer.Tell(new GetPeerStatus()));
        Receive<PeerStatus>(OnStatus);
        Receive<VisibilityChecked>(visibility => _missing = visibility.IsMissing ? _missing + 1 : 0);
        Receive<RestartChecked>(restart =>
        {
            if (restart.IsSafe) Restart();
            else _server.HealthProbe.Tell(new HealthProbeActor.Stay());
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        var self = Self;
        _cluster.RegisterOnMemberRemoved(() => self.Tell(new Tick()));
        self.Tell(new Tick());
    }

    static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    NodeState Node => _cluster.IsTerminated ? NodeState.Removed
        : _cluster.SelfMember.Status == MemberStatus.Removed ? NodeState.NotJoined : NodeState.Joined;

    void OnStatus(PeerStatus status)
    {
        var node = Node;
        _servers = [.. Others(status).Select(member => HealthProbeActor.AddressOf(member, Context.System))];
        _applications.Tell(new ApplicationsActor.Servers(_servers));
        Timers.StartSingleTimer(nameof(Tick), new Tick(), node != NodeState.Joined ? _fastInterval : _missing > 0 ? _suspectInterval : _slowInterval);
        var role = (status.Serving, status.Serving && status.Role == ServerRole.Leading);
        if (role != _role) (_role, _since) = (role, Now);
        var allSynced = status.SyncedFollowers + status.SyncedObservers + 1 >= status.Ensemble.Members.Count;
        var state = new MembershipState(node, _missing >= MissingThreshold, _role.Serves, _role.Leads, allSynced, Now - _since);
        switch (state.Next)
        {
            case MembershipAction.None when node == NodeState.Joined:
                if (status.Serving) CheckVisibilityAsync(Context.System, status, _cluster.SelfUniqueAddress.Uid).PipeTo(Self);
                break;
            case MembershipAction.Join:
                JoinCluster(bootstraps: false);
                break;
            case MembershipAction.Bootstrap:
                JoinCluster(_plan.Bootstraps);
                break;
            case MembershipAction.Leave:
                _log.Info("This server is in a different Akka cluster from the other servers; leaving it to join theirs");
                _cluster.Down(_cluster.SelfAddress);
                break;
            case MembershipAction.Restart:
                Restart();
                break;
            case MembershipAction.RollingRestart when Now >= _nextRestartCheck:
                // Two servers that check at the same time each find the other unavailable, so retries are staggered by server id.
                _nextRestartCheck = Now + (3 * _fastInterval) + (status.ServerId * TimeSpan.FromMilliseconds(370));
                _server.HealthProbe.Tell(new HealthProbeActor.Withdraw());
                CheckRestartAsync(Context.System, status).PipeTo(Self);
                break;
        }
    }

    /// <summary>
    /// Contacts the seed nodes. Akka lets the first seed node start a cluster, so a bootstrapping server lists itself first.
    /// </summary>
    void JoinCluster(bool bootstraps)
    {
        var self = _cluster.SelfAddress;
        var others = _plan.Seeds.Concat(_servers).Concat(_knownNodes.PeersOf(self)).Where(address => !address.Equals(self)).Distinct();
        ImmutableArray<Address> seeds = bootstraps ? [self, .. others] : [.. others];
        if (!_plan.Joins || seeds.IsEmpty || seeds.SequenceEqual(_seeds)) return;
        _seeds = seeds;
        _cluster.JoinSeedNodes(seeds);
    }

    static Protocol.Member[] Others(PeerStatus status) =>
        [.. status.Ensemble.Members.Where(member => member.Id != status.ServerId && member.Host.Length > 0)];

    /// <summary>
    /// Checks whether the other servers see this node in their cluster. The leader's answer decides, or that of a quorum.
    /// </summary>
    static async Task<VisibilityChecked> CheckVisibilityAsync(ActorSystem system, PeerStatus status, int node)
    {
        var others = await HealthProbeActor.AskAsync(system, Others(status), node, _fastInterval);
        var without = Matching(others, other => other.InCluster && !other.SeesNode);
        return new VisibilityChecked(IsMissing: without.Contains(status.Leader) || status.Ensemble.Quorum.IsReachedBy(without));
    }

    /// <summary>Checks whether the ensemble keeps its quorum while this server restarts.</summary>
    static async Task<RestartChecked> CheckRestartAsync(ActorSystem system, PeerStatus status)
    {
        var (quorum, others) = (status.Ensemble.Quorum, Others(status));
        // If the quorum needs every server, waiting does not help.
        if (!quorum.IsReachedBy(new ServerSet([.. others.Select(other => other.Id)]))) return new RestartChecked(IsSafe: true);
        var serving = Matching(await HealthProbeActor.AskAsync(system, others, node: 0, _fastInterval), other => other.Serves);
        return new RestartChecked(quorum.IsReachedBy(serving));
    }

    static ServerSet Matching(Dictionary<int, HealthReport> servers, Func<HealthReport, bool> predicate) =>
        new([.. servers.Where(server => predicate(server.Value)).Select(server => server.Key)]);

    void Restart()
    {
        _log.Info("The Akka cluster has removed this server; it restarts its actor system to join again");
        _restartRequested.TrySetResult();
        Context.Stop(Self);
    }

    /// <summary>Triggers the next check.</summary>
    sealed record Tick;

    /// <summary>Reports whether the other servers' cluster lacks this node.</summary>
    sealed record VisibilityChecked(bool IsMissing);

    /// <summary>Reports whether this server may restart now.</summary>
    sealed record RestartChecked(bool IsSafe);
}
