using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Zab.Remoting;

namespace Akka.Zab.Server.Tests.Port;

/// <summary>A process without the secret that writes Akka.Remote's frames itself, to a server of the test.</summary>
internal sealed class RawPeer : IDisposable
{
    private static int _lastUid;

    private readonly TcpClient _socket = new() { NoDelay = true };
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Channel<Remoting.Envelope> _unread = Channel.CreateUnbounded<Remoting.Envelope>();
    private readonly TaskCompletionSource _greeted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Address _server;
    private int _barriers;

    private RawPeer(Address server, Address? claimed)
    {
        _server = server;
        _listener.Start();
        Address = claimed ?? server.WithPort(((IPEndPoint)_listener.LocalEndpoint).Port);
        if (claimed is null) Listening[Address.Port!.Value] = true;
    }

    /// <summary>The ports at which peers that state their true address listen now.</summary>
    public static ConcurrentDictionary<int, bool> Listening { get; } = [];

    public Address Address { get; }

    public string Actor => $"{Address}/user/peer";

    /// <summary>Every message that the server has sent.</summary>
    public ConcurrentQueue<Remoting.Envelope> Received { get; } = [];

    /// <summary>The peer reads no further frame until this task completes.</summary>
    public Task ReadsAfter { get; set; } = Task.CompletedTask;

    public Task Closed { get; private set; } = Task.CompletedTask;

    /// <summary>Connects, and waits for the server's handshake or the end of the connection.</summary>
    /// <param name="server">The server.</param>
    /// <param name="claimed">The address to claim; null for a true one, at which this peer answers dial-backs.</param>
    /// <param name="uid">The uid to claim; null for a new one.</param>
    public static async Task<RawPeer> ConnectAsync(Address server, Address? claimed = null, int? uid = null)
    {
        var peer = new RawPeer(server, claimed);
        await peer._socket.ConnectAsync(IPAddress.Loopback, server.Port!.Value);
        peer.Closed = peer.ReceiveAsync();
        _ = peer.AnswerDialBacksAsync();
        peer.Send(ControlFrame.Handshake(peer.Address.WithProtocol("tcp"), uid ?? Interlocked.Increment(ref _lastUid)));
        await Task.WhenAny(peer._greeted.Task, peer.Closed).WaitAsync(Hang.Limit);
        return peer;
    }

    public void Tell(string path, Payload message, ulong? sequence = null) =>
        Send(new Remoting.Envelope($"{_server}{path}", Actor, message, sequence).Write());

    public void Send(Proto frame) => SendBytes([.. BitConverter.GetBytes(frame.Length), .. frame.Bytes.Span]);

    public void SendBytes(byte[] bytes)
    {
        try
        {
            lock (_unread) _socket.Client.Send(bytes);
        }
        catch (SocketException)
        {
            // The server has closed the connection, which Closed tells.
        }
    }

    /// <summary>The next message that matches; null if the connection ends first.</summary>
    public async Task<Remoting.Envelope?> NextAsync(Func<Remoting.Envelope, bool> matches)
    {
        using var limit = new CancellationTokenSource(Hang.Limit);
        await foreach (var envelope in _unread.Reader.ReadAllAsync(limit.Token))
            if (matches(envelope)) return envelope;
        return null;
    }

    /// <summary>Waits until remoting has handled all earlier frames; false if it has closed the connection.</summary>
    public async Task<bool> BarrierAsync()
    {
        var id = $"barrier {++_barriers}";
        Tell("/user", Messages.Identify(Messages.Text(id)));
        return await NextAsync(envelope => envelope.Message.Manifest == "AID" && envelope.Message.Body[1][1].Text == id) is not null;
    }

    public void Dispose()
    {
        Listening.TryRemove(Address.Port!.Value, out _);
        _listener.Dispose();
        _socket.Dispose();
    }

    private async Task ReadAsync(TcpClient socket, Action<Proto> take)
    {
        try
        {
            var (stream, header) = (socket.GetStream(), new byte[sizeof(int)]);
            while (true)
            {
                await stream.ReadExactlyAsync(header);
                await ReadsAfter;
                var frame = new byte[BinaryPrimitives.ReadInt32LittleEndian(header)];
                await stream.ReadExactlyAsync(frame);
                take(new Proto(frame));
            }
        }
        catch (Exception e) when (e is IOException or InvalidOperationException)
        {
            // The connection has ended.
        }
    }

    private async Task ReceiveAsync()
    {
        await ReadAsync(_socket, frame =>
        {
            _greeted.TrySetResult();
            if (Remoting.Envelope.Read(frame) is not { } envelope) return;
            Received.Enqueue(envelope);
            _unread.Writer.TryWrite(envelope);
        });
        _unread.Writer.TryComplete();
    }

    private async Task AnswerDialBacksAsync()
    {
        while (true)
        {
            using var dialBack = await _listener.AcceptTcpClientAsync();
            await ReadAsync(dialBack, frame =>
            {
                if (Remoting.Envelope.Read(frame) is { Sender: { } replyTo })
                    Send(new Remoting.Envelope(replyTo, null, Payload.Empty).Write());
                else if (ControlFrame.Origin(frame) is not { } origin || !DialBack.IsOne(origin)) dialBack.Close();
            });
        }
    }
}
