namespace Akka.Zab.Sessions;

/// <summary>
/// Describes one connection, and outlives it. Its session's actor writes it, and any thread reads it. Times are those
/// of <see cref="NowMs"/>.
/// </summary>
internal sealed class ClientRecord(long session, int connection, string address, RequestQueue requests, long nowMs)
{
    private volatile RequestQueue? _requests = requests;
    private long _disconnectedMs;

    public long Session => session;

    public int Connection => connection;

    public string Address => address;

    public long ConnectedMs { get; } = nowMs;

    public int TimeoutMs { get; init; }

    public bool IsLocal { get; set; }

    /// <summary>As <see cref="ClientText.Logins"/> formats them.</summary>
    public string Logins { get; set; } = "";

    /// <summary>When the client was last heard from, to within <see cref="SessionSettings.TouchEveryMs"/>.</summary>
    public long HeardMs { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = nowMs;

    /// <summary>Null while the connection is open.</summary>
    public long? DisconnectedMs => _requests is null ? _disconnectedMs : null;

    /// <summary>The requests that reached the session's actor, which direct reads do not.</summary>
    public long Requests => _requests?.Accepted ?? 0;

    public void Disconnect(long atMs)
    {
        _disconnectedMs = atMs;
        _requests = null;
    }

    /// <summary>Reads a monotonic clock, in milliseconds.</summary>
    public static long NowMs(TimeProvider time) => (long)time.GetElapsedTime(0).TotalMilliseconds;
}
