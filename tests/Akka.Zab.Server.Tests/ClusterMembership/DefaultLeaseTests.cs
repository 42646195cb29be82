using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Extensions;
using Akka.Zab.Hosting;
using Akka.Zab.Replica;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>The lease that <c>WithZabSeedNodes</c> gives to singletons and shards.</summary>
[Trait("Tier", "System")]
public sealed class DefaultLeaseTests : IAsyncLifetime
{
    private const string Check = "zab-lease";

    private readonly int _port = FreePorts.One();
    private InProcessServer _server = null!;
    private ZabClient _zab = null!;

    public async Task InitializeAsync()
    {
        _server = await InProcessServer.StartAsync(
            1, [_port], "akka.zab.system-name = orders\nakka.cluster.gossip-interval = 200ms");
        await _server.JoinedAsync();
        _zab = await ZabClient.ConnectAsync(_server.System, []);
    }

    public async Task DisposeAsync()
    {
        await _zab.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task Singletons_shards_and_daemon_processes_hold_a_lease()
    {
        await using var node = await StartAsync(akka => akka.WithShardedDaemonProcess<DefaultLeaseTests>(
            "import", 1, static (_, _, _) => static _ => Props.Create(() => new Echo())));

        await WorksAsync(node);

        const string OfDaemon = "orders-shard-sharded-daemon-process-import-0";
        await Poll.UntilAsync(async () => (await LeasesAsync()).Contains(OfDaemon), Hang.Limit);
        Assert.Superset(
            new HashSet<string> { "orders-shard-accounts-0", "orders-singleton-akka://orders/user/billing" },
            await LeasesAsync());
        Assert.Equal(HealthStatus.Healthy, (await node.CheckHealthAsync(Check)).Status);
        Assert.Equal(0, node.CountLines("cannot be used"));
    }

    [Fact]
    public async Task Singletons_and_shards_of_one_name_run_on_each_role()
    {
        await using var east = await StartAsync(role: "east");
        await using var west = await StartAsync(role: "west");

        await Task.WhenAll(WorksAsync(east), WorksAsync(west));

        Assert.Superset(
            new HashSet<string> { "orders-shard-accounts-0@east", "orders-singleton-akka://orders/user/billing@west" },
            await LeasesAsync());
    }

    [Fact]
    public async Task A_singleton_or_region_whose_own_settings_omit_the_lease_gets_it()
    {
        await using var node = await StartAsync();
        var system = node.System;
        var all = HashCodeMessageExtractor.Create(1, static message => message as string);
        var singleton = ClusterSingletonManagerSettings.Create(WithoutLease("singleton"));
        var shards = ClusterShardingSettings.Create(WithoutLease("sharding"), WithoutLease("singleton"))
            .WithStateStoreMode(StateStoreMode.DData);

        system.ActorOf(ClusterSingletonManager.Props(Props.Create(() => new Echo()), singleton), "own");
        var region = await ClusterSharding.Get(system).StartAsync("own", Props.Create(() => new Echo()), shards, all);

        await region.Ask("a", Hang.Limit);
        Assert.Contains("orders-shard-own-0", await LeasesAsync());
        await Poll.UntilAsync(
            async () => (await LeasesAsync()).Contains("orders-singleton-akka://orders/user/own"), Hang.Limit);

        Config WithoutLease(string tool) => ConfigurationFactory
            .ParseString("use-lease = \"\"").WithFallback(system.Settings.Config.GetConfig($"akka.cluster.{tool}"));
    }

    [Theory]
    [InlineData("", false, 40)]
    [InlineData("", true, 40)]
    [InlineData("akka.zab-lease.session-timeout = 15s", false, 15)]
    [InlineData("akka.cluster.split-brain-resolver.stable-after = 7s", false, 14)]
    public async Task The_leases_session_lasts_until_its_actors_could_move(string hocon, bool isEarly, int seconds)
    {
        await using var node = await StartAsync(
            akka => (isEarly ? akka.WithZabDowning() : akka).AddHocon(hocon, HoconAddMode.Prepend));
        await WorksAsync(node);

        var lease = await _zab.ExistsAsync("/leases/orders-shard-accounts-0");

        var tree = await TreeRequest.SendAsync(
            await _server.System.ActorSelection("/system/zab/replica").ResolveOne(Hang.Limit), Hang.Limit);
        Assert.True(tree.TryGetSession(lease!.Value.EphemeralOwner, out var session));
        Assert.Equal(seconds * 1000, session.TimeoutMs);
    }

    [Fact]
    public async Task The_line_of_the_manual_turns_the_lease_off()
    {
        var page = await File.ReadAllTextAsync(Path.Combine(Repository.Folder, "src/docs/operate/akka-cluster.md"));
        var line = Regex.Match(page, @"(?m)^akka\.cluster \{ singleton\.use-lease.*").Value;
        await _zab.CreateAsync("/leases", [], acl: Acl.ReadOnly);

        await using var node = await StartAsync(akka => akka.AddHocon(line, HoconAddMode.Prepend));

        await WorksAsync(node);
        Assert.Equal(HealthStatus.Healthy, (await node.CheckHealthAsync(Check)).Status);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_node_is_unhealthy_while_it_may_not_create_its_lease(bool isRefusedAtStart)
    {
        Acl[] closed = [Acl.Open[0] with { Permissions = Permissions.All & ~Permissions.Create }];
        await _zab.CreateAsync("/leases", [], acl: isRefusedAtStart ? closed : Acl.Open);
        await using var node = await StartAsync();
        if (!isRefusedAtStart)
        {
            await WorksAsync(node);
            await _zab.SetAclAsync("/leases", closed);
            await _zab.DeleteAsync($"/leases/{Uri.EscapeDataString("orders-singleton-akka://orders/user/billing")}");
        }

        await node.LogsAsync("cannot be used");

        var health = await node.CheckHealthAsync(Check);
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        Assert.Contains("CREATE permission on /leases", health.Description);
        await _zab.SetAclAsync("/leases", Acl.Open);
        await BecomesAsync(node, HealthStatus.Healthy);
        await WorksAsync(node);
    }

    [Fact]
    public async Task A_node_is_only_degraded_during_an_outage_of_the_servers()
    {
        await using var node = await StartAsync(
            static akka => akka.AddHocon("akka.zab-lease.session-timeout = 10s", HoconAddMode.Prepend)
                .WithZabSingleton<DefaultLeaseTests>("ledger", static _ => Props.Create(() => new Echo())),
            services: static services =>
            {
                services.AddZabClient();
                services.AddHealthChecks().AddZab();
            });
        string[] checks = [Check, "zab-singleton-ledger", "zab"];
        await WorksAsync(node);
        foreach (var check in checks) await BecomesAsync(node, HealthStatus.Healthy, check);
        await _zab.DisposeAsync();

        await _server.StopSystemAsync();

        await node.LogsAsync("cannot be used: No server");
        // The client's check is degraded anyway for as long as its session may live.
        await Poll.UntilAsync(async () => (await node.CheckHealthAsync("zab")).Data["state"] is "Expired", Hang.Limit);
        foreach (var check in checks) await BecomesAsync(node, HealthStatus.Degraded, check);
        await _server.StartSystemAsync();
        await BecomesAsync(node, HealthStatus.Healthy);
        await WorksAsync(node);
    }

    private static Task BecomesAsync(HostedApplication node, HealthStatus status, string check = Check) =>
        Poll.UntilAsync(async () => (await node.CheckHealthAsync(check)).Status == status, Hang.Limit);

    private static Task WorksAsync(HostedApplication node)
    {
        var actors = ActorRegistry.For(node.System);
        return Task.WhenAll(AnswersAsync(actors.Get<Echo>()), AnswersAsync(actors.Get<string>()));

        // A request is lost if its actor stops with the lease.
        static Task AnswersAsync(IActorRef actor) => Poll.UntilAsync(
            async () => await Record.ExceptionAsync(() => actor.Ask("a", TimeSpan.FromSeconds(1))) is null, Hang.Limit);
    }

    private async Task<HashSet<string>> LeasesAsync() =>
        [.. (await _zab.GetChildrenAsync("/leases")).Names.Select(Uri.UnescapeDataString)];

    private Task<HostedApplication> StartAsync(
        Action<AkkaConfigurationBuilder>? more = null, string? role = null, Action<IServiceCollection>? services = null)
    {
        return HostedApplication.StartAsync(Configure, services: services);

        void Configure(AkkaConfigurationBuilder akka)
        {
            akka.WithClustering(new ClusterOptions { Roles = role is null ? [] : [role] })
                .WithZabSeedNodes($"127.0.0.1:{_port}")
                .WithSingleton<Echo>("billing", Props.Create(() => new Echo()), new() { Role = role })
                .WithShardRegion<string>(
                    "accounts", _ => Props.Create(() => new Echo()),
                    HashCodeMessageExtractor.Create(1, message => message as string),
                    new ShardOptions { Role = role, StateStoreMode = StateStoreMode.DData });
            more?.Invoke(akka);
        }
    }

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}
