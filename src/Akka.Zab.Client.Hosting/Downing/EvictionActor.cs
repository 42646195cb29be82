using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;
using Akka.Zab.Client;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Hosting;

/// <summary>
/// Records the evictions that <see cref="EvictionPlanner"/> chooses, and downs every member that has a record,
/// including this node. While Akka's resolver decides, it only follows the records.
/// </summary>
internal sealed class EvictionActor : ReceiveActor, IWithTimers
{
    /// <summary>The name of this system actor on every node.</summary>
    public const string Name = "zab-eviction";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RecordLifetime = TimeSpan.FromDays(1);

    // The evicting node goes first, because concurrent changes of the gossip take longer to converge.
    private static readonly TimeSpan TimeToDown = TimeSpan.FromSeconds(1);

    // A node seems cut off for a moment after a pause.
    private static readonly TimeSpan TimeToResume = TimeSpan.FromSeconds(1);

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly NodeZnodes _znodes;
    private readonly PeerWatches _peers;
    private readonly EvictionPlanner _planner;
    private readonly RemovalMargin _margin;
    private readonly LeasedMembers _leased;
    private Accusation[] _accusations = [];
    private Member[] _downing = [];
    private TimeSpan? _cutOffAt;
    private bool _hasBeenUp;
    private bool _isWriting;

    public EvictionActor(NodeZnodes znodes, RemovalMargin margin)
    {
        var self = Self;
        (_znodes, _margin) = (znodes, margin);
        _peers = new PeerWatches(znodes, onFault: () => self.Tell(new Tick(), ActorRefs.NoSender));
        _leased = new LeasedMembers(_cluster.StableAfter());
        _planner = new EvictionPlanner(new EvictionRules(_cluster.StableAfter(), znodes.SessionTimeout));
        Receive<Tick>(_ => OnTick());
        Receive<Written>(OnWritten);
        Receive<int>(OnEvictionRelayed);
        Receive<DisassociatedEvent>(ended => OnConnectionEnded(ended.RemoteAddress));
        Receive<AssociationErrorEvent>(failed => OnConnectionEnded(failed.RemoteAddress));
        if (Accusation.FindEvent("A node with broken links may evict several healthy ones.", _log) is { } accusations)
            Receive(accusations, change => { _accusations = Accusation.ListedBy(change); });
        Receive<ClusterEvent.IMemberEvent>(OnMemberEvent);
        // The removal of all members follows, which must not count as their downing.
        Receive<ClusterEvent.ClusterShuttingDown>(_ => Context.Stop(Self));
        Receive<ClusterEvent.IClusterDomainEvent>(static _ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    protected override void PreStart()
    {
        _cluster.Subscribe(Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IClusterDomainEvent));
        Context.System.EventStream.Subscribe<DisassociatedEvent>(Self);
        Context.System.EventStream.Subscribe<AssociationErrorEvent>(Self);
        Timers.StartPeriodicTimer(nameof(Tick), new Tick(), Interval);
    }

    protected override void PostStop()
    {
        _cluster.Unsubscribe(Self);
        _peers.Dispose();
    }

    private void OnMemberEvent(ClusterEvent.IMemberEvent change)
    {
        var member = change.Member;
        if (!IsPeer(member) || !member.HasRole(ClusterNames.EvictingRole)) return;
        if (change is ClusterEvent.MemberDowned) RelayEviction(member);
        if (member.IsActive()) _peers.Add(member.UniqueAddress);
        // A node that is still joining may meet a whole cluster that the servers have given up, and that runs on.
        else if (change.IsDowning() && _hasBeenUp) _peers.KeepAsDowned(member.UniqueAddress);
        else _peers.Remove(member.UniqueAddress);
    }

    private void OnTick()
    {
        if (_cluster.IsTerminated) return;
        if (_znodes.Own.IsEvicted)
        {
            DownSelf(Describe(_znodes.Own));
            return;
        }
        if (!_cluster.SelfMember.IsActive()) return;
        _hasBeenUp |= _cluster.SelfMember.IsCounted();
        var state = _cluster.State;
        Member[] active = [.. state.Members.Where(ClusterMembers.IsActive)];
        _margin.Set(isShort: _leased.Observe(
            state.Members.Where(CanHostActors).Select(member => (member.UniqueAddress, HasLeases(member))), Now));
        DownEvicted(active);
        StopActorsIfCutOff(active);
        // The planner sees the time of Akka's resolver as a disconnection, and so waits again afterwards.
        var mayEvict = _znodes.IsConnected && _znodes.Own.IsLoaded && Participation.Of(_cluster).IsEvicting;
        var chosen = _planner.Observe(ViewOf(state, active, mayEvict), Now);
        if (_isWriting || !mayEvict) return;
        Eviction[] evictions =
            [.. chosen, .. _peers.Unrecorded.Select(static node => new Eviction(node, EvictionReason.Downed))];
        if (evictions.Length == 0) return;
        _isWriting = true;
        _znodes.TryEvictAsync(evictions).PipeTo(
            Self, success: isRecorded => new Written(isRecorded ? evictions : []), failure: _ => new Written([]));
    }

    // A node that joins has not heard the member yet, and only its own first heartbeat keeps that available.
    private void OnConnectionEnded(Address address)
    {
        var state = _cluster.State;
        if (state.Members.FirstOrDefault(member => member.Address == address) is { } peer
            && _cluster.SelfMember.IsCounted() && !Misses(peer) && !state.Unreachable.Contains(peer))
        {
            _peers.PortOf(peer.UniqueAddress)?.HungUpAt = Now;
        }
    }

    // With WithZabDowning, the others evict such a node before its leases are lost, and PostStop should precede that.
    // Behind a restarting proxy they only wait: Akka.Remote loses a Terminated message if its connection is refused.
    private void StopActorsIfCutOff(Member[] active)
    {
        var permit = NodePermit.Of(Context.System);
        var isCutOff = _cluster.SelfRoles.Contains(ClusterNames.EarlyDowningRole) && !permit.IsValid
            && !_znodes.IsConnected && active.Any(IsSilent);
        _cutOffAt = isCutOff ? _cutOffAt ?? Now : null;
        if (Now - _cutOffAt >= TimeToResume) permit.LoseHolds();

        bool IsSilent(Member member) => IsPeer(member) && Misses(member)
            && !(Now - _peers.PortOf(member.UniqueAddress)?.HungUpAt < _cluster.StableAfter());
    }

    private void OnWritten(Written written)
    {
        _isWriting = false;
        _planner.OnRecorded(written.Evictions);
        // Without the servers as seed nodes, only its record keeps a returning node from becoming a second cluster.
        var hasSeedNodes = SeedNodeSettings.JoinsServers(Context.System.Settings.Config);
        if (hasSeedNodes && written.Evictions is [var first, ..])
            _znodes.DeleteOldRecordsAsync(first.Node, RecordLifetime).Forget();
    }

    // A node without a server cannot read its record, and the cluster may quarantine it before any gossip has told it.
    private void RelayEviction(Member member)
    {
        if (_peers.Find(member.UniqueAddress) is { IsEvicted: true } && !Misses(member))
            Context.ActorSelection($"{member.Address}/system/{Name}").Tell(member.UniqueAddress.Uid);
    }

    private void OnEvictionRelayed(int uid)
    {
        var sender = Sender.Path.Address;
        if (uid != _cluster.SelfUniqueAddress.Uid || !_cluster.State.Members.Any(one => one.Address == sender)) return;
        DownSelf(_znodes.Own.IsEvicted ? Describe(_znodes.Own) : $"{sender} has read its eviction record.");
    }

    private void DownSelf(string reason)
    {
        if (!Timers.IsTimerActive(nameof(Tick))) return;
        Timers.Cancel(nameof(Tick));
        _log.Error("This node downs itself, and must be restarted. {0}", reason);
        _cluster.Down(_cluster.SelfAddress);
    }

    private void DownEvicted(Member[] active)
    {
        var evicted = Array.FindAll(active, member => _peers.Find(member.UniqueAddress) is { IsEvicted: true } watch
            && (watch.Record?.By == $"{_cluster.SelfAddress}" || watch.EvictedFor >= TimeToDown));
        foreach (var member in evicted)
        {
            // The cluster's state may not show the last call yet.
            if (!_downing.Contains(member))
                _log.Warning("Downing {0}. {1}", member.Address, Describe(_peers.Find(member.UniqueAddress)!));
            RelayEviction(member);
            _cluster.Down(member.Address);
            if (!Misses(member)) ApplicationFailureDetector.AccuseIfClosedAsync(_cluster, member).Forget();
        }
        _downing = evicted;
        if (evicted.Length == 0) return;
        // A server that has failed with them would keep them from being removed.
        foreach (var server in active.Where(member => member.IsServer() && Misses(member)))
            _cluster.Down(server.Address);
    }

    private ClusterView ViewOf(ClusterEvent.CurrentClusterState state, Member[] active, bool isConnected)
    {
        var self = _cluster.SelfUniqueAddress;
        var observers = active.Select(static member => member.UniqueAddress).ToHashSet();
        // The accusations of a downed node stay in the gossip until it is removed.
        var isAccused = _accusations.ToLookup(static one => one.Subject, one => observers.Contains(one.Observer));
        var peers =
            from member in active
            let watch = _peers.Find(member.UniqueAddress)
            where watch is { IsLoaded: true, IsEvicted: false }
            let isUnreachable = state.Unreachable.Contains(member)
                && isAccused[member.UniqueAddress].DefaultIfEmpty(true).Contains(true)
            select new ClusterView.Peer(member.UniqueAddress, watch.HasZnode, isUnreachable)
            {
                IsUp = member.Status == MemberStatus.Up,
                IsEarly = member.HasRole(ClusterNames.EarlyDowningRole),
                IsLeaving = member.Status == MemberStatus.Leaving,
                SeemsCrashed = _peers.PortOf(member.UniqueAddress)!
                    .SeemsClosed(isConnected && watch.LacksPermit, isConnected && isUnreachable, Now),
                IsNeighbour = member.Address.Host == self.Address.Host,
            };
        var own = active.Where(member => IsPeer(member) && Misses(member))
            .Select(member => new Accusation(self, member.UniqueAddress));
        return new ClusterView(self, _cluster.SelfMember.Status, isConnected, [.. peers], [.. _accusations, .. own]);
    }

    private static bool CanHostActors(Member member) =>
        member.Status != MemberStatus.Joining && !member.IsServer() && !member.HasRole(ClusterMembers.PlainSeedRole);

    // Only a node whose leases are in this folder creates its znode there, and only such a node is evicted.
    private bool? HasLeases(Member member) =>
        Participation.Of(_cluster).Abstains(member.UniqueAddress) ? false
        : !IsPeer(member) || _peers.Find(member.UniqueAddress) is { HasZnode: true } or { IsEvicted: true } ? true
        : null;

    private bool IsPeer(Member member) =>
        !member.IsServer() && !member.UniqueAddress.Equals(_cluster.SelfUniqueAddress);

    private bool Misses(Member member) => !_cluster.FailureDetector.IsAvailable(member.Address);

    private static string Describe(NodeWatch evicted) =>
        evicted.Record is { } record ? $"{record.By} has evicted it. {record.Reason}" : "It has an eviction record.";

    private sealed record Tick : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    /// <summary>The evictions that a transaction has recorded; none if it has failed.</summary>
    private sealed record Written(Eviction[] Evictions) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
