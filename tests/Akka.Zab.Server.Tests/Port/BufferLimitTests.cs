using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Remoting;

namespace Akka.Zab.Server.Tests.Port;

/// <summary>The buffers of the Akka port have a limit in bytes, which ordinary clients do not meet.</summary>
[Trait("Tier", "System")]
public sealed class BufferLimitTests
{
    private const string Memory = "akka.zab.memory.available = 128MiB", Warning = "hold over 32 MiB in their buffers";

    [Fact]
    public async Task A_peer_that_reads_no_answers_is_disconnected_and_others_stay()
    {
        // The timeout for a peer that makes no progress must not come first.
        await using var server = await InProcessServer.StartAsync(
            1, FreePorts.Of(2), $"{Memory}\nakka.remote.dot-netty.tcp.connection-timeout = 10m");
        using var other = await RawPeer.ConnectAsync(server.Address);
        using var deaf = await RawPeer.ConnectAsync(server.Address);
        deaf.ReadsAfter = new TaskCompletionSource().Task;
        var question = Messages.Identify(Messages.Text(new string('x', 4000)));

        // The kernel's buffers take a part of these 80 MB.
        await Task.Run(() => { for (var i = 0; i < 20_000; i++) deaf.Tell("/user", question); });

        await server.WarnsAsync(Warning);
        Assert.True(await other.BarrierAsync());
        await Poll.UntilAsync(() => BuffersOf(server).Used == 0, Hang.Limit);
    }

    [Fact]
    public async Task Incomplete_frames_of_many_connections_share_the_limit()
    {
        await using var server = await InProcessServer.StartAsync(1, FreePorts.Of(2), Memory);
        var peers = await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => RawPeer.ConnectAsync(server.Address)));

        foreach (var peer in peers) peer.SendBytes([.. BitConverter.GetBytes(4_000_000), .. new byte[3_900_000]]);

        await Poll.UntilAsync(() => peers.Count(peer => peer.Closed.IsCompleted) >= 4, Hang.Limit);
        await server.WarnsAsync(Warning);
        foreach (var peer in peers) peer.Dispose();
        await Poll.UntilAsync(() => BuffersOf(server).Used == 0, Hang.Limit);
    }

    [Theory]
    [InlineData("")]
    [InlineData("akka.zab.secret = \"\"")]
    public async Task A_client_moves_several_times_the_limit_in_both_directions(string secret)
    {
        var ports = FreePorts.Of(2);
        await using var server = await InProcessServer.StartAsync(1, ports, $"{Memory}\n{secret}");
        await using var second = await InProcessServer.StartAsync(2, ports, $"{Memory}\n{secret}");
        await Task.WhenAll(server.ServingAsync(), second.ServingAsync());
        using var system = ActorSystem.Create("app", ConfigurationFactory.ParseString("""
            akka { stdout-loglevel = OFF, loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """));
        await using var client = await ZabClient.ConnectAsync(system, [server.Address.ToString()]);
        var value = new byte[1_000_000];
        await client.CreateAsync("/a", value);

        await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => client.SetDataAsync("/a", value)));
        var reads = await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => client.GetDataAsync("/a")));

        Assert.All(reads, read => Assert.Equal(100, read.Stat.Version));
        Assert.DoesNotContain(server.Events, happened => $"{happened}".Contains(Warning, StringComparison.Ordinal));
    }

    private static BufferBudget BuffersOf(InProcessServer server) =>
        GuardedTransport.GuardOf(server.System)!.ClientBuffers!;
}
