using Akka.Zab.Metrics;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>The leader's metrics of commits and of its learners' lag.</summary>
internal static class LeaderMetrics
{
    public static void RecordCommit(MemberMetrics metrics, PeerHistory history, long before, long committed)
    {
        if (metrics.Proposal.IsWanted && history.Times.AgeOf(committed) is { } age)
            metrics.Proposal.Record(age);
        var count = Distance(before, committed);
        metrics.Commits.Add(count);
        metrics.TxnsDone.Add(count);
    }

    public static void RecordAck(MemberMetrics metrics, PeerHistory history, LearnerLink learner)
    {
        if (metrics.AckLatency.Enabled && history.Times.AgeOf(learner.Acknowledged) is { } age)
            metrics.AckLatency.Record(age.TotalMilliseconds, MemberMetrics.Learner(learner.Server));
        if (metrics.LearnerQueue.Enabled)
            metrics.LearnerQueue.Record(Lag(learner, learner.SentUpTo), MemberMetrics.Learner(learner.Server));
    }

    /// <summary>The lag of each learner whose synchronisation has started.</summary>
    public static LearnerLag[] Lags(TimeSpan now, long lastZxid, IEnumerable<LearnerLink> learners) =>
        [.. learners.Where(static learner => learner.Phase >= LearnerPhase.CatchingUp)
            .Select(learner => new LearnerLag(learner.Server, Lag(learner, lastZxid))
            {
                Held = learner.Acknowledged,
                ConnectedFor = now - learner.ConnectedAt,
            })];

    private static long Lag(LearnerLink learner, long upTo)
    {
        var held = Math.Max(learner.Acknowledged, learner.Phase < LearnerPhase.Establishing ? learner.SentUpTo : 0);
        return Math.Max(0, Distance(held, upTo));
    }

    // Counts transactions of the later epoch only: zxids do not say how many an earlier epoch had.
    private static long Distance(long zxid, long later) =>
        (long)Zxid.Counter(later) - (Zxid.Epoch(zxid) == Zxid.Epoch(later) ? Zxid.Counter(zxid) : 0);
}
