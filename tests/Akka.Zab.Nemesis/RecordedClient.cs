using System.Buffers;
using System.Net.Sockets;
using Akka.Zab.Client;
using Akka.Zab.Client.Jute;
using Akka.Zab.Client.Transport;
using Akka.Zab.Simulation.Checking;
using Akka.Zab.Simulation.Clients;

namespace Akka.Zab.Nemesis;

/// <summary>A ZooKeeper client that moves its session between servers and records every request, reply and event.</summary>
internal sealed class RecordedClient(
    ClientLog log, int id, Func<ServerProcess> nextServer, Random random, int wantedMs)
{
    private static readonly TimeSpan _connectTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Queue<(int WireXid, Invoked? Operation, Request Request)> _inFlight = new();
    private Socket? _socket; // null while there is no session on it
    private Stream _stream = Stream.Null;
    private long _session;
    private byte[] _secret = [];
    private long _lastZxid;
    private int _timeoutMs;
    private int _xid;
    private int _epoch; // of the last reply on this connection; 0 before the first
    private bool _isClosing;

    public SubtreeMix Subtree { get; init; } = new();

    /// <summary>How often a connection had replies from before and after an election. Read it after <see cref="RunAsync"/>.</summary>
    public int ElectionsSurvived { get; private set; }

    /// <summary>Sends operations in order.</summary>
    /// <returns>False if the client is disconnected, closing its session, or has too many requests in flight.</returns>
    public bool TrySend(params ReadOnlySpan<(OperationKind Kind, Request Request)> run)
    {
        lock (_lock)
        {
            if (_socket is null || _isClosing || _inFlight.Count >= 12) return false;
            var frames = new ArrayBufferWriter<byte>();
            foreach (var (kind, request) in run)
            {
                var number = log.NextOperation();
                var invoked = log.Add(at => new Invoked(at, id, _session, number, kind, request));
                if (kind == OperationKind.SyncedRead) Write(frames, new Sync("/"), null);
                Write(frames, request, invoked);
                _isClosing |= request is CloseSession;
            }
            Send(frames.WrittenSpan);
            return true;
        }
    }

    /// <summary>Chooses the next action, as <see cref="RequestMix.Next"/> does.</summary>
    public (OperationKind Kind, Request Request)[]? Choose(Random chance)
    {
        if (chance.Next(20) == 0) return CounterMix.Next(chance, log.NextValue);
        lock (_lock) return RequestMix.Next(chance, log.NextValue, Subtree);
    }

    /// <summary>True if the client is connected and has no request in flight.</summary>
    public bool IsIdle
    {
        get { lock (_lock) return _socket is not null && _inFlight.Count == 0; }
    }

    /// <summary>Sends a synced read once the client is idle, and waits until it is answered or given up.</summary>
    /// <exception cref="TimeoutException">That took over two minutes.</exception>
    public async Task SyncAsync()
    {
        var since = log.Now;
        while (!IsIdle || !TrySend((OperationKind.SyncedRead, new GetData("/k0"))))
            await PollAsync();
        while (!IsIdle)
            await PollAsync();

        Task PollAsync() => log.Now - since < Hang.Limit.TotalMicroseconds ? Task.Delay(20)
            : throw new TimeoutException($"Client {id} got no reply in the recovery period.");
    }

    /// <summary>Disconnects as if the connection had broken.</summary>
    public void Leave()
    {
        lock (_lock)
        {
            try
            {
                _socket?.Shutdown(SocketShutdown.Both);
            }
            catch (SocketException)
            {
                // The connection is broken already.
            }
        }
    }

    /// <summary>Keeps reconnecting until it is stopped, then leaves its session to expire.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                await ServeAsync(socket, stop);
            }
            catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
            {
                // Try another server.
            }
            await Task.Delay(random.Next(5, 60), CancellationToken.None);
        }
    }

    private async Task ServeAsync(Socket socket, CancellationToken stop)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(_connectTimeout);
        var stream = _stream = await nextServer().ConnectAsync(socket, timeout.Token);
        using var frames = new FrameStream(stream);
        var hello = new ArrayBufferWriter<byte>();
        WireRequests.Handshake(hello, new Connect(_session, _secret, wantedMs, _lastZxid));
        await stream.WriteAsync(hello.WrittenMemory, stop);
        if (!OnHandshake(socket, await ReadAsync(frames, _connectTimeout, stop))) return;
        using var pings = new Timer(_ => SendPing(), null, _timeoutMs / 3, _timeoutMs / 3);
        try
        {
            while (OnFrame(await ReadAsync(frames, TimeSpan.FromMilliseconds(_timeoutMs * 2 / 3), stop)))
            {
            }
        }
        finally
        {
            // Sending has to end before the stream is disposed.
            Lost();
        }
    }

    private static async Task<byte[]> ReadAsync(FrameStream frames, TimeSpan timeout, CancellationToken stop) =>
        await frames.ReceiveAsync(timeout, stop) ?? throw new EndOfStreamException();

    private bool OnHandshake(Socket socket, byte[] frame)
    {
        var session = WireReplies.Handshake(frame);
        Assert.NotNull(session);
        var (_, timeout, number, secret, _, _, _, _, _) = session;
        lock (_lock)
        {
            if (timeout <= 0)
            {
                if (_session != 0) log.Add(at => new SessionExpired(at, id, _session));
                Forget();
                return false;
            }
            var isNew = _session == 0;
            _epoch = 0;
            (_session, _secret, _timeoutMs, _xid, _isClosing, _socket) = (number, secret, timeout, 0, false, socket);
            log.Add<ClientEvent>(at => isNew
                ? new SessionOpened(at, id, number, 0, timeout) : new SessionReattached(at, id, number, 0, timeout));
            return true;
        }
    }

    /// <summary>Records a reply or an event. Returns false once the session is closed.</summary>
    private bool OnFrame(byte[] frame)
    {
        var reader = new JuteReader(frame);
        var header = WireReplies.ReadHeader(ref reader);
        if (header.Xid == WireRequests.EventXid)
        {
            var told = WireReplies.Event(ref reader, header.Zxid);
            log.Add(at => new WatchFired(at, id, _session, header.Zxid, told));
            return true;
        }
        lock (_lock)
        {
            var (xid, operation, request) = _inFlight.Dequeue();
            if (xid != header.Xid)
                throw new InvalidOperationException(
                    $"Client {id} got a reply to xid {header.Xid}, but expected {xid}.");
            _lastZxid = Math.Max(_lastZxid, header.Zxid);
            NoteEpoch((int)(header.Zxid >> 32));
            if (operation is null) return true;
            var reply = WireReplies.Read(ref reader, request, header.Error);
            if (request is GetData && reply is ErrorReply { Error: ZabError.MarshallingError })
            {
                // The reply exceeded max-reply, so the read shows nothing.
                log.Add(at => new GaveUp(at, id, _session, operation.Operation));
                return true;
            }
            log.Add(at => new Returned(at, id, _session, operation.Operation, reply, header.Zxid));
            Subtree.Answered(request, reply, header.Zxid);
            if (request is not CloseSession || reply is ErrorReply) return true;
            GiveUp();
            log.Add(at => new SessionClosed(at, id, _session));
            Forget();
            return false;
        }
    }

    private void NoteEpoch(int epoch)
    {
        if (epoch <= _epoch) return;
        if (_epoch != 0) ElectionsSurvived++;
        _epoch = epoch;
    }

    private void SendPing()
    {
        lock (_lock)
        {
            if (_socket is null || _isClosing) return;
            var frame = new ArrayBufferWriter<byte>();
            Write(frame, new Ping(), null);
            Send(frame.WrittenSpan);
        }
    }

    private void Write(ArrayBufferWriter<byte> frames, Request request, Invoked? operation)
    {
        var numbered = new NumberedRequest(++_xid, request);
        _inFlight.Enqueue((WireRequests.WireXid(numbered), operation, request));
        var writer = new JuteWriter(frames);
        WireRequests.Write(ref writer, numbered);
        writer.Flush();
    }

    private void Send(ReadOnlySpan<byte> frames)
    {
        try
        {
            _stream.Write(frames);
        }
        catch (IOException)
        {
            // The read loop detects the broken connection.
        }
    }

    private void Lost()
    {
        lock (_lock)
        {
            if (_socket is null) return;
            _socket = null;
            GiveUp();
            if (_session != 0) log.Add(at => new ConnectionLost(at, id, _session));
        }
    }

    private void GiveUp()
    {
        while (_inFlight.TryDequeue(out var waiting))
            if (waiting.Operation is { } operation)
                log.Add(at => new GaveUp(at, id, _session, operation.Operation));
    }

    private void Forget() => (_session, _secret, _lastZxid) = (0, [], 0);
}
