using System.Net;
using System.Net.Sockets;

namespace Akka.Zab.Testing;

/// <summary>
/// Allocates loopback ports for servers that must know theirs before they listen. Each process claims a block of ports by
/// listening on its first one, so no port is handed out twice, even across processes. All are below the ephemeral range,
/// where a client that dials before its server listens could connect to itself.
/// </summary>
public static class FreePorts
{
    private const int First = 10_000, Last = 32_000, Block = 100;

    private static readonly Lock Sync = new();

    /// <summary>The listeners that hold the claimed blocks until this process exits.</summary>
    private static readonly List<TcpListener> Claims = [];

    private static int _next, _end;

    /// <summary>One port.</summary>
    public static int One() => InARow(1);

    /// <summary>Several ports, not necessarily consecutive.</summary>
    public static int[] Of(int count) => [.. Enumerable.Range(0, count).Select(static _ => One())];

    /// <summary>Allocates consecutive ports and returns the first.</summary>
    public static int InARow(int count)
    {
        lock (Sync)
        {
            while (true)
            {
                if (_next + count > _end) Claim();
                var first = _next;
                _next += count;
                if (Enumerable.Range(first, count).All(IsFree)) return first;
            }
        }
    }

    /// <summary>Claims a new block.</summary>
    private static void Claim()
    {
        while (true)
        {
            var claim = First + (Block * Random.Shared.Next((Last - First) / Block));
            if (Listen(claim) is not { } listener) continue;
            Claims.Add(listener);
            (_next, _end) = (claim + 1, claim + Block);
            return;
        }
    }

    private static bool IsFree(int port)
    {
        using var listener = Listen(port);
        return listener is not null;
    }

    /// <summary>Returns null if the port is in use.</summary>
    private static TcpListener? Listen(int port)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException)
        {
            listener.Dispose();
            return null;
        }
    }
}
