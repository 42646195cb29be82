using System.Net;
using System.Net.Sockets;

namespace Akka.Zab.Testing;

/// <summary>Adds failover to <see cref="RawSession"/>: when the connection breaks, the session moves to the next server.</summary>
/// <param name="ports">The client ports of the servers, on loopback.</param>
public sealed class RawClient(IReadOnlyList<int> ports) : IDisposable
{
    private const int SessionTimeoutMs = 10_000;

    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);

    private RawSession? _connection;
    private byte[]? _password;
    private long _lastZxid;
    private int _next;

    public long SessionId { get; private set; }

    /// <summary>True if a server has reported the session as expired.</summary>
    public bool Expired { get; private set; }

    /// <summary>A client that resumes an existing session.</summary>
    public static RawClient Of(IReadOnlyList<int> ports, long session, byte[] password) =>
        new(ports) { SessionId = session, _password = password };

    /// <summary>Tries the servers in turn until one accepts the session.</summary>
    public async Task ConnectAsync()
    {
        // A server that is down refuses at once; the delay avoids a busy loop.
        while (!await TryConnectAsync(ports[_next++ % ports.Count])) await Task.Delay(10);
    }

    /// <summary>Sends a request. Returns null if the connection broke, in which case the outcome is unknown.</summary>
    public async Task<RawReply?> CallAsync(int type, Func<Frame, Frame>? body = null)
    {
        if (_connection is null) await ConnectAsync();
        try
        {
            var connection = _connection!;
            var xid = await connection.SendAsync(type, body);
            var reply = await connection.ReplyAsync();
            if (reply.Xid != xid) throw new InvalidDataException($"The reply has xid {reply.Xid}, not {xid}.");
            _lastZxid = Math.Max(_lastZxid, reply.Zxid);
            return reply;
        }
        catch (Exception e) when (IsBroken(e))
        {
            Disconnect();
            return null;
        }
    }

    public Task<RawReply?> CreateAsync(string path, byte[] data, int flags = 0) =>
        CallAsync(RequestType.Create, frame => frame.String(path).Buffer(data).OpenAcl().Int(flags));

    public Task<RawReply?> SetAsync(string path, byte[] data, int version = -1) =>
        CallAsync(RequestType.SetData, frame => frame.String(path).Buffer(data).Int(version));

    public Task<RawReply?> SyncAsync() => CallAsync(RequestType.Sync, frame => frame.String("/"));

    /// <summary>Reads the data and stat of a znode.</summary>
    public Task<RawReply?> GetAsync(string path) => CallAsync(RequestType.GetData, frame => frame.String(path).Bool(false));

    /// <summary>The sorted names of a znode's children.</summary>
    public async Task<List<string>> ChildrenAsync(string path)
    {
        var reply = await CallAsync(RequestType.GetChildren, frame => frame.String(path).Bool(false));
        if (reply is not { Error: 0 }) throw new InvalidDataException($"Listing {path} failed with {reply?.Error}.");
        var names = reply.Names();
        names.Sort(StringComparer.Ordinal);
        return names;
    }

    /// <summary>One line for each znode of a subtree, with its data and stat, for comparing servers.</summary>
    public async Task<List<string>> DumpAsync(string path = "/")
    {
        var reply = await GetAsync(path);
        if (reply is not { Error: 0 }) throw new InvalidDataException($"Reading {path} failed with {reply?.Error}.");
        List<string> lines = [$"{path} {Convert.ToHexString(reply.Body)}"];
        foreach (var name in await ChildrenAsync(path))
            lines.AddRange(await DumpAsync(path == "/" ? $"/{name}" : $"{path}/{name}"));
        return lines;
    }

    /// <summary>Closes the session.</summary>
    public async Task CloseAsync()
    {
        await CallAsync(RequestType.CloseSession);
        Disconnect();
    }

    public void Dispose() => Disconnect();

    private static bool IsBroken(Exception e) => e is IOException or SocketException or OperationCanceledException;

    private async Task<bool> TryConnectAsync(int port)
    {
        Disconnect();
        try
        {
            var stream = await RawSession.DialAsync(new IPEndPoint(IPAddress.Loopback, port));
            var connection = _connection = new RawSession(stream, ReplyTimeout);
            await connection.ConnectAsync(SessionTimeoutMs, SessionId, _password, lastZxid: _lastZxid);
            if (connection.TimeoutMs <= 0)
            {
                Expired = true;
                throw new InvalidDataException($"Session 0x{SessionId:x} has expired.");
            }
            (SessionId, _password) = (connection.SessionId, connection.Password);
            return true;
        }
        catch (Exception e) when (IsBroken(e))
        {
            Disconnect();
            return false;
        }
    }

    private void Disconnect()
    {
        _connection?.Dispose();
        _connection = null;
    }
}
