using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Codecs;
using Akka.Zab.History;
using Akka.Zab.Metrics;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// One server's part in ZAB. Its behaviours are <see cref="Looking"/>, <see cref="Following"/> and <see cref="Leading"/>. It
/// does no I/O itself and is given its clock and random source, so that a simulation can run it.
/// </summary>
internal sealed class Peer : UntypedActor, IWithTimers
{
    private readonly Queue<Action<ZnodeTree>> treeRequests = new();
    private readonly Dictionary<int, (FollowerInfo Info, IActorRef Sender)> joins = [];
    private readonly ServicePeriods periods;
    private readonly PeerEvents events;
    private readonly PeerClock clock;
    private readonly SecondEnsembleCheck secondEnsemble;
    private PeerRole? role;
    private ServerSet unreachable;
    private ServerSet withoutFailover;
    private int highestEpochSeen;
    private long latestHint;
    private long lookingSince;
    private (TimeSpan At, string Reason)? withoutLeader;

    public Peer(PeerContext world)
    {
        World = world;
        periods = new ServicePeriods(world.Settings.HoldsConnections);
        events = new PeerEvents(() => WallClock);
        clock = new PeerClock(world.Settings, () => Now);
        Backoff = new ElectionBackoff(world.Settings);
        CutOff = new CutOffNotice(this);
        if (world is { RepeaterTime: { } time, Settings.Failover: { } times })
            Repeater = new HeartbeatRepeater(time, times, world.Settings.SyncTimeout, Self);
        Membership = new Membership(world.Ensemble, world.Reconfigurable, world.Directory.Update);
        Log = UntypedActor.Context.GetLogger();
        History = new PeerHistory(
            world.History, world.Replica, Membership, world.Settings, world.Metrics, Log, () => Awake);
        Election = new ElectionTally(world.Self, Membership);
        secondEnsemble = new SecondEnsembleCheck(this);
        Digests = new DigestComparison(this);
        Filter = new PeerFilter(this, world.Secrets, UntypedActor.Context.System, Log);
    }

    public static Props Props(PeerContext world) => Actor.Props.Create(() => new Peer(world));

    /// <summary>What it does at the moment; null until its history is known.</summary>
    public PeerRole? Role => role;

    public ITimerScheduler Timers { get; set; } = null!;

    public PeerContext World { get; }

    /// <summary>Who the ensemble is, and who decides.</summary>
    public Membership Membership { get; }

    public PeerHistory History { get; }

    public MemberMetrics Metrics => World.Metrics;

    public ElectionTally Election { get; }

    /// <summary>Decides whether held connections resume.</summary>
    public ServicePeriods Periods => periods;

    /// <summary>Compares this server's tree with those of others.</summary>
    public DigestComparison Digests { get; }

    public ILoggingAdapter Log { get; }

    /// <summary>Authenticates and validates the messages of other servers.</summary>
    public PeerFilter Filter { get; }

    /// <summary>
    /// The leader to whom the latest promise was made by this process; 0 if it was made before it started.
    /// </summary>
    public int PromisedTo { get; set; }

    /// <summary>The servers whose connection is gone and that have not been heard from since.</summary>
    public ref readonly ServerSet Unreachable => ref unreachable;

    /// <summary>The servers whose last vote said that they send no heartbeats.</summary>
    public ref readonly ServerSet WithoutFailover => ref withoutFailover;

    public ElectionBackoff Backoff { get; }

    public CutOffNotice CutOff { get; }

    public HeartbeatRepeater? Repeater { get; }

    /// <summary>The latest epoch that any server is known to have accepted.</summary>
    public int HighestEpochSeen => Math.Max(highestEpochSeen, History.AcceptedEpoch);

    /// <summary>What is left of a leader's tree whose link broke before it was complete.</summary>
    public PartialSnapshot PartialSnapshot { get; } = new();

    /// <summary>What is known of proposals, for the status.</summary>
    public ProposalSizes ProposalSizes { get; } = new();

    public bool Serving { get; private set; }

    /// <summary>Whether clients that accept it may read, while nobody is served.</summary>
    public bool ReadOnly { get; private set; }

    public IActorRef Me => Self;

    public IActorRef From => Sender;

    /// <summary>Time that only goes forward.</summary>
    public TimeSpan Now =>
        World.Time?.GetElapsedTime(0) ?? UntypedActor.Context.System.Scheduler.MonotonicClock;

    /// <inheritdoc cref="PeerClock"/>
    public TimeSpan Awake => clock.Read();

    /// <summary>The wall clock, in Unix milliseconds.</summary>
    public long WallClock =>
        (World.Time?.GetUtcNow() ?? UntypedActor.Context.System.Scheduler.Now).ToUnixTimeMilliseconds();

    protected override void PreStart() => World.History.Tell(new OpenHistory(), Self);

    // A server that stops in good order lets the others know, so that they need not find out.
    protected override void PostStop()
    {
        Repeater?.Dispose();
        role?.Leave();
    }

    // A client's request outside a session is left unhandled, which gets its sender an answer.
    protected override bool AroundReceive(Receive receive, object message) => message is Client.Request
        ? base.AroundReceive(static _ => false, message)
        : Filter.Admit(message, Sender) is not { } admitted || base.AroundReceive(receive, admitted);

    /// <summary>The behaviour until the journal has been read.</summary>
    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Recovered recovered:
                History.Recover(recovered);
                if (WasAlone(recovered))
                    History.Begin();
                Log.Info(
                    "Server {0}: history ends at {1}, committed {2}, current epoch {3}, accepted epoch {4}", World.Self,
                    Zxid.Text(
                        History.LastZxid), Zxid.Text(History.Committed), History.CurrentEpoch, History.AcceptedEpoch);
                withoutLeader = (Now, "it has started");
                BeginRole(SingleServerWait.IsDue(this) ? new SingleServerWait(this) : new Looking(this));
                break;
            case GetPeerStatus:
                Sender.Tell(DescribeSelf());
                break;
            case GetSessionExpiry:
                Sender.Tell(new SessionExpiry([]));
                break;
            case LeaveLead:
                Sender.Tell(new LeadIsLeft(0));
                break;
            default:
                // Votes are said again; whatever else comes now is for a server that this one no longer is.
                break;
        }
    }

    /// <summary>Searches for a leader (again).</summary>
    /// <param name="reason">Why, for the log.</param>
    /// <param name="preferred">
    /// The successor that the last leader named; it gets the first vote unless this server's history is better.
    /// </param>
    /// <param name="cause">Why, for the console.</param>
    /// <param name="departure">What this server has concluded from silence.</param>
    public void Look(
        string reason, Vote preferred = default, PeerEventKind cause = PeerEventKind.ServiceEnded,
        Departure departure = default)
    {
        if (Serving)
            events.Add(cause, role!.Leader, successor: preferred.Leader, reason: reason);
        Log.Info("Server {0}: looking for a leader: {1}", World.Self, reason);
        withoutLeader ??= (Now, reason);
        Backoff.OnElection();
        BeginRole(new Looking(this, preferred, departure.Excluded), departure.Silence);
    }

    /// <summary>
    /// Starts the heartbeat timer of the current role, unless it runs or <c>failover-after</c> is off.
    /// </summary>
    public void StartHeartbeat()
    {
        if (clock.HasHeartbeat || World.Settings.Failover is not { } times)
            return;
        clock.HasHeartbeat = true;
        Timers.StartPeriodicTimer(PeerTimer.Heartbeat, PeerTimer.Heartbeat, times.Check);
    }

    /// <summary>Whether this role goes on.</summary>
    public bool Is(PeerRole current) => ReferenceEquals(role, current);

    /// <summary>Joins a leader.</summary>
    public void Follow(int leader)
    {
        foreach (var (info, sender) in joins.Values)
            sender.Tell(new LinkBroken(info.Link, "this server does not lead"), Self);
        joins.Clear();
        BeginRole(new Following(this, leader));
    }

    /// <summary>Starts to lead, and admits the servers that have asked to join already.</summary>
    public void Lead(ElectionResult election)
    {
        var early = joins.Values.ToArray();
        joins.Clear();
        PartialSnapshot.Clear();
        var leading = new Leading(this, election);
        BeginRole(leading);
        foreach (var (info, sender) in early)
            leading.Join(info, sender);
    }

    public IActorRef Spawn(Props props) => UntypedActor.Context.ActorOf(props);

    public void Stop(IActorRef child) => UntypedActor.Context.Stop(child);

    /// <summary>
    /// A server that has decided already wants to join; it is answered when this one has decided too.
    /// </summary>
    public void KeepJoin(FollowerInfo info) => joins[info.Server] = (info, Sender);

    /// <summary>Discards a pending join whose link was closed.</summary>
    public void ForgetJoin(long link)
    {
        foreach (var (server, (info, _)) in joins)
        {
            if (info.Link == link)
                joins.Remove(server);
        }
    }

    /// <summary>Whether a history of that ensemble has nothing to do with this server's.</summary>
    public bool IsOfAnother(long ensembleId) =>
        ensembleId != 0 && History.EnsembleId != 0 && ensembleId != History.EnsembleId;

    /// <summary>
    /// Whether a server speaks whose history is of another ensemble; it is told so. If it has a leader, this server is
    /// the one that does not belong here, and stops.
    /// </summary>
    /// <exception cref="ForeignHistoryException">This server's data is not of the ensemble of its settings.</exception>
    public bool IsOfAnother(Notification notification)
    {
        if (secondEnsemble.Intercepts(notification))
            return true;
        if (!IsOfAnother(notification.EnsembleId))
            return false;
        if (notification.State == ServerRole.Looking)
            AnswerVote(notification);
        else if (role is Looking)
            throw new ForeignHistoryException(World.Self, History.EnsembleId, notification.Sender, notification.EnsembleId);
        return true;
    }

    /// <summary>A server was heard from.</summary>
    public void Reached(int server)
    {
        if (unreachable.Contains(server))
            events.Add(PeerEventKind.Reconnected, server);
        unreachable.Remove(server);
    }

    /// <summary>A server has said how things stand with it, perhaps from where the settings have it.</summary>
    public void Reached(Notification notification)
    {
        if (World.Directory.HasFound(notification.Sender, Sender))
        {
            Log.Warning(
                "Server {0}: server {1} is at {2}, but /zookeeper/config has another address for it; a reconfiguration corrects that",
                World.Self, notification.Sender, Sender.Path.Address);
        }

        if (notification.HasFailover)
            withoutFailover.Remove(notification.Sender);
        else
            withoutFailover.Add(notification.Sender);
        if (notification is { State: ServerRole.Looking, IsAnswer: false } && World.Settings.Failover is not null)
            World.OnVote?.Invoke(Sender.Path.Address);
        Reached(notification.Sender);
    }

    /// <summary>
    /// A configuration from another server that is newer than the last in this server's history. It says whom to ask and whom
    /// to follow, but quorums come from the history alone.
    /// </summary>
    public Ensemble? ConfigHint { get; private set; }

    /// <summary>A server has told what the ensemble is. True if it is later than all that was heard before.</summary>
    public bool Hear(Notification notification)
    {
        if (ConfigHint is { } hint && hint.Version <= Membership.Latest.Version)
            ConfigHint = null;
        if (!World.Reconfigurable || notification.Config is not { } config
            || !EnsembleText.TryParse(config, out var ensemble)
            || ensemble.Version != notification.Version
            || ensemble.Version <= Membership.Latest.Version || ensemble.Version == ConfigHint?.Version)
        {
            return false;
        }

        // What one that does not lead holds may never be committed, and be cut off again.
        if (ensemble.Version < ConfigHint?.Version && notification.State != ServerRole.Leading)
            return false;

        Log.Info("Server {0}: learned of configuration {2} from server {1}", World.Self, notification.Sender,
            Zxid.Text(ensemble.Version));
        ConfigHint = ensemble;
        World.Directory.Update(ensemble);
        if (ensemble.Version <= latestHint)
            return false;
        latestHint = ensemble.Version;
        return true;
    }

    public void SawEpoch(int epoch) => highestEpochSeen = Math.Max(highestEpochSeen, epoch);

    public void Tell(int server, IServerMessage message)
    {
        Show(server, message);
        Filter.Tell(World.Directory.Peer(server), message);
    }

    /// <summary>Tells each of these servers but this one.</summary>
    public void TellAll(in ServerSet servers, IServerMessage message)
    {
        foreach (var server in servers.Except(new ServerSet(World.Self)).ToBytes())
            Tell(server, message);
    }

    /// <summary>At level DEBUG the log reads like a chapter of the simulation.</summary>
    public void Show(int to, IServerMessage message)
    {
        if (Log.IsDebugEnabled)
            Log.Debug("Server {0} sends {1}: {2}", World.Self, to, MessageText.Of(message));
    }

    /// <summary>
    /// Schedules a flush behind everything that is in the mailbox now, so that all of it goes into one batch.
    /// </summary>
    public void FlushSoon() => Self.Tell(FlushBatch.Instance, Self);

    /// <summary>How things stand with this server.</summary>
    public Notification Opinion =>
        new(World.Self, role!.Name, Election.Round, Election.Vote, Membership.Latest.Version,
            Settled: Membership.Active.Version)
        {
            Eligibility = History.Vote,
            EnsembleId = History.EnsembleId,
            HasFailover = World.Settings.Failover is not null,
            Suspects = role.Suspects,
            Excluded = role is Looking ? Election.Excluded : default,
        };

    /// <summary>As <see cref="Opinion"/>, with the ensemble's configuration for a server that may not have it.</summary>
    public Notification FullOpinion => Opinion with
    {
        Config = EnsembleText.Of(Membership.MembersForHint(), Membership.Latest.Version),
    };

    /// <summary>How things stand, to a server that has just said how they stand with it.</summary>
    public void AnswerVote(Notification notification)
    {
        // Else a server that looks for a leader, and does not know this one, would answer in turn, for ever.
        var opinion = (notification.Version < Membership.Latest.Version ? FullOpinion : Opinion) with { IsAnswer = true };
        // To where it came from: it may be a server that no configuration knows yet, or at another address.
        if (Sender.IsNobody())
        {
            Tell(notification.Sender, opinion);
            return;
        }

        Show(notification.Sender, opinion);
        Filter.Tell(Sender, opinion);
    }

    /// <summary>To a server that is looking or suspects its leader, from one that is not looking.</summary>
    public void AnswerLooking(Notification notification)
    {
        Reached(notification);
        if (notification is { State: ServerRole.Looking } or { Suspects: true, IsAnswer: false })
            AnswerVote(notification);
    }

    /// <summary>Starts to serve clients under a leader.</summary>
    /// <param name="settledAt">As <see cref="UpToDate.SettledAt"/>; null if the leader does not settle writes.</param>
    public void StartServing(long? settledAt) => AnnounceServing(true, periods.Start(role!.Epoch, settledAt));

    /// <summary>True if these writes may go to the leader. Their session submits them again if it is resumed.</summary>
    public bool Accepts(SubmitWrites writes) => Serving && (writes.Period ?? periods.Current) == periods.Current;

    /// <summary>
    /// Says to the other actors of this server whether clients are served. Before anything else can be answered.
    /// </summary>
    public void AnnounceServing(bool serving, long? resumesAt = null, TimeSpan silence = default)
    {
        if (Serving && !serving)
            periods.Stop();
        Serving = serving;
        ReadOnly = false;
        Announce(new ServingChanged(role!.Name, role.Leader, role.Epoch, serving)
        {
            Period = periods.Current,
            Holds = !serving && periods.Holds,
            ResumesAt = resumesAt,
            Silence = silence,
        });
        if (!serving || withoutLeader is not (var at, var reason))
            return;
        withoutLeader = null;
        events.Add(PeerEventKind.Serving, role.Leader, role.Epoch);
        Metrics.Unavailable.Record(Now - at);
        if (role.Name == ServerRole.Leading)
            Metrics.LeaderUnavailable.Record(Now - at);
        Log.Info(
            "Server {0}: serves after {1:0} ms without a leader: {2}", World.Self, (Now - at).TotalMilliseconds, reason);
    }

    /// <summary>Whoever runs this server has to know that the ensemble does without it.</summary>
    public void WarnIfNoMember()
    {
        if (Membership.Active.Has(World.Self) || Membership.Active == Ensemble.Unknown)
            return;
        Log.Warning(
            "Server {0}: is not a member of the ensemble (configuration {1}). It follows without a vote until a reconfiguration adds it. If it was removed, stop it.",
            World.Self, Zxid.Text(Membership.Active.Version));
    }

    /// <summary>
    /// There is no leader to be found: who accepts it may read what this server knows to be committed. Ends with the
    /// role.
    /// </summary>
    public void AnnounceReadOnly()
    {
        Log.Info("Server {0}: serves read-only clients while it looks for a leader", World.Self);
        ReadOnly = true;
        periods.Release();
        Announce(new ServingChanged(role!.Name, role.Leader, role.Epoch, Serving: false) { ReadOnly = true, Period = periods.Current });
    }

    /// <summary>Disconnects clients first and admits them last, because a replica that is not serving forgets new sessions.</summary>
    private void Announce(ServingChanged changed)
    {
        var letsIn = changed.Serving || changed.ReadOnly;
        (letsIn ? World.Replica : World.Sessions).Tell(changed, Self);
        (letsIn ? World.Sessions : World.Replica).Tell(changed, Self);
    }

    /// <summary>Asks for the committed tree; not answered if the role has changed by then.</summary>
    public void AskTree(Action<ZnodeTree> then)
    {
        var asking = role;
        treeRequests.Enqueue(tree =>
        {
            if (ReferenceEquals(role, asking))
                then(tree);
        });
        World.Replica.Tell(new GetTree(), Self);
    }

    /// <summary>What every role does in the same way, or not at all.</summary>
    public void Otherwise(object message)
    {
        switch (message)
        {
            case Notification notification:
                AnswerLooking(notification);
                break;
            case FollowerInfo info:
                Sender.Tell(new LinkBroken(info.Link, "this server does not lead"), Self);
                break;
            case Durable durable:
                History.Advance(durable);
                break;
            case TreeSnapshot snapshot:
                treeRequests.Dequeue()(snapshot.Tree);
                break;
            case ServerUnreachable { Server: var server }:
                if (!unreachable.Contains(server))
                    events.Add(PeerEventKind.Disconnected, server);
                unreachable.Add(server);
                break;
            case GetPeerStatus:
                Sender.Tell(DescribeSelf());
                break;
            case GetSessionExpiry:
                Sender.Tell(new SessionExpiry([]));
                break;
            case LeaveLead:
                Sender.Tell(new LeadIsLeft(0));
                break;
            case FoundInJournal or JournalPart or SnapshotChunk or LinkMessage or LinkBroken or MessagePart or PeerAck
                or Heartbeat or HeartbeatReply or SubmitWrites or TouchSessions or PeerTimer or FlushBatch
                or DigestComputed or ServerConnected:
                // Of a link, a service or a wait that is over.
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    /// <summary>
    /// Whether the history is that of a server by itself, whose settings name others now: they cannot have lost what they
    /// never had. Where servers have no addresses, histories do not name them.
    /// </summary>
    private bool WasAlone(Recovered recovered)
    {
        if (!History.Vote.HasVote() || History.LastZxid == 0 || Membership.Voters.Count < 2
            || Membership.Latest.Members[0].Host.Length == 0)
        {
            return false;
        }

        var recorded = Membership.Recorded(recovered.Tree, recovered.Batches);
        return recorded is null
            ? History.EnsembleId == 0
            : !World.Reconfigurable && recorded.Quorum.Voters.Equals(new ServerSet(World.Self));
    }

    private void Behave(object message)
    {
        if (message is PeerTimer)
            clock.Read();
        try
        {
            role!.Receive(message);
            role.AfterMessage();
        }
        catch (HistoryConflictException conflict)
        {
            // The supervisor logs one error; an actor failure would add a second one with a stack trace.
            UntypedActor.Context.Parent.Tell(new HistoryFailed(conflict.Explain(World.DataFolder), IsPermanent: true), Self);
            Stop(Self);
        }
    }

    private void BeginRole(PeerRole next, TimeSpan silence = default)
    {
        var served = Serving || ReadOnly;
        role?.Leave();
        Timers.CancelAll();
        Repeater?.Clear();
        silence = CutOff.End() ?? silence;
        clock.HasHeartbeat = false;
        Digests.Cancel();
        TimeElection(next);
        role = next;
        if (served || next is Looking)
            AnnounceServing(false, silence: silence);
        Become(Behave);
        next.Enter();
    }

    private void TimeElection(PeerRole next)
    {
        if (next is Looking)
        {
            if (lookingSince == 0)
                lookingSince = Metrics.Election.Begin();
            Metrics.Looking.Add(1);
            return;
        }

        Metrics.Election.End(lookingSince);
        lookingSince = 0;
    }

    private PeerStatus DescribeSelf()
    {
        var status = new PeerStatus(
            World.Self, role?.Name ?? ServerRole.Looking, role?.Leader ?? 0, role is { Epoch: > 0 } ? role.Epoch : History.CurrentEpoch,
            History.LastZxid, History.Committed, Learners: 0, SyncedFollowers: 0, SyncedObservers: 0, ProposalSizes.Last,
            ProposalSizes.Min, ProposalSizes.Max, Serving)
        {
            Ensemble = Membership.Active,
            EnsembleId = History.EnsembleId,
            DigestMismatches = Digests.Mismatches,
            MaxTreeBytes = World.Settings.Rules.MaxBytes,
            ReadOnly = ReadOnly,
            Events = events.Latest,
            JournalStalledFor = History.Health.StalledFor,
        };
        return role?.Describe(status) ?? status;
    }
}
