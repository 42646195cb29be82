using System.Net;
using Akka.Zab.ZooKeeper.Words;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>The connections of the port at this moment, and the traffic of those that were.</summary>
/// <param name="maxPerAddress">How many one address may have; 0 is no limit.</param>
/// <param name="max">How many there may be; 0 is no limit.</param>
internal sealed class ConnectionTable(int maxPerAddress, int max = 0)
{
    readonly Lock _lock = new();
    readonly HashSet<ClientConnection> _connections = [];
    readonly Dictionary<IPAddress, int> _perAddress = [];
    ConnectionStatistics _earlier = ConnectionStatistics.None;
    int _entered;
    long _refused;

    /// <summary>How many connections were refused because there were too many.</summary>
    public long Refused => Volatile.Read(ref _refused);

    /// <summary>The number of connections. It is read without the lock, which a snapshot may hold.</summary>
    public int Count => _connections.Count;

    /// <summary>
    /// Somebody has come in, and counts from now on until <see cref="Leave"/>, whether he gets as far as to be a
    /// connection or not; unless his address has too many, or there are too many.
    /// </summary>
    public bool TryEnter(IPAddress address)
    {
        lock (_lock)
        {
            var count = _perAddress.GetValueOrDefault(address);
            if ((maxPerAddress > 0 && count >= maxPerAddress) || (max > 0 && _entered >= max))
            {
                Interlocked.Increment(ref _refused);
                return false;
            }
            _perAddress[address] = count + 1;
            _entered++;
            return true;
        }
    }

    /// <summary>Somebody was refused before he came in.</summary>
    public void Refuse() => Interlocked.Increment(ref _refused);

    /// <summary>He has gone.</summary>
    public void Leave(IPAddress address)
    {
        lock (_lock)
        {
            if (--_perAddress[address] == 0) _perAddress.Remove(address);
            _entered--;
        }
    }

    /// <summary>Adds a connection.</summary>
    public void Add(ClientConnection connection)
    {
        lock (_lock) _connections.Add(connection);
    }

    /// <summary>Removes a connection that has ended, and keeps its figures.</summary>
    public void Remove(ClientConnection connection)
    {
        lock (_lock)
        {
            if (_connections.Remove(connection))
                _earlier += connection.ServerStatistics with { Outstanding = 0 };
        }
    }

    /// <summary>How many connections there are, and the traffic of these and all earlier ones.</summary>
    public (int Connections, ConnectionStatistics Traffic) Total()
    {
        lock (_lock)
        {
            var total = _earlier;
            foreach (var connection in _connections) total += connection.ServerStatistics;
            return (_connections.Count, total);
        }
    }

    /// <summary>The connections in no order, and the traffic of these and all earlier ones.</summary>
    public (IReadOnlyList<ConnectionSnapshot> Connections, ConnectionStatistics Traffic) Snapshot()
    {
        lock (_lock)
        {
            var total = _earlier;
            var connections = new List<ConnectionSnapshot>(_connections.Count);
            foreach (var connection in _connections)
            {
                total += connection.ServerStatistics;
                connections.Add(connection.Snapshot());
            }
            return (connections, total);
        }
    }

    /// <summary>The figures of each connection begin anew; those of the server go on.</summary>
    public void ResetConnections()
    {
        lock (_lock)
            foreach (var connection in _connections) connection.ResetStatistics();
    }

    /// <summary>The figures of the server begin anew; those of the connections go on.</summary>
    public void ResetServer()
    {
        lock (_lock)
        {
            _earlier = ConnectionStatistics.None;
            foreach (var connection in _connections) connection.ResetServerStatistics();
        }
    }

    /// <summary>Ends a part of the connections, drawn by lot; the sessions live on. Returns how many.</summary>
    /// <param name="percentage">0 to 100.</param>
    public int Shed(int percentage)
    {
        lock (_lock)
        {
            var chosen = _connections.ToArray();
            Random.Shared.Shuffle(chosen);
            var count = (int)((long)chosen.Length * percentage / 100);
            foreach (var connection in chosen.AsSpan(0, count)) connection.Abort();
            return count;
        }
    }

    /// <summary>Ends every connection; the sessions live on.</summary>
    public void AbortAll()
    {
        lock (_lock)
            foreach (var connection in _connections) connection.Abort();
    }
}
