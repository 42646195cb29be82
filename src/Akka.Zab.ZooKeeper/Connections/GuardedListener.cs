using System.Net;
using System.Net.Sockets;
using Akka.Zab.ZooKeeper.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>
/// One socket that listens. It closes at once what is refused: before anything is spent on it, and before the next connection
/// is taken, so that any number of clients at once cannot use up what the server needs.
/// </summary>
internal sealed class GuardedListener : IDisposable
{
    /// <summary>How many connections may wait to be accepted.</summary>
    public const int Backlog = 1024;

    // Where the machine has no files or memory left for a connection, to try again at once would cost a core.
    static readonly TimeSpan _pause = TimeSpan.FromMilliseconds(100);

    readonly Socket _socket;
    readonly Func<Socket, bool> _admits;
    readonly Action<Exception> _failed;

    // Kestrel's connections, where there are no loops of our own.
    readonly SocketConnectionContextFactory? _others;

    /// <param name="endpoint">Where. Every address of IPv6 takes connections to those of IPv4, too.</param>
    /// <param name="admits">Whether a connection is taken.</param>
    /// <param name="failed">Told when none can be taken at the moment.</param>
    /// <exception cref="SocketException">The port is taken, or the address is not this machine's.</exception>
    public GuardedListener(IPEndPoint endpoint, Func<Socket, bool> admits, Action<Exception> failed)
    {
        (_socket, _admits, _failed) = (Listen(endpoint), admits, failed);
        Endpoint = (IPEndPoint)_socket.LocalEndPoint!;
        if (!SystemCalls.AreThere) _others = KestrelsConnections();
    }

    /// <summary>Where it listens; the port is the real one also where 0 was asked for.</summary>
    public IPEndPoint Endpoint { get; }

    /// <summary>The next connection that is taken; null when this listens no longer.</summary>
    public async ValueTask<ConnectionContext?> AcceptAsync()
    {
        while (true)
        {
            Socket? accepted = null;
            try
            {
                accepted = await _socket.AcceptAsync(CancellationToken.None).ConfigureAwait(false);
                if (_admits(accepted))
                {
                    accepted.NoDelay = true;
                    return _others is null ? new LoopConnection(accepted) : _others.Create(accepted);
                }
                accepted.Dispose();
            }
            catch (Exception e) when (e is ObjectDisposedException
                or SocketException { SocketErrorCode: SocketError.OperationAborted })
            {
                return null;
            }
            catch (SocketException e) when (e.SocketErrorCode is SocketError.ConnectionReset or SocketError.ConnectionAborted)
            {
                // The client has gone while it waited.
                accepted?.Dispose();
            }
            catch (Exception e)
            {
                // Whatever it is: a port that is open and accepts nobody any more would let every client wait in vain.
                accepted?.Dispose();
                _failed(e);
                await Task.Delay(_pause).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Listens no longer. The connections go on.</summary>
    public void Unbind() => _socket.Dispose();

    /// <summary>Listens no longer, and gives back what its connections have used.</summary>
    public void Dispose()
    {
        Unbind();
        _others?.Dispose();
    }

    static Socket Listen(IPEndPoint endpoint)
    {
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (endpoint.Address.Equals(IPAddress.IPv6Any)) socket.DualMode = true;
            socket.Bind(endpoint);
            socket.Listen(Backlog);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    // A connection's frames are decoded where they are received, and replies are sent by whoever flushes: both are short and
    // never wait, and each thread saved is a wake-up saved.
    static SocketConnectionContextFactory KestrelsConnections() => new(
        new SocketConnectionFactoryOptions
        {
            MaxReadBufferSize = 2 << 20,
            MaxWriteBufferSize = 1 << 20,
            UnsafePreferInlineScheduling = true,
        },
        NullLogger.Instance);
}
