using System.Text;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Akka.Zab.Protocol;
using Akka.Zab.Remoting;
using Akka.Zab.Replica;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;
using Member = Akka.Cluster.Member;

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
    readonly Heartbeats _heartbeats = Heartbeats.Of(Cluster.Cluster.Get(Context.System));
    readonly ClusterArbiter _arbiter = new();
    readonly Evidence _outside = new();
    readonly Dictionary<Address, Member> _nodes = [];
    readonly Dictionary<JoinRequested, TimeSpan> _waiting = [];
    readonly ClusterPlan _plan;
    readonly MemberActors _server;
    readonly KnownNodes _knownNodes;

    Address[] _servers = [];
    TimeSpan _lastContact = Now;
    TimeSpan _nextSearch;
    bool _wasRemoved;
    bool _hasWarnedOfRole;

    public ApplicationsActor(ClusterPlan plan, MemberActors server, KnownNodes knownNodes)
    {
        (_plan, _server, _knownNodes) = (plan, server, knownNodes);
        Receive<Servers>(OnServers);
        Receive<ClusterEvent.IMemberEvent>(OnMember);
        Receive<JoinRequested>(OnJoinRequested);
        Receive<Retry>(_ => OnRetry());
        Receive<Outside>(sign => Suspect(sign.Reason));
        Receive<ThisActorSystemQuarantinedEvent>(quarantine => OnQuarantined(quarantine.RemoteAddress));
        Receive<byte[]>(report => OnReport(Sender.Path.Address, ClusterReport.Parse(report)));
        Receive<object>(answer => answer.GetType().Name == "InitJoinAck", OnProbeAnswered);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    IEnumerable<Address> Known => _knownNodes.PeersOf(_cluster.SelfAddress);

    IEnumerable<Address> Heard => _nodes.Values.Where(_heartbeats.Hears).Select(node => node.Address);

    IEnumerable<Address> Candidates => !_wasRemoved && Heard.Any() ? Heard : Known;

    protected override void PreStart()
    {
        _cluster.Subscribe(Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent));
        Context.System.EventStream.Subscribe(Self, typeof(JoinRequested));
        Context.System.EventStream.Subscribe(Self, typeof(ThisActorSystemQuarantinedEvent));
    }

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    /// <summary>Searches for lost application nodes, less often the longer they stay away.</summary>
    void OnServers(Servers servers)
    {
        _servers = servers.Addresses;
        if (_nodes.Count > 0) (_lastContact, _nextSearch) = (Now, Now);
        else if (Now >= _nextSearch)
        {
            _nextSearch = Now + ((Now - _lastContact) / 4);
            Probe();
        }
    }

    /// <summary>Tracks the application's nodes, until this one is removed: it rejoins through them.</summary>
    void OnMember(ClusterEvent.IMemberEvent change)
    {
        var (member, node) = (change.Member, change.Member.Address);
        var isGone = change is ClusterEvent.MemberDowned or ClusterEvent.MemberRemoved;
        _wasRemoved |= isGone && member.UniqueAddress.Equals(_cluster.SelfUniqueAddress);
        if (_wasRemoved) return;
        if (member.IsServer() || node.Equals(_cluster.SelfAddress) || _servers.Contains(node)) return;
        if (isGone)
        {
            _nodes.Remove(node);
            // A downed application node may still run, on the other side of a partition.
            if (change is ClusterEvent.MemberRemoved { PreviousStatus: MemberStatus.Exiting })
                Save(() => _knownNodes.Remove(node));
            return;
        }
        Save(() => _knownNodes.Add(node));
        _nodes[node] = member;
        if (change is not ClusterEvent.MemberUp) return;
        Save(() => _knownNodes.Retain(_nodes.Keys));
        if (!member.IsApplication()) WarnOfMissingRole(node);
    }

    void OnJoinRequested(JoinRequested request)
    {
        if (Candidates.All(request.Joiner.Path.Address.Equals)) Admit(request);
        else if (_waiting.Count < MaxWaiting && _waiting.TryAdd(request, Now) && _waiting.Count == 1) OnRetry();
    }

    void Admit(JoinRequested request)
    {
        if (!_servers.Contains(request.Joiner.Path.Address) && _cluster.State.Members.IsEmpty) _plan.Backoff.Reset();
        if (!_outside.IsRecent(Now)) request.Daemon.Tell(request);
    }

    void OnProbeAnswered(object ack)
    {
        if (!Candidates.Contains(Sender.Path.Address)) return;
        foreach (var request in _waiting.Keys)
        {
            // A server accepts an answer only from the node that it names.
            if (!_servers.Contains(request.Joiner.Path.Address)) request.Joiner.Tell(ack);
            Sender.Tell(request.InitJoin, request.Joiner);
        }
        _waiting.Clear();
        OnRunning(Sender.Path.Address);
    }

    void OnQuarantined(Address node)
    {
        if (_nodes.ContainsKey(node) || (Known.Contains(node) && !Heard.Any())) Leave($"{node} has removed it");
    }

    void OnReport(Address node, ClusterReport report)
    {
        if (!_plan.Joins || node.System != _cluster.SelfAddress.System || node.HasLocalScope) return;
        if (!report.Servers.Contains(_cluster.SelfUniqueAddress.Uid) && _nodes.ContainsKey(node))
            Suspect($"{node} has removed it");
        OnRunning(node);
        if (_arbiter.FindRivals(node, report.Nodes, Now) is [_, ..] rivals)
            _ = ArbitrateAsync(report.Nodes, rivals, Sender, Self);
    }

    void OnRunning(Address node)
    {
        // With application nodes in both clusters, a server that changed sides would change again forever.
        if (_nodes.ContainsKey(node) || (!_wasRemoved && Heard.Any())) return;
        if (Known.Count() < MaxWaiting) Save(() => _knownNodes.Add(node));
        Suspect($"the application runs in another one, with {node}");
    }

    async Task ArbitrateAsync(int[] nodes, int[][] rivals, IActorRef reporter, IActorRef self)
    {
        var committed = await _server.Replica.Ask<TreeSnapshot>(new GetTree(), _answerTimeout).ConfigureAwait(false);
        // Outside the quorum, the record may be outdated.
        if (!Zab.Get(_cluster.System).WhenServingAsync().IsCompleted) return;
        int[] own = [.. _cluster.State.Members.Select(member => member.UniqueAddress.Uid)];
        var (write, hasLost) = ClusterArbiter.Decide(nodes, rivals, own, committed.Tree);
        if (hasLost) reporter.Tell(Encoding.UTF8.GetBytes(ClusterReport.Superseded), self);
        if (write is null) return;
        var superuser = ClientIdentities.AsSuper(Identities.None);
        _server.Peer.Tell(new SubmitWrites(0, [new NumberedWrite(0, write)], superuser, Local: true), self);
    }

    void OnRetry()
    {
        foreach (var (request, _) in _waiting.Where(entry => Now - entry.Value >= _answerTimeout).ToArray())
        {
            _waiting.Remove(request);
            Admit(request);
        }
        if (_waiting.Count == 0 && !_outside.IsRecent(Now)) return;
        Probe();
        Timers.StartSingleTimer(nameof(Retry), new Retry(), _retryInterval);
    }

    void Suspect(string reason)
    {
        if (_wasRemoved || _cluster.State.Members.IsEmpty) return;
        if (_outside.Add(Now)) Leave(reason);
        else if (!Timers.IsTimerActive(nameof(Retry))) OnRetry();
    }

    void Leave(string reason)
    {
        if (_wasRemoved || _cluster.State.Members.IsEmpty) return;
        _wasRemoved = true;
        _log.Info("This server leaves its Akka cluster to join again, because {0}", reason);
        _cluster.Down(_cluster.SelfAddress);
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

    /// <summary>A sign that this server is not in the cluster in which it should be.</summary>
    internal sealed record Outside(string Reason);

    sealed record Retry;
}
