using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Client.Subtrees;
using Akka.Zab.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary><c>WithZabDowning</c> and the fencing tokens of leased actors, with real nodes.</summary>
[Trait("Tier", "System")]
public sealed class ZabDowningTests : IAsyncLifetime
{
    // Without WithZabDowning, a node would be evicted after this time, and its actors would move after twice as long.
    private const string Times = "akka.cluster.split-brain-resolver.stable-after = 20s";

    private const string Crashed = "Its permit had expired, and it accepted no connection.";

    private static readonly IMessageExtractor OneShard = HashCodeMessageExtractor.Create(1, static _ => "a");

    private readonly int _port = FreePorts.One();
    private InProcessServer _server = null!;
    private ZabClient _zab = null!;

    private string Seeds => $"127.0.0.1:{_port}";

    public async Task InitializeAsync()
    {
        _server = await InProcessServer.StartAsync(
            1, [_port], $"akka.zab.system-name = orders\nakka.cluster.gossip-interval = 200ms\n{Times}");
        await _server.JoinedAsync();
        _zab = await ZabClient.ConnectAsync(_server.System, []);
    }

    public async Task DisposeAsync()
    {
        await _zab.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task Actors_move_with_higher_tokens_when_an_unreachable_node_loses_its_session()
    {
        await using var first = await StartAsync(AddActors);
        var before = await TokensAsync(first);
        Assert.Equal(before.Entity, (await _zab.ExistsAsync("/leases/orders-shard-accounts-0"))?.CreatedZxid);
        await using var second = await StartAsync(AddActors);
        await using var third = await StartAsync(AddActors);
        await Task.WhenAll(second.HasNodesAsync(4), third.HasNodesAsync(4));

        ScriptedDetector.Miss(second, first);
        ScriptedDetector.Miss(third, first);
        await HostedApplication.UntilAsync(() => second.Node.State.Unreachable.Count == 1);
        Assert.Equal(before, await TokensAsync(second));
        Assert.Equal(MemberStatus.Up, second.Node.State.Unreachable.Single().Status);
        var recordPath = EvictionSite.PathOf(first, "evicted");
        await first.System.Terminate();

        var after = await TokensAsync(third);
        var record = EvictionRecord.Parse((await _zab.GetDataAsync(recordPath)).Data);
        // Its port closes with its sessions, so either rule may apply first.
        Assert.Contains(record?.Reason, (string[])["It was unreachable when its session ended.", Crashed]);
        Assert.True(after.Singleton > before.Singleton && after.Entity > before.Entity, $"{before}, then {after}");
        await second.HasNodesAsync(3);
        Assert.Equal(HealthStatus.Healthy, (await second.CheckHealthAsync("zab-lease")).Status);
    }

    [Fact]
    public async Task Without_seed_nodes_the_call_itself_gives_the_leases()
    {
        await using var node = await HostedApplication.StartAsync(akka => AddActors(akka
            .WithClustering().WithZabClient($"{_server.Address}").WithZabDowning()
            .WithShardedDaemonProcess<ZabDowningTests>("import", 1, static (_, _, _) => static _ => Fenced.Props)));
        node.Node.Join(node.Node.SelfAddress);

        await TokensAsync(node);

        await Poll.UntilAsync(
            async () => await _zab.ExistsAsync("/leases/orders-shard-sharded-daemon-process-import-0") is not null,
            Hang.Limit);
        var manager = await node.System.ActorSelection("/user/billing").ResolveOne(Hang.Limit);
        await HostedApplication.UntilAsync(() => EvictionSite.MarginOf(manager) == TimeSpan.FromMilliseconds(50));
        Assert.Equal(HealthStatus.Healthy, (await node.CheckHealthAsync("zab-lease")).Status);
        Assert.False(EvictionSite.RunsResolver(node.System));
    }

    [Fact]
    public async Task The_applications_own_margin_and_roles_stay()
    {
        await using var node = await HostedApplication.StartAsync(akka => akka
            .AddHocon("akka.cluster.down-removal-margin = 7s", HoconAddMode.Prepend)
            .WithClustering(new ClusterOptions { Roles = ["web"] }).WithZabDowning().WithZabSeedNodes(Seeds));

        Assert.Equal(TimeSpan.FromSeconds(7), node.Node.DowningProvider.DownRemovalMargin);
        Assert.Equal(["web", "zab-app", "zab-downing", "zab-evicting"], node.Node.SelfRoles.Order());
    }

    [Fact]
    public async Task The_folder_of_the_leases_is_no_container()
    {
        await using var node = await StartAsync();
        await HasZnodeAsync();

        using var export = await SubtreeExport.ReadAsync(_zab, "/leases");

        Assert.Equal(ZnodeType.Persistent, export.Znodes.First().Type);
    }

    [Fact]
    public async Task A_setting_that_removes_the_role_fails_the_start()
    {
        var error = await Assert.ThrowsAsync<ConfigurationException>(
            () => StartAsync(static akka => akka.AddHocon("akka.cluster.roles = [zab-app]", HoconAddMode.Prepend)));

        Assert.Contains("Call WithZabDowning after WithClustering", error.Message);
    }

    [Theory, InlineData("singleton"), InlineData("sharding")]
    public async Task A_setting_that_removes_a_lease_keeps_the_resolver_and_its_margin(string tool)
    {
        await using var node = await StartAsync(
            akka => AddActors(akka.AddHocon($"akka.cluster.{tool}.use-lease = \"\"", HoconAddMode.Prepend)));

        await HostedApplication.UntilAsync(() => EvictionSite.RunsResolver(node.System));
        var manager = await node.System.ActorSelection("/user/billing").ResolveOne(Hang.Limit);
        Assert.Equal(TimeSpan.FromSeconds(20), EvictionSite.MarginOf(manager));
    }

    [Fact]
    public async Task Lease_majority_keeps_the_resolver_and_its_margin()
    {
        var resolver = new LeaseMajorityOption { LeaseImplementation = new ZabLeaseOption() };

        await using var node = await HostedApplication.StartAsync(akka => akka
            .WithClustering(new() { SplitBrainResolver = resolver }).WithZabSeedNodes(Seeds).WithZabDowning());

        await HostedApplication.UntilAsync(() => EvictionSite.RunsResolver(node.System));
        Assert.Equal(TimeSpan.FromSeconds(20), node.Node.DowningProvider.DownRemovalMargin);
    }

    private static void AddActors(AkkaConfigurationBuilder akka) => akka
        .WithSingleton<Fenced>("billing", Fenced.Props)
        .WithShardRegion<string>(
            "accounts", static _ => Fenced.Props, OneShard, new ShardOptions { StateStoreMode = StateStoreMode.DData });

    private static async Task<(long Singleton, long Entity)> TokensAsync(HostedApplication node)
    {
        var actors = ActorRegistry.For(node.System);
        return (await AskAsync(actors.Get<Fenced>()), await AskAsync(actors.Get<string>()));

        // A request to a node that has ended is lost.
        static async Task<long> AskAsync(IActorRef actor)
        {
            long token = 0;
            await Poll.UntilAsync(
                async () => await Record.ExceptionAsync(
                    async () => token = await actor.Ask<long>("token?", TimeSpan.FromSeconds(1))) is null,
                Hang.Limit);
            return token;
        }
    }

    private Task HasZnodeAsync() =>
        Poll.UntilAsync(async () => (await _zab.ExistsAsync("/leases"))?.ChildCount > 0, Hang.Limit);

    private Task<HostedApplication> StartAsync(Action<AkkaConfigurationBuilder>? more = null) =>
        HostedApplication.StartAsync(akka =>
        {
            akka.AddHocon($"{Times}\n{ScriptedDetector.Hocon}", HoconAddMode.Prepend)
                .WithZabSeedNodes(Seeds).WithZabDowning();
            more?.Invoke(akka);
        });

    /// <summary>Answers with its token, through a child, which must find the same one.</summary>
    private sealed class Fenced(bool isChild) : UntypedActor
    {
        public static Props Props { get; } = Props.Create(() => new Fenced(false));

        protected override void OnReceive(object message)
        {
            if (isChild) Sender.Tell(ZabLease.FencingTokenOf(Context));
            else Context.ActorOf(Props.Create(() => new Fenced(true))).Forward(message);
        }
    }
}
