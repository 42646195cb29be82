using Akka.Zab.History;

namespace Akka.Zab.Protocol;

/// <summary>What a learner concludes from its leader's silence.</summary>
internal enum LeaderVerdict
{
    /// <summary>It keeps its link.</summary>
    Stay,

    /// <summary>A quorum does not hear the leader, so they elect another.</summary>
    Depose,

    /// <summary>No quorum shares the suspicion, so the learner is the one that is cut off.</summary>
    Leave,
}

/// <summary>
/// A learner's side of failover. When its leader is silent, the learner keeps the link and asks the voters whether they
/// hear the leader. Any message from the leader withdraws the suspicion.
/// </summary>
internal sealed class LeaderWatch : PeerComponent
{
    private readonly LeaderLink link;
    private readonly LeaderJoin join;
    private readonly FailoverTimes times;

    // When each voter last said that it does not hear this leader.
    private readonly Dictionary<int, TimeSpan> suspicions = [];

    // The intervals are the leader's, because its setting may differ during a rolling restart.
    private FailoverTimes leaders;
    private TimeSpan contact;
    private TimeSpan? heartbeatAt;
    private TimeSpan? repliedAt;
    private TimeSpan suspectAfter;
    private TimeSpan deposeAfter;
    private TimeSpan leaveAfter;
    private bool isUnheard;

    public LeaderWatch(Peer peer, LeaderLink link, LeaderJoin join, FailoverTimes times)
        : base(peer)
    {
        (this.link, this.join, this.times, leaders) = (link, join, times, times);
        contact = peer.Awake;
        // The first heartbeat tells the limits. Until then the leader may still be deciding the election.
        suspectAfter = deposeAfter = leaveAfter = peer.Backoff.ForAttempt(times.Attempt(Settings.FinalizeWait));
    }

    /// <summary>The time since the last sign that the link works in both directions.</summary>
    public TimeSpan SinceContact => Peer.Awake - contact;

    public bool Suspects => join.HasFailover && Silence >= suspectAfter;

    private TimeSpan Silence =>
        Peer.Awake - (heartbeatAt is { } at ? leaders.SilentSince(contact, at, leaders.Heartbeat) : contact);

    /// <summary>Decides what a silence means.</summary>
    /// <param name="silence">How long the leader has been silent.</param>
    /// <param name="isShared">True if a quorum of eligible voters does not hear it.</param>
    /// <param name="deposeAfter">The limit for a shared suspicion.</param>
    /// <param name="leaveAfter">The limit for one that is not shared.</param>
    public static LeaderVerdict Judge(TimeSpan silence, bool isShared, TimeSpan deposeAfter, TimeSpan leaveAfter) =>
        isShared ? silence >= deposeAfter ? LeaderVerdict.Depose : LeaderVerdict.Stay
        : silence >= leaveAfter ? LeaderVerdict.Leave : LeaderVerdict.Stay;

    /// <summary>Records that something has arrived on the link.</summary>
    public void Heard()
    {
        if (!isUnheard)
            contact = link.Heard;
    }

    public void OnHeartbeat(Heartbeat heartbeat)
    {
        // A learner that builds a large tree is silent for a while, and its leader expects that.
        isUnheard = !heartbeat.Hears && join.Phase == JoinPhase.Serving;
        leaders = new FailoverTimes(TimeSpan.FromMilliseconds(heartbeat.AfterMs));
        suspectAfter = TimeSpan.FromMilliseconds(Math.Max(heartbeat.SuspectAfterMs, times.After.TotalMilliseconds));
        deposeAfter = TimeSpan.FromMilliseconds(heartbeat.DeposeAfterMs);
        leaveAfter = times.Isolation(deposeAfter > suspectAfter ? deposeAfter : suspectAfter);
        Peer.Backoff.Follow(heartbeat, join.Phase == JoinPhase.Serving);
        Heard();
        heartbeatAt = isUnheard ? null : contact;
        ReplyAfter(leaders.Reply - (leaders.Heartbeat / 2), heartbeat.SentAtMs);
    }

    /// <summary>
    /// Ends the long limit of an epoch that needed every server, because the leader may fail before its next heartbeat.
    /// </summary>
    public void OnServing()
    {
        var longest = (leaders.After > times.After ? leaders : times).Suspicion(TimeSpan.MaxValue);
        if (suspectAfter > longest)
            (suspectAfter, deposeAfter, leaveAfter) = (longest, longest, times.Isolation(longest));
    }

    /// <summary>
    /// Counts what a server says about the leader. One that follows no leader, or another, does not hear it.
    /// </summary>
    public LeaderVerdict OnNotification(Notification notification)
    {
        var hears = notification is { State: not ServerRole.Looking, Suspects: false }
            && notification.Vote.Leader == link.Leader;
        if (hears || !notification.Eligibility.HasVote() || notification.Sender == link.Leader)
            suspicions.Remove(notification.Sender);
        else
            suspicions[notification.Sender] = Peer.Awake;
        return Suspects ? Conclude(leaveAfter: TimeSpan.MaxValue) : LeaderVerdict.Stay;
    }

    public LeaderVerdict OnTick()
    {
        if (!join.HasFailover)
            return LeaderVerdict.Stay;
        if (Silence > times.Check && Context.Directory.IsReceiving(link.Leader, times.Check))
        {
            link.Heard = Peer.Awake;
            Heard();
        }

        // Heartbeats wait behind large messages, and the leader must hear of this learner meanwhile.
        var hearsLeader = Peer.Awake - link.Heard < suspectAfter;
        if (hearsLeader)
            ReplyAfter(leaders.Reply + (leaders.Check / 2), HeartbeatReply.Unasked);
        Peer.Repeater?.Set(
            hearsLeader && link.LeaderPeer is { } leader ? [(leader, Reply(HeartbeatReply.Unasked))] : [],
            (repliedAt + leaders.Reply + leaders.Check - Peer.Awake) ?? TimeSpan.Zero);
        if (!Suspects)
        {
            Peer.CutOff.End();
            return LeaderVerdict.Stay;
        }

        var verdict = Conclude(leaveAfter);
        if (verdict == LeaderVerdict.Stay)
            Peer.TellAll(Membership.Voters.Except(new ServerSet(link.Leader)), Peer.Opinion);
        return verdict;
    }

    private LeaderVerdict Conclude(TimeSpan leaveAfter)
    {
        var now = Peer.Awake;
        var sharing = History.Vote.HasVote() ? new ServerSet(Self) : default;
        foreach (var (server, at) in suspicions)
        {
            if (now - at <= times.After / 2)
                sharing.Add(server);
        }

        var (silence, isShared) = (Silence, Quorum.IsReachedBy(sharing));
        // A leader that no quorum hears expires no session, so clients need not move.
        if (isShared)
            Peer.CutOff.End();
        else if (silence >= times.Isolation(suspectAfter) && silence < this.leaveAfter)
            Peer.CutOff.Begin(SinceContact);
        return Judge(silence, isShared, deposeAfter, leaveAfter);
    }

    private void ReplyAfter(TimeSpan interval, long sentAtMs)
    {
        // Until LEADERINFO, the repeated FOLLOWERINFO says the same.
        if (join.Phase == JoinPhase.Joining || Peer.Awake - repliedAt < interval)
            return;
        repliedAt = Peer.Awake;
        link.Send(Reply(sentAtMs));
    }

    private HeartbeatReply Reply(long sentAtMs) =>
        new(link.Id, sentAtMs, (long)History.Health.Latency.TotalMilliseconds);
}
