using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Tests.Remoting;

/// <summary>
/// Two actor systems connect to each other at the same moment, after one of them was started again.
/// </summary>
public sealed class DeafSystemTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly List<ActorSystem> _systems = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_systems.Select(static system => system.Terminate())).WaitAsync(Patience);

    [Fact]
    public async Task On_Akkas_own_transport_one_hears_nothing_although_its_connections_stand_until_it_has_connected_anew()
    {
        var (stays, restarted) = await ConnectToEachOtherAsync(HeldTransport.AkkasOwn);
        var (here, there) = (AddressOf(stays), AddressOf(restarted));

        // If this fails with a later Akka.NET, nobody has to connect anew any more.
        Assert.False(await IsHeardAsync(restarted, here));
        SocketTransport.ConnectAnew(restarted, [here]);
        await UntilHeardAsync(restarted, here);
        await UntilHeardAsync(stays, there);
    }

    [Fact]
    public async Task On_this_transport_both_hear_each_other_again_by_themselves()
    {
        var (stays, restarted) = await ConnectToEachOtherAsync(typeof(SocketTransport).AssemblyQualifiedName!);
        await UntilHeardAsync(restarted, AddressOf(stays));
        await UntilHeardAsync(stays, AddressOf(restarted));
    }

    /// <summary>Akka.Remote closes its own connection then, and forgets nothing; the other has begun to read from it.</summary>
    [Fact]
    public async Task On_this_transport_they_do_so_too_if_both_connections_stand_before_the_restart_is_noticed()
    {
        var (stays, restarted, held) = await BeginToConnectAsync(typeof(SocketTransport).AssemblyQualifiedName!);
        var manager = HeldTransport.HoldManager(stays);
        await manager.Begun.WaitAsync(Patience);
        using var here = Events<AssociatedEvent>(stays);
        using var there = Events<AssociatedEvent>(restarted);
        Someone(restarted, AddressOf(stays)).Tell("connect", ActorRefs.NoSender);
        Assert.False(await IsInboundAsync(there));
        held.Release();
        Assert.True(await IsInboundAsync(there));
        Assert.False(await IsInboundAsync(here));

        manager.Release();

        await UntilHeardAsync(restarted, AddressOf(stays));
        await UntilHeardAsync(stays, AddressOf(restarted));
    }

    /// <summary>The connection from the other is there first, and ends the attempt from here, but not what it has opened.</summary>
    private async Task<(ActorSystem Stays, ActorSystem Restarted)> ConnectToEachOtherAsync(string transport)
    {
        var (stays, restarted, held) = await BeginToConnectAsync(transport);
        using var givenUp = Events<DisassociatedEvent>(stays);
        await UntilHeardAsync(restarted, AddressOf(stays));
        await givenUp.ReceiveAsync(Patience);
        using var there = Events<AssociatedEvent>(restarted);
        held.Release();
        Assert.True(await IsInboundAsync(there));
        return (stays, restarted);
    }

    /// <summary>One is started again, and the other opens a connection to it that is held back.</summary>
    private async Task<(ActorSystem Stays, ActorSystem Restarted, HeldTransport.Held Held)> BeginToConnectAsync(string transport)
    {
        var stays = Start(FreePorts.One(), transport);
        var restarts = Start(FreePorts.One(), transport);
        var there = AddressOf(restarts);
        await UntilHeardAsync(stays, there);
        // Only a second message is sure to pass after Akka.Remote has noted who is there, and so knows a restart for one.
        await UntilHeardAsync(stays, there);
        // The connection breaks first, so this one learns nothing of the other's end.
        using var broken = Events<DisassociatedEvent>(stays);
        SocketTransport.ConnectAnew(stays, [there]);
        await broken.ReceiveAsync(Patience);
        await restarts.Terminate().WaitAsync(Patience);
        restarts = Start(there.Port!.Value, transport);

        var held = HeldTransport.HoldNext(stays);
        using var patience = new CancellationTokenSource(Patience);
        while (!held.Begun.IsCompleted)
        {
            // Not Identify: without a sender, that ends Akka.Remote where the address is gated.
            Someone(stays, there).Tell("connect", ActorRefs.NoSender);
            await Task.WhenAny(held.Begun, Task.Delay(20, patience.Token));
            patience.Token.ThrowIfCancellationRequested();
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
        ((AssociatedEvent)await associations.ReceiveAsync(Patience)).IsInbound;

    private static async Task UntilHeardAsync(ActorSystem from, Address to)
    {
        using var patience = new CancellationTokenSource(Patience);
        while (!await IsHeardAsync(from, to)) patience.Token.ThrowIfCancellationRequested();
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
            {{HeldTransport.Settings(transport)}}
            """));
        _systems.Add(system);
        return system;
    }
}
