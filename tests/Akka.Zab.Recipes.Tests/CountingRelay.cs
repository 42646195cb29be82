using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests;

/// <summary>Forwards connections to a server, and counts the requests and what the server sends.</summary>
internal sealed class CountingRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private long _bytes;
    private long _requests;

    public CountingRelay(IPEndPoint server)
    {
        _listener.Start();
        AcceptAsync(server).Forget();
    }

    public string Address => $"{_listener.LocalEndpoint}";

    public long BytesReceived => Interlocked.Read(ref _bytes);

    public long Requests => Interlocked.Read(ref _requests);

    /// <summary>Receives the number of each request before it is forwarded.</summary>
    public Action<long>? OnRequest { get; set; }

    /// <summary>The number of a request from which on its connection delivers nothing to the client.</summary>
    public long? DropsRepliesFrom { get; set; }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync(IPEndPoint server)
    {
        while (true) ForwardAsync(await _listener.AcceptTcpClientAsync(), server).Forget();
    }

    private async Task ForwardAsync(TcpClient accepted, IPEndPoint address)
    {
        using var client = accepted;
        using var server = new TcpClient();
        client.NoDelay = server.NoDelay = true;
        await server.ConnectAsync(address);
        var isDropping = false;
        CountRequestsAsync(client.GetStream(), server.GetStream(), () => Volatile.Write(ref isDropping, true)).Forget();
        var buffer = new byte[64 * 1024];
        while (await server.GetStream().ReadAsync(buffer) is > 0 and var count)
        {
            Interlocked.Add(ref _bytes, count);
            if (!Volatile.Read(ref isDropping)) await client.GetStream().WriteAsync(buffer.AsMemory(0, count));
        }
    }

    private async Task CountRequestsAsync(NetworkStream client, NetworkStream server, Action dropReplies)
    {
        while (true)
        {
            var frame = new byte[sizeof(int)];
            await client.ReadExactlyAsync(frame);
            Array.Resize(ref frame, sizeof(int) + BinaryPrimitives.ReadInt32BigEndian(frame));
            await client.ReadExactlyAsync(frame.AsMemory(sizeof(int)));
            // Pings have a negative xid.
            if (BinaryPrimitives.ReadInt32BigEndian(frame.AsSpan(sizeof(int))) > 0)
            {
                var number = Interlocked.Increment(ref _requests);
                OnRequest?.Invoke(number);
                if (number == DropsRepliesFrom) dropReplies();
            }
            await server.WriteAsync(frame);
        }
    }
}
