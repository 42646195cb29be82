namespace Akka.Zab.Protocol;

/// <summary>
/// Doubles the short limits of failover with every election, until an epoch has lasted. Faults tend to recur, and each
/// leader restarts all session timeouts, so frequent elections would keep a dead client's locks forever.
/// </summary>
internal sealed class ElectionBackoff(PeerSettings settings)
{
    private const int MaxFactor = 1024;
    private const int ShortestLastingTicks = 15;

    // An expiry waits for the end of its tick, for the next check, for a silent learner's report, and for its commit.
    private const int ExpiryTicks = 4;

    private TimeSpan? lastsAt;
    private bool hasServed;

    /// <summary>What the limits that end an epoch are multiplied by.</summary>
    public int Factor { get; private set; } = 1;

    /// <summary>Counts the start of an election.</summary>
    public void OnElection() => (Factor, lastsAt) = (Math.Min(MaxFactor, Factor * 2), null);

    /// <summary>
    /// Takes over the leader's factor, so that it outlives the leader. This also discards the elections that a learner
    /// has started alone.
    /// </summary>
    public void Follow(Heartbeat heartbeat, bool isServing)
    {
        var factor = Math.Round((double)heartbeat.DeposeAfterMs / Math.Max(1, heartbeat.SuspectAfterMs));
        Factor = (int)Math.Clamp(factor, 1, MaxFactor);
        hasServed |= isServing;
    }

    /// <summary>Starts an epoch as its leader.</summary>
    /// <param name="now">The time awake.</param>
    /// <param name="longestTimeout">The longest timeout of the sessions that the epoch inherits.</param>
    public void Lead(TimeSpan now, TimeSpan longestTimeout)
    {
        // Failed attempts during the start of an ensemble have ended no epoch.
        if (!hasServed)
            Factor = 1;
        hasServed = true;
        var ticks = Math.Max(ShortestLastingTicks, (longestTimeout / settings.Tick) + ExpiryTicks);
        lastsAt = now + (settings.Tick * ticks);
    }

    /// <summary>Restores the short limits once every inherited session has had the time to expire.</summary>
    public void ResetIfLasted(TimeSpan now)
    {
        if (now >= lastsAt)
            Factor = 1;
    }

    /// <summary>
    /// Lengthens a limit for establishing an epoch, up to <c>sync-limit</c>. The current election does not count.
    /// </summary>
    public TimeSpan ForAttempt(TimeSpan limit) =>
        limit * Math.Max(1, Math.Min(Factor / 2, settings.SyncTimeout / limit));
}
