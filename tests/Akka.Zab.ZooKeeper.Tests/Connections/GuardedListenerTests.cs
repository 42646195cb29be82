using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Akka.Zab.ZooKeeper.Connections;
using Akka.Zab.ZooKeeper.Sockets;
using Microsoft.AspNetCore.Connections;

namespace Akka.Zab.ZooKeeper.Tests.Connections;

/// <summary>The connections that the port is given: what is sent comes whole and in order, and an end is noticed.</summary>
public sealed class GuardedListenerTests : IAsyncLifetime
{
    static readonly TimeSpan _patience = TimeSpan.FromSeconds(30);

    readonly Socket _client = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    readonly GuardedListener _listener = new(new IPEndPoint(IPAddress.Loopback, 0), _ => true, e => Assert.Fail(e.Message));
    ConnectionContext? _server;

    PipeReader Input => _server!.Transport.Input;

    PipeWriter Output => _server!.Transport.Output;

    public async Task InitializeAsync()
    {
        await _client.ConnectAsync(_listener.Endpoint);
        _server = await _listener.AcceptAsync();
    }

    public async Task DisposeAsync()
    {
        _client.Dispose();
        if (_server is not null) await _server.DisposeAsync().AsTask().WaitAsync(_patience);
        _listener.Dispose();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task What_the_client_sends_comes_whole_however_much_is_consumed_each_time(int seed)
    {
        var random = new Random(seed);
        var sent = new byte[300_000];
        random.NextBytes(sent);
        var sending = Task.Run(async () =>
        {
            for (var at = 0; at < sent.Length;)
                at += await _client.SendAsync(sent.AsMemory(at, Math.Min(sent.Length - at, 1 << new Random(at).Next(17))));
            _client.Shutdown(SocketShutdown.Send);
        });

        var received = new ArrayBufferWriter<byte>();
        while (true)
        {
            var result = await Input.ReadAsync().AsTask().WaitAsync(_patience);
            var consumed = result.IsCompleted ? result.Buffer.Length : random.NextInt64(result.Buffer.Length + 1);
            foreach (var piece in result.Buffer.Slice(0, consumed)) received.Write(piece.Span);
            // What was not examined comes again at once; the rest waits until there is more.
            var examined = random.Next(2) == 0 ? result.Buffer.End : result.Buffer.GetPosition(consumed);
            Input.AdvanceTo(result.Buffer.GetPosition(consumed), examined);
            if (result.IsCompleted) break;
        }
        await sending;
        Assert.Equal(sent, received.WrittenSpan);
    }

    [Fact]
    public async Task A_client_that_takes_nothing_holds_up_what_is_written_and_gets_all_of_it_later()
    {
        var written = new byte[24 << 20];
        new Random(1).NextBytes(written);
        var at = 0;
        ValueTask<FlushResult> flush;
        do
        {
            flush = Write(written, ref at);
        }
        while (flush.IsCompleted);
        Assert.InRange(at, 1, written.Length - 1);

        var received = new byte[written.Length];
        var receiving = Task.Run(() =>
        {
            for (var length = 0; length < received.Length;) length += _client.Receive(received.AsSpan(length));
        });
        await flush.AsTask().WaitAsync(_patience);
        while (at < written.Length) await Write(written, ref at).AsTask().WaitAsync(_patience);
        await receiving.WaitAsync(_patience);
        Assert.True(written.AsSpan().SequenceEqual(received));
    }

    [Fact]
    public async Task What_was_flushed_is_sent_before_the_connection_closes()
    {
        var written = new byte[3 << 20];
        new Random(2).NextBytes(written);
        written.CopyTo(Output.GetSpan(written.Length));
        Output.Advance(written.Length);
        var flush = Output.FlushAsync();
        var closing = _server!.DisposeAsync();
        var received = new byte[written.Length];
        for (var length = 0; length < received.Length;)
            length += await _client.ReceiveAsync(received.AsMemory(length), SocketFlags.None).AsTask().WaitAsync(_patience);
        Assert.Equal(0, await _client.ReceiveAsync(new byte[1]).WaitAsync(_patience));
        await flush.AsTask().WaitAsync(_patience);
        await closing.AsTask().WaitAsync(_patience);
        Assert.True(written.AsSpan().SequenceEqual(received));
    }

    [Fact]
    public async Task A_connection_closes_although_the_client_takes_nothing()
    {
        if (!SystemCalls.AreThere) return;
        using var listener = new Socket(SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.IPv6Loopback, 0));
        listener.Listen();
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(listener.LocalEndPoint!);
        var server = new LoopConnection(await listener.AcceptAsync(), patience: TimeSpan.FromMilliseconds(100));
        var output = server.Transport.Output;
        output.GetSpan(64 << 20).Clear();
        output.Advance(64 << 20);
        var flush = output.FlushAsync();
        Assert.False(flush.IsCompleted);
        await server.DisposeAsync().AsTask().WaitAsync(_patience);
        Assert.True((await flush.AsTask().WaitAsync(_patience)).IsCompleted);
    }

    [Fact]
    public async Task Who_waits_hears_that_the_client_has_gone_although_nobody_reads()
    {
        var gone = new TaskCompletionSource();
        _server!.ConnectionClosed.Register(gone.SetResult);
        _client.Dispose();
        if (!gone.Task.IsCompleted) await gone.Task.WaitAsync(_patience);
        var end = await Input.ReadAsync().AsTask().WaitAsync(_patience);
        Assert.True(end.IsCompleted);
        Assert.True(end.Buffer.IsEmpty);
    }

    [Fact]
    public async Task A_read_that_was_given_up_takes_nothing_from_the_next()
    {
        using var cancellation = new CancellationTokenSource();
        var read = Input.ReadAsync(cancellation.Token).AsTask();
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => read.WaitAsync(_patience));

        read = Input.ReadAsync().AsTask();
        Input.CancelPendingRead();
        var cancelled = await read.WaitAsync(_patience);
        Assert.True(cancelled.IsCanceled);
        Input.AdvanceTo(cancelled.Buffer.Start);

        read = Input.ReadAsync().AsTask();
        await _client.SendAsync(new byte[] { 1, 2, 3 });
        var result = await read.WaitAsync(_patience);
        Assert.False(result.IsCanceled);
        Assert.Equal([1, 2, 3], result.Buffer.ToArray());
        Input.AdvanceTo(result.Buffer.End);
    }

    [Fact]
    public async Task Connections_that_are_ended_twice_take_nothing_from_those_that_come_after_them()
    {
        await _server!.DisposeAsync();
        await _server.DisposeAsync();
        var both = new List<(Socket Client, ConnectionContext Server)>();
        for (var i = 0; i < 40; i++)
        {
            var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await client.ConnectAsync(_listener.Endpoint);
            both.Add((client, (await _listener.AcceptAsync())!));
        }
        foreach (var (client, server) in both)
        {
            await client.SendAsync(new byte[] { 7 });
            var result = await server.Transport.Input.ReadAsync().AsTask().WaitAsync(_patience);
            Assert.Equal([7], result.Buffer.ToArray());
            server.Transport.Input.AdvanceTo(result.Buffer.End);
            client.Dispose();
            await server.DisposeAsync();
        }
    }

    [Fact]
    public async Task An_abort_ends_a_flush_that_waits_and_a_read()
    {
        var written = new byte[64 << 20];
        var at = 0;
        ValueTask<FlushResult> flush;
        do
        {
            flush = Write(written, ref at);
        }
        while (flush.IsCompleted && at < written.Length);
        var read = Input.ReadAsync().AsTask();
        _server!.Abort(new ConnectionAbortedException("The test ends it."));
        await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            if ((await flush.AsTask().WaitAsync(_patience)).IsCompleted) throw new IOException("It has ended.");
        });
        await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            if ((await read.WaitAsync(_patience)).IsCompleted) throw new IOException("It has ended.");
        });
    }

    ValueTask<FlushResult> Write(byte[] written, ref int at)
    {
        var length = Math.Min(100_000, written.Length - at);
        written.AsSpan(at, length).CopyTo(Output.GetSpan(length));
        Output.Advance(length);
        at += length;
        return Output.FlushAsync();
    }
}
