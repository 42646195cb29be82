namespace Akka.Zab.Client;

/// <summary>Counts failures, and computes how long an attempt may take and the backoff before the next one.</summary>
/// <param name="options">The backoff settings, and the source of jitter.</param>
/// <param name="serverCount">The number of servers.</param>
internal sealed class ReconnectPolicy(ZabClientOptions options, int serverCount)
{
    // An election can end a few connections in a row before anything is answered on them.
    private const int ImmediateReconnects = 3;

    // Covers a name with several addresses, or a load balancer.
    private const int MinShortAttempts = 4;

    // TCP, TLS and the session's handshake, which goes to the leader.
    private const int RoundTripsPerAttempt = 5;

    private int _failedAttempts;
    private int _timedOutAttempts;
    private int _connectionsWithoutReply;

    /// <summary>Records that a connection is ready for calls.</summary>
    public void Established() => _failedAttempts = 0;

    /// <summary>Records that a call or a ping was answered.</summary>
    public void Answered() => _connectionsWithoutReply = 0;

    /// <summary>Records an attempt that was not answered in time.</summary>
    public void TimedOut() => _timedOutAttempts++;

    /// <summary>Records that a connection has lasted, so that the attempts before it were not too short.</summary>
    public void Lasted() => _timedOutAttempts = 0;

    /// <summary>
    /// The timeout of the next attempt. One silent server must not use up the time that is left, so an attempt gets a
    /// third of that. If several such attempts time out, the servers may be slow, and get the whole timeout again.
    /// </summary>
    /// <param name="left">The time until locks or the session may be lost; zero or less if it is too late.</param>
    /// <param name="roundTrip">The shortest round trip of the last connection.</param>
    public TimeSpan AttemptTimeout(TimeSpan left, TimeSpan roundTrip)
    {
        var whole = options.AttemptTimeout;
        if (left <= TimeSpan.Zero || whole < TimeSpan.Zero) return whole;
        if (_timedOutAttempts >= Math.Max(serverCount, MinShortAttempts)) return whole;
        var shortest = Math.Max(whole.Ticks / 10, roundTrip.Ticks * RoundTripsPerAttempt);
        return TimeSpan.FromTicks(Math.Min(whole.Ticks, Math.Max(left.Ticks / 3, shortest)));
    }

    /// <summary>The pause after a failed attempt.</summary>
    public TimeSpan AfterFailedAttempt(int timeoutMs) => Pause(++_failedAttempts, timeoutMs);

    /// <summary>The pause after a lost connection: none, unless servers keep accepting the client and dropping it.</summary>
    public TimeSpan AfterLostConnection(int timeoutMs) => ++_connectionsWithoutReply <= ImmediateReconnects
        ? TimeSpan.Zero
        : Pause(_connectionsWithoutReply - ImmediateReconnects, timeoutMs);

    // A round stays well below the session timeout, so that even the shortest session finds a server again.
    private TimeSpan Pause(int failures, int timeoutMs) => Backoff.Pause(
        failures, serverCount, options.RetryPause,
        TimeSpan.FromMilliseconds(Math.Min(options.MaxRetryPause.TotalMilliseconds, timeoutMs / 4.0)), options.Random);
}
