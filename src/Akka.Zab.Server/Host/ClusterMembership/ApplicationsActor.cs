using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;
using Akka.Zab.Client;
using Akka.Zab.Remoting;

namespace Akka.Zab.Server.Host.ClusterMembership;

/// <summary>
/// Keeps this server and new nodes in the cluster of the running application nodes. A new node joins through one of
/// those if any answers, because this server's own view is stale after an outage.
/// </summary>
internal sealed class ApplicationsActor : ReceiveActor, IWithTimers
{
    const int MaxProbed = 8;
    const int MaxWaiting = 1000;

    static readonly TimeSpan _retryInterval = TimeSpan.FromMilliseconds(500);

    // A first seed node starts its own cluster after 5 s without an answer.
    static readonly TimeSpan _answerTimeout = TimeSpan.FromSeconds(3);

    readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    readonly ILoggingAdapter _log = Context.GetLogger();
    readonly ApplicationView _view = new();
    readonly Dictionary<JoinRequested, TimeSpan> _waiting = [];
    readonly KnownNodes _knownNodes;

    Address[] _servers = [];
    TimeSpan _lastContact = Now;
    TimeSpan _nextSearch;
    bool _wasRemoved;
    bool _hasWarnedOfRole;

    public ApplicationsActor(KnownNodes knownNodes)
    {
        _knownNodes = knownNodes;
        Receive<Servers>(OnServers);
        Receive<ClusterEvent.IMemberEvent>(OnMember);
        Receive<ClusterEvent.ReachabilityEvent>(
            change => _view.OnReachability(change.Member.Address, change is ClusterEvent.ReachableMember));
        Receive<JoinRequested>(OnJoinRequested);
        Receive<Retry>(_ => OnRetry());
        Receive<ThisActorSystemQuarantinedEvent>(quarantine => OnQuarantined(quarantine.RemoteAddress));
        Receive<byte[]>(_ => OnExcluded(Sender.Path.Address));
        Receive<object>(answer => answer.GetType().Name == "InitJoinAck", OnProbeAnswered);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    IEnumerable<Address> Known => _knownNodes.ApplicationsOf(_cluster.SelfAddress);

    IEnumerable<Address> Candidates => _view.Reachable.Any() && !_wasRemoved ? _view.Reachable : Known;

    protected override void PreStart()
    {
        _cluster.Subscribe(
            Self, ClusterEvent.InitialStateAsEvents,
            typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent));
        Context.System.EventStream.Subscribe(Self, typeof(JoinRequested));
        Context.System.EventStream.Subscribe(Self, typeof(ThisActorSystemQuarantinedEvent));
    }

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    /// <summary>Searches for lost application nodes, less often the longer they stay away.</summary>
    void OnServers(Servers servers)
    {
        _servers = servers.Addresses;
        if (_view.Members.Count > 0) (_lastContact, _nextSearch) = (Now, Now);
        else if (Now >= _nextSearch)
        {
            _nextSearch = Now + ((Now - _lastContact) / 4);
            Probe();
        }
    }

    /// <summary>Tracks the cluster's nodes, until this one is removed: it rejoins through them.</summary>
    void OnMember(ClusterEvent.IMemberEvent change)
    {
        var (member, node) = (change.Member, change.Member.Address);
        var isGone = change is ClusterEvent.MemberDowned or ClusterEvent.MemberRemoved;
        var isSelf = member.UniqueAddress.Equals(_cluster.SelfUniqueAddress);
        _wasRemoved |= isGone && isSelf;
        if (_wasRemoved) return;
        if (isSelf) _view.OnJoined(member.Status == MemberStatus.Up, Now);
        var isServer = member.HasRole(ClusterNames.ServerRole) || node.Equals(_cluster.SelfAddress)
            || _servers.Contains(node);
        if (isGone)
        {
            _view.OnRemoved(node);
            // A downed application node may still run, on the other side of a partition.
            if (isServer || change is ClusterEvent.MemberRemoved { PreviousStatus: MemberStatus.Exiting })
                Save(() => _knownNodes.Remove(node));
            return;
        }
        Save(() => _knownNodes.Add(node, isServer));
        if (isServer) return;
        _view.OnMember(node);
        if (change is not ClusterEvent.MemberUp) return;
        Save(() => _knownNodes.Retain(_view.Members));
        if (!member.HasRole(ClusterNames.ApplicationRole)) WarnOfMissingRole(node);
    }

    void OnJoinRequested(JoinRequested request)
    {
        var joiner = request.Joiner.Path.Address;
        // Servers contact the application nodes themselves.
        if (_servers.Contains(joiner) || Candidates.All(joiner.Equals)) request.Daemon.Tell(request);
        else if (_waiting.Count < MaxWaiting && _waiting.TryAdd(request, Now) && _waiting.Count == 1) OnRetry();
    }

    void OnProbeAnswered(object ack)
    {
        if (!Candidates.Contains(Sender.Path.Address)) return;
        foreach (var request in _waiting.Keys)
        {
            request.Joiner.Tell(ack);
            // A server that is not in the ensemble yet accepts an answer only from the node that it names.
            Sender.Tell(request.InitJoin, request.Joiner);
        }
        _waiting.Clear();
        _view.OnRunning(Sender.Path.Address, Now);
        LeaveIfStale();
    }

    void OnQuarantined(Address node)
    {
        if (Known.Contains(node)) OnExcluded(node);
    }

    void OnExcluded(Address node)
    {
        if (node.System != _cluster.SelfAddress.System || node.HasLocalScope) return;
        if (!_view.IsInDoubt && !_view.Reachable.Any() && Known.Count() < MaxWaiting)
            Save(() => _knownNodes.Add(node, isServer: false));
        _view.OnExcluded(node, Now);
        LeaveIfStale();
    }

    void OnRetry()
    {
        foreach (var (request, _) in _waiting.Where(entry => Now - entry.Value >= _answerTimeout).ToArray())
        {
            _waiting.Remove(request);
            if (!_view.IsInDoubt) request.Daemon.Tell(request);
        }
        if (_waiting.Count > 0) Probe();
        LeaveIfStale();
    }

    void LeaveIfStale()
    {
        if (!_wasRemoved && _view.MustLeave(Now))
        {
            _wasRemoved = true;
            _log.Info("The application's Akka cluster has continued without this server; leaving this one to join it");
            _cluster.Down(_cluster.SelfAddress);
        }
        if ((_waiting.Count > 0 || (_view.IsInDoubt && !_wasRemoved)) && !Timers.IsTimerActive(nameof(Retry)))
            Timers.StartSingleTimer(nameof(Retry), new Retry(), _retryInterval);
    }

    /// <summary>Sends Akka's own first contact, which every member of a cluster acknowledges.</summary>
    void Probe()
    {
        foreach (var node in Candidates.Shuffle().Take(MaxProbed))
        {
            Context.ActorSelection($"{node}{ClusterMessages.Daemon}").Tell(
                Context.System.Serialization.Deserialize([], SerializerId.Cluster, ClusterMessages.InitJoin));
        }
    }

    void Save(Action change)
    {
        try
        {
            change();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _log.Warning(
                "The list of application nodes cannot be saved, so this server may not find them after a restart: {0}",
                e.Message);
        }
    }

    void WarnOfMissingRole(Address node)
    {
        if (_hasWarnedOfRole) return;
        _hasWarnedOfRole = true;
        _log.Warning(
            "The node {0} has joined without the role {1}, so the servers count in its split-brain majority, and its "
            + "singletons and shards start only if they have a role. Call WithZabSeedNodes in the application, or use "
            + "the HOCON in operate/akka-cluster.md.",
            node, ClusterNames.ApplicationRole);
    }

    /// <summary>The other members of the ensemble, sent with every check of the membership.</summary>
    internal sealed record Servers(Address[] Addresses);

    sealed record Retry;
}
