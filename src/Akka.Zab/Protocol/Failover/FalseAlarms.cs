namespace Akka.Zab.Protocol;

/// <summary>
/// Remembers deposed leaders that proved to be alive, and raises the limit for the next one. A pause cannot be told
/// from a failure, but pauses tend to recur.
/// </summary>
/// <param name="fallback">
/// <c>sync-limit</c>. A leader that was silent for longer would have been replaced anyway.
/// </param>
internal sealed class FalseAlarms(TimeSpan fallback)
{
    private const int MaxDoublings = 2;
    private const int MaxRecent = 6;
    private static readonly TimeSpan HalvingInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(5);

    private (int Leader, TimeSpan SilentSince, TimeSpan Limit) deposed;
    private (int Count, TimeSpan At) doublings;
    private (int Count, TimeSpan At) recent;

    /// <summary>Records that a quorum has given up a leader, whose silence had exceeded this limit.</summary>
    public void Deposed(int leader, TimeSpan silentSince, TimeSpan limit) => deposed = (leader, silentSince, limit);

    /// <summary>Takes a server's vote. One that has restarted is in round 1, and one that has led is not.</summary>
    public void Heard(Notification notification, TimeSpan now)
    {
        if (notification.Sender != deposed.Leader)
            return;
        var (silence, limit) = (now - deposed.SilentSince, deposed.Limit);
        deposed = default;
        if (notification is { State: ServerRole.Looking, Round: <= 1 } || silence > fallback)
            return;
        recent = (Math.Min(MaxRecent, Recent(now) + 1), now);
        // A longer limit slows every real failover, so it is raised only if that would have avoided the election.
        if (silence < limit * 2)
            doublings = (Math.Min(MaxDoublings, Doublings(now) + 1), now);
    }

    /// <summary>True if elections follow each other so quickly that sessions may never expire.</summary>
    public bool AreFrequent(TimeSpan now) => Recent(now) > 1;

    /// <summary>By how much the limit is multiplied.</summary>
    /// <param name="now">The time.</param>
    /// <param name="awaitsExpiry">
    /// True if a session that may be dead holds ephemeral znodes. Each leader restarts its timeout, so the limit keeps
    /// doubling until one leader lasts long enough.
    /// </param>
    public int Factor(TimeSpan now, bool awaitsExpiry) =>
        1 << Math.Max(Doublings(now), awaitsExpiry && AreFrequent(now) ? Recent(now) : 0);

    private int Doublings(TimeSpan now) =>
        (int)Math.Max(0, doublings.Count - Math.Floor((now - doublings.At) / HalvingInterval));

    private int Recent(TimeSpan now) => now - recent.At < Memory ? recent.Count : 0;
}
