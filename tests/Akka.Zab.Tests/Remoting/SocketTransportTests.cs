using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Remote.Transport;
using Akka.Zab.Client.Remoting;
using Google.Protobuf;

namespace Akka.Zab.Tests.Remoting;

/// <summary>The transport alone, over loopback: framing, slow peers and invalid input.</summary>
[Trait("Tier", "System")]
public sealed class SocketTransportTests : IAsyncLifetime
{
    private const int Smallest = 32000;
    private const int Megabyte = 1 << 20;

    private readonly ActorSystem _system = ActorSystem.Create("test", "akka.stdout-loglevel = OFF, akka.loglevel = OFF");

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _system.Terminate();

    private static ByteString Pattern(int length)
    {
        var bytes = new byte[length];
        new Random(length).NextBytes(bytes);
        return ByteString.CopyFrom(bytes);
    }

    [Theory]
    [InlineData("little-endian")]
    [InlineData("big-endian")]
    public async Task Messages_of_every_size_up_to_the_limit_arrive_whole_and_in_order(string byteOrder)
    {
        var settings = $"maximum-frame-size = 1MiB, byte-order = {byteOrder}";
        await using var server = await End.OpenAsync(_system, settings);
        await using var client = await End.OpenAsync(_system, settings);
        var here = await client.ConnectAsync(server.Address);
        var there = await server.AcceptedAsync();
        int[] bounds = [1, 4 << 10, 16 << 10, 32 << 10, 64 << 10, 128 << 10, 256 << 10, 512 << 10, Megabyte - 4];
        int[] sizes = [.. bounds
            .SelectMany(bound => Enumerable.Range(bound - 9, 12)).Where(size => size is > 0 and <= Megabyte - 4)];
        foreach (var (from, to) in new[] { (here, there), (there, here) })
        {
            var sending = Task.Run(async () =>
            {
                foreach (var size in sizes)
                    while (!from.Handle.Write(Pattern(size))) await Task.Delay(1);
            });
            foreach (var size in sizes) Assert.Equal(Pattern(size), await to.ReceiveAsync());
            await sending;
        }
    }

    [Fact]
    public async Task A_reset_closes_only_the_connections_with_the_named_peers()
    {
        await using var server = await End.OpenAsync(_system);
        await using var client = await End.OpenAsync(_system);
        var here = await client.ConnectAsync(server.Address);
        var there = await server.AcceptedAsync();

        Assert.False(new ConnectionReset(_system).Reset([new Address("akka.tcp", "test", "127.0.0.1", 1)]));
        Assert.True(here.Handle.Write(Pattern(1)));
        Assert.Equal(Pattern(1), await there.ReceiveAsync());

        Assert.True(new ConnectionReset(_system).Reset([server.Address]));
        await here.DisassociatedAsync();
        await there.DisassociatedAsync();
    }

    /// <summary>The connection with a restarted peer must survive when the one with its previous incarnation ends.</summary>
    [Fact]
    public async Task Disassociating_an_outbound_connection_closes_only_the_others_with_the_same_peer_uid()
    {
        await using var server = await End.OpenAsync(_system);
        await using var peer = await End.OpenAsync(_system);
        var own = await server.ConnectAsync(peer.Address);
        await HandshakeAsync(await peer.AcceptedAsync(), own, uid: 1);
        var crossed = await peer.ConnectAsync(server.Address);
        await HandshakeAsync(crossed, await server.AcceptedAsync(), uid: 1);
        var later = await peer.ConnectAsync(server.Address);
        var laterHere = await server.AcceptedAsync();
        await HandshakeAsync(later, laterHere, uid: 2);

        Assert.True(own.Handle.Write(ByteString.CopyFrom(SocketAssociation.DisassociateFrame)));

        await crossed.DisassociatedAsync();
        await HandshakeAsync(later, laterHere, uid: 2);

        static async Task HandshakeAsync(Link from, Link to, byte uid)
        {
            var handshake = ByteString.CopyFrom(HandshakeOriginTests.Handshake(uid));
            Assert.True(from.Handle.Write(handshake));
            Assert.Equal(handshake, await to.ReceiveAsync());
        }
    }

    [Fact]
    public async Task Thousands_of_small_messages_from_several_threads_keep_the_order_of_each()
    {
        await using var server = await End.OpenAsync(_system);
        await using var client = await End.OpenAsync(_system);
        var here = await client.ConnectAsync(server.Address);
        var there = await server.AcceptedAsync();
        const int writers = 4, messages = 20_000;
        var writing = Task.WhenAll(Enumerable.Range(0, writers).Select(writer => Task.Run(async () =>
        {
            for (var i = 0; i < messages; i++)
                while (!here.Handle.Write(ByteString.CopyFrom([(byte)writer, .. BitConverter.GetBytes(i)])))
                    await Task.Delay(1);
        })));
        var next = new int[writers];
        for (var i = 0; i < writers * messages; i++)
        {
            var message = (await there.ReceiveAsync()).ToByteArray();
            Assert.Equal(next[message[0]]++, BitConverter.ToInt32(message, 1));
        }
        await writing;
    }

    [Fact]
    public async Task What_was_written_before_a_disassociation_arrives()
    {
        await using var server = await End.OpenAsync(_system);
        await using var client = await End.OpenAsync(_system);
        var here = await client.ConnectAsync(server.Address);
        var there = await server.AcceptedAsync();
        for (var i = 1; i <= 100; i++) Assert.True(here.Handle.Write(Pattern(i * 100)));
        here.Handle.Disassociate("it is a test", _system.Log);
        Assert.False(here.Handle.Write(Pattern(1)));
        for (var i = 1; i <= 100; i++) Assert.Equal(Pattern(i * 100), await there.ReceiveAsync());
        await there.DisassociatedAsync();
    }

    [Fact]
    public async Task A_peer_that_does_not_read_blocks_no_writer()
    {
        await using var client = await End.OpenAsync(_system);
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var link = await client.ConnectAsync(
            new Address("tcp", "other", "127.0.0.1", ((IPEndPoint)silent.LocalEndpoint).Port));
        var message = Pattern(Megabyte / 8);
        var taken = 0;
        while (link.Handle.Write(message)) taken++;
        Assert.InRange(taken * message.Length, 4 * Megabyte, 32 * Megabyte);
    }

    [Fact]
    public async Task A_peer_that_does_not_read_is_disassociated()
    {
        await using var client = await End.OpenAsync(_system, "connection-timeout = 200ms");
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var link = await client.ConnectAsync(
            new Address("tcp", "other", "127.0.0.1", ((IPEndPoint)silent.LocalEndpoint).Port));
        var message = Pattern(Megabyte / 8);
        while (link.Handle.Write(message)) continue;
        var ended = link.DisassociatedAsync();
        while (!ended.IsCompleted)
        {
            Assert.False(link.Handle.Write(message));
            await Task.WhenAny(ended, Task.Delay(20));
        }
        await ended;
    }

    [Theory]
    [InlineData("a length above the limit", new byte[] { 0, 125, 0, 0, 1 })]
    [InlineData("a negative length", new byte[] { 255, 255, 255, 255, 1 })]
    [InlineData("HTTP", new byte[] { (byte)'G', (byte)'E', (byte)'T', (byte)' ', (byte)'/' })]
    [InlineData("TLS", new byte[] { 0x16, 3, 1, 0, 200 })]
    public async Task Garbage_ends_its_own_connection_only(string what, byte[] bytes)
    {
        Assert.NotEmpty(what);
        await using var server = await End.OpenAsync(_system, $"maximum-frame-size = {Smallest}b");
        await using var client = await End.OpenAsync(_system);
        var good = await client.ConnectAsync(server.Address);
        var goodThere = await server.AcceptedAsync();
        using var intruder = new TcpClient();
        await intruder.ConnectAsync(IPAddress.Loopback, server.Address.Port!.Value);
        var bad = await server.AcceptedAsync();
        await intruder.GetStream().WriteAsync(bytes);
        await bad.DisassociatedAsync();
        Assert.True(good.Handle.Write(Pattern(100)));
        Assert.Equal(Pattern(100), await goodThere.ReceiveAsync());
    }

    [Fact]
    public async Task A_port_on_which_nobody_listens_fails_the_association_with_the_address()
    {
        await using var client = await End.OpenAsync(_system);
        var gone = await End.OpenAsync(_system);
        await gone.DisposeAsync();
        var failure = await Assert.ThrowsAsync<InvalidAssociationException>(() => client.ConnectAsync(gone.Address));
        Assert.StartsWith($"Cannot connect to 127.0.0.1:{gone.Address.Port}: ", failure.Message);
    }

    [Fact]
    public async Task A_peer_that_accepts_and_closes_ends_the_association()
    {
        await using var client = await End.OpenAsync(_system);
        using var balancer = new TcpListener(IPAddress.Loopback, 0);
        balancer.Start();
        var port = ((IPEndPoint)balancer.LocalEndpoint).Port;
        var link = await client.ConnectAsync(new Address("tcp", "other", "127.0.0.1", port));
        (await balancer.AcceptTcpClientAsync()).Dispose();
        await link.DisassociatedAsync();
    }
}
