using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace Akka.Zab.Testing;

/// <summary>Forwards ZooKeeper connections from a loopback port to a server, frame by frame.</summary>
public abstract class FrameRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    protected FrameRelay(IPEndPoint server)
    {
        _listener.Start();
        _ = IgnoreFailureAsync(AcceptAsync(server));
    }

    /// <summary>Returns the frame to forward, or null to drop it. Frames exclude their length.</summary>
    protected delegate byte[]? Filter(byte[] frame);

    public string Address => $"{_listener.LocalEndpoint}";

    public void Dispose() => _listener.Dispose();

    protected static int IntAt(byte[] frame, int offset) => BinaryPrimitives.ReadInt32BigEndian(frame.AsSpan(offset));

    /// <summary>Returns the filters for a connection whose handshake is complete.</summary>
    protected abstract (Filter Request, Filter Reply) Open(long session);

    private static async Task IgnoreFailureAsync(Task task) =>
        await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static async Task<byte[]> CopyAsync(TcpClient from, TcpClient to, Filter filter)
    {
        var frame = await new FrameStream(from.GetStream()).ReceiveAsync(Timeout.InfiniteTimeSpan)
            ?? throw new EndOfStreamException();
        if (filter(frame) is { } forwarded) await to.GetStream().WriteAsync(new Frame().Buffer(forwarded).Bytes);
        return frame;
    }

    private static async Task CopyAllAsync(TcpClient from, TcpClient to, Filter filter)
    {
        while (true) await CopyAsync(from, to, filter);
    }

    private async Task AcceptAsync(IPEndPoint server)
    {
        while (true) _ = IgnoreFailureAsync(ForwardAsync(await _listener.AcceptTcpClientAsync(), server));
    }

    private async Task ForwardAsync(TcpClient accepted, IPEndPoint address)
    {
        using var client = accepted;
        using var server = new TcpClient();
        client.NoDelay = server.NoDelay = true;
        await server.ConnectAsync(address);
        await CopyAsync(client, server, frame => frame);
        var handshake = await CopyAsync(server, client, frame => frame);
        var filters = Open(BinaryPrimitives.ReadInt64BigEndian(handshake.AsSpan(8)));
        _ = IgnoreFailureAsync(CopyAllAsync(client, server, filters.Request));
        await CopyAllAsync(server, client, filters.Reply);
    }
}
