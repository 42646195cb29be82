using System.Collections.Concurrent;
using System.Text;
using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Event;
using Akka.Hosting;
using Akka.Remote;
using Akka.Zab.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.TestKit.Tests.Clusters;

/// <summary>A test crashes one of three hosts.</summary>
[Trait("Tier", "System")]
public sealed class CrashTests : ActorTest
{
    [Theory, InlineData("one session"), InlineData("a session for leases"), InlineData("listed servers, early downing")]
    public async Task Singletons_with_a_backlog_and_shards_move_without_an_overlap(string setUp)
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var app = new Application(ensemble)
        {
            Backlog = 20,
            NamesServers = setUp == "listed servers, early downing",
            Configure = akka => _ = setUp switch
            {
                "one session" => akka,
                "a session for leases" => akka.AddHocon("akka.zab-lease.session-timeout = 30m", HoconAddMode.Prepend),
                _ => akka.WithZabDowning(),
            },
        };
        await app.StartThreeAsync();
        var zab = await ensemble.ConnectAsync();
        var sessions = ensemble.ClientsOf(app.SystemOf(0)).Select(static client => client.SessionId).ToList();

        await ensemble.CrashAsync(app[0]);

        Assert.True(app.SystemOf(0).WhenTerminated.IsCompleted);
        Assert.NotEmpty(sessions);
        foreach (var session in sessions)
            await Assert.ThrowsAsync<InvalidOperationException>(() => ensemble.ExpireSessionAsync(session));
        await ensemble.WaitForClusterAsync();
        string[] buffered = [Application.Leased, .. Application.Entities];
        var hosts = await Task.WhenAll(buffered.Select(name => app.Find(1, name).Ask<int>(name, Hang.Limit)));
        Assert.DoesNotContain(0, hosts.Append(await app.AskAsync(2, Application.Fenced)));
        Assert.Empty(app.Instances.Overlaps);
        var crashed = Cluster.Cluster.Get(app.SystemOf(0)).SelfUniqueAddress;
        var leases = await zab.GetChildrenAsync("/leases");
        Assert.Equal(
            [$"evicted@{crashed.Address.HostPort()}#{crashed.Uid}"],
            leases.Names.Where(static name => name.StartsWith("evicted@", StringComparison.Ordinal)));
    }

    /// <summary>No other rule applies, because the nodes miss no heartbeat, and wait long for a session.</summary>
    [Fact]
    public async Task The_host_is_evicted_for_its_expired_permit_and_its_closed_port()
    {
        var settings = $"""
            akka.cluster.failure-detector.implementation-class = "{typeof(TrustingDetector).AssemblyQualifiedName}"
            akka.zab-lease.session-timeout = 30m
            """;
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var app = new Application(ensemble)
        {
            Configure = akka => akka.AddHocon(settings, HoconAddMode.Prepend),
        };
        await app.StartThreeAsync();
        var zab = await ensemble.ConnectAsync();
        var crashed = Cluster.Cluster.Get(app.SystemOf(0)).SelfUniqueAddress;
        var record = $"/leases/evicted@{crashed.Address.HostPort()}#{crashed.Uid}";

        await ensemble.CrashAsync(app[0]);

        await Poll.UntilAsync(async () => await zab.ExistsAsync(record) is not null, Hang.Limit);
        Assert.Contains("Its permit had expired", Encoding.UTF8.GetString((await zab.GetDataAsync(record)).Data!));
        await ensemble.DisposeAsync();
    }

    [Fact]
    public async Task The_host_does_not_leave_and_runs_no_shutdown_task()
    {
        ConcurrentQueue<string> hooks = [];
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var app = new Application(ensemble)
        {
            AddServices = services => services.AddHostedService(_ => new Service(hooks)),
        };
        await app.StartThreeAsync();
        var shutdown = CoordinatedShutdown.Get(app.SystemOf(0));
        string[] phases = [CoordinatedShutdown.PhaseServiceStop, CoordinatedShutdown.PhaseActorSystemTerminate];
        foreach (var phase in phases) shutdown.AddTask(phase, "hook", () => Record(phase));
        var observer = CreateTestProbe(app.SystemOf(1));
        Cluster.Cluster.Get(app.SystemOf(1)).Subscribe(observer, typeof(ClusterEvent.MemberRemoved));
        await observer.ExpectMsgAsync<ClusterEvent.CurrentClusterState>(Hang.Limit);

        await ensemble.CrashAsync(app[0]);

        Assert.True(app[0].GetServices<IHostedService>().OfType<Service>().Single().ExecuteTask!.IsCompleted);
        var removed = await observer.ExpectMsgAsync<ClusterEvent.MemberRemoved>(Hang.Limit);
        Assert.Equal(MemberStatus.Down, removed.PreviousStatus);
        Assert.Empty(hooks);

        Task<Done> Record(string phase)
        {
            hooks.Enqueue(phase);
            return Task.FromResult(Done.Instance);
        }
    }

    [Fact]
    public async Task A_crash_right_after_the_start_is_resolved_and_a_new_host_joins()
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var app = new Application(ensemble);
        await app.StartAsync();
        await app.StartAsync();

        await ensemble.CrashAsync(app[0]);
        await ensemble.CrashAsync(app[0]);
        ensemble.Heal();
        await app.StartAsync();

        await ensemble.WaitForClusterAsync();
        Assert.Equal(2, Cluster.Cluster.Get(app.SystemOf(2)).State.Members.Count);
        Assert.DoesNotContain(0, await app.AskAllAsync(2));
    }

    [Fact]
    public async Task A_host_can_crash_during_an_outage_of_the_servers()
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var app = new Application(ensemble);
        await app.StartThreeAsync();
        await ensemble.StopAsync(1);

        await ensemble.CrashAsync(app[0]);

        await ensemble.RestartAsync(1);
        await ensemble.WaitForClusterAsync();
        Assert.DoesNotContain(0, await app.AskAllAsync(2));
        Assert.Empty(app.Instances.Overlaps);
    }

    [Fact]
    public async Task Production_settings_are_scaled_and_cannot_end_the_process()
    {
        const string Production = """
            akka.coordinated-shutdown.exit-clr = on
            akka.cluster {
              gossip-interval = 50ms
              split-brain-resolver.stable-after = 60s
              failure-detector.acceptable-heartbeat-pause = 1s
            }
            """;
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var app = new Application(ensemble)
        {
            Configure = static akka => akka.AddHocon(Production, HoconAddMode.Prepend),
        };

        await app.StartAsync();

        var akka = app.SystemOf(0).Settings.Config.GetConfig("akka");
        Assert.False(akka.GetBoolean("coordinated-shutdown.exit-clr"));
        Assert.Equal(50, akka.GetTimeSpan("cluster.gossip-interval").TotalMilliseconds);
        Assert.Equal(3, akka.GetTimeSpan("cluster.split-brain-resolver.stable-after").TotalSeconds);
        Assert.Equal(15, akka.GetTimeSpan("cluster.failure-detector.acceptable-heartbeat-pause").TotalSeconds);
    }

    private sealed class TrustingDetector(Config config, EventStream events) : PhiAccrualFailureDetector(config, events)
    {
        public override bool IsAvailable => true;
    }

    private sealed class Service(ConcurrentQueue<string> hooks) : BackgroundService
    {
        public override Task StopAsync(CancellationToken cancellationToken)
        {
            hooks.Enqueue(nameof(StopAsync));
            return base.StopAsync(cancellationToken);
        }

        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            Task.Delay(Timeout.Infinite, stoppingToken);
    }
}
