using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Tools.Singleton;
using Akka.Coordination;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Zab.Actors.Tests.Messages;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Actors.Tests.Clusters;

/// <summary>Akka's singleton with a <see cref="ZabLease"/>, on the only node of a cluster.</summary>
[Trait("Tier", "System")]
public sealed class LeasedSingletonTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    private readonly TaskCompletionSource _busy = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _workDone = new();
    private int _handled;

    private Probe Started => field ??= new Probe(Sys);

    [Fact]
    public async Task A_singleton_whose_lease_is_gone_drops_its_backlog_and_is_replaced()
    {
        using var host = await StartAsync();
        var (singleton, token) = await Started.NextAsync<(IActorRef, long)>();
        await GiveBacklogAsync(singleton);

        await Other.DeleteAsync($"/leases/{(await Other.GetChildrenAsync("/leases")).Names.Single()}");
        // The manager has heard of the loss when the termination message is behind the backlog.
        await OneServer.UntilAsync(() => ((ActorRefWithCell)singleton).Underlying.NumberOfMessages > 100);
        _workDone.SetResult();

        Assert.True((await Started.NextAsync<(IActorRef, long)>()).Item2 > token);
        Assert.Equal(0, _handled);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_singleton_keeps_its_lease_until_it_has_handled_its_backlog()
    {
        using var host = await StartAsync();
        var (singleton, _) = await Started.NextAsync<(IActorRef, long)>();
        await GiveBacklogAsync(singleton);
        var cluster = Cluster.Cluster.Get(host.Services.GetRequiredService<ActorSystem>());

        cluster.Leave(cluster.SelfAddress);

        await OneServer.UntilAsync(() => ((ActorRefWithCell)singleton).Underlying.NumberOfMessages > 100);
        // A release needs fewer round trips.
        for (var i = 0; i < 50; i++) Assert.Equal(1, (await Other.ExistsAsync("/leases"))?.ChildCount);
        _workDone.SetResult();
        await UntilChildrenAsync("/leases", 0);
        Assert.Equal(100, _handled);
        await host.StopAsync();
    }

    [Fact]
    public async Task The_lease_is_released_when_the_singleton_has_stopped()
    {
        var settings = new LeaseSettings(
            "app-singleton-billing", "node", new TimeoutSettings(Timeout / 4, Timeout, Timeout),
            $"connect-string = \"{Servers}\"");
        var (lease, manager) = (new ZabLease(settings, (ExtendedActorSystem)Sys), Sys.ActorOf(Worker.Of()));
        Assert.True(await await manager.Ask<Task<bool>>(Answer(_ => lease.Acquire())));
        var singleton = await manager.Ask<IActorRef>(Answer(static context => context.ActorOf(Worker.Of(), "billing")));

        await manager.Ask(Answer(_ => lease.Release()));

        Assert.True(lease.CheckLease());
        Sys.Stop(singleton);
        await UntilChildrenAsync("/leases", 0);

        static Action<IActorContext> Answer(Func<IActorContext, object> answer) =>
            context => context.Sender.Tell(answer(context));
    }

    private async Task<IHost> StartAsync()
    {
        var (builder, started) = (OneServer.Builder(), Started.Ref);
        var singleton = Worker.Of(context => started.Tell((context.Self, ZabLease.FencingTokenOf(context))));
        builder.Services.AddAkka("orders", akka => akka
            .AddHocon(FixtureSettings.ClusterNode, HoconAddMode.Prepend)
            .AddHocon($"akka.coordinated-shutdown.phases.cluster-exiting.timeout = {Timeout.TotalSeconds}s",
                HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", 0).WithClustering().WithZabClient(Servers, TimeSpan.FromMinutes(10))
            .WithActors((system, _) => system.ActorOf(ClusterSingletonManager.Props(
                singleton,
                ClusterSingletonManagerSettings.Create(system)
                    .WithHandOverRetryInterval(TimeSpan.FromMilliseconds(50))
                    .WithLeaseSettings(new LeaseUsageSettings(new ZabLeaseOption().ConfigPath, Timeout))))));
        var host = builder.Build();
        await host.StartAsync();
        var cluster = Cluster.Cluster.Get(host.Services.GetRequiredService<ActorSystem>());
        cluster.Join(cluster.SelfAddress);
        return host;
    }

    private async Task GiveBacklogAsync(IActorRef singleton)
    {
        Worker.Run(singleton, _ =>
        {
            _busy.SetResult();
            _workDone.Task.Wait(Timeout);
        });
        await _busy.Task.WaitAsync(Timeout);
        for (var i = 0; i < 100; i++) Worker.Run(singleton, _ => _handled++);
    }
}
