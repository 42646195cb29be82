using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Tests.Remoting;

/// <summary>Two actor systems connect to each other at the same time, after one of them has restarted.</summary>
[Trait("Tier", "System")]
public sealed class DeafSystemTests : IAsyncLifetime
{
    // This limit is below that of Akka.Remote's failure detector, which would end the deafness in any transport.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly List<ActorSystem> _systems = [];
    private string _settings = "";
    private bool _isChecked;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_systems.Select(static system => system.Terminate())).WaitAsync(Timeout);

    [Fact]
    public async Task On_DotNetty_messages_are_lost_over_open_connections_until_they_are_reset()
    {
        var (stays, restarted) = await ConnectToEachOtherAsync(HeldTransport.DotNetty);
        var (here, there) = (AddressOf(stays), AddressOf(restarted));

        // If this fails with a later Akka.NET, ConnectionReset is no longer needed.
        Assert.False(await IsHeardAsync(restarted, here));
        new ConnectionReset(restarted).Reset([here]);
        await UntilHeardAsync(restarted, here);
        await UntilHeardAsync(stays, there);
    }

    /// <summary>
    /// The peer reads only from the connection that it accepted. If that one fails in its handshake, this system writes
    /// to the other, which nobody reads.
    /// </summary>
    [Fact]
    public async Task On_DotNetty_only_the_reset_of_a_one_way_link_closes_an_inbound_connection()
    {
        var own = Start(FreePorts.One(), HeldTransport.DotNetty);
        var peer = Start(FreePorts.One(), HeldTransport.DotNetty);
        var (here, there, reset) = (AddressOf(own), AddressOf(peer), new ConnectionReset(own));
        using var atPeer = Events<AssociatedEvent>(peer);
        using var atOwn = Events<AssociatedEvent>(own);
        var held = HeldTransport.HoldNext(peer);
        Someone(peer, here).Tell("connect", ActorRefs.NoSender);
        await held.Begun.WaitAsync(Timeout);
        HeldTransport.DeafenNext(own);
        Someone(own, there).Tell("connect", ActorRefs.NoSender);
        await Poll.UntilAsync(() => IdleEndpoints.Endpoints(own).Any(), Timeout);
        held.Release();
        Assert.NotEqual(await IsInboundAsync(atPeer), await IsInboundAsync(atPeer));
        Assert.True(reset.Reset([there]));
        Assert.True(await IsInboundAsync(atOwn));
        Assert.False(await IsHeardAsync(own, there));

        Assert.False(reset.Reset([there]));
        Assert.True(reset.Reset([there], isOneWay: true));

        await UntilHeardAsync(own, there);
        await UntilHeardAsync(peer, here);
    }

    [Fact]
    public async Task SocketTransport_recovers_by_itself()
    {
        var (stays, restarted) = await ConnectToEachOtherAsync(typeof(SocketTransport).AssemblyQualifiedName!);
        await UntilHeardAsync(restarted, AddressOf(stays));
        await UntilHeardAsync(stays, AddressOf(restarted));
    }

    [Fact]
    public async Task SocketTransport_recovers_if_both_connections_are_open_before_the_restart_is_noticed()
    {
        var (stays, restarted) = await OpenBothFirstAsync(typeof(SocketTransport).AssemblyQualifiedName!);
        await UntilHeardAsync(restarted, AddressOf(stays));
        await UntilHeardAsync(stays, AddressOf(restarted));
    }

    [Theory]
    [CombinatorialData(2)]
    public async Task On_DotNetty_a_restarted_cluster_node_recovers(bool opensBothFirst, bool checksFromTheStart)
    {
        _isChecked = checksFromTheStart;
        var (stays, restarted) = opensBothFirst
            ? await OpenBothFirstAsync(HeldTransport.DotNetty)
            : await ConnectToEachOtherAsync(HeldTransport.DotNetty);
        if (!checksFromTheStart)
        {
            Assert.False(await IsHeardAsync(restarted, AddressOf(stays)));
            CrossedConnections.Start(restarted);
        }

        await UntilHeardAsync(restarted, AddressOf(stays));
        await UntilHeardAsync(stays, AddressOf(restarted));
    }

    /// <summary>The manual advises this setting for nodes without an Akka.Zab package.</summary>
    [Fact]
    public async Task On_DotNetty_a_system_without_passive_connections_is_heard()
    {
        _settings = "akka.remote.use-passive-connections = off";
        var (stays, restarted) = await OpenBothFirstAsync(HeldTransport.DotNetty);

        await UntilHeardAsync(restarted, AddressOf(stays));
        await UntilHeardAsync(stays, AddressOf(restarted));
    }

    /// <summary>Akka.Remote then closes its outbound connection, from which the peer has begun to read.</summary>
    private async Task<(ActorSystem Stays, ActorSystem Restarted)> OpenBothFirstAsync(string transport)
    {
        var (stays, restarted, held) = await BeginToConnectAsync(transport);
        var manager = HeldTransport.HoldManager(stays);
        await manager.Begun.WaitAsync(Timeout);
        using var here = Events<AssociatedEvent>(stays);
        using var there = Events<AssociatedEvent>(restarted);
        Someone(restarted, AddressOf(stays)).Tell("connect", ActorRefs.NoSender);
        Assert.False(await IsInboundAsync(there));
        held.Release();
        Assert.True(await IsInboundAsync(there));
        Assert.False(await IsInboundAsync(here));
        manager.Release();
        return (stays, restarted);
    }

    /// <summary>The inbound connection arrives first. It cancels the outbound attempt, but leaves its socket open.</summary>
    private async Task<(ActorSystem Stays, ActorSystem Restarted)> ConnectToEachOtherAsync(string transport)
    {
        var (stays, restarted, held) = await BeginToConnectAsync(transport);
        using var givenUp = Events<DisassociatedEvent>(stays);
        await UntilHeardAsync(restarted, AddressOf(stays));
        await givenUp.ReceiveAsync(Timeout);
        using var there = Events<AssociatedEvent>(restarted);
        held.Release();
        Assert.True(await IsInboundAsync(there));
        return (stays, restarted);
    }

    /// <summary>Restarts one system, and holds the connection that the other opens to it.</summary>
    private async Task<(ActorSystem Stays, ActorSystem Restarted, HeldTransport.Held Held)> BeginToConnectAsync(string transport)
    {
        var stays = Start(FreePorts.One(), transport);
        var restarts = Start(FreePorts.One(), transport);
        var there = AddressOf(restarts);
        await UntilHeardAsync(stays, there);
        // A second round trip ensures that Akka.Remote has recorded the uid, by which it recognizes a restart.
        await UntilHeardAsync(stays, there);
        // The connection breaks first, so that the survivor receives no shutdown notice.
        using var broken = Events<DisassociatedEvent>(stays);
        new ConnectionReset(stays).Reset([there]);
        await broken.ReceiveAsync(Timeout);
        await restarts.Terminate().WaitAsync(Timeout);
        restarts = Start(there.Port!.Value, transport);
        if (_isChecked) CrossedConnections.Start(restarts);

        var held = HeldTransport.HoldNext(stays);
        using var timeout = new CancellationTokenSource(Timeout);
        while (!held.Begun.IsCompleted)
        {
            // Identify without a sender would make Akka.Remote fail while the address is gated.
            Someone(stays, there).Tell("connect", ActorRefs.NoSender);
            await Task.WhenAny(held.Begun, Task.Delay(20, timeout.Token));
            timeout.Token.ThrowIfCancellationRequested();
        }
        return (stays, restarts, held);
    }

    private static Inbox Events<T>(ActorSystem of)
    {
        var inbox = Inbox.Create(of);
        of.EventStream.Subscribe(inbox.Receiver, typeof(T));
        return inbox;
    }

    private static async Task<bool> IsInboundAsync(Inbox associations) =>
        ((AssociatedEvent)await associations.ReceiveAsync(Timeout)).IsInbound;

    private static async Task UntilHeardAsync(ActorSystem from, Address to)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        while (!await IsHeardAsync(from, to)) timeout.Token.ThrowIfCancellationRequested();
    }

    private static async Task<bool> IsHeardAsync(ActorSystem from, Address to)
    {
        try
        {
            await Someone(from, to).Ask<ActorIdentity>(new Identify(null), TimeSpan.FromSeconds(1));
            return true;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }

    private static IActorRef Someone(ActorSystem from, Address to) =>
        ((ExtendedActorSystem)from).Provider.ResolveActorRef($"{to}/user/someone");

    private static Address AddressOf(ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress;

    private ActorSystem Start(int port, string transport)
    {
        var system = ActorSystem.Create("zab", ConfigurationFactory.ParseString(
            $$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.retry-gate-closed-for = 100ms
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
            akka.cluster.failure-detector { heartbeat-interval = 1s, acceptable-heartbeat-pause = 1s }
            {{HeldTransport.Settings(transport)}}
            {{_settings}}
            """));
        _systems.Add(system);
        return system;
    }
}
