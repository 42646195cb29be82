using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Connections;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>The listener has each connection served that its socket takes, and closes it afterwards.</summary>
internal sealed class ClientListener : IAsyncDisposable
{
    static readonly TimeSpan _moment = TimeSpan.FromSeconds(1);

    readonly GuardedListener _socket;
    readonly Func<ConnectionContext, Task> _serve;
    readonly Action<Exception> _onFault;
    readonly ConcurrentDictionary<ConnectionContext, Task> _open = new();
    readonly Task _accepting;

    /// <param name="socket">Where connections come from. It ends with the listener.</param>
    /// <param name="serve">Runs for each connection.</param>
    /// <param name="onFault">Told what that has thrown. The other connections go on.</param>
    public ClientListener(GuardedListener socket, Func<ConnectionContext, Task> serve, Action<Exception> onFault)
    {
        (_socket, _serve, _onFault) = (socket, serve, onFault);
        // A connection is no part of what the caller is doing, such as a trace.
        using (ExecutionContext.SuppressFlow()) _accepting = Task.Run(AcceptAsync);
    }

    /// <inheritdoc cref="GuardedListener.Endpoint"/>
    public IPEndPoint Endpoint => _socket.Endpoint;

    /// <summary>Accepts no more, and closes the connections that do not end by themselves within a moment.</summary>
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
        while (await _socket.AcceptAsync().ConfigureAwait(false) is { } connection) _ = ServeAsync(connection);
    }

    async Task ServeAsync(ConnectionContext connection)
    {
        var closed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _open[connection] = closed.Task;
        // The thread that accepts may have the connections with other servers to see to.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            await using (connection.ConfigureAwait(false)) await _serve(connection).ConfigureAwait(false);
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
        await Task.WhenAll(_open.Values).WaitAsync(_moment).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
