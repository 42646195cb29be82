using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client;

/// <summary>
/// One session after the other. A <see cref="ZabClient"/> is its session, and no session lives for ever: this gives the
/// client of the moment, which all who ask share, and opens the next session when one has ended.
/// </summary>
/// <remarks>
/// Ask whenever you need a client, and keep it only for as long as what you hold in it. Do not dispose of it: that is done
/// when its session has ended, or with this. A session also ends when its client has reached no server for the session
/// timeout (<see cref="ZabClientOptions.ExpireSessionLocally"/>); the next one is then opened as soon as a server answers.
/// </remarks>
/// <param name="connect">
/// Opens a session, such as <c>cancellation => ZabClient.ConnectAsync("host1:2181,host2:2181", null, cancellation)</c>.
/// Never called while the session before lives, or while an earlier call has not ended.
/// </param>
public sealed class ZabSessions(Func<CancellationToken, Task<ZabClient>> connect) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stop = new();
    private ZabClient? _client;
    private Task<ZabClient>? _connecting;
    private Task? _closed;

    /// <summary>
    /// The client of the moment; null before the first connection, and from the end of a session to the next one.
    /// </summary>
    public ZabClient? Current
    {
        get
        {
            lock (_lock) return IsAlive(_client) ? _client : null;
        }
    }

    /// <summary>The client that there was last, its session alive or not; null if there never was one.</summary>
    internal ZabClient? Last
    {
        get
        {
            lock (_lock) return _client;
        }
    }

    /// <summary>A client whose session has not ended; it is connected now, if there is none.</summary>
    /// <param name="cancellation">Stops the waiting; the connection is still made for others.</param>
    /// <exception cref="ObjectDisposedException">This has been disposed of.</exception>
    /// <exception cref="ZabException">The session could not be opened; the next call tries again.</exception>
    public ValueTask<ZabClient> GetAsync(CancellationToken cancellation = default)
    {
        Task<ZabClient> connecting;
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_closed is not null, this);
            if (IsAlive(_client)) return ValueTask.FromResult(_client!);
            connecting = _connecting ??= Task.Run(ConnectAsync, CancellationToken.None);
        }
        var waiting = connecting.WaitAsync(cancellation);
        // Every caller may have stopped waiting when the attempt fails, with or without its token.
        connecting.Forget();
        waiting.Forget();
        return new ValueTask<ZabClient>(waiting);
    }

    /// <summary>Closes the session of the moment, which deletes its ephemeral znodes; there is none after it.</summary>
    /// <remarks>Throws nothing.</remarks>
    public ValueTask DisposeAsync()
    {
        lock (_lock) _closed ??= CloseAsync(_connecting);
        return new ValueTask(_closed);
    }

    /// <summary>Does something with a client, and again with the next one, until it is cancelled.</summary>
    /// <param name="clients">Gives a client whose session is alive.</param>
    /// <param name="work">What to do; if it ends, it is begun again.</param>
    /// <param name="isPassing">Hears what failed, and says whether it is worth another attempt: else it is thrown on.</param>
    /// <param name="pause">How long to wait after a failure, unless it was the end of the session.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellation">Ends it.</param>
    internal static async Task RepeatAsync(
        Func<CancellationToken, ValueTask<ZabClient>> clients, Func<ZabClient, CancellationToken, Task> work,
        Func<Exception, bool> isPassing, TimeSpan pause, TimeProvider time, CancellationToken cancellation)
    {
        while (!cancellation.IsCancellationRequested)
        {
            var wasAlive = false;
            try
            {
                var zab = await clients(cancellation).ConfigureAwait(false);
                wasAlive = IsAlive(zab);
                await work(zab, cancellation).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                if (!isPassing(e)) throw;
                if (wasAlive && e is SessionExpiredException) continue;
                await Task.Delay(pause, time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Waits until a client's session has ended.</summary>
    internal static async Task WhenOverAsync(ZabClient client, CancellationToken cancellation)
    {
        await foreach (var state in client.ReadStatesAsync(cancellation).ConfigureAwait(false))
            if (state is ConnectionState.Expired or ConnectionState.Closed) return;
    }

    private async Task<ZabClient> ConnectAsync()
    {
        try
        {
            var client = await connect(_stop.Token).ConfigureAwait(false);
            lock (_lock)
            {
                _client = client;
                _connecting = null;
            }
            return client;
        }
        catch (Exception e)
        {
            lock (_lock)
            {
                _connecting = null;
                // Nobody's own token was cancelled.
                ObjectDisposedException.ThrowIf(e is OperationCanceledException && _closed is not null, this);
            }
            throw;
        }
    }

    private async Task CloseAsync(Task<ZabClient>? connecting)
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        if (connecting is not null)
            await ((Task)connecting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (Last is { } client) await client.DisposeAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    private static bool IsAlive(ZabClient? client) =>
        client?.State is not (null or ConnectionState.Expired or ConnectionState.Closed);
}
