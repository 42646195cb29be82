namespace Akka.Zab.Protocol;

/// <summary>
/// The time that a peer has been awake. Silence is measured with it, because a server's own pause is no evidence
/// against another. With <c>failover-after</c> off it is the monotonic time.
/// </summary>
internal sealed class PeerClock(PeerSettings settings, Func<TimeSpan> monotonic)
{
    private AwakeClock clock;

    /// <summary>True while the heartbeat timer runs, so that a pause shows as a gap between two readings.</summary>
    public bool HasHeartbeat { get; set; }

    /// <summary>
    /// Returns the time awake. Every timer must call it, or the time between two calls counts as a pause.
    /// </summary>
    public TimeSpan Read()
    {
        if (settings.Failover is not { } times)
            return monotonic();
        var longestStep = HasHeartbeat ? times.Check * 1.5
            : settings.Tick > settings.MaxNotificationInterval ? settings.Tick : settings.MaxNotificationInterval;
        return TimeSpan.FromMilliseconds(
            clock.Advance((long)monotonic().TotalMilliseconds, (long)longestStep.TotalMilliseconds));
    }
}
