using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Hosting;
using Akka.Zab.Hosting;
using Akka.Zab.Remoting;
using Akka.Zab.Server.Tests.Port;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>
/// A peer connects to a node while the node connects to it, and then sends nothing on its own connection. That is what
/// a node on DotNetty does when it learns of the other's restart at that moment.
/// </summary>
[Trait("Tier", "System")]
public sealed class CrossedConnectionTests : IDisposable
{
    // The raw peer sends no heartbeats, for which Akka.Remote would close its connections too.
    private const string Times = """
        akka.cluster.failure-detector.acceptable-heartbeat-pause = 2s
        akka.remote.transport-failure-detector.acceptable-heartbeat-pause = 1h
        """;

    private const int Uid = 7;

    private readonly TcpListener _peer = new(IPAddress.Loopback, 0);

    public CrossedConnectionTests() => _peer.Start();

    public void Dispose() => _peer.Dispose();

    [Fact]
    public async Task An_application_node_closes_the_connection_that_it_no_longer_reads()
    {
        await using var node = await HostedApplication.StartAsync(
            akka => akka.AddHocon(Times, HoconAddMode.Prepend).WithZabSeedNodes($"127.0.0.1:{FreePorts.One()}"));

        await CrossUntilClosedAsync((ExtendedActorSystem)node.System);

        await node.LogsAsync("both sides have connected at the same time");
    }

    [Fact]
    public async Task A_server_closes_the_connection_that_it_no_longer_reads()
    {
        await using var server = await InProcessServer.StartAsync(1, FreePorts.Of(1), Times);

        await CrossUntilClosedAsync(server.System);

        await server.WarnsAsync("both sides have connected at the same time");
    }

    /// <summary>Otherwise every node would reconnect to a healthy server.</summary>
    [Fact]
    public async Task A_server_answers_the_probe()
    {
        await using var server = await InProcessServer.StartAsync(1, FreePorts.Of(1));
        using var node = await RawPeer.ConnectAsync(server.Address);

        node.Tell("/", Messages.Identify(Messages.Text("probe")));

        Assert.NotNull(await node.NextAsync(static answer => answer.Message.Manifest == "AID"));
    }

    private async Task CrossUntilClosedAsync(ExtendedActorSystem node)
    {
        var own = node.Provider.DefaultAddress;
        var peer = own.WithPort(((IPEndPoint)_peer.LocalEndpoint).Port);
        node.Provider.RootGuardianAt(peer).Tell(new Identify("dial"), node.DeadLetters);
        using var dialled = await _peer.AcceptTcpClientAsync().WaitAsync(Hang.Limit);
        using var abandoned = await RawPeer.ConnectAsync(own, peer, Uid);
        var handshake = ControlFrame.Handshake(peer.WithProtocol("tcp"), Uid);
        dialled.Client.Send([.. BitConverter.GetBytes(handshake.Length), .. handshake.Bytes.Span]);

        var failure = await Record.ExceptionAsync(
            () => dialled.GetStream().CopyToAsync(Stream.Null).WaitAsync(Hang.Limit));
        Assert.True(failure is null or IOException, $"{failure}");
    }
}
