using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Connections;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>Runs the accept loop of one socket: serves each connection, then closes it.</summary>
internal sealed class ClientListener : IAsyncDisposable
{
    static readonly TimeSpan _shutdownTimeout = TimeSpan.FromSeconds(1);

    readonly GuardedListener _socket;
    readonly Func<ConnectionContext, Task> _serve;
    readonly Action<Exception> _onFault;
    readonly TimeSpan _closeTimeout;
    readonly ConcurrentDictionary<ConnectionContext, Task> _open = new();
    readonly Task _accepting;

    /// <param name="socket">The source of connections. It is disposed with the listener.</param>
    /// <param name="serve">Runs for each connection.</param>
    /// <param name="onFault">Receives the exceptions of <paramref name="serve"/>. Other connections are not affected.</param>
    /// <param name="closeTimeout">How long a client may take to read the remaining output when its connection closes.</param>
    public ClientListener(
        GuardedListener socket, Func<ConnectionContext, Task> serve, Action<Exception> onFault, TimeSpan closeTimeout)
    {
        (_socket, _serve, _onFault, _closeTimeout) = (socket, serve, onFault, closeTimeout);
        // Connections must not inherit the caller's ambient state, such as a trace.
        using (ExecutionContext.SuppressFlow()) _accepting = Task.Run(AcceptAsync);
    }

    /// <inheritdoc cref="GuardedListener.Endpoint"/>
    public IPEndPoint Endpoint => _socket.Endpoint;

    /// <summary>Stops accepting, and aborts the connections that do not close within a second.</summary>
    public async ValueTask DisposeAsync()
    {
        _socket.Unbind();
        await _accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await WaitForConnectionsAsync().ConfigureAwait(false);
        foreach (var connection in _open.Keys) connection.Abort();
        await WaitForConnectionsAsync().ConfigureAwait(false);
        _socket.Dispose();
    }

    async Task AcceptAsync()
    {
        while (await _socket.AcceptAsync().ConfigureAwait(false) is { } connection)
        {
            _ = ServeAsync(connection);
            // With a full backlog every accept completes at once. The loop would keep its socket thread, and flood the
            // thread pool, for long enough to delay heartbeats.
            await Task.Yield();
        }
    }

    async Task ServeAsync(ConnectionContext connection)
    {
        var closed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _open[connection] = closed.Task;
        // The accepting thread may be a socket thread that also carries the traffic between servers.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            try
            {
                await _serve(connection).ConfigureAwait(false);
            }
            finally
            {
                await KestrelTransport.CloseAsync(connection, _closeTimeout).ConfigureAwait(false);
            }
        }
        catch (Exception e)
        {
            _onFault(e);
        }
        finally
        {
            _open.TryRemove(connection, out _);
            closed.SetResult();
        }
    }

    async Task WaitForConnectionsAsync() =>
        await Task.WhenAll(_open.Values).WaitAsync(_shutdownTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
