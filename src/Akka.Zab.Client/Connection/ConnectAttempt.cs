namespace Akka.Zab.Client;

/// <summary>The running call of a connect function, which would report its failures only at its timeout.</summary>
internal sealed class ConnectAttempt
{
    // The function is the application's, so only the flow links it to the client that it opens.
    private static readonly AsyncLocal<ConnectAttempt?> Current = new();

    private volatile ServerRotation? _servers;
    private volatile ConnectAttempt? _shared;

    /// <summary>A sentence with each server's last failure; null if the function has tried no server.</summary>
    public string? Reason =>
        (_servers ?? _shared?._servers) is { } servers ? $"No session yet with {servers.DescribeFailures()}." : null;

    /// <summary>Records the servers that this flow tries.</summary>
    public static void Observe(ServerRotation? servers) => Current.Value?._servers = servers;

    /// <summary>Records that this flow waits for an attempt that all callers share.</summary>
    public static void Join(ConnectAttempt shared) => Current.Value?._shared = shared;

    public async Task<ZabClient> RunAsync(Func<CancellationToken, Task<ZabClient>> connect, CancellationToken token)
    {
        (Current.Value, _servers) = (this, null);
        return await connect(token).ConfigureAwait(false);
    }
}
