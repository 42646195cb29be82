using Akka.Event;

namespace Akka.Zab.Protocol;

/// <summary>
/// The leader's side of failover. It sends heartbeats, and gives up the leadership when it hears no quorum, or when its
/// own journal is stalled and the followers can do without it. With <c>failover-after</c> off it only enforces
/// <c>sync-limit</c>: no link has a <see cref="LearnerHealth"/>, and the heartbeat timer does not run.
/// </summary>
internal sealed class LeaderHeartbeats(
    PeerHost host, PeerHistory history, Membership membership, ElectionBackoff backoff, CutOffNotice cutOff,
    LeaderTerm term, Bootstrap bootstrap, LearnerSet learners, LeadershipTransfer transfer, CommitStall stall)
    : PeerComponent(host)
{
    // A follower's journal counts as healthy if it is this many times quicker, so that slow disks do not take turns.
    private const int HealthyFactor = 4;

    private readonly FailoverTimes times = host.Context.Settings.Failover ?? default;
    private readonly TimeSpan began = host.Awake;
    private TimeSpan? transferBegan;
    private TimeSpan sentAt = host.Awake;
    private TimeSpan checkedAt = host.Awake;

    // Such an epoch needs all of its servers, so there is nothing to fail over to. Its first steps can also take long.
    private bool NeedsEveryServer => !term.IsEstablished && (bootstrap.IsBootstrap || bootstrap.IsUnanimousRecovery);

    /// <summary>Sends a learner that has joined its first heartbeat.</summary>
    public void Joined(long link)
    {
        if (learners.OfLink(link) is not { Health: { } health } learner)
            return;
        Host.StartHeartbeat();
        Send(learner, health);
        SetRepeater();
    }

    public void OnReply(HeartbeatReply reply)
    {
        if (learners.OfLink(reply.Link) is not { Health: { } health } learner)
            return;
        learner.Heard = Host.Awake;
        health.Record(reply, learner.Heard);
    }

    public void OnTick()
    {
        if (stall.IsStalled)
            backoff.Postpone(Host.Awake - checkedAt);
        checkedAt = Host.Awake;
        backoff.ResetIfLasted(checkedAt);
        var isDue = Host.Awake - sentAt >= times.Heartbeat - (times.Check / 2);
        if (isDue)
            sentAt = Host.Awake;
        foreach (var learner in learners.All)
        {
            if (learner.Health is not { } health)
                continue;
            if (SilenceOf(learner, health) > times.Check && Context.Directory.IsReceiving(learner.Server, times.Check))
                learner.Heard = Host.Awake;
            if (isDue || Hears(learner, health) != health.LastSent?.Hears)
                Send(learner, health);
        }

        SetRepeater();
        CheckContact(waitsForCatchUp: true);
        CheckJournal();
    }

    /// <summary>Ends the links that have been silent for <c>sync-limit</c>.</summary>
    public void DropSilent() => learners.DropWhere(
        learner => Host.Awake - learner.Heard > Settings.SyncTimeout && learner.Phase > LearnerPhase.Informed,
        $"nothing was heard from it for {Settings.SyncLimit} ticks");

    /// <summary>
    /// True if a learner is heard well enough to count towards a quorum, long before its link would end. One without
    /// heartbeats answers two pings per tick, and may be silent for a tick or a quarter of <c>sync-limit</c>, whichever
    /// is longer.
    /// </summary>
    public bool WasHeardRecently(LearnerLink learner)
    {
        if (learner.Health is { } health)
            return IsInContact(learner, health, factor: 1);
        var silence = Host.Awake - learner.Heard;
        return silence < Settings.Tick || silence < Settings.SyncTimeout / 4;
    }

    /// <summary>Steps down if no quorum has been heard lately, so that this server's clients move in time.</summary>
    /// <param name="waitsForCatchUp">
    /// Whether a learner in a large catch-up counts although it is silent, as it is while it builds a tree. It need
    /// not be waited for once another voter is looking for a leader.
    /// </param>
    public void CheckContact(bool waitsForCatchUp)
    {
        if (Settings.Failover is null)
            return;
        // The initial members of a bootstrap must at least join.
        var isExempt = NeedsEveryServer && (term.Epoch != 0 || bootstrap.IsUnanimousRecovery);
        var attempt = backoff.ForAttempt(times.Attempt(Settings.FinalizeWait));
        if (isExempt || (!term.IsEstablished && Host.Awake - began < attempt))
            return;
        var silence = times.Isolation(times.After) + times.Reply;
        if (HearsQuorum(factor: 1, waitsForCatchUp))
        {
            cutOff.End();
        }
        else if (HearsQuorum(backoff.Factor, waitsForCatchUp))
        {
            cutOff.Begin(silence);
        }
        else
        {
            var limit = times.Isolation(times.After * backoff.Factor);
            term.StepDown($"no quorum was heard for {limit.TotalMilliseconds:0} ms", new Departure(Silence: silence));
        }
    }

    private bool HearsQuorum(int factor, bool waitsForCatchUp)
    {
        var heard = new ServerSet(Self);
        foreach (var learner in learners.All)
        {
            var isExcused = waitsForCatchUp && learner.Phase < LearnerPhase.Established
                && (learner.WasSentSnapshot || (learner.BatchBytesHeld > 0 && !term.IsEstablished));
            if (learner.Votes && (learner.Health is not { } health || isExcused
                || IsInContact(learner, health, factor)))
            {
                heard.Add(learner.Server);
            }
        }

        return bootstrap.RequiredSupport.IsReachedBy(heard);
    }

    private void CheckJournal()
    {
        var waiting = history.Health.Waiting;
        var limit = term.IsEstablished
            ? JournalHealth.StallLimit * backoff.Factor
            : backoff.ForAttempt(times.Withdrawal);
        if (transferBegan is null && (NeedsEveryServer || waiting < limit || !membership.IsReachedBy(Healthy(waiting))))
            return;
        if (transferBegan is null && term.IsEstablished)
        {
            Log.Warning(
                "Server {0}: transfers the leadership, because its journal has written nothing for {1:0} ms", Self,
                waiting.TotalMilliseconds);
            transferBegan = Host.Awake;
            transfer.StartToAnyFollower();
        }
        else if (transferBegan is null || Host.Awake - transferBegan >= times.After)
        {
            term.StepDown("its journal is stalled", new Departure(Excluded: Self));
        }
    }

    /// <summary>The followers that are heard, and whose journals are much quicker than the leader's.</summary>
    private ServerSet Healthy(TimeSpan ownWait)
    {
        var healthy = default(ServerSet);
        foreach (var learner in learners.All)
        {
            if (learner is { Votes: true, HasVote: true, Health: { } health }
                && health.JournalLatency * HealthyFactor < ownWait && Hears(learner, health))
            {
                healthy.Add(learner.Server);
            }
        }

        return healthy;
    }

    private bool IsInContact(LearnerLink learner, LearnerHealth health, int factor) =>
        SilenceOf(learner, health) < times.Isolation(times.Suspicion(health.RoundTrip) * factor);

    private bool Hears(LearnerLink learner, LearnerHealth health) =>
        SilenceOf(learner, health) < times.Suspicion(health.RoundTrip);

    private TimeSpan SilenceOf(LearnerLink learner, LearnerHealth health) =>
        Host.Awake - times.SilentSince(learner.Heard, health.RepliedAt, times.Reply);

    private void Send(LearnerLink learner, LearnerHealth health)
    {
        var fallback = Settings.SyncTimeout;
        var suspectAfter = NeedsEveryServer && fallback > times.After ? fallback : times.Suspicion(health.RoundTrip);
        var deposeAfter = suspectAfter * backoff.Factor;
        learner.Send(health.LastSent = new Heartbeat(
            learner.Link, (long)Host.Awake.TotalMilliseconds, (int)times.After.TotalMilliseconds,
            (int)suspectAfter.TotalMilliseconds, (int)Math.Min(int.MaxValue, deposeAfter.TotalMilliseconds),
            Hears(learner, health)));
    }

    // A busy leader reads no replies, so it cannot tell a learner that it is unheard.
    private void SetRepeater() => Host.Repeater?.Set(
        [
            .. learners.All.Where(static learner => learner.Health?.LastSent is not null)
                .Select(static learner => (learner.Peer, learner.Health!.LastSent! with { Hears = true })),
        ],
        sentAt + times.Heartbeat + times.Check - Host.Awake);
}
