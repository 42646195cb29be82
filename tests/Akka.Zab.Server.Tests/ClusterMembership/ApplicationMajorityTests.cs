using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Hosting;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>Servers do not count in the application's split-brain majority, whichever node decides.</summary>
[Trait("Tier", "System")]
public sealed class ApplicationMajorityTests
{
    internal const string Fast = """
        akka.cluster {
          gossip-interval = 200ms
          seed-node-timeout = 1s
          failure-detector { heartbeat-interval = 300ms, acceptable-heartbeat-pause = 3s }
          split-brain-resolver.stable-after = 2s
        }
        """;

    [Fact]
    public Task The_application_survives_the_loss_of_most_servers() =>
        // The node with the lowest address is the cluster's leader, and decides.
        Task.WhenAll(LoseServersAsync(serverDecides: true), LoseServersAsync(serverDecides: false));

    [Fact]
    public async Task A_server_survives_the_crash_of_the_only_application_node()
    {
        int[] ports = [.. FreePorts.Of(2).Order()];
        await using var server = await StartServerAsync(ports[0]);
        var node = Cluster.Cluster.Get(server.System);
        await using (var application = await JoinAsync(ports[0], ports[1]))
        {
            await application.HasNodesAsync(2);
            await HostedApplication.UntilAsync(() => node.State.Members.Count(member => member.Status == Cluster.MemberStatus.Up) == 2);
        }

        await server.WarnsAsync("No server hears");
        await using var restarted = await JoinAsync(ports[0], ports[1]);
        await restarted.HasNodesAsync(2);
        Assert.Equal(Cluster.MemberStatus.Up, node.SelfMember.Status);
    }

    [Fact]
    public async Task A_server_with_lease_majority_keeps_the_second_of_two_nodes_and_frees_the_lease()
    {
        const string Settings = $"{Fast}\nakka.cluster.split-brain-resolver.lease-majority.release-after = 12s";
        int[] ports = [.. FreePorts.Of(3).Order()];
        await using var server = await InProcessServer.StartAsync(1, [ports[0]], $"""
            akka.zab.system-name = orders
            {Settings}
            akka.cluster.split-brain-resolver.active-strategy = lease-majority
            """);
        var resolver = new LeaseMajorityOption { LeaseImplementation = new ZabLeaseOption() };
        await using var second = await StartAsync(ports[2]);
        await using var zab = await ZabClient.ConnectAsync(server.System);
        await using (await StartAsync(ports[1])) await second.HasNodesAsync(3);

        await HostedApplication.UntilAsync(() => second.Node.IsTerminated || second.Node.State.Members.Count == 2);
        Assert.Equal(Cluster.MemberStatus.Up, second.Node.SelfMember.Status);
        Assert.NotNull(await zab.ExistsAsync("/leases/orders-akka-sbr"));

        // The server stops its resolver when it hears no node any more.
        await second.System.Terminate();
        await Poll.UntilAsync(
            async () => await zab.ExistsAsync("/leases/orders-akka-sbr") is null, Hang.Limit);

        Task<HostedApplication> StartAsync(int port) => HostedApplication.StartAsync(akka => akka
            .WithClustering(new ClusterOptions { SplitBrainResolver = resolver })
            .AddHocon(Settings, HoconAddMode.Prepend)
            .WithZabSeedNodes($"127.0.0.1:{ports[0]}"), port);
    }

    private static async Task LoseServersAsync(bool serverDecides)
    {
        int[] ports = [.. FreePorts.Of(2).Order()];
        var (serverPort, applicationPort) = serverDecides ? (ports[0], ports[1]) : (ports[1], ports[0]);
        await using var server = await StartServerAsync(serverPort);
        await using var application = await JoinAsync(serverPort, applicationPort);
        // Plain nodes stand in for the other servers, because they can end without leaving the cluster.
        var others = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => HostedApplication.StartAsync(akka => akka
            .AddHocon(Fast, HoconAddMode.Prepend)
            .WithClustering(new ClusterOptions { Roles = ["znode"], SeedNodes = [$"{server.Address}"] }))));
        try
        {
            await application.HasNodesAsync(5);
        }
        finally
        {
            await Task.WhenAll(others.Select(other => other.DisposeAsync().AsTask()));
        }

        await HostedApplication.UntilAsync(() => application.Node.IsTerminated || application.Node.State.Members.Count <= 2);
        Assert.Equal(
            ports,
            application.Node.State.Members.Where(member => member.Status == Cluster.MemberStatus.Up)
                .Select(member => member.Address.Port!.Value));
    }

    private static Task<InProcessServer> StartServerAsync(int port) =>
        InProcessServer.StartAsync(1, [port], $"akka.zab.system-name = orders\n{Fast}");

    private static Task<HostedApplication> JoinAsync(int server, int port) =>
        HostedApplication.StartAsync(akka => akka.AddHocon(Fast, HoconAddMode.Prepend).WithZabSeedNodes($"127.0.0.1:{server}"), port);
}
