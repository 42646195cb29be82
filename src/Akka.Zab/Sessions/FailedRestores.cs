namespace Akka.Zab.Sessions;

/// <summary>
/// Bars sessions whose watches this server has repeatedly failed to restore. Each reconnect renews a session, so such a
/// client would keep its locks forever. Once barred, it either works on another server, or its session expires.
/// Closing the session instead would release locks before their holder's lease has ended.
/// </summary>
internal sealed class FailedRestores
{
    public const int MaxAttempts = 3;

    // A bar has to last until the client has tried all other servers, and its session has timed out.
    private const int TimeoutsRemembered = 10;

    private readonly Dictionary<long, (int Count, long UntilMs)> _sessions = [];

    public void Record(long sessionId, int timeoutMs, long nowMs) =>
        _sessions[sessionId] = (CountOf(sessionId) + 1, nowMs + ((long)timeoutMs * TimeoutsRemembered));

    public bool IsBarred(long sessionId) => CountOf(sessionId) >= MaxAttempts;

    /// <summary>Forgets the sessions whose last failure is old.</summary>
    public void Expire(long nowMs)
    {
        foreach (var (sessionId, failures) in _sessions)
            if (failures.UntilMs <= nowMs) _sessions.Remove(sessionId);
    }

    private int CountOf(long sessionId) => _sessions.GetValueOrDefault(sessionId).Count;
}
