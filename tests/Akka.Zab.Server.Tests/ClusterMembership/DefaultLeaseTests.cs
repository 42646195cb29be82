using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Akka.Zab.Server.Tests.Port;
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
        await _server.ServingAsync();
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
    public async Task A_node_is_unhealthy_while_it_is_cut_off_from_the_servers()
    {
        await using var node = await StartAsync();
        await WorksAsync(node);
        await _zab.DisposeAsync();

        await _server.StopSystemAsync();

        await node.LogsAsync("cannot be used: No server");
        Assert.Equal(HealthStatus.Unhealthy, (await node.CheckHealthAsync(Check)).Status);
        await _server.StartSystemAsync();
        await BecomesAsync(node, HealthStatus.Healthy);
        await WorksAsync(node);
    }

    private static Task BecomesAsync(HostedApplication node, HealthStatus status) =>
        Poll.UntilAsync(async () => (await node.CheckHealthAsync(Check)).Status == status, Hang.Limit);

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

    private Task<HostedApplication> StartAsync(Action<AkkaConfigurationBuilder>? more = null, string? role = null) =>
        HostedApplication.StartAsync(akka =>
        {
            akka.WithClustering(new ClusterOptions { Roles = role is null ? [] : [role] })
                .WithZabSeedNodes($"127.0.0.1:{_port}")
                .WithSingleton<Echo>("billing", Props.Create(() => new Echo()), new() { Role = role })
                .WithShardRegion<string>(
                    "accounts", _ => Props.Create(() => new Echo()),
                    HashCodeMessageExtractor.Create(1, message => message as string),
                    new ShardOptions { Role = role, StateStoreMode = StateStoreMode.DData });
            more?.Invoke(akka);
        });

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}
