using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Codecs;
using Akka.Zab.History;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// A follower in ZAB, or an observer: joining a leader in the phases of ZAB (discovery, synchronisation, broadcast) and
/// staying with it until its link breaks. Then the server looks for a leader again; nothing is ever patched. A follower
/// has a vote and is sent what is proposed; an observer is sent what is committed, and what it acknowledges counts for
/// nothing but to tell the leader how far its journal has got. Which of them it is, the ensemble's configuration says.
/// </summary>
internal sealed partial class Learner(Peer peer, int leader) : PeerRole(peer)
{
    private enum Phase
    {
        /// <summary>FOLLOWERINFO is sent.</summary>
        Joining,

        /// <summary>The promise to the leader's epoch is on its way into the journal.</summary>
        Promising,

        /// <summary>ACKEPOCH is sent; the leader's history is coming in.</summary>
        CatchingUp,

        /// <summary>History and epoch are on their way into the journal; proposals come in already.</summary>
        Establishing,

        /// <summary>NEWLEADER is acknowledged.</summary>
        Established,

        /// <summary>The leader has said UPTODATE: clients are served.</summary>
        Serving,
    }

    private const int TellAfterBytes = 64 * 1024;

    private Phase phase;
    private LinkOut output = null!;
    private LinkIn input = null!;
    private PartSender sender = null!;
    private PartAssembler parts = null!;
    private IActorRef? leaderPeer;
    private IncomingSync? sync;
    private AfterDurable afterDurable = null!;
    private int epoch;
    private int version;
    private long untold;
    private long founds;
    private bool joinsAnew;
    private TimeSpan heard;
    private TimeSpan progress;
    private Ensemble? ensemble;

    public override ServerRole Name =>
        Membership.Active.Votes(Self) ? ServerRole.Following : ServerRole.Observing;

    public override int Leader => leader;

    public override int Epoch => epoch;

    /// <summary>Whether the leader has answered FOLLOWERINFO.</summary>
    public bool HasAnswer => phase > Phase.Joining;

    public override void Enter()
    {
        progress = Peer.Now;
        ensemble = Membership.Active;
        afterDurable = new AfterDurable(History, zxid => Send(new Ack(output.Link, output.Next(), zxid)));
        Peer.Timers.StartPeriodicTimer(PeerTimer.JoinAgain, PeerTimer.JoinAgain, Settings.JoinInterval);
        Peer.Timers.StartPeriodicTimer(PeerTimer.Beat, PeerTimer.Beat, Settings.Tick / 2);
        Join();
    }

    public override void Leave()
    {
        afterDurable.Clear();
        // Who joins anew is not missed meanwhile: without it there may be no quorum.
        if (!joinsAnew)
            Peer.Tell(leader, new LinkBroken(output.Link, "the learner has left"));
    }

    public override void Receive(object message)
    {
        switch (message)
        {
            case FollowerInfo:
                Peer.Otherwise(message);
                break;
            case LinkMessage linked:
                if (linked.Link == input.Link)
                    OnLinked(linked);
                break;
            case MessagePart part:
                if (part.Stream == input.Link)
                    OnPart(part);
                break;
            case LinkBroken broken:
                if (broken.Link == input.Link)
                    OnLinkBroken(broken);
                break;
            case Notification notification:
                OnNotification(notification);
                break;
            case Durable durable:
                History.Advance(durable);
                afterDurable.Release();
                break;
            case ServerUnreachable unreachable:
                Peer.Otherwise(unreachable);
                if (unreachable.Server == leader)
                    Peer.Look($"the leader, server {leader}, cannot be reached");
                break;
            case SubmitWrites writes:
                OnWrites(writes);
                break;
            case TouchSessions touched:
                OnTouched(touched);
                break;
            case AllGathered:
                ForwardIfEnough();
                break;
            case DigestComputed computed:
                if (Peer.Digests.TakeOwn(computed))
                    Send(new TreeDigest(output.Link, output.Next(), computed.Zxid, computed.Digest));
                break;
            case PeerTimer.Beat:
                OnBeat();
                break;
            case PeerTimer.JoinAgain:
                OnJoinAgain();
                break;
            default:
                Peer.Otherwise(message);
                break;
        }
    }

    public override void AfterMessage()
    {
        if (!ReferenceEquals(ensemble, Membership.Active))
            OnEnsemble();
    }

    private void OnPart(MessagePart part)
    {
        heard = Peer.Now;
        try
        {
            if (parts.Add(part) is LinkMessage message)
                OnLinked(message);
        }
        catch (SerializationException damaged)
        {
            Peer.Look($"a message from server {leader} is invalid: {damaged.Message}");
        }
    }

    private void OnLinked(LinkMessage message)
    {
        if (!input.Accepts(message))
        {
            Peer.Look($"a message from server {leader} was lost");
            return;
        }

        heard = Peer.Now;
        try
        {
            Handle(message);
            if (phase == Phase.Serving)
                OnNews();
        }
        catch (InvalidDataException damaged)
        {
            Peer.Look($"a message from server {leader} is invalid: {damaged.Message}");
        }
    }

    /// <summary>A leader that hands over says whom to vote for, at the end of the history that both hold.</summary>
    private void OnLinkBroken(LinkBroken broken)
    {
        var preferred = broken.Successor == 0 || phase != Phase.Serving
            ? default
            : new Vote(broken.Successor, History.LastZxid, History.CurrentEpoch);
        Peer.Look($"server {leader} ended the link: {broken.Reason}", preferred);
    }

    private void Handle(LinkMessage message)
    {
        switch (message)
        {
            case LeaderInfo info when phase == Phase.Joining:
                version = ProtocolVersion.InCommon(info.OldestVersion, info.Version);
                OnLeaderInfo(info);
                break;
            case SyncDiff diff when phase == Phase.CatchingUp:
                sync!.Diff(diff.After, diff.Checksum);
                break;
            case SyncTrunc trunc when phase == Phase.CatchingUp:
                sync!.Trunc(trunc.To, trunc.Checksum);
                break;
            case SyncSnapshot snapshot when phase == Phase.CatchingUp:
                progress = heard;
                sync!.Chunk(snapshot.Chunk, snapshot.Last);
                Send(new SyncSnapshotTaken(output.Link, output.Next()));
                break;
            case SyncBatch batch when phase == Phase.CatchingUp:
                progress = heard;
                sync!.Batch(Read(batch.FirstZxid, batch.LastZxid, batch.Bytes, out _));
                Taken(batch.Bytes.Length);
                break;
            case NewLeader newLeader when phase == Phase.CatchingUp:
                ReportLimits();
                OnNewLeader(newLeader);
                break;
            case Propose propose when phase >= Phase.Establishing:
                Append(propose.FirstZxid, propose.LastZxid, propose.Bytes);
                Peer.Metrics.ProposalsReceived.Add(1);
                Commit(propose.Committed);
                break;
            case Commit commit when phase == Phase.Serving:
                Commit(commit.Zxid);
                break;
            case Inform inform when phase >= Phase.Establishing:
                Append(inform.FirstZxid, inform.LastZxid, inform.Bytes);
                Commit(inform.LastZxid);
                break;
            case UpToDate upToDate when phase == Phase.Established:
                OnUpToDate(upToDate);
                break;
            case PeerPing ping:
                Send(new PeerPong(output.Link, output.Next(), ping.Question, TakeTouched()));
                break;
            case CheckDigest check when phase == Phase.Serving:
                if (check.Zxid == History.Committed)
                    Peer.Digests.Begin();
                break;
            case TreeDigest digest:
                Peer.Digests.Take(leader, digest);
                break;
            case ForwardAnswers answers:
                OnAnswers(answers);
                break;
            default:
                throw new InvalidDataException($"a {message.GetType().Name} does not come to a learner that is {phase}");
        }
    }

    private void ReportLimits()
    {
        if (version >= ProtocolVersion.WithDigests && Settings.ReportsLimits)
        {
            var behind = Math.Max(Settings.MaxBehind, Settings.HistoryInMemory);
            Send(new MemoryLimits(output.Link, output.Next(), Settings.Rules.MaxBytes, behind));
        }
    }

    private void OnUpToDate(UpToDate upToDate)
    {
        phase = Phase.Serving;
        Peer.Timers.Cancel(PeerTimer.JoinAgain);
        Commit(upToDate.Committed);
        History.HasBegun();
        ensemble = Membership.Active;
        if (!History.Vote.HasVote())
            return;
        Log.Info("Server {0}: serving in epoch {1} of server {2}", Self, epoch, leader);
        Peer.AnnounceServing(true);
    }

    /// <summary>
    /// The ensemble is another from here on, and this server goes on: who has won a vote was sent proposals before, who has
    /// lost it is sent what is committed. Clients are served by everyone who follows, member or not: those of a server that
    /// is removed find another in their own time.
    /// </summary>
    private void OnEnsemble()
    {
        var before = ensemble!;
        ensemble = Membership.Active;
        if (phase != Phase.Serving || !History.Vote.HasVote())
            return;
        Log.Info("Server {0}: the ensemble is {1} now", Self, Zxid.Text(ensemble.Version));
        if (before.Has(Self))
            Peer.WarnIfNoMember();
        if (before.Votes(Self) != ensemble.Votes(Self))
            Peer.AnnounceServing(true);
    }

    /// <summary>
    /// Nothing gets into the journal, or is acknowledged, that this program cannot read: it would not start with it again.
    /// </summary>
    private static TxnBatch Read(long firstZxid, long lastZxid, byte[] bytes, out LoggedTxn[] txns)
    {
        var batch = new TxnBatch(firstZxid, lastZxid, bytes);
        txns = TxnCodec.Decode(batch);
        if (TxnCodec.IsReconfig(batch) && Membership.Read(batch) is null)
            throw new InvalidDataException("a configuration of the ensemble makes no sense");
        return batch;
    }

    private void Commit(long zxid)
    {
        Claim.Holds(
            zxid <= History.Committed || (zxid <= History.LastZxid && History.Log.EndsBatch(zxid)),
            "only what is in the history is committed", zxid, History.LastZxid);
        if (zxid > History.Committed)
            Peer.Metrics.CommitsReceived.Add(1);
        History.Commit(zxid);
        History.Trim();
        // It was proposed when this server was here already, and a quorum has committed it without this server. So no
        // leader that this one has forgotten can come to anything any more, and what it ever acknowledged is in its
        // history again. It joins anew, with its vote.
        if (!History.Vote.HasVote() && History.Vouched.Contains(output.Link))
            afterDurable.Say(History.RegainVote(), JoinWithVote);
    }

    private void Append(long firstZxid, long lastZxid, byte[] bytes)
    {
        var batch = Read(firstZxid, lastZxid, bytes, out var txns);
        Claim.Holds(
            Zxid.Follows(batch.FirstZxid, History.LastZxid) && Zxid.Epoch(batch.FirstZxid) <= epoch,
            "history has no gap", batch.FirstZxid, History.LastZxid);
        afterDurable.Acknowledge(History.Append(batch, txns), batch.LastZxid);
    }

    /// <summary>
    /// A leader that is looking leads no longer. One that has yet to notice that it was elected has this server's vote and
    /// round. With another it cannot count this server, and each would wait for the other.
    /// </summary>
    private void OnNotification(Notification notification)
    {
        if (Peer.IsOfAnother(notification))
            return;
        var lost = notification.Sender == leader && notification.State == ServerRole.Looking
            && (phase > Phase.Joining || notification.Round != Peer.Election.Round || notification.Vote != Peer.Election.Vote);
        if (lost)
            Peer.Look($"server {leader} is looking for a leader itself");
        else
            Peer.AnswerLooking(notification);
    }

    private void OnBeat()
    {
        if (phase > Phase.Joining && Peer.Now - heard > Settings.Tick * Settings.SyncLimit)
            Peer.Look($"nothing was heard from server {leader} for {Settings.SyncLimit} ticks");
        else if (phase < Phase.Serving && Peer.Now - progress > Settings.Tick * Settings.InitLimit)
            Peer.Look($"joining server {leader} made no progress for {Settings.InitLimit} ticks");
    }

    private void OnJoinAgain()
    {
        if (phase == Phase.Joining)
            Join();
        else
            Peer.Timers.Cancel(PeerTimer.JoinAgain);
    }

    private void Send(IServerMessage message)
    {
        Peer.Show(leader, message);
        sender.Send(leaderPeer!, message, Peer.Me);
    }
}
