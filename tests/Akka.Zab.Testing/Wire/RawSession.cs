using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Akka.Zab.Testing;

/// <summary>A reply or a watch event: its header, and its undecoded body.</summary>
public sealed record RawReply(int Xid, long Zxid, int Error, byte[] Body)
{
    /// <summary>Decodes the body of a reply that lists children.</summary>
    public List<string> Names()
    {
        var names = new List<string>();
        var at = 4;
        for (var count = BinaryPrimitives.ReadInt32BigEndian(Body); count > 0; count--)
        {
            var length = BinaryPrimitives.ReadInt32BigEndian(Body.AsSpan(at));
            names.Add(Encoding.UTF8.GetString(Body, at + 4, length));
            at += 4 + length;
        }
        return names;
    }
}

/// <summary>A ZooKeeper session on one connection. It sends exactly what the test asks for: no pings and no retries.</summary>
/// <param name="stream">The connection, plain or TLS.</param>
/// <param name="timeout">How long to wait for a frame; <see cref="FrameStream.DefaultTimeout"/> by default.</param>
public sealed class RawSession(Stream stream, TimeSpan? timeout = null) : IDisposable
{
    private const int EventXid = -1;

    private readonly FrameStream _frames = new(stream);
    private readonly List<RawReply> _events = [];
    private int _xid;

    public long SessionId { get; private set; }

    public byte[] Password { get; private set; } = [];

    /// <summary>The negotiated session timeout; 0 if the server has refused the session.</summary>
    public int TimeoutMs { get; private set; }

    public bool ReadOnly { get; private set; }

    /// <summary>The watch events that arrived before a reply.</summary>
    public IReadOnlyList<RawReply> Events => _events;

    /// <summary>Opens a TCP connection without a handshake.</summary>
    public static async Task<Stream> DialAsync(IPEndPoint endpoint, CancellationToken cancellationToken = default)
    {
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(endpoint, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Opens a connection and a new session.</summary>
    public static async Task<RawSession> OpenAsync(IPEndPoint endpoint, int timeoutMs = 30_000)
    {
        var session = new RawSession(await DialAsync(endpoint));
        await session.ConnectAsync(timeoutMs);
        return session;
    }

    /// <summary>Performs the handshake.</summary>
    public async Task ConnectAsync(
        int timeoutMs = 30_000, long session = 0, byte[]? password = null, bool readOnly = false, long lastZxid = 0)
    {
        await WriteAsync(Frame.Connect(session, password, timeoutMs, lastZxid, readOnly));
        var answer = await ReceiveAsync() ?? throw Closed();
        TimeoutMs = BinaryPrimitives.ReadInt32BigEndian(answer.AsSpan(4));
        SessionId = BinaryPrimitives.ReadInt64BigEndian(answer.AsSpan(8));
        Password = answer[20..36];
        ReadOnly = answer[36] != 0;
    }

    /// <summary>Sends a request and returns the next reply.</summary>
    public async Task<RawReply> CallAsync(int type, Func<Frame, Frame>? body = null)
    {
        await SendAsync(type, body);
        return await ReplyAsync();
    }

    /// <summary>Sends a request and returns its xid.</summary>
    public async Task<int> SendAsync(int type, Func<Frame, Frame>? body = null)
    {
        var frame = Frame.Request(++_xid, type);
        await WriteAsync((body?.Invoke(frame) ?? frame).WithLength());
        return _xid;
    }

    public async Task WriteAsync(byte[] bytes) => await stream.WriteAsync(bytes);

    /// <summary>The next reply or event; null at the end of the connection.</summary>
    public async Task<RawReply?> NextAsync() => await ReceiveAsync() is not { } frame ? null : new RawReply(
        BinaryPrimitives.ReadInt32BigEndian(frame), BinaryPrimitives.ReadInt64BigEndian(frame.AsSpan(4)),
        BinaryPrimitives.ReadInt32BigEndian(frame.AsSpan(12)), frame[16..]);

    /// <summary>The next reply. Events that arrive first are added to <see cref="Events"/>.</summary>
    public async Task<RawReply> ReplyAsync()
    {
        while (true)
        {
            var reply = await NextAsync() ?? throw Closed();
            if (reply.Xid != EventXid) return reply;
            _events.Add(reply);
        }
    }

    /// <summary>Creates a znode with an open ACL and returns the error code.</summary>
    public async Task<int> CreateAsync(string path, byte[]? data = null, int flags = 0) =>
        (await CallAsync(RequestType.Create, frame => frame.String(path).Buffer(data ?? []).OpenAcl().Int(flags))).Error;

    public async Task<int> SetAsync(string path, byte[]? data, int version = -1) =>
        (await CallAsync(RequestType.SetData, frame => frame.String(path).Buffer(data).Int(version))).Error;

    public async Task<int> DeleteAsync(string path) => (await CallAsync(RequestType.Delete, frame => frame.String(path).Int(-1))).Error;

    /// <summary>The data of a znode as text; null if it has none or the request fails.</summary>
    public async Task<string?> GetAsync(string path)
    {
        var reply = await CallAsync(RequestType.GetData, frame => frame.String(path).Bool(false));
        if (reply.Error != 0) return null;
        var length = BinaryPrimitives.ReadInt32BigEndian(reply.Body);
        return length < 0 ? null : Encoding.UTF8.GetString(reply.Body, 4, length);
    }

    public void Dispose() => _frames.Dispose();

    private static EndOfStreamException Closed() => new("The server closed the connection.");

    private Task<byte[]?> ReceiveAsync() => _frames.ReceiveAsync(timeout ?? FrameStream.DefaultTimeout);
}
