namespace Akka.Zab.Client;

/// <summary>Counts failures, and computes the backoff before the client tries the next server.</summary>
/// <param name="options">The backoff settings, and the source of jitter.</param>
/// <param name="serverCount">The number of servers.</param>
internal sealed class ReconnectPolicy(ZabClientOptions options, int serverCount)
{
    // An election can end a few connections in a row before anything is answered on them.
    private const int ImmediateReconnects = 3;

    private int _failedAttempts;
    private int _connectionsWithoutReply;

    /// <summary>Records that a connection is ready for calls.</summary>
    public void Established() => _failedAttempts = 0;

    /// <summary>Records that a call or a ping was answered.</summary>
    public void Answered() => _connectionsWithoutReply = 0;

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
