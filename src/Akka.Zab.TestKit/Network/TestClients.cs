using Akka.Zab.Client;

namespace Akka.Zab.TestKit;

/// <summary>The clients that a test ensemble has opened. It waits for them after a fault, and ends them with the ensemble.</summary>
internal sealed class TestClients(ClientNetwork network, PeerNetwork peers) : IDisposable
{
    /// <summary>The longest pause between two connection attempts, so that a failover does not wait for a backoff.</summary>
    public static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(20);

    /// <summary>The limit of the wait for a client to react to a fault.</summary>
    private static readonly TimeSpan ReactionTimeout = TimeSpan.FromSeconds(10);

    private static readonly ZabClientOptions Defaults = new();

    private readonly Lock _lock = new();
    private readonly List<ZabClient> _clients = [];
    private bool _isDisposed;

    public async Task<ZabClient> ConnectAsync(string connectionString, ZabClientOptions? options, CancellationToken cancellationToken)
    {
        options ??= Defaults;
        if (options.RetryPause == Defaults.RetryPause && options.MaxRetryPause == Defaults.MaxRetryPause)
            options = options with { RetryPause = RetryPause, MaxRetryPause = RetryPause };
        var client = await ZabClient.ConnectAsync(connectionString, options, cancellationToken).ConfigureAwait(false);
        Add(client);
        return client;
    }

    public void Add(ZabClient client)
    {
        lock (_lock)
        {
            if (_isDisposed) client.Abandon();
            ObjectDisposedException.ThrowIf(_isDisposed, typeof(TestEnsemble));
            _clients.RemoveAll(HasEnded);
            _clients.Add(client);
        }
    }

    /// <summary>
    /// Waits until the clients are connected to serving servers, so that their next write is not lost with an old
    /// connection.
    /// </summary>
    public async Task ReconnectedAsync(CancellationToken cancellationToken)
    {
        ZabClient[] clients;
        lock (_lock) clients = [.. _clients.Where(client => !HasEnded(client) && !network.IsIsolated(client.SessionId))];
        // A server without a majority would hold its clients until a timeout.
        var majority = peers.Majority;
        foreach (var client in clients.Where(static client => client.State == ConnectionState.Connected))
            network.DisconnectUnlessAt(client.SessionId, majority);
        // A client that fails here reports that itself, with the test's next call.
        await Task.WhenAll(clients.Select(client => client.SyncAsync(cancellationToken))).WaitAsync(ReactionTimeout, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Waits until a client knows that its session has ended, unless it is cut off.</summary>
    public Task EndedAsync(ZabClient client, CancellationToken cancellationToken) => network.IsIsolated(client.SessionId)
        ? Task.CompletedTask
        : client.Session.Ended.Task.WaitAsync(ServerSystems.Timeout, cancellationToken);

    /// <summary>Cuts a client's connection, and blocks until the client's own thread has noticed.</summary>
    public void Disconnect(ZabClient client, bool isolate)
    {
        var noticed = new TaskCompletionSource();
        using var subscription = OnDisconnected(client, noticed);
        var wasConnected = IsConnected(client.State);
        if (network.Disconnect(client.SessionId, isolate) && wasConnected) noticed.Task.Wait(ReactionTimeout);
    }

    /// <summary>Loses the reply to the client's next request. Blocks until earlier ones, such as a lock's own watch, have passed.</summary>
    public void LoseNextReply(ZabClient client)
    {
        if (IsConnected(client.State))
        {
            var passed = new TaskCompletionSource();
            using var subscription = OnDisconnected(client, passed);
            client.Send(new InlineCall(new Sync("/"), _ => passed.TrySetResult()));
            passed.Task.Wait(ReactionTimeout);
        }
        network.LoseNextReply(client.SessionId);
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            foreach (var client in _clients) client.Abandon();
        }
    }

    public static bool HasEnded(ZabClient client) => client.State is ConnectionState.Expired or ConnectionState.Closed;

    private static IDisposable OnDisconnected(ZabClient client, TaskCompletionSource signal) =>
        client.Session.OnState(state =>
        {
            if (!IsConnected(state)) signal.TrySetResult();
        });

    private static bool IsConnected(ConnectionState state) => state is ConnectionState.Connected or ConnectionState.ConnectedReadOnly;
}
