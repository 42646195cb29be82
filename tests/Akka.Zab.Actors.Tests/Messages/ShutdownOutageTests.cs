using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Leadership;

namespace Akka.Zab.Actors.Tests.Messages;

/// <summary>What the shutdown of an actor system waits for when no server answers.</summary>
public sealed class ShutdownOutageTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_release_does_not_use_up_the_limit(bool endsWithSystem, bool isDisconnected)
    {
        await using var proxy = FaultyProxy.Start(Address);
        var servers = $"127.0.0.1:{proxy.Port}{Root}";
        var config = ConfigurationFactory.ParseString(
            $"akka.zab.client {{ transport = wire, servers = [\"127.0.0.1:{proxy.Port}\"], chroot = \"{Root}\" }}");
        var zab = await (endsWithSystem ? ZabClient.ConnectAsync(config, Sys) : ZabClient.ConnectAsync(servers));
        var (candidate, delay) = (new Probe(Sys), ShutdownDelay.Of(Sys));
        var election = Sys.ActorOf(
            ZabLeadership.Props(_ => new(zab), "/e", term => Worker.Of(_ => candidate.Ref.Tell(term))));
        await candidate.NextAsync<BecomeLeader>();
        // The termination would time out if it waited for this limit.
        delay.Limit = TimeSpan.FromHours(1);

        // The release is in flight before the shutdown, so the client counts it among its writes.
        var stalled = proxy.StallAt(static bytes => bytes.AsSpan().IndexOf("/e/"u8) >= 0 && bytes is [.., 0xff]);
        Sys.Stop(election);
        await stalled.WaitAsync(Timeout);
        if (isDisconnected)
        {
            proxy.Become(Fault.Drop);
            proxy.Become(Fault.Reset);
            await OneServer.UntilAsync(() => zab.State == ConnectionState.Disconnected);
        }
        await Sys.Terminate().WaitAsync(Timeout);

        // Terminate also returns when a phase of the shutdown times out.
        Assert.Null(await Record.ExceptionAsync(() => Sys.WhenTerminated.WaitAsync(Timeout)));
        zab.Abandon();
    }

    [Fact]
    public async Task The_exit_of_the_process_does_not_wait_for_a_disconnected_client_actor()
    {
        await using var proxy = FaultyProxy.Start(Address);
        var (hour, candidate, states) = (TimeSpan.FromHours(1), new Probe(Sys), new Probe(Sys));
        var options = new ZabClientOptions { AttemptTimeout = hour };
        var zab = ZabClientActor.Start(Sys, $"127.0.0.1:{proxy.Port}{Root}", options);
        ShutdownDelay.Of(Sys).Limit = hour;
        zab.Tell(new SubscribeToSession(states.Ref));
        zab.Tell(new JoinElection("/e", candidate.Ref));
        await candidate.NextAsync<BecomeLeader>();
        proxy.Become(Fault.Drop);
        proxy.Become(Fault.Reset);
        while (await states.NextAsync() is not ConnectionStateChanged { State: ConnectionState.Disconnected })
        {
        }

        await CoordinatedShutdown.Get(Sys).Run(CoordinatedShutdown.ClrExitReason.Instance).WaitAsync(Timeout);

        Assert.Null(await Record.ExceptionAsync(() => Sys.WhenTerminated.WaitAsync(Timeout)));
    }

    [Fact, Trait("Tier", "System")]
    public async Task Writes_and_closes_share_the_limit_and_sessions_are_closed_after_it()
    {
        var (delay, never, isClosing) = (ShutdownDelay.Of(Sys), new TaskCompletionSource().Task, false);
        _ = new Probe(Sys);
        delay.AddDrain(() => never, never);
        delay.AddClose(() =>
        {
            isClosing = true;
            return never;
        });

        await Sys.Terminate().WaitAsync(Timeout);

        Assert.True(isClosing);
        Assert.InRange(delay.Waited, delay.Limit * 0.9, delay.Limit * 1.9);
    }
}
