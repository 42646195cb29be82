namespace Akka.Zab.Client;

/// <summary>What the client does when its heartbeat timer fires.</summary>
internal enum HeartbeatAction
{
    Wait,
    Ping,
    GiveUp,
}

/// <summary>
/// Decides when to ping on one connection: a third of the session timeout after the server last certainly heard from
/// the client. After another third without a response the client disconnects, which leaves a third to reconnect.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="timeoutMs">The session timeout, in milliseconds.</param>
internal sealed class Heartbeat(TimeProvider time, int timeoutMs)
{
    // A busy machine may delay every timer, and must still leave a silent server.
    private const int MaxExtensions = 2;

    private static readonly TimeSpan UsualLateness = TimeSpan.FromMilliseconds(20);

    private bool _isHeard = true;
    private int _extensions;
    private long? _answeredCallSentAt;

    /// <summary>The delay of the first tick.</summary>
    public TimeSpan Interval { get; } = TimeSpan.FromMilliseconds(Math.Max(1, timeoutMs / 3));

    /// <summary>Records that something arrived from the server.</summary>
    public void Heard() => (_isHeard, _extensions) = (true, 0);

    /// <summary>
    /// Returns more time for a silent server if the timer that found it silent was late, and otherwise null. After a
    /// pause of this process the reply may still be unread, or the request unsent.
    /// </summary>
    public TimeSpan? ExtensionAfter(TimeSpan late) =>
        late <= UsualLateness || _extensions++ >= MaxExtensions ? null : late < Interval ? late : Interval;

    /// <summary>Records the reply to a call, which is as good as that to a ping.</summary>
    public void Answered(long sentAt) => _answeredCallSentAt = sentAt;

    /// <summary>
    /// Returns the action and the delay of the next tick. After a late tick the server still gets a full interval.
    /// </summary>
    public (HeartbeatAction Action, TimeSpan Next) Tick()
    {
        if (!_isHeard) return (HeartbeatAction.GiveUp, TimeSpan.Zero);
        // A ping is answered after the writes before it, so an early one would cut short the time that a slow write has.
        var untilPing = _answeredCallSentAt is { } sentAt ? Interval - time.GetElapsedTime(sentAt) : TimeSpan.Zero;
        _answeredCallSentAt = null;
        if (untilPing > TimeSpan.Zero) return (HeartbeatAction.Wait, untilPing);
        _isHeard = false;
        return (HeartbeatAction.Ping, Interval);
    }
}
