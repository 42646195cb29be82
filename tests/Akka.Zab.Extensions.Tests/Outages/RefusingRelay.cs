using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Akka.Zab.Client;
using Akka.Zab.Client.Jute;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Extensions.Tests.Outages;

/// <summary>Forwards connections to a server, and fails a chosen request with an error or a real expiry.</summary>
internal sealed class RefusingRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly TaskCompletionSource _refused = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly OneServer _server;
    private readonly ZabError _error;
    private volatile OpCode[] _operations = [];

    public RefusingRelay(OneServer server, ZabError error)
    {
        (_server, _error) = (server, error);
        _listener.Start();
        AcceptAsync().Forget();
    }

    public string Address => $"{_listener.LocalEndpoint}";

    public Task Refused => _refused.Task;

    /// <summary>Fails the next request of one of these kinds.</summary>
    public void Refuse(params OpCode[] operations) => _operations = operations;

    public void Dispose() => _listener.Dispose();

    private static int IntAt(byte[] frame, int offset) => BinaryPrimitives.ReadInt32BigEndian(frame.AsSpan(offset));

    private static byte[] Bytes(int value) => BitConverter.GetBytes(IPAddress.HostToNetworkOrder(value));

    private static async Task<byte[]> ReadAsync(TcpClient from)
    {
        var length = new byte[sizeof(int)];
        await from.GetStream().ReadExactlyAsync(length);
        var frame = new byte[IntAt(length, 0)];
        await from.GetStream().ReadExactlyAsync(frame);
        return frame;
    }

    private static ValueTask WriteAsync(TcpClient to, byte[] frame) =>
        to.GetStream().WriteAsync((byte[])[.. Bytes(frame.Length), .. frame]);

    private async Task AcceptAsync()
    {
        while (true) ForwardAsync(await _listener.AcceptTcpClientAsync()).Forget();
    }

    private async Task ForwardAsync(TcpClient accepted)
    {
        using var client = accepted;
        using var server = new TcpClient();
        client.NoDelay = server.NoDelay = true;
        await server.ConnectAsync(_server.Endpoint);
        await WriteAsync(server, await ReadAsync(client));
        var handshake = await ReadAsync(server);
        await WriteAsync(client, handshake);
        var refusedXids = new ConcurrentBag<int>();
        ForwardRequestsAsync().Forget();
        while (true)
        {
            var reply = await ReadAsync(server);
            if (refusedXids.Contains(IntAt(reply, 0))) reply = [.. reply[..12], .. Bytes((int)_error)];
            await WriteAsync(client, reply);
        }

        async Task ForwardRequestsAsync()
        {
            var session = BinaryPrimitives.ReadInt64BigEndian(handshake.AsSpan(8));
            while (true)
            {
                var request = await ReadAsync(client);
                if (_operations.Contains((OpCode)IntAt(request, 4)) && _refused.TrySetResult())
                {
                    if (_error == ZabError.SessionExpired) break;
                    refusedXids.Add(IntAt(request, 0));
                    // A sync takes the place of a write, so that the error arrives in order and nothing changes.
                    if ((OpCode)IntAt(request, 4) is OpCode.Create or OpCode.Create2 or OpCode.Delete)
                        request = [.. request[..4], .. Bytes((int)OpCode.Sync), .. Bytes(1), (byte)'/'];
                }
                await WriteAsync(server, request);
            }
            await _server.Ensemble.ExpireSessionAsync(session);
        }
    }
}
