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
/// hear the leader. Any message from the leader withdraws the suspicion. With <c>failover-after</c> off it suspects
/// nobody, and only <c>sync-limit</c> applies.
/// </summary>
internal sealed class LeaderWatch : PeerComponent
{
    private readonly PeerHistory history;
    private readonly Membership membership;
    private readonly VoteExchange votes;
    private readonly ElectionBackoff backoff;
    private readonly CutOffNotice cutOff;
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

    public LeaderWatch(
        PeerHost host, PeerHistory history, Membership membership, VoteExchange votes, ElectionBackoff backoff,
        CutOffNotice cutOff, LeaderLink link, LeaderJoin join)
        : base(host)
    {
        this.history = history;
        this.membership = membership;
        this.votes = votes;
        this.backoff = backoff;
        this.cutOff = cutOff;
        (this.link, this.join) = (link, join);
        leaders = times = Settings.Failover ?? default;
        contact = host.Awake;
        // The first heartbeat tells the limits. Until then the leader may still be deciding the election.
        if (IsEnabled)
            suspectAfter = deposeAfter = leaveAfter = backoff.ForAttempt(times.Attempt(Settings.FinalizeWait));
    }

    /// <summary>The time since the last sign that the link works in both directions.</summary>
    public TimeSpan SinceContact => Host.Awake - contact;

    public bool Suspects => IsEnabled && join.HasFailover && Silence >= suspectAfter;

    /// <summary>True if nothing has arrived on the link for <c>sync-limit</c>.</summary>
    public bool ExceedsSyncLimit => join.Phase > JoinPhase.Joining && Host.Awake - link.Heard > Settings.SyncTimeout;

    private bool IsEnabled => Settings.Failover is not null;

    private TimeSpan Silence =>
        Host.Awake - (heartbeatAt is { } at ? leaders.SilentSince(contact, at, leaders.Heartbeat) : contact);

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
        link.Heard = Host.Awake;
        if (!isUnheard)
            contact = link.Heard;
    }

    public void OnHeartbeat(Heartbeat heartbeat)
    {
        // A learner that builds a large tree is silent for a while, and its leader expects that.
        isUnheard = !heartbeat.Hears && join.Phase == JoinPhase.Serving;
        Heard();
        if (!IsEnabled)
            return;
        leaders = new FailoverTimes(TimeSpan.FromMilliseconds(heartbeat.AfterMs));
        suspectAfter = TimeSpan.FromMilliseconds(Math.Max(heartbeat.SuspectAfterMs, times.After.TotalMilliseconds));
        deposeAfter = TimeSpan.FromMilliseconds(heartbeat.DeposeAfterMs);
        leaveAfter = times.Isolation(deposeAfter > suspectAfter ? deposeAfter : suspectAfter);
        backoff.Follow(heartbeat, join.Phase == JoinPhase.Serving);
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
            suspicions[notification.Sender] = Host.Awake;
        return Suspects ? Conclude(leaveAfter: TimeSpan.MaxValue) : LeaderVerdict.Stay;
    }

    public LeaderVerdict OnTick()
    {
        if (!join.HasFailover)
            return LeaderVerdict.Stay;
        if (Silence > times.Check && Context.Directory.IsReceiving(link.Leader, times.Check))
            Heard();

        // Heartbeats wait behind large messages, and the leader must hear of this learner meanwhile.
        var hearsLeader = Host.Awake - link.Heard < suspectAfter;
        if (hearsLeader)
            ReplyAfter(leaders.Reply + (leaders.Check / 2), HeartbeatReply.Unasked);
        Host.Repeater?.Set(
            hearsLeader && link.LeaderPeer is { } leader ? [(leader, Reply(HeartbeatReply.Unasked))] : [],
            (repliedAt + leaders.Reply + leaders.Check - Host.Awake) ?? TimeSpan.Zero);
        if (!Suspects)
        {
            cutOff.End();
            return LeaderVerdict.Stay;
        }

        var verdict = Conclude(leaveAfter);
        if (verdict == LeaderVerdict.Stay)
            Host.TellAll(membership.Voters.Except(new ServerSet(link.Leader)), votes.Opinion);
        return verdict;
    }

    private LeaderVerdict Conclude(TimeSpan leaveAfter)
    {
        var now = Host.Awake;
        var sharing = history.Vote.HasVote() ? new ServerSet(Self) : default;
        foreach (var (server, at) in suspicions)
        {
            if (now - at <= times.After / 2)
                sharing.Add(server);
        }

        var (silence, isShared) = (Silence, membership.IsReachedBy(sharing));
        // A leader that no quorum hears expires no session, so clients need not move.
        if (isShared)
            cutOff.End();
        else if (silence >= times.Isolation(suspectAfter) && silence < this.leaveAfter)
            cutOff.Begin(SinceContact);
        return Judge(silence, isShared, deposeAfter, leaveAfter);
    }

    private void ReplyAfter(TimeSpan interval, long sentAtMs)
    {
        // Until LEADERINFO, the repeated FOLLOWERINFO says the same.
        if (join.Phase == JoinPhase.Joining || Host.Awake - repliedAt < interval)
            return;
        repliedAt = Host.Awake;
        link.Send(Reply(sentAtMs));
    }

    private HeartbeatReply Reply(long sentAtMs) =>
        new(link.Id, sentAtMs, (long)history.Health.Latency.TotalMilliseconds);
}
