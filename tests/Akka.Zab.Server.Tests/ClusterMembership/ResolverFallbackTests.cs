using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.Singleton;
using Akka.Coordination;
using Akka.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Hosting;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>While one member takes no part in evictions, all nodes and servers run Akka's resolver.</summary>
[Trait("Tier", "System")]
public sealed class ResolverFallbackTests
{
    private const string Provider = "akka.cluster.downing-provider-class";

    private static readonly string OtherLease = $"other.lease-class = \"{typeof(ZabLease).AssemblyQualifiedName}\"";

    [Fact]
    public async Task Each_setting_after_the_call_brings_the_resolver_until_its_node_has_left()
    {
        await using var site = await EvictionSite.StartAsync();
        var node = await site.JoinAsync();
        string[] settings =
        [
            "akka.cluster.split-brain-resolver.active-strategy = keep-oldest",
            $"{Provider} = \"\"",
            "akka.cluster.sharding.use-lease = \"\"",
            $"akka.cluster.singleton.use-lease = other\n{OtherLease}",
            "akka.cluster.roles = [zab-app]",
            "akka.zab-lease.path = /other",
        ];

        foreach (var setting in settings)
        {
            var other = await site.JoinAsync(akka => akka.AddHocon(setting, HoconAddMode.Prepend));
            await ExpectResolversAsync(true, site, node);
            await other.Node.LeaveAsync().WaitAsync(Hang.Limit);
            await ExpectResolversAsync(false, site, node);
        }
    }

    [Fact]
    public async Task A_lease_that_code_chooses_brings_the_resolver()
    {
        await using var site = await EvictionSite.StartAsync();
        var node = await site.JoinAsync();

        var other = await site.JoinAsync(akka => akka.AddHocon(OtherLease, HoconAddMode.Prepend).WithActors(
            static (system, _) => system.ActorOf(ClusterSingletonManager.Props(
                Props.Empty,
                ClusterSingletonManagerSettings.Create(system)
                    .WithLeaseSettings(new LeaseUsageSettings("other", TimeSpan.FromSeconds(1)))))));

        await ExpectResolversAsync(true, site, node, other);
    }

    [Fact]
    public async Task Nodes_with_different_chroots_do_not_judge_each_other()
    {
        await using var site = await EvictionSite.StartAsync();
        await site.Zab.CreateAsync("/billing", []);
        var node = await site.JoinAsync();

        var other = await site.JoinAsync(
            static akka => akka.AddHocon("akka.zab.client.chroot = /billing", HoconAddMode.Prepend));

        await ExpectResolversAsync(true, site, node, other);
    }

    [Fact]
    public async Task A_refused_node_brings_the_resolver_and_warns_once_until_it_has_the_permissions_of_leases()
    {
        // The node must take part as soon as it has its znode, and not when the refusal has aged.
        await using var site = await EvictionSite.StartAsync(stableAfter: "3m");
        await site.Zab.CreateAsync("/leases", [], acl: Allow(Permissions.Read | Permissions.Admin));
        await site.Zab.SetAclAsync("/", Acl.ReadOnly);

        var node = await site.JoinAsync();

        await ExpectResolversAsync(true, site, node);
        await site.Zab.SetAclAsync("/leases", Allow(Permissions.Read | Permissions.Create | Permissions.Delete));
        await site.ExistsAsync(EvictionSite.PathOf(node));
        await ExpectResolversAsync(false, site, node);
        Assert.Equal(1, node.CountLines("READ, CREATE and DELETE permissions on /leases"));
    }

    [Fact]
    public async Task The_resolver_removes_a_crashed_node_whose_eviction_is_refused()
    {
        await using var site = await EvictionSite.StartAsync();
        await site.Zab.CreateAsync("/leases", [], acl: Allow(Permissions.Read | Permissions.Create));
        var (first, _, crashed) = (await site.JoinAsync(), await site.JoinAsync(), await site.JoinAsync());

        await site.CrashAsync(crashed);

        await first.HasNodesAsync(3);
        Assert.Null(await site.Zab.ExistsAsync(EvictionSite.PathOf(crashed, "evicted")));
    }

    [Fact]
    public async Task A_server_with_another_strategy_brings_the_resolver()
    {
        await using var site = await EvictionSite.StartAsync(
            ofServer: "akka.cluster.split-brain-resolver.active-strategy = keep-oldest");

        await ExpectResolversAsync(true, site, await site.JoinAsync());
    }

    [Fact]
    public async Task A_provider_that_is_appended_after_the_call_decides_with_its_own_margin()
    {
        await using var site = await EvictionSite.StartAsync();

        var node = await site.JoinAsync(static akka => akka.WithZabDowning()
            .AddHocon($"{Provider} = \"{typeof(OwnProvider).AssemblyQualifiedName}\"", HoconAddMode.Append));

        Assert.Equal(TimeSpan.FromSeconds(7), node.Node.DowningProvider.DownRemovalMargin);
        Assert.Equal(Props.Empty, node.Node.DowningProvider.DowningActorProps);
        await ExpectResolversAsync(true, site);
    }

    private static Acl[] Allow(Permissions permissions) => [Acl.Open[0] with { Permissions = permissions }];

    private static Task ExpectResolversAsync(bool areRunning, EvictionSite site, params HostedApplication[] nodes) =>
        Task.WhenAll(nodes.Select(static node => node.System).Append(site.Server.System)
            .Select(system => HostedApplication.UntilAsync(() => EvictionSite.RunsResolver(system) == areRunning)));

    private sealed class OwnProvider : IDowningProvider
    {
        public OwnProvider(ActorSystem system, Cluster.Cluster cluster) => _ = (system, cluster);

        public TimeSpan DownRemovalMargin => TimeSpan.FromSeconds(7);

        public Props DowningActorProps => Props.Empty;
    }
}
