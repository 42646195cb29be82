using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Remote;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Akka.Zab.Protocol;
using Akka.Zab.Remoting;

namespace Akka.Zab.Server.Tests.Port;

/// <summary>A peer's address is trusted only after its connection has authenticated it.</summary>
[Trait("Tier", "System")]
public sealed class AuthenticationTests : IAsyncLifetime
{
    private const string AkkasTransport =
        """akka.remote.dot-netty.tcp.transport-class = "Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote" """;

    private readonly List<InProcessServer> _servers = [];
    private readonly List<ActorSystem> _others = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll([
        .. _others.Select(system => system.Terminate()), .. _servers.Select(server => server.DisposeAsync().AsTask())]);

    [Theory]
    [InlineData("")]
    [InlineData(AkkasTransport)]
    public async Task A_process_that_claims_a_members_address_is_sent_nothing_and_does_not_disturb_the_member(string transport)
    {
        var ports = FreePorts.Of(2);
        var (first, second) = (await StartAsync(1, ports, transport), await StartAsync(2, ports, transport));
        await Task.WhenAll(first.ServingAsync(), second.ServingAsync());
        await using var client = await ZabClient.ConnectAsync(first.System, []);
        await client.CreateAsync("/a", []);
        var epoch = (await Zab.Get(first.System).StatusAsync()).Epoch;

        // Anybody can learn a server's uid from its handshake.
        RawPeer[] impostors = await Task.WhenAll(
            from pair in new[] { (To: first, As: second), (To: second, As: first), (To: first, As: first) }
            from uid in new[] { 4711, AddressUidExtension.Uid(pair.As.System) }
            select RawPeer.ConnectAsync(pair.To.Address, pair.As.Address, uid));
        foreach (var impostor in impostors) impostor.Tell("/user/zab/standing", Messages.Of(new HealthProbe(0)));
        for (var i = 0; i < 20; i++) await client.SetDataAsync("/a", [1]).WaitAsync(Hang.Limit);

        Assert.All(impostors, impostor => Assert.Empty(impostor.Received));
        Assert.Equal(epoch, (await Zab.Get(first.System).StatusAsync()).Epoch);
        foreach (var impostor in impostors) impostor.Dispose();
    }

    [Fact]
    public async Task A_clone_with_the_secret_is_refused_because_it_does_not_listen_at_the_address()
    {
        var ports = FreePorts.Of(2);
        var (first, second) = (await StartAsync(1, ports), await StartAsync(2, ports));
        await Task.WhenAll(first.ServingAsync(), second.ServingAsync());
        var epoch = (await Zab.Get(first.System).StatusAsync()).Epoch;

        var clone = await StartAsync(2, ports, $"akka.remote.dot-netty.tcp {{ port = {FreePorts.One()}, public-port = {ports[1]} }}");

        await first.WarnsAsync($"claims to be {second.Address}, but the process that listens there has not confirmed it");
        await first.WarnsAsync("stop the clone");
        Assert.False(Zab.Get(clone.System).WhenServingAsync().IsCompleted);
        Assert.Equal((true, epoch), await Zab.Get(second.System).StatusAsync() is var status ? (status.Serving, status.Epoch) : default);
    }

    [Fact]
    public async Task A_server_that_is_too_busy_to_confirm_its_address_is_not_called_a_clone()
    {
        var ports = FreePorts.Of(2);
        // A server that is starting or stopping listens, and does not answer.
        using var busy = new TcpListener(IPAddress.Loopback, ports[1]);
        busy.Start();
        // The busy address is not a member, or the timeout of an outbound connection could end the claim before the warning.
        var server = await StartAsync(1, [ports[0]], "akka.remote.handshake-timeout = 3s");

        using var peer = await RawPeer.ConnectAsync(server.Address, server.Address.WithPort(ports[1]));
        peer.Tell("/user/zab/standing", Messages.Of(new HealthProbe(0)));

        await server.WarnsAsync("has not confirmed it");
        Assert.DoesNotContain(server.Events, logged => logged.ToString()!.Contains("clone", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_process_without_the_secret_at_a_members_address_neither_sends_nor_receives_messages_of_servers()
    {
        var ports = FreePorts.Of(2);
        var server = await StartAsync(1, ports);
        var squatter = Other(ports[1]);
        var inbox = Channel.CreateUnbounded<object>();
        var actor = squatter.ActorOf(Props.Create(() => new Inbox(inbox.Writer)), "inbox");

        squatter.ActorSelection($"{server.Address}/user/zab/standing").Tell(new HealthProbe(0), actor);
        await server.WarnsAsync("has not proved that it has akka.zab.secret");
        var there = server.System.Provider.ResolveActorRef($"{server.Address.WithPort(ports[1])}/user/inbox");
        // The server has dialled that address before it was open, and drops messages while it is gated.
        await Poll.UntilAsync(
            () =>
            {
                there.Tell(new Propose(1, 1, 1, 1, [1], 0));
                there.Tell("anybody may read this");
                return inbox.Reader.Count > 0;
            },
            Hang.Limit);

        Assert.Equal("anybody may read this", await inbox.Reader.ReadAsync().AsTask().WaitAsync(Hang.Limit));
    }

    [Fact]
    public async Task The_port_of_an_embedded_member_requires_the_secret_that_it_got_in_code()
    {
        using var folder = new TestFolder();

        await using var application = await ClusterMembership.HostedApplication.StartAsync(akka => akka
            .AddHocon(FixtureSettings.MemberIn(folder), HoconAddMode.Prepend)
            .WithZabMember(static member => member.Secret = "known only to the members"));

        Assert.True(GuardedTransport.GuardOf(application.System)!.RequiresSecret);
    }

    [Fact]
    public async Task A_connection_loses_an_address_that_becomes_a_members()
    {
        var server = await StartAsync(1, [FreePorts.One()], "akka.zab { reconfig = on, single-server-wait = 0s }");
        await server.ServingAsync();
        var future = server.Address.WithPort(FreePorts.One());
        using var early = await RawPeer.ConnectAsync(server.Address, future);
        Assert.True(await early.BarrierAsync());

        new Hosting.PeerDirectory(server.System, Zab.Get(server.System).Settings).Update(
            new Protocol.Ensemble([new Protocol.Member(2, MemberRole.Participant) { Host = future.Host!, Port = future.Port!.Value }]));

        await early.Closed.WaitAsync(Hang.Limit);
        await server.WarnsAsync($"it claims to be {future}, but this server cannot connect to that address");
    }

    [Fact]
    public async Task A_connected_clients_address_is_not_taken_over_and_is_free_when_the_client_has_gone()
    {
        var server = await StartAsync(1, [FreePorts.One()]);
        // Nothing listens at this address, as with a client behind NAT.
        var address = server.Address.WithPort(FreePorts.One());
        using var client = await RawPeer.ConnectAsync(server.Address, address, uid: 1);
        Assert.True(await client.BarrierAsync());

        using var next = await RawPeer.ConnectAsync(server.Address, address, uid: 2);
        for (var i = 0; i < 20; i++) Assert.True(await client.BarrierAsync());
        Assert.Empty(next.Received);

        client.Dispose();
        Assert.True(await next.BarrierAsync());
    }

    [Fact]
    public async Task A_huge_sequence_number_or_an_address_with_delimiters_closes_the_connection()
    {
        var server = await StartAsync(1, [FreePorts.One()]);
        using var peer = await RawPeer.ConnectAsync(server.Address);
        peer.Tell("/user/zab", Messages.Watch($"{server.Address}/user/zab", peer.Actor), sequence: 1 << 20);
        Assert.False(await peer.BarrierAsync());

        using var other = await RawPeer.ConnectAsync(server.Address, server.Address.WithHost($"127.0.0.1:{server.Address.Port}/user/a"));
        Assert.False(await other.BarrierAsync());
    }

    [Fact]
    public async Task An_application_can_watch_a_servers_actor_after_a_refused_system_message()
    {
        var server = await StartAsync(1, [FreePorts.One()]);
        await server.ServingAsync();
        using var peer = await RawPeer.ConnectAsync(server.Address);
        peer.Tell("/system/zab/peer", Messages.Watch($"{server.Address}/system/zab/peer", peer.Actor), sequence: 0);
        const string Gone = "/system/zab/sessions/gone";
        peer.Tell(Gone, Messages.Watch($"{server.Address}{Gone}", peer.Actor), sequence: 1);

        var answer = await peer.NextAsync(envelope => envelope.Message.Serializer == SerializerId.SystemMessage);

        Assert.Equal($"{server.Address}{Gone}", answer?.Message.Body[1][1].Text);
    }

    private async Task<InProcessServer> StartAsync(int id, int[] ports, string settings = "")
    {
        _servers.Add(await InProcessServer.StartAsync(id, ports, settings));
        return _servers[^1];
    }

    private ActorSystem Other(int port)
    {
        _others.Add(ActorSystem.Create("zab", ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
            """).WithFallback(ZabSettings.Messages)));
        return _others[^1];
    }

    private sealed class Inbox(ChannelWriter<object> messages) : UntypedActor
    {
        protected override void OnReceive(object message) => messages.TryWrite(message);
    }
}
