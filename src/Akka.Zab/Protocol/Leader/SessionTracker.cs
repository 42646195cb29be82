using Akka.Event;
using Akka.Zab.Client;

namespace Akka.Zab.Protocol;

/// <summary>
/// Expires the sessions of the whole ensemble. Every server reports which clients it has heard from, and the leader closes a
/// session by a transaction when its client has been silent for the session timeout.
/// </summary>
internal sealed class SessionTracker : PeerComponent
{
    private readonly WriteBatcher batcher;
    private readonly ExpiryQueue expiry;
    private readonly List<long> expired = [];
    private AwakeClock awake;

    public SessionTracker(Peer peer, WriteBatcher batcher)
        : base(peer)
    {
        this.batcher = batcher;
        expiry = new ExpiryQueue(TickMs);
        awake = new AwakeClock((long)peer.Now.TotalMilliseconds, TickMs);
    }

    private long TickMs => (long)Settings.Tick.TotalMilliseconds;

    /// <summary>When each session expires unless its client is heard from, the earliest first.</summary>
    public ExpiryBucket[] Deadlines()
    {
        var (now, wallClock) = (AwakeMs(), Peer.WallClock);
        return [.. expiry.Buckets().Select(bucket => new ExpiryBucket(
            DateTimeOffset.FromUnixTimeMilliseconds(wallClock + bucket.Due - now), bucket.Sessions))];
    }

    public void Track(long session, int timeoutMs) => expiry.Track(session, timeoutMs, AwakeMs());

    public void Untrack(long session) => expiry.Untrack(session);

    /// <summary>Extends a session. Servers report at intervals, so a report covers the time until the next one is due.</summary>
    public void Touch(long session) => expiry.Touch(session, AwakeMs() + (TickMs / ExpiryQueue.TouchesPerTick));

    public void Touch(long[] sessions)
    {
        foreach (var session in sessions)
            Touch(session);
    }

    /// <summary>Closes the sessions that are due. Call it right after this server's own report, so that no touch is still queued.</summary>
    public void ExpireDue()
    {
        expiry.Expire(AwakeMs(), expired);
        if (expired.Count == 0)
            return;
        Peer.Metrics.SessionsExpired.Add(expired.Count);
        foreach (var session in expired)
        {
            Log.Info("Session 0x{0:x} has expired: its client was silent for the whole timeout.", session);
            batcher.AddOwn(new CloseSession(), session);
        }

        expired.Clear();
        batcher.ScheduleFlush();
    }

    private long AwakeMs() => awake.Advance((long)Peer.Now.TotalMilliseconds);
}
