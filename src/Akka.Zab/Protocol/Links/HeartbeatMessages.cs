namespace Akka.Zab.Protocol;

// Both travel outside a link's numbering: they may be lost, and may overtake the messages that open the link.

/// <summary>Leader, at the interval <see cref="FailoverTimes.Heartbeat"/>: it is alive. HEARTBEAT.</summary>
/// <param name="Link">The learner's link.</param>
/// <param name="SentAtMs">A reading of the leader's clock, returned by <see cref="HeartbeatReply"/>.</param>
/// <param name="AfterMs">The leader's <c>failover-after</c>, which sets the intervals on this link.</param>
/// <param name="SuspectAfterMs">
/// The silence after which the learner asks the voters whether they hear the leader.
/// </param>
/// <param name="DeposeAfterMs">
/// The silence after which a quorum that does not may elect another leader: <paramref name="SuspectAfterMs"/> times the
/// factor of the <see cref="ElectionBackoff"/>.
/// </param>
/// <param name="Hears">False if the leader has not heard the learner for <paramref name="SuspectAfterMs"/>.</param>
internal sealed record Heartbeat(
    long Link, long SentAtMs, int AfterMs, int SuspectAfterMs, int DeposeAfterMs, bool Hears) : IServerMessage;

/// <summary>Learner, for every second heartbeat: it is alive. HEARTBEAT REPLY.</summary>
/// <param name="Link">The learner's link.</param>
/// <param name="SentAtMs">
/// That of the heartbeat; <see cref="Unasked"/> if none has arrived since the last reply.
/// </param>
/// <param name="JournalLatencyMs">The <see cref="JournalHealth.Latency"/> of the learner.</param>
internal sealed record HeartbeatReply(long Link, long SentAtMs, long JournalLatencyMs) : IServerMessage
{
    public const long Unasked = -1;
}
