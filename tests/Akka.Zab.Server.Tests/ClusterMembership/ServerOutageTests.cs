using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Akka.Zab.Server.Host.ClusterMembership;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>The application's cluster removes a server that cannot notice it.</summary>
[Trait("Tier", "System")]
public sealed class ServerOutageTests
{
    private const string Name = "akka.zab.system-name = orders";

    internal const string Fast = """
        akka.cluster {
          seed-node-timeout = 1s
          failure-detector { heartbeat-interval = 300ms, acceptable-heartbeat-pause = 3s }
          split-brain-resolver.stable-after = 4s
        }
        """;

    [Fact]
    public Task The_application_outlasts_its_servers_and_gets_them_back() =>
        Task.WhenAll(FreezeAsync(), FreezeUnderPlainHoconAsync(), LoseDataUnderLeaseMajorityAsync());

    [Fact]
    public async Task A_node_in_a_second_cluster_downs_itself_whatever_the_ACLs()
    {
        var port = FreePorts.One();
        await using var server = await InProcessServer.StartAsync(1, [port], $"{Name}\nakka.zab.acl.deny-open = on");
        await using var first = await JoinAsync(port);
        await first.HasNodesAsync(2);

        await using var second = await HostedApplication.StartAsync(akka => akka
            .WithZabSeedNodes($"127.0.0.1:{port}").AddHocon("akka.cluster.seed-nodes = []", HoconAddMode.Prepend));
        second.Node.Join(second.Node.SelfAddress);

        await second.LogsAsync("it is in a second cluster");
        await second.System.WhenTerminated.WaitAsync(Hang.Limit);
        Assert.Equal(Cluster.MemberStatus.Up, first.Node.SelfMember.Status);
    }

    [Fact]
    public async Task An_accused_server_goes_before_a_plain_node_is_downed_with_it()
    {
        await using var server = await InProcessServer.StartAsync(1, FreePorts.Of(1), Name);
        await using var strict = await JoinAsync("3s");
        await using var lenient = await JoinAsync("1h");
        await strict.HasNodesAsync(3);

        // The server still gossips with the lenient node, so it is indirectly connected.
        server.System.SystemGuardian.GetChild(["cluster", "heartbeatReceiver"]).Tell(PoisonPill.Instance);

        await WhenRemovedAsync(server);
        await lenient.HasNodesAsync(2);
        Assert.Equal(Cluster.MemberStatus.Up, strict.Node.SelfMember.Status);

        Task<HostedApplication> JoinAsync(string pause) => HostedApplication.StartAsync(akka => akka
            .WithClustering(new ClusterOptions { Roles = ["zab-app"], SeedNodes = [$"{server.Address}"] })
            .AddHocon($"akka.cluster.failure-detector.acceptable-heartbeat-pause = {pause}", HoconAddMode.Prepend));
    }

    private static async Task FreezeAsync()
    {
        var port = FreePorts.Of(1)[0];
        await using var server = await InProcessServer.StartAsync(1, [port], Name);
        await using var first = await JoinAsync(port);
        await first.HasNodesAsync(2);
        await using var zab = await ZabClient.ConnectAsync(first.System);

        var cluster = await FreezeClusterActorsAsync(server, first);
        await using var second = await JoinAsync(port);
        await second.HasNodesAsync(2);
        await first.HasNodesAsync(2);
        Assert.NotNull(await zab.ExistsAsync("/").WaitAsync(Hang.Limit));

        cluster.Resume();
        await WhenRemovedAsync(server);
    }

    private static async Task FreezeUnderPlainHoconAsync()
    {
        var (port, known) = (FreePorts.Of(1)[0], new KnownNodes());
        await using var server = await InProcessServer.StartAsync(1, [port], Name, known);
        await using var application = await HostedApplication.StartAsync(akka => akka
            .WithClustering(new ClusterOptions { Roles = ["zab-app"], SeedNodes = [$"{server.Address}"] })
            .AddHocon($"{Fast}\nakka.cluster.split-brain-resolver.keep-majority.role = zab-app", HoconAddMode.Prepend));
        await application.HasNodesAsync(2);

        (await FreezeClusterActorsAsync(server, application)).Resume();
        await WhenRemovedAsync(server);
        await server.DisposeAsync();

        await using var restarted = await InProcessServer.StartAsync(1, [port], Name, known);
        await application.HasNodesAsync(2);
    }

    private static async Task LoseDataUnderLeaseMajorityAsync()
    {
        var (port, known) = (FreePorts.Of(1)[0], new KnownNodes());
        await using var server = await InProcessServer.StartAsync(
            1, [port], $"{Name}\nakka.coordinated-shutdown.run-by-actor-system-terminate = off");
        var resolver = new LeaseMajorityOption { LeaseImplementation = new ZabLeaseOption() };
        await using var application = await HostedApplication.StartAsync(akka => akka
            .WithClustering(new ClusterOptions { SplitBrainResolver = resolver })
            .AddHocon(Fast, HoconAddMode.Prepend)
            .WithZabSeedNodes($"127.0.0.1:{port}"));
        await application.HasNodesAsync(2);

        await server.DisposeAsync();
        await application.HasNodesAsync(1);
        await using (var empty = await InProcessServer.StartAsync(1, [port], Name, known))
        {
            // The server starts its own cluster, unless the application reaches it first.
            var node = Cluster.Cluster.Get(empty.System);
            await HostedApplication.UntilAsync(() => node.IsTerminated || node.State.Members.Count == 2);
        }

        await using var restarted = await InProcessServer.StartAsync(1, [port], Name, known);
        await application.HasNodesAsync(2);
    }

    /// <summary>Suspends the server's cluster actors, and waits until the application has removed it.</summary>
    private static async Task<IInternalActorRef> FreezeClusterActorsAsync(
        InProcessServer server, HostedApplication application)
    {
        var node = Cluster.Cluster.Get(server.System);
        await HostedApplication.UntilAsync(() => node.State.Members.Count == 2);
        var cluster = (IInternalActorRef)server.System.SystemGuardian.GetChild(["cluster"]);
        cluster.Suspend();
        await application.HasNodesAsync(1);
        return cluster;
    }

    private static Task WhenRemovedAsync(InProcessServer server) =>
        HostedApplication.UntilAsync(() => Cluster.Cluster.Get(server.System).IsTerminated);

    private static Task<HostedApplication> JoinAsync(int server) => HostedApplication.StartAsync(
        akka => akka.AddHocon(Fast, HoconAddMode.Prepend).WithZabSeedNodes($"127.0.0.1:{server}"));
}
