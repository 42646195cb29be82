using System.Text;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Coordination;
using Akka.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>
/// Permits, with real nodes. The test's own session plays a crashed node, and outlasts the test. So does
/// <c>stable-after</c>, which is also Akka's removal margin.
/// </summary>
[Trait("Tier", "System")]
public sealed class PermitTests
{
    private const string Lease = "orders-shard-accounts-0", LeasePath = $"/leases/{Lease}";

    [Fact]
    public async Task A_hold_is_freed_only_with_a_marker_and_a_record_and_without_a_permit()
    {
        await using var site = await EvictionSite.StartAsync(stableAfter: "1h");
        var node = await site.JoinAsync();
        var holder = new UniqueAddress(new Address("akka.tcp", "orders", "elsewhere", 1), 1);
        await site.ExistsAsync(EvictionSite.PathOf(node, "permit"));
        await HoldAsync(site, holder);
        await site.Zab.CreateAsync("/leases/of-the-application", [], CreateMode.Ephemeral);
        await site.Zab.CreateAsync(PathOf("permit", holder), [], CreateMode.Ephemeral);
        await site.Zab.CreateAsync(PathOf("evicted", holder), []);

        var acquiring = LeaseOf(node, Lease).Acquire();
        await node.LogsAsync("keeps waiting");
        Assert.False(acquiring.IsCompleted);
        await site.Zab.DeleteAsync(PathOf("permit", holder));

        Assert.True(await acquiring.WaitAsync(Hang.Limit));
        Assert.False(await LeaseOf(node, "of-the-application").Acquire());
    }

    [Fact]
    public async Task An_evicted_node_of_the_last_release_keeps_its_lease()
    {
        await using var site = await EvictionSite.StartAsync(stableAfter: "1h");
        var node = await site.JoinAsync();
        await site.ExistsAsync(EvictionSite.PathOf(node, "permit"));
        await site.Zab.CreateAsync(LeasePath, [], CreateMode.Ephemeral);
        await site.Zab.CreateAsync(PathOf("evicted", new(node.Node.SelfAddress, 1)), []);

        var acquiring = LeaseOf(node, Lease).Acquire();
        await node.LogsAsync("keeps waiting");

        Assert.False(acquiring.IsCompleted);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_node_evicts_the_earlier_process_of_its_host_and_takes_its_holds(bool isAtItsAddress)
    {
        await using var site = await EvictionSite.StartAsync(stableAfter: "1h");
        var node = await site.JoinAsync();
        var address = isAtItsAddress ? node.Node.SelfAddress : node.Node.SelfAddress.WithPort(FreePorts.One());
        await site.ExistsAsync(EvictionSite.PathOf(node, "permit"));
        await HoldAsync(site, new(address, 1));
        await using var term = await new Client.Recipes.ZabElection(
            site.Zab, "/singletons/orders/billing", $"{address}/user/zab-singleton-billing").LeadAsync();

        var billing = ZabSingleton.Start(node.System, "billing", static _ => Echo.Props);

        await AnswersAsync(billing);
        Assert.True(await LeaseOf(node, Lease).Acquire().WaitAsync(Hang.Limit));
        Assert.NotNull(await site.Zab.ExistsAsync(PathOf("evicted", new(address, 1))));
    }

    [Fact]
    public async Task Entities_wait_while_the_permit_is_refused_and_the_node_says_so()
    {
        await using var site = await EvictionSite.StartAsync(stableAfter: "1h");
        var node = await site.JoinAsync(
            static akka => AddActors(akka.AddHocon("akka.loglevel = INFO", HoconAddMode.Prepend)));
        var region = ActorRegistry.For(node.System).Get<string>();
        var entity = await AnswersAsync(region);
        await site.ExistsAsync(MarkerOf((await site.Zab.ExistsAsync(LeasePath))!.Value.EphemeralOwner));
        Acl[] closed = [Acl.Open[0] with { Permissions = Permissions.All & ~Permissions.Create }];
        await site.Zab.SetAclAsync("/leases", closed);

        await site.Zab.DeleteAsync(EvictionSite.PathOf(node, "permit"));
        await node.LogsAsync("The servers refuse a request in /leases");
        await HostedApplication.UntilAsync(() => !NodePermit.Of(node.System).IsValid);
        var asking = region.Ask<IActorRef>("a", Hang.Limit);
        await node.LogsAsync("permit has expired");

        var health = await node.CheckHealthAsync("zab-lease");
        Assert.False(asking.IsCompleted);
        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Contains("wait for its permit", health.Description);
        await site.Zab.SetAclAsync("/leases", Acl.Open);
        Assert.Equal(entity, await asking);
        await node.LogsAsync("has its permit again");
    }

    [Fact]
    public async Task Akkas_margin_applies_on_every_node_while_one_member_has_no_leases()
    {
        await using var site = await EvictionSite.StartAsync(stableAfter: "1h");
        var node = await site.JoinAsync(AddActors);
        await AnswersAsync(ActorRegistry.For(node.System).Get<string>());
        await HasMarginsAsync(node, TimeSpan.FromMilliseconds(50));

        await site.JoinAsync(
            static akka => akka.AddHocon("akka.cluster.sharding.use-lease = \"\"", HoconAddMode.Prepend));

        await HasMarginsAsync(node, TimeSpan.FromHours(1));
    }

    [Theory]
    [InlineData("", 250, 250)]
    [InlineData("leader-actions-interval = 1s, singleton-proxy.singleton-identification-interval = 3s", 1000, 3000)]
    [InlineData("split-brain-resolver.active-strategy = keep-oldest", 1000, 1000)]
    public async Task The_short_timers_are_only_defaults_of_a_node_that_takes_part(string own, int leader, int proxy)
    {
        await using var node = await HostedApplication.StartAsync(akka => akka
            .WithZabSeedNodes($"127.0.0.1:{FreePorts.One()}")
            .AddHocon($"akka.cluster {{ {own} }}", HoconAddMode.Append)
            .WithClustering());

        Assert.Equal(leader, node.Node.Settings.LeaderActionsInterval.TotalMilliseconds);
        const string Identification = "akka.cluster.singleton-proxy.singleton-identification-interval";
        Assert.Equal(proxy, node.System.Settings.Config.GetTimeSpan(Identification).TotalMilliseconds);
    }

    private static void AddActors(AkkaConfigurationBuilder akka) => akka.WithShardRegion<string>(
        "accounts", static _ => Echo.Props, HashCodeMessageExtractor.Create(1, static message => message as string),
        new ShardOptions { StateStoreMode = StateStoreMode.DData });

    private static string NameOf(UniqueAddress node) => $"{node.Address.HostPort()}#{node.Uid}";

    private static string PathOf(string kind, UniqueAddress node) => $"/leases/{kind}@{NameOf(node)}";

    private static string MarkerOf(long session) => $"/leases/fenced@{session:x}";

    private static Lease LeaseOf(HostedApplication node, string name) =>
        LeaseProvider.Get(node.System).GetLease(name, DefaultLease.Section, "me");

    private static async Task HoldAsync(EvictionSite site, UniqueAddress holder)
    {
        await site.Zab.CreateAsync(LeasePath, [], CreateMode.Ephemeral);
        await site.Zab.CreateAsync(
            MarkerOf(site.Zab.SessionId), Encoding.UTF8.GetBytes(NameOf(holder)),
            CreateMode.Ephemeral);
    }

    // A proxy may send a request to the crashed leader.
    private static async Task<IActorRef> AnswersAsync(IActorRef actor)
    {
        IActorRef instance = ActorRefs.Nobody;
        await Poll.UntilAsync(
            async () => await Record.ExceptionAsync(
                async () => instance = await actor.Ask<IActorRef>("a", TimeSpan.FromSeconds(1))) is null,
            Hang.Limit);
        return instance;
    }

    private static Task HasMarginsAsync(HostedApplication node, TimeSpan margin) => HostedApplication.UntilAsync(() =>
        EvictionSite.MarginOf(node.SystemActor("sharding", "accountsCoordinator")) == margin
        && EvictionSite.MarginOf(node.SystemActor("sharding", "accountsCoordinator", "singleton", "coordinator"))
        == margin);

    private sealed class Echo : UntypedActor
    {
        public static Props Props { get; } = Props.Create(static () => new Echo());

        protected override void OnReceive(object message) => Sender.Tell(Self);
    }
}
