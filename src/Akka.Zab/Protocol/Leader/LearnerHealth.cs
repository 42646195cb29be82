namespace Akka.Zab.Protocol;

/// <summary>What heartbeats show a leader about one learner.</summary>
internal sealed class LearnerHealth(TimeSpan journalLatency, TimeSpan joinedAt)
{
    private TimeSpan previousSample;

    /// <summary>When its last reply arrived; before the first, when it joined.</summary>
    public TimeSpan RepliedAt { get; private set; } = joinedAt;

    /// <summary>The heartbeat that it was sent last.</summary>
    public Heartbeat? LastSent { get; set; }

    /// <summary>The shorter of the last two round trips, so that one pause does not pass for distance.</summary>
    public TimeSpan RoundTrip { get; private set; }

    /// <summary>The <see cref="JournalHealth.Latency"/> that it has reported last.</summary>
    public TimeSpan JournalLatency { get; private set; } = journalLatency;

    /// <param name="reply">The learner's reply.</param>
    /// <param name="now">The clock that the heartbeat had a reading of.</param>
    public void Record(HeartbeatReply reply, TimeSpan now)
    {
        RepliedAt = now;
        JournalLatency = TimeSpan.FromMilliseconds(reply.JournalLatencyMs);
        if (reply.SentAtMs == HeartbeatReply.Unasked || reply.SentAtMs > now.TotalMilliseconds)
            return;
        var sample = now - TimeSpan.FromMilliseconds(reply.SentAtMs);
        (RoundTrip, previousSample) = (sample < previousSample ? sample : previousSample, sample);
    }
}
