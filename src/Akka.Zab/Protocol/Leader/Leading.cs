using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Codecs;
using Akka.Zab.History;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// The leader of ZAB. Discovery: a quorum says which epochs it has accepted, and promises itself to a new one.
/// Synchronisation: everyone who has promised is given the leader's history; when a quorum holds it, the epoch is
/// established. Broadcast: see Leading.Broadcast.cs. A leader that has no quorum behind it steps down.
/// </summary>
internal sealed partial class Leading : PeerRole
{
    private readonly Dictionary<int, LearnerLink> learners = [];
    private readonly Dictionary<long, LearnerLink> links = [];
    private readonly Discovery discovery;
    private readonly QuorumConfirmation confirmation;
    private readonly GatheredWrites gathered;
    private readonly AfterDurable afterDurable;
    private readonly LeaderDigests digests;
    private readonly TreeLimit treeLimit;
    private ProposalWindow window;
    private TimeSpan began;
    private long initialLast;
    private bool accepted;
    private bool established;

    /// <param name="peer">The peer.</param>
    /// <param name="supporters">
    /// Those that voted for this server; as long as they are a quorum it waits for them.
    /// </param>
    /// <param name="founds">Whether an ensemble begins with them.</param>
    /// <param name="goesOn">Whether it goes on with them, although they are no quorum.</param>
    public Leading(Peer peer, ServerSet supporters, bool founds = false, bool goesOn = false)
        : base(peer)
    {
        this.supporters = supporters;
        this.supporters.Add(Self);
        founders = founds ? new Unanimity(this.supporters) : null;
        remembering = goesOn ? new Unanimity(this.supporters) : null;
        Invariant.Holds(founds || History.Vote.HasVote(), "only who has its vote leads");
        Know(Self, History.Vote, History.EnsembleId);
        someHaveHistory = History.LastZxid != 0;
        discovery = new Discovery(founders ?? (goesOn ? new Unanimity(Quorum.Voters) : Quorum));
        confirmation = new QuorumConfirmation(Self, Quorum);
        gathered = new GatheredWrites(Settings.MaxGatheredBytes);
        afterDurable = new AfterDurable(History, AcknowledgeOwn);
        digests = new LeaderDigests(peer, learners.Values);
        treeLimit = new TreeLimit(Self, Settings.Rules.MaxBytes);
        expiry = new ExpiryQueue(TickMs);
        awake = new AwakeClock((long)peer.Now.TotalMilliseconds, TickMs);
        window = new ProposalWindow(Quorum, History.Committed);
        ensemble = Membership.Active;
    }

    public override ServerRole Name => ServerRole.Leading;

    public override int Leader => Self;

    public override int Epoch => discovery.NewEpoch;

    public int LearnerCount => learners.Count;

    public int SyncedFollowers => CountSynced(static (learner, _) => learner.Votes);

    public int SyncedObservers =>
        CountSynced(static (learner, members) => !learner.Votes && members.Has(learner.Server));

    public int SyncedStrangers =>
        CountSynced(static (learner, members) => !learner.Votes && !members.Has(learner.Server));

    public int PendingSyncs => unconfirmed.Count(static waiting => waiting.IsSync);

    public TimeSpan LeadsFor => Peer.Now - began;

    /// <summary>The limit of the tree's footprint that this leader applies, in bytes.</summary>
    public long MaxTreeBytes => treeLimit.Lowest.Bytes;

    private IQuorum Quorum => Membership;

    public override void Enter()
    {
        began = Peer.Now;
        Peer.Timers.StartPeriodicTimer(PeerTimer.Beat, PeerTimer.Beat, Settings.Tick / 2);
        Log.Info("Server {0}: elected in round {1}", Self, Peer.Election.Round);
        if (GoesOn)
        {
            Log.Info("Server {0}: waits for every server, because some have lost their history", Self);
            TellAbsent(Peer.FullOpinion);
        }

        CountEpoch(Self, Peer.HighestEpochSeen);
    }

    public override void Receive(object message)
    {
        switch (message)
        {
            case FollowerInfo info:
                Join(info, Peer.From);
                break;
            case LinkMessage linked:
                OnLinked(linked);
                break;
            case MessagePart part:
                OnPart(part);
                break;
            case SubmitWrites writes:
                OnWrites(writes);
                break;
            case AllGathered:
                flushing = false;
                Flush();
                break;
            case Durable durable:
                History.Advance(durable);
                afterDurable.Release();
                break;
            case TouchSessions touched:
                OnTouched(touched);
                break;
            case SnapshotChunk chunk:
                OnChunk(chunk);
                break;
            case FoundInJournal found:
                OnFound(found);
                break;
            case JournalPart part:
                OnJournalPart(part);
                break;
            case Notification notification:
                OnNotification(notification);
                break;
            case LinkBroken broken:
                if (links.TryGetValue(broken.Link, out var left))
                    Drop(left, broken.Reason);
                break;
            case ServerUnreachable unreachable:
                Peer.Otherwise(unreachable);
                OnUnreachable(unreachable.Server);
                break;
            case PeerTimer.Beat:
                OnBeat();
                treeLimit.Retain(server => learners.ContainsKey(server) || Membership.Active.Has(server));
                if (proposer is not null && ending is null)
                    digests.BeginIfDue();
                break;
            case DigestComputed computed:
                digests.OnComputed(computed);
                break;
            case PeerTimer.Reap:
                Reap();
                break;
            case LeaveLead:
                OnLeaveLead();
                break;
            case PeerTimer.Farewell:
                StopWaitingForHeir();
                break;
            default:
                Peer.Otherwise(message);
                break;
        }
    }

    private void OnPart(MessagePart part)
    {
        if (!links.TryGetValue(part.Stream, out var learner))
        {
            Peer.From.Tell(new LinkBroken(part.Stream, "there is no such link"), Peer.Me);
            return;
        }

        learner.Heard = Peer.Now;
        try
        {
            if (learner.Parts.Add(part) is LinkMessage message)
                OnLinked(message);
        }
        catch (SerializationException damaged)
        {
            Drop(learner, $"a message from it is invalid: {damaged.Message}");
        }
    }

    private void OnLinked(LinkMessage message)
    {
        if (!links.TryGetValue(message.Link, out var learner))
        {
            Peer.From.Tell(new LinkBroken(message.Link, "there is no such link"), Peer.Me);
            return;
        }

        if (!learner.Accepts(message))
        {
            Drop(learner, "a message was lost");
            return;
        }

        learner.Heard = Peer.Now;
        try
        {
            Handle(learner, message);
        }
        catch (InvalidDataException damaged)
        {
            Drop(learner, $"a message from it is invalid: {damaged.Message}");
        }
    }

    private void Handle(LearnerLink learner, LinkMessage message)
    {
        switch (message)
        {
            case Ack ack when learner.Phase >= LearnerPhase.Established:
                Claim.Holds(
                    ack.Zxid <= History.Committed || (ack.Zxid <= History.LastZxid && History.Log.EndsBatch(ack.Zxid)),
                    "a learner holds whole batches of this history", ack.Zxid, History.LastZxid);
                learner.Acknowledged = ack.Zxid;
                Measure(learner);
                if (!learner.Votes)
                    break;
                Claim.Holds(
                    ack.Zxid <= learner.SentUpTo, "a learner holds what it was sent", ack.Zxid, learner.SentUpTo);
                window.Acknowledge(learner.Server, ack.Zxid);
                Advance();
                break;
            case ForwardWrites writes when learner.Phase >= LearnerPhase.Established:
                OnForwarded(learner, writes);
                break;
            case PeerPong pong:
                OnPong(learner, pong);
                break;
            case TreeDigest digest:
                Peer.Digests.Take(learner.Server, digest);
                break;
            case MemoryLimits limits:
                Claim.Holds(limits is { TreeBytes: > 0, BehindBytes: >= 0 }, "limits are positive", limits.TreeBytes, limits.BehindBytes);
                treeLimit.Report(learner.Server, limits.TreeBytes);
                learner.MaxBehind = limits.BehindBytes;
                break;
            case AckEpoch ack when learner.Phase == LearnerPhase.Invited:
                OnAckEpoch(learner, ack);
                break;
            case SyncSnapshotTaken when learner.Phase >= LearnerPhase.CatchingUp:
                OnChunkTaken(learner);
                break;
            case SyncBatchesTaken taken when learner.Phase >= LearnerPhase.CatchingUp:
                OnBatchesTaken(learner, taken);
                break;
            case AckNewLeader ack when learner.Phase == LearnerPhase.Establishing:
                OnAckNewLeader(learner, ack);
                break;
            default:
                throw new InvalidDataException(
                    $"a {message.GetType().Name} does not come from a learner that is {learner.Phase}");
        }
    }

    private void AcknowledgeOwnHistory()
    {
        window.Join(Self, initialLast);
        Establish();
    }

    private void OnAckNewLeader(LearnerLink learner, AckNewLeader ack)
    {
        Claim.Holds(
            ack.LastZxid == learner.LastZxid, "a learner holds what it was sent", ack.LastZxid, learner.LastZxid);
        learner.Phase = LearnerPhase.Established;
        learner.Acknowledged = ack.LastZxid;
        (learner.Votes ? Peer.Metrics.FollowerSync : Peer.Metrics.ObserverSync).End(learner.SyncBegan);
        if (learner.Votes)
            window.Join(learner.Server, ack.LastZxid);
        if (!established)
            Establish();
        else
            BringUpToDate(learner);
        Advance();
        if (unconfirmed.Count > 0)
            Ask();
    }

    /// <summary>
    /// A quorum has acknowledged NEWLEADER: all of the history with which the epoch begins is committed, and clients
    /// are served as soon as there is a head to judge their writes against.
    /// </summary>
    private void Establish()
    {
        if (established || !window.IsEstablished || (GoesOn && !MayGoOn(window.Synced)))
            return;
        established = true;
        window.Advance();
        Invariant.Holds(
            window.Committed >= initialLast, "an epoch begins with all its history", window.Committed, initialLast);
        Log.Info("Server {0}: leads epoch {1} from {2}", Self, Epoch, Zxid.Text(initialLast));
        History.Commit(window.Committed);
        History.HasBegun();
        Peer.AskTree(Serve);

        supporters = new ServerSet(Self);
        foreach (var learner in learners.Values)
        {
            if (learner.Votes)
                supporters.Add(learner.Server);
            if (learner.Phase == LearnerPhase.Established)
                BringUpToDate(learner);
            else
                Synchronise(learner);
        }

        TellAbsent(Peer.Opinion);
        OnCommitted();
    }

    /// <summary>Lets members that have not joined know who leads.</summary>
    private void TellAbsent(Notification opinion)
    {
        var members = Membership.Latest.All.Or(Quorum.Voters);
        for (var server = 1; server <= ServerSet.Greatest; server++)
        {
            if (members.Contains(server) && !learners.ContainsKey(server) && server != Self)
                Peer.Tell(server, opinion);
        }
    }

    /// <summary>
    /// UPTODATE covers everything that is committed by now, not only what the learner was sent NEWLEADER for.
    /// </summary>
    private void BringUpToDate(LearnerLink learner)
    {
        learner.Phase = LearnerPhase.Serving;
        learner.Send(new UpToDate(learner.Link, learner.Next(), learner.Votes ? window.Committed : learner.SentUpTo));
        if (!learner.Votes)
            InformOf(learner);
        VouchFor(learner);
        digests.Joined();
    }

    private int CountSynced(Func<LearnerLink, Ensemble, bool> counts)
    {
        var count = 0;
        foreach (var learner in learners.Values)
        {
            if (learner.Phase >= LearnerPhase.Established && counts(learner, Membership.Active))
                count++;
        }

        return count;
    }
}
