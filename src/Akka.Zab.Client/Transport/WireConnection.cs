using System.Buffers;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Akka.Zab.Client.Transport;

/// <summary>
/// One connection over ZooKeeper's protocol, with blocking I/O on two threads of its own: one connects and then reads, the
/// other writes. So neither a full send buffer nor the state of the thread pool delays a reply or a timer.
/// </summary>
/// <remarks>The socket and the frame buffer belong to these threads; all other state is used within <see cref="WireHost.Run"/>.</remarks>
internal sealed class WireConnection(WireHost host, DnsEndPoint server, Connect connect, ZabClientOptions options) : IServerConnection
{
    // Calls wait in the machine while this much is unwritten, so that a ping does not queue up behind all of them.
    private const int MaxUnwritten = 1 << 20;

    private readonly WireSocket _socket = new();
    private readonly FrameBuffer _frames = new(options.MaxFrame);
    private readonly ManualResetEventSlim _hasWork = new(initialState: false, spinCount: 0);
    private readonly List<ClientOutput> _outputs = [];
    private ArrayBufferWriter<byte> _unwritten = new();
    private ArrayBufferWriter<byte> _writing = new();
    private WireCodec? _codec;
    private volatile bool _isDetached;

    public bool IsDetached => _isDetached;

    public int? RequestLimit => _codec?.RequestLimit;

    public void Start() => StartThread(Read, "zab-client-read");

    public void WakeWriter() => _hasWork.Set();

    public bool IsFull(long bytesInFlight) => _unwritten.WrittenCount >= MaxUnwritten;

    public ErrorReply? TryAdd(NumberedRequest request, out long bytes) => _codec!.TryWrite(_unwritten, request, out bytes);

    public void Flush()
    {
        if (_unwritten.WrittenCount > 0) WakeWriter();
    }

    public void Detach()
    {
        _isDetached = true;
        _socket.Dispose();
        WakeWriter();
    }

    public void Discard()
    {
        // The writer sends it, and then closes the socket.
        TryAdd(new NumberedRequest(1, new CloseSession()), out _);
        _isDetached = true;
        WakeWriter();
    }

    private static void StartThread(ThreadStart work, string name) => new Thread(work) { IsBackground = true, Name = name }.UnsafeStart();

    private void Read()
    {
        try
        {
            var stream = _socket.Connect(server, options.Tls);
            var handshake = new ArrayBufferWriter<byte>();
            WireRequests.Handshake(handshake, connect);
            stream.Write(handshake.WrittenSpan);
            StartThread(() => Write(stream), "zab-client-write");
            Action<SessionMachine> onFrames = OnFrames;
            while (!_isDetached && _frames.Fill(stream)) host.Run(onFrames);
            Fail("it closed the connection, for instance because it has no leader");
        }
        catch (Exception e)
        {
            // This includes exceptions of the application's TLS callbacks.
            Fail(Describe(e));
        }
    }

    private void Write(Stream stream)
    {
        try
        {
            Action<SessionMachine> takeOutput = TakeOutput;
            for (var isLast = false; !isLast;)
            {
                _hasWork.Wait();
                isLast = _isDetached;
                host.Run(takeOutput);
                if (_writing.WrittenCount == 0) continue;
                stream.Write(_writing.WrittenSpan);
                _writing = _writing.Capacity > 4 * MaxUnwritten ? new ArrayBufferWriter<byte>() : _writing;
                _writing.ResetWrittenCount();
            }
            _socket.Dispose();
        }
        catch (Exception e)
        {
            Fail(Describe(e));
            _socket.Dispose();
        }
    }

    private void TakeOutput(SessionMachine machine)
    {
        // Reset before the calls are taken: a later call sets it again.
        if (!_isDetached) _hasWork.Reset();
        if (!_isDetached && _codec is not null) machine.OnCalls();
        (_unwritten, _writing) = (_writing, _unwritten);
    }

    private void OnFrames(SessionMachine machine)
    {
        if (_isDetached) return;
        if (_codec is not null) machine.OnHeard();
        var isValid = true;
        while (isValid && !_isDetached && _frames.TryRead(out var frame, out var length))
            isValid = _codec is null ? OnHandshake(machine, frame, length) : _codec.Read(frame, length, options.MaxFrame, _outputs);
        if (_outputs.Count > 0 && !_isDetached) machine.OnOutputs(CollectionsMarshal.AsSpan(_outputs));
        _outputs.Clear();
        if (!isValid) End(machine, DisconnectReason.ProtocolError, "the server breaks ZooKeeper's protocol");
        else if (_codec is { IsSessionClosed: true }) End(machine, DisconnectReason.Closed, "the session was closed");
    }

    private bool OnHandshake(SessionMachine machine, ReadOnlySpan<byte> frame, int length)
    {
        if (length != frame.Length || WireReplies.Handshake(frame) is not { } answer) return false;
        if (answer.TimeoutMs <= 0)
        {
            End(machine, DisconnectReason.SessionExpired, "it refused the session");
            return true;
        }
        _codec = new WireCodec(answer.HasExtensions, answer.RequestLimit);
        host.Offer(new SessionGrant(answer.SessionId, answer.Secret, answer.TimeoutMs, answer.IsReadOnly, connect.LastZxidSeen), this);
        return true;
    }

    private void Fail(string why) => host.Run(machine => End(machine, DisconnectReason.NotServing, why));

    private void End(SessionMachine machine, DisconnectReason reason, string why)
    {
        if (_isDetached) return;
        Detach();
        if (_codec is null) machine.OnRefused(reason, why);
        else machine.OnDisconnected(reason, why);
    }

    // The message of a SocketException itself ends with the address.
    private static string Describe(Exception e) =>
        (e as SocketException ?? e.InnerException as SocketException) is { } socket
            ? new SocketException((int)socket.SocketErrorCode).Message
            : e.Message;
}
