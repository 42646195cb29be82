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
    private static readonly TimeSpan _fastInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan _watchInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan _slowInterval = TimeSpan.FromSeconds(10);

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Heartbeats _heartbeats = Heartbeats.Of(Cluster.Cluster.Get(Context.System));
    private readonly TimeSpan _startedAt = Now;
    private readonly ClusterPlan _plan;
    private readonly MemberActors _server;
    private readonly IActorRef _applications;
    private readonly TaskCompletionSource _restartRequested;

    private (bool Serves, bool Leads, bool RestartsLast) _role;
    private TimeSpan _since = Now;
    private TimeSpan _nextRestartCheck;
    private TimeSpan? _joinedAt, _lostApplicationAt;
    private bool _mustReplaceNodes, _hasWarnedOfLoss, _isRestartOverdue;
    private Address[] _servers = [];
    private ImmutableArray<Address> _seeds = [];

    public MembershipActor(ClusterPlan plan, MemberActors server, KnownNodes knownNodes, TaskCompletionSource restartRequested)
    {
        (_plan, _server, _restartRequested) = (plan, server, restartRequested);
        _applications = Context.ActorOf(
            Props.Create(() => new ApplicationsActor(plan, server, knownNodes)), "applications");
        server.HealthProbe.Tell(new HealthProbeActor.Hearing(node => !node.IsApplication() || _heartbeats.Hears(node)));
        AkkaClusterReader.Of(Context.System).UseHeartbeats(_heartbeats.Misses);
        Receive<Tick>(_ => _server.Peer.Tell(new GetPeerStatus()));
        Receive<PeerStatus>(OnStatus);
        Receive<Finding>(OnFinding);
        Receive<ApplicationsActor.Seeds>(JoinCluster);
        Receive<ReplaceSilentNodes>(_ => OnReplaceSilentNodes());
        Receive<RestartChecked>(OnRestartChecked);
        Receive<QuorumProbed>(OnQuorumProbed);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>
    /// True while a server leaves a cluster with application nodes, and no unreachable node blocks that. If it exited
    /// now, no node could finish leaving until the server was downed.
    /// </summary>
    public static bool IsLeavingApplication(ActorSystem system) =>
        ((ExtendedActorSystem)system).Provider is IClusterActorRefProvider
        && Cluster.Cluster.Get(system) is { SelfMember.Status: MemberStatus.Leaving or MemberStatus.Exiting } cluster
        && cluster.State.Members.Any(member => !member.IsServer())
        && !cluster.State.Unreachable.Any(ClusterMembers.IsCountedNode);

    protected override void PreStart()
    {
        var self = Self;
        _cluster.RegisterOnMemberRemoved(() => self.Tell(new Tick()));
        self.Tell(new Tick());
        if (_plan.Backoff.Delay == TimeSpan.Zero) return;
        _log.Warning(
            "The Akka cluster keeps removing this server, so it waits {0} s before it joins again. Check which "
            + "application node logs it as unreachable.", _plan.Backoff.Delay.TotalSeconds);
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private NodeState Node => _cluster.IsTerminated ? NodeState.Removed
        : _cluster.SelfMember.Status == MemberStatus.Removed ? NodeState.NotJoined : NodeState.Joined;

    private void OnStatus(PeerStatus status)
    {
        var node = Node;
        if (node == NodeState.Removed && _joinedAt is { } joinedAt)
            _plan.Backoff.OnRemoved(Now - joinedAt, _cluster.StableAfter());
        _joinedAt = node == NodeState.Joined ? _joinedAt ?? Now : null;
        _servers = [.. Others(status).Select(member => HealthProbeActor.AddressOf(member, Context.System))];
        _applications.Tell(new ApplicationsActor.Servers(_servers));
        CheckAfter(node != NodeState.Joined ? _fastInterval
            : _cluster.Applications().Length > 0 ? _watchInterval
            : _slowInterval);
        var leads = status.Serving && status.Role == ServerRole.Leading;
        var role = (status.Serving, leads, leads && node == NodeState.Removed && _servers.Length > 0);
        if (role != _role) (_role, _since) = (role, Now);
        var allSynced = status.SyncedFollowers + status.SyncedObservers + 1 >= status.Ensemble.Members.Count;
        var state = new MembershipState(node, _role.Serves, _role.Leads, allSynced, Now - _since)
        {
            IsRestartOverdue = _isRestartOverdue,
        };
        switch (state.Next)
        {
            case MembershipAction.None when node == NodeState.Joined:
                AskOtherServers(status);
                break;
            case MembershipAction.Join when _plan.Joins:
                _applications.Tell(new ApplicationsActor.FindSeeds(Bootstraps: false));
                break;
            case MembershipAction.Bootstrap when _plan.Joins:
                _applications.Tell(new ApplicationsActor.FindSeeds(_plan.Bootstraps));
                break;
            case MembershipAction.Restart:
                ProbeQuorumAsync(Context.System, status).PipeTo(Self, failure: _ => new QuorumProbed(false));
                break;
            case MembershipAction.RollingRestart when Now >= _nextRestartCheck:
                _nextRestartCheck = TimeSpan.MaxValue;
                _server.HealthProbe.Tell(new HealthProbeActor.Withdraw());
                CheckRestartAsync(Context.System, status).PipeTo(Self, failure: _ => new RestartChecked(false));
                break;
        }
    }

    private void OnRestartChecked(RestartChecked restart)
    {
        if (restart.IsSafe)
        {
            Restart();
            return;
        }
        _server.HealthProbe.Tell(new HealthProbeActor.Stay());
        // Two servers that check at the same time each find the other unavailable, so retries have jitter.
        _nextRestartCheck = Now + (Random.Shared.NextDouble() * 2 * _fastInterval);
    }

    private void OnQuorumProbed(QuorumProbed probed)
    {
        if (probed.IsReached)
        {
            Restart();
        }
        else if (!_isRestartOverdue)
        {
            _isRestartOverdue = true;
            _log.Info("The Akka cluster has removed this server; it joins again once it reaches a quorum");
        }
    }

    private void OnReplaceSilentNodes()
    {
        if (_mustReplaceNodes || _lostApplicationAt is null) return;
        _mustReplaceNodes = true;
        Self.Tell(new Tick());
    }

    private void CheckAfter(TimeSpan delay) => Timers.StartSingleTimer(nameof(Tick), new Tick(), delay);

    /// <summary>A server that hears the application needs no second opinion.</summary>
    private void AskOtherServers(PeerStatus status)
    {
        _lostApplicationAt = _heartbeats.HasLostApplication ? _lostApplicationAt ?? Now : null;
        if (_lostApplicationAt is null) (_mustReplaceNodes, _hasWarnedOfLoss) = (false, false);
        var isLost = Now - _lostApplicationAt >= _cluster.StableAfter()
            && _cluster.DowningProvider is ServerDowningProvider;
        if (isLost || (status.Serving && !_heartbeats.HearsApplication))
            ConcludeAsync(status, isLost ? _cluster.Applications() : []).PipeTo(Self);
    }

    private void OnFinding(Finding finding)
    {
        if (finding == Finding.Outside)
        {
            _applications.Tell(new ApplicationsActor.Outside("the other servers do not share its view"));
            CheckAfter(_watchInterval);
        }
        else if (finding == Finding.ApplicationFailed && _heartbeats.HasLostApplication)
        {
            OnApplicationSilent();
        }
    }

    /// <summary>Downs the silent nodes only if they block another member, because they may just be paused.</summary>
    private void OnApplicationSilent()
    {
        if (!_cluster.SelfMember.IsActive()) return;
        if (_mustReplaceNodes || _cluster.State.Members.Any(IsWaiting))
        {
            _log.Info("No server hears the application's nodes, so they are downed to let others join or leave");
            // No resolver has run during the silence, so a crashed server would block them too.
            var crashed = _cluster.State.Unreachable.Where(member => member.IsServer() && !_heartbeats.Hears(member));
            foreach (var member in _cluster.Applications().Concat(crashed)) _cluster.Down(member.Address);
        }
        else if (!_hasWarnedOfLoss)
        {
            _hasWarnedOfLoss = true;
            _log.Warning("No server hears the application's nodes. They stay members until others join or leave.");
        }

        bool IsWaiting(Cluster.Member member) => member.Status != MemberStatus.Up
            && (member.Status == MemberStatus.Down || member.IsServer() || _heartbeats.Hears(member));
    }

    /// <summary>
    /// Contacts the seed nodes. Akka lets the first seed node start a cluster, so a bootstrapping server lists itself first.
    /// </summary>
    private void JoinCluster(ApplicationsActor.Seeds found)
    {
        var self = _cluster.SelfAddress;
        var others = _plan.Seeds.Concat(_servers).Concat(found.Nodes).Except([self]);
        ImmutableArray<Address> seeds = found.Bootstraps ? [self, .. others] : [.. others];
        if (Node != NodeState.NotJoined || seeds.IsEmpty || seeds.SequenceEqual(_seeds)) return;
        if (Now - _startedAt < _plan.Backoff.Delay) return;
        _seeds = seeds;
        _cluster.JoinSeedNodes(seeds);
    }

    private Protocol.Member[] Others(PeerStatus status) =>
    [
        .. status.Ensemble.Members.Where(member => member.Id != status.ServerId)
            .Select(_server.Directory!.Locate).OfType<Protocol.Member>(),
    ];

    private async Task<Finding> ConcludeAsync(PeerStatus status, Cluster.Member[] lost)
    {
        var opinions = await Task.WhenAll(lost.Prepend(_cluster.SelfMember).Select(async member =>
        {
            var others = await HealthProbeActor.AskAsync(
                _cluster.System, Others(status), member.UniqueAddress.Uid, _fastInterval);
            return new SecondOpinion(
                new([.. others.Keys]), Matching(others, one => one.SeesNode), Matching(others, one => one.InCluster));
        }));
        return SecondOpinion.Conclude(status.Ensemble, status.ServerId, status.Leader, opinions[0], opinions[1..]);
    }

    /// <summary>Checks whether the ensemble keeps its quorum while this server restarts.</summary>
    private async Task<RestartChecked> CheckRestartAsync(ActorSystem system, PeerStatus status)
    {
        var (quorum, others) = (status.Ensemble.Quorum, Others(status));
        // If the quorum needs every server, waiting does not help.
        if (!quorum.IsReachedBy(new ServerSet([.. others.Select(other => other.Id)]))) return new RestartChecked(IsSafe: true);
        var serving = Matching(await HealthProbeActor.AskAsync(system, others, node: 0, _fastInterval), other => other.Serves);
        return new RestartChecked(quorum.IsReachedBy(serving));
    }

    private async Task<QuorumProbed> ProbeQuorumAsync(ActorSystem system, PeerStatus status)
    {
        var answers = await HealthProbeActor.AskAsync(system, Others(status), node: 0, _fastInterval);
        return new QuorumProbed(status.Ensemble.Quorum.IsReachedBy(new ServerSet([status.ServerId, .. answers.Keys])));
    }

    private static ServerSet Matching(Dictionary<int, HealthReport> servers, Func<HealthReport, bool> predicate) =>
        new([.. servers.Where(server => predicate(server.Value)).Select(server => server.Key)]);

    private void Restart()
    {
        // A server that stops has left the cluster on purpose.
        if (CoordinatedShutdown.Get(Context.System).ShutdownReason is not null) return;
        _log.Info("The Akka cluster has removed this server; it restarts its actor system to join again");
        _restartRequested.TrySetResult();
        Context.Stop(Self);
    }

    /// <summary>A node wants to join, or another process has the address of a silent one.</summary>
    internal sealed record ReplaceSilentNodes;

    /// <summary>Triggers the next check.</summary>
    private sealed record Tick;

    /// <summary>Reports whether the servers that answer are a quorum with this one.</summary>
    private sealed record QuorumProbed(bool IsReached);

    /// <summary>Reports whether this server may restart now.</summary>
    private sealed record RestartChecked(bool IsSafe);
}
