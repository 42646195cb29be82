using System.Buffers;
using System.Net.Security;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Remote.Transport;
using Akka.Zab.Client.Dispatch;
using Google.Protobuf;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// One connection with another actor system. However it ends, Akka.Remote is told that it has, and nothing else happens.
/// </summary>
internal sealed class SocketAssociation : AssociationHandle
{
    /// <summary>Enough for many small messages at once, and little for a connection that is idle.</summary>
    private const int FirstBuffer = 32 << 10;

    /// <summary>What comes in so few bytes is soon done, and so is what follows from it.</summary>
    private const int Little = 2 << 10;

    /// <summary>Akka.Remote listens at once, unless it has given this association up meanwhile.</summary>
    private static readonly TimeSpan ListenerPatience = TimeSpan.FromMinutes(1);

    private readonly Socket _socket;
    private readonly Stream _stream;
    private readonly Frames _frames;
    private readonly SendQueue _queue;
    private readonly TimeSpan _flushWait;
    private readonly Lock _gate = new();
    private Task? _closed;
    private Exception? _failure;
    private bool _hasSpoken;

    /// <param name="local">The address of this actor system.</param>
    /// <param name="remote">That of the other; for one that has connected, where it comes from.</param>
    /// <param name="connection">The connection.</param>
    /// <param name="settings">Those of remoting.</param>
    /// <param name="flushWait">How long what was to be sent may take to leave when this end closes.</param>
    public SocketAssociation(
        Address local, Address remote, Connection connection, TransportSettings settings, TimeSpan flushWait)
        : base(local, remote)
    {
        (_socket, _stream) = (connection.Socket, connection.Stream);
        _flushWait = flushWait;
        _frames = new Frames(settings.MaxFrame, settings.BigEndian);
        _queue = new SendQueue(_stream, _frames, Math.Max(4 << 20, 4 * settings.MaxFrame), settings.Patience, Fail);
        Ended = ReceiveAsync();
    }

    /// <summary>Ends with the connection. The result says why, if that is worth telling.</summary>
    public Task<Exception?> Ended { get; }

    /// <summary>The actor system at the other end, as it calls itself; null until it has.</summary>
    public HandshakeOrigin? Origin { get; private set; }

    /// <summary>Called when Akka.Remote gives this connection up, but neither stops nor shuts the peer out.</summary>
    public Action? GivenUp { get; set; }

    /// <summary>What it writes then: an instruction (2) of the kind DISASSOCIATE (1 = 2).</summary>
    public static ReadOnlySpan<byte> Farewell => [0x12, 2, 0x08, 2];

    /// <summary>Ends it as if the peer had.</summary>
    public void Break() => _socket.Dispose();

    /// <inheritdoc/>
    public override bool Write(ByteString payload)
    {
        // Not in Disassociate, which is called for connections that have failed, too.
        if (payload.Span.SequenceEqual(Farewell)) GivenUp?.Invoke();
        return _queue.Add(payload.Span);
    }

    /// <inheritdoc/>
    [Obsolete("Akka.Remote calls it with a reason.")]
    public override void Disassociate() => _ = CloseAsync();

    /// <summary>Sends what waits, and closes the connection. The task ends when that is done; it never fails.</summary>
    public Task CloseAsync()
    {
        lock (_gate)
        {
            if (_closed is not null) return _closed;
            var flushed = _queue.CloseAsync();
            return _closed = Task.Run(() => CloseAsync(flushed));
        }
    }

    private async Task CloseAsync(Task flushed)
    {
        try
        {
            await flushed.WaitAsync(_flushWait).ConfigureAwait(false);
            if (_stream is SslStream tls) await tls.ShutdownAsync().WaitAsync(_flushWait).ConfigureAwait(false);
            // A connection that is closed with something unread is reset, and the peer would lose what it has not read.
            _socket.Shutdown(SocketShutdown.Send);
            await Ended.WaitAsync(_flushWait).ConfigureAwait(false);
        }
        catch (Exception e) when (SendQueue.IsLost(e))
        {
            // It has ended already, or the peer does not read.
        }
        _socket.Dispose();
    }

    private void Fail(Exception why)
    {
        _failure = why;
        _socket.Dispose();
    }

    private async Task<Exception?> ReceiveAsync()
    {
        IHandleEventListener? listener = null;
        try
        {
            listener = await ReadHandlerSource.Task.WaitAsync(ListenerPatience).ConfigureAwait(false);
            // Not on the thread of the actor that listens from now on.
            await Task.Yield();
            await ReceiveAsync(listener).ConfigureAwait(false);
        }
        catch (Exception e) when (SendQueue.IsLost(e) || e is InvalidDataException)
        {
            _failure ??= e;
        }
        _socket.Dispose();
        await _stream.DisposeAsync().ConfigureAwait(false);
        if (_closed is not null) return null;
        listener?.Notify(new Disassociated(DisassociateInfo.Unknown));
        return _failure;
    }

    private async Task ReceiveAsync(IHandleEventListener listener)
    {
        var first = new byte[FirstBuffer];
        var buffer = first;
        var filled = 0;
        while (await _stream.ReadAsync(buffer.AsMemory(filled)).ConfigureAwait(false) is var read and > 0)
        {
            filled += read;
            // Who gets the messages runs on this thread, next, unless there is more to receive.
            var isOpen = filled < buffer.Length && HandOver.Open(filled < Little ? HandOver.Few : HandOver.Usual);
            int taken, next;
            try
            {
                taken = Take(buffer.AsSpan(0, filled), listener, out next);
            }
            finally
            {
                if (isOpen) HandOver.Close();
            }
            filled -= taken;
            var old = buffer;
            // Grows as fast as something comes, not as soon as it is announced.
            if (next > buffer.Length && filled == buffer.Length)
                buffer = ArrayPool<byte>.Shared.Rent(Math.Min(next, 2 * buffer.Length));
            else if (filled == 0 && read < FirstBuffer)
                buffer = first;
            if (taken > 0 || buffer != old) old.AsSpan(taken, filled).CopyTo(buffer);
            if (buffer != old && old != first) ArrayPool<byte>.Shared.Return(old);
        }
    }

    /// <summary>Hands over the messages that are complete.</summary>
    /// <param name="received">What has come.</param>
    /// <param name="listener">Whom they are for.</param>
    /// <param name="next">How long the first that is not complete will be, if that is known.</param>
    /// <returns>How many bytes they took.</returns>
    private int Take(ReadOnlySpan<byte> received, IHandleEventListener listener, out int next)
    {
        var taken = 0;
        while (true)
        {
            var rest = received[taken..];
            next = _frames.First(rest) ?? 0;
            if (next == 0 || next > rest.Length) return taken;
            taken += next;
            if (!_hasSpoken && next > Frames.Header)
            {
                _hasSpoken = true;
                Origin = HandshakeOrigin.Of(rest[Frames.Header..next]);
            }
            if (next > Frames.Header && _closed is null)
                listener.Notify(new InboundPayload(ByteString.CopyFrom(rest[Frames.Header..next])));
        }
    }
}
