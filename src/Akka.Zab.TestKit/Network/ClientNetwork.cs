using System.Net;
using System.Net.Sockets;

namespace Akka.Zab.TestKit;

/// <summary>
/// A proxy on loopback in front of each server. Its ports outlive the servers' restarts, and it knows the session of each
/// connection, so that a fault can hit one client.
/// </summary>
internal sealed class ClientNetwork : IDisposable
{
    private readonly Lock _lock = new();
    private readonly TcpListener[] _listeners;
    private readonly IPEndPoint?[] _servers;
    private readonly Dictionary<ProxyConnection, int> _connections = [];
    private readonly HashSet<long> _known = [];
    private readonly HashSet<long> _isolated = [];
    private readonly HashSet<long> _losingReply = [];
    private readonly HashSet<int> _withLostReply = [];
    private volatile bool _isDisposed;

    public ClientNetwork(int size)
    {
        _servers = new IPEndPoint?[size];
        _listeners = [.. Enumerable.Range(0, size).Select(static _ => new TcpListener(IPAddress.Loopback, 0))];
        foreach (var listener in _listeners) listener.Start();
        Addresses = [.. _listeners.Select(static listener => $"{listener.LocalEndpoint}")];
        // Task.Run keeps the connections off the test framework's synchronization context.
        foreach (var id in Enumerable.Range(1, size)) _ = Task.Run(() => AcceptAsync(id));
    }

    /// <summary>The <c>host:port</c> of each server, in the order of their ids.</summary>
    public string[] Addresses { get; }

    /// <summary>Called with the session's id before a write is forwarded; the write waits for it.</summary>
    public Func<long, Task>? BeforeWrite { get; set; }

    /// <summary>Sets where a server listens, or null if it is down, and cuts its connections. Returns true if it was up.</summary>
    public bool Route(int id, IPEndPoint? endpoint)
    {
        lock (_lock)
        {
            var wasUp = _servers[id - 1] is not null;
            _servers[id - 1] = endpoint;
            Cut(connection => _connections[connection] == id);
            return wasUp;
        }
    }

    /// <exception cref="ArgumentException">The session has never connected through this proxy.</exception>
    public void ThrowIfUnknown(long session)
    {
        if (IsKnown(session)) return;
        throw new ArgumentException(
            $"Session 0x{session:x} did not connect to this ensemble at {string.Join(',', Addresses)}. "
            + "It belongs to another ensemble, or uses Akka messages. Connect the client to ConnectionString.");
    }

    /// <summary>True if the session has connected through this proxy.</summary>
    public bool IsKnown(long session)
    {
        lock (_lock) return _known.Contains(session);
    }

    public bool IsIsolated(long session)
    {
        lock (_lock) return _isolated.Contains(session);
    }

    /// <summary>Records a session that a server has granted.</summary>
    public void Granted(long session)
    {
        lock (_lock) _known.Add(session);
    }

    /// <summary>Cuts the connections of a session; returns true if it had any.</summary>
    /// <param name="isolate">True to refuse its new connections until <see cref="Heal"/>.</param>
    public bool Disconnect(long session, bool isolate = false)
    {
        lock (_lock)
        {
            if (isolate) _isolated.Add(session);
            return Cut(connection => connection.Session == session);
        }
    }

    /// <summary>Cuts the connections of a session to all servers but these.</summary>
    public void DisconnectUnlessAt(long session, int[] servers)
    {
        lock (_lock) Cut(connection => connection.Session == session && !servers.Contains(_connections[connection]));
    }

    public void LoseNextReply(long session)
    {
        lock (_lock) _losingReply.Add(session);
    }

    /// <summary>Returns true, once, after <see cref="LoseNextReply"/>.</summary>
    public bool TakeLostReply(long session, int connection = 0)
    {
        lock (_lock)
        {
            if (!_losingReply.Remove(session)) return false;
            _withLostReply.Add(connection);
            return true;
        }
    }

    /// <summary>True if the results of the connection with this number must not be recovered.</summary>
    public bool HasLostReply(int connection)
    {
        lock (_lock) return _withLostReply.Contains(connection);
    }

    public void Admit(long session)
    {
        lock (_lock) _isolated.Remove(session);
    }

    public void Heal()
    {
        lock (_lock) _isolated.Clear();
    }

    public void Dispose()
    {
        _isDisposed = true;
        foreach (var listener in _listeners) listener.Dispose();
        lock (_lock) Cut(static _ => true);
    }

    private bool Cut(Func<ProxyConnection, bool> isHit)
    {
        var hit = _connections.Keys.Where(isHit).ToArray();
        foreach (var connection in hit)
        {
            _connections.Remove(connection);
            connection.Dispose();
        }
        return hit.Length > 0;
    }

    private async Task AcceptAsync(int id)
    {
        while (!_isDisposed)
        {
            try
            {
                _ = ServeAsync(id, await _listeners[id - 1].AcceptSocketAsync().ConfigureAwait(false));
            }
            catch (Exception e) when (e is SocketException or InvalidOperationException)
            {
                // The listener is closed, or a client gave up before it was accepted.
            }
        }
    }

    private async Task ServeAsync(int id, Socket client)
    {
        using var connection = new ProxyConnection(this, client);
        IPEndPoint? server;
        lock (_lock)
        {
            server = _servers[id - 1];
            if (server is null || _isDisposed) return;
            _connections[connection] = id;
        }
        await connection.RunAsync(server).ConfigureAwait(false);
        lock (_lock) _connections.Remove(connection);
    }
}
