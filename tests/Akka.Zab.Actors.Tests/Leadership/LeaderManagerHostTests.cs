using Akka.Actor;
using Akka.Hosting;
using Akka.Zab.Actors.Tests.Messages;
using Akka.Zab.Client;
using Akka.Zab.Client.Leadership;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Zab.Actors.Tests.Leadership;

/// <summary><see cref="ZabLeadership.Props"/> in hosts that fail or stop. No session expires in these tests.</summary>
[Trait("Tier", "System")]
public sealed class LeaderManagerHostTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    private const string LongSessions = "akka.zab.session-timeout.min = 10m";

    [Fact]
    public async Task A_term_outlasts_the_kill_of_the_ensembles_leader_and_then_passes_on()
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync(3, LongSessions);
        await using var sessions = new ZabSessions(ensemble.ConnectionString);
        var told = new Probe(Sys);
        var props = ZabLeadership.Props(sessions, "/e", term =>
            Worker.Of(_ => told.Ref.Tell(term), told.Ref, stopped: () => told.Ref.Tell("stopped")));
        var first = Sys.ActorOf(props);
        var term = await told.NextAsync<BecomeLeader>();
        Sys.ActorOf(props);

        await ensemble.KillLeaderAsync();
        await sessions.Current!.SyncAsync();

        await told.AskAsync<(object, IActorRef)>(first, "order");
        Assert.Equal("stopped", await told.AskAsync<string>(first, PoisonPill.Instance));
        Assert.True((await told.NextAsync<BecomeLeader>()).FencingToken > term.FencingToken);
    }

    [Theory]
    [InlineData(false, "on")]
    [InlineData(false, "off")]
    [InlineData(true, "on")]
    [InlineData(true, "off")]
    public async Task A_client_of_the_terminating_system_releases_after_the_child(bool isEmbedded, string isCoordinated)
    {
        var settings = $"akka.coordinated-shutdown.run-by-actor-system-terminate = {isCoordinated}\n{LongSessions}\n";
        await using var ensemble = await InMemoryEnsemble.StartAsync(
            isEmbedded ? 3 : 1, settings + (isEmbedded ? "" : OneServer.Remoting));
        var leader = await ensemble.WaitForLeaderAsync();
        var member = (ExtendedActorSystem)ensemble.SystemOf(leader);
        var system = isEmbedded ? member : ActorSystem.Create(
            "app", $"{settings}{OneServer.Remoting}\nakka.zab.client.servers = [\"{member.Provider.DefaultAddress}\"]");
        await using var observer = await ZabClient.ConnectAsync(
            ensemble.ConnectionStringOf(isEmbedded ? (leader % 3) + 1 : 1));
        var (told, mayStop) = (new Probe(Sys), new TaskCompletionSource());
        system.ActorOf(ZabLeadership.Props(
            new ZabSessions(token => ZabClient.ConnectAsync(system, token)), "/e",
            term => Worker.Of(_ => told.Ref.Tell(term), stopped: DelayStop)));
        var lockNode = (await told.NextAsync<BecomeLeader>()).LockNode;

        var terminated = system.Terminate();
        await told.NextAsync<string>();
        for (var i = 0; i < 20; i++) await observer.SyncAsync();
        var whileStopping = await observer.ExistsAsync(lockNode);
        mayStop.SetResult();
        await terminated.WaitAsync(Timeout);

        Assert.NotNull(whileStopping);
        await OneServer.UntilAsync(async () => await observer.ExistsAsync(lockNode) is null);

        void DelayStop()
        {
            told.Ref.Tell("stopping");
            mayStop.Task.Wait(Timeout);
        }
    }

    [Fact]
    public async Task The_exit_of_the_process_stops_the_child_and_then_releases()
    {
        using var process = Command.For(typeof(ExitingLeader).Assembly, "exit", Servers).Start();

        Assert.Equal("held", await process.StandardOutput.ReadToEndAsync().WaitAsync(Timeout));
        await UntilChildrenAsync("/e", 0);
    }

    [Fact]
    public async Task Akka_Hosting_injects_the_childs_dependencies_and_releases_after_it()
    {
        var (builder, connectionString, told) = (OneServer.Builder(), Servers, new Probe(Sys));
        builder.Services.AddSingleton(new Dependencies(told.Ref, Other));

        builder.Services.AddZabClient(connectionString);
        builder.Services.AddAkka("orders", akka => akka.WithActors((system, registry, resolver) =>
            registry.Register<Scheduler>(system.ActorOf(ZabLeadership.Props(
                resolver.GetService<IZabClientProvider>().GetAsync, "/leaders/scheduler",
                term => resolver.Props<Scheduler>(term), id: Environment.MachineName)))));

        using var host = builder.Build();
        await host.StartAsync();
        var term = await told.NextAsync<BecomeLeader>();
        var manager = host.Services.GetRequiredService<IRequiredActor<Scheduler>>().ActorRef;
        Assert.Equal(term.FencingToken, await manager.Ask<long>("token", Timeout));
        await host.StopAsync();
        Assert.True(await told.NextAsync<bool>());
        await UntilChildrenAsync("/leaders/scheduler", 0);
    }

    private sealed record Dependencies(IActorRef Told, ZabClient Observer);

    private sealed class Scheduler(BecomeLeader term, Dependencies test) : UntypedActor
    {
        protected override void PreStart() => test.Told.Tell(term);

        protected override void OnReceive(object message) => Sender.Tell(term.FencingToken);

        protected override void PostStop() => test.Told.Tell(test.Observer.ExistsAsync(term.LockNode).Result != null);
    }
}
