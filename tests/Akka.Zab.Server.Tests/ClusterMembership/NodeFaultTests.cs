using Akka.Actor;
using Akka.Cluster;
using Akka.Hosting;
using Akka.Remote;
using Akka.Zab.Hosting;
using Akka.Zab.Server.Host.ClusterMembership;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>What a server does about an application node that does not answer.</summary>
[Trait("Tier", "System")]
public sealed class NodeFaultTests
{
    private const string Times = $"{ServerOutageTests.Fast}\n{FixtureSettings.ClusterNode}";
    private const string Settings = $"akka.zab.system-name = orders\n{Times}";

    /// <summary>For nodes that need not detect a failure. On a busy machine they would down the server.</summary>
    private const string NoAccusations = "akka.cluster.failure-detector.acceptable-heartbeat-pause = 1h";

    private readonly int _port = FreePorts.One();

    [Fact]
    public async Task A_new_node_is_not_referred_to_another_process_at_a_crashed_nodes_address()
    {
        var (productionPort, reusedPort) = (FreePorts.One(), FreePorts.One());
        await using var staging = await InProcessServer.StartAsync(1, [_port], Settings);
        await using var production = await InProcessServer.StartAsync(1, [productionPort], Settings);
        await using (var crashed = await JoinAsync(_port, reusedPort)) await crashed.HasNodesAsync(2);
        await using var productionNode = await JoinAsync(productionPort, reusedPort);
        await productionNode.HasNodesAsync(2);

        await using var stagingNode = await JoinAsync(_port);

        await HostedApplication.UntilAsync(() => stagingNode.Node.SelfMember.Status == MemberStatus.Up);
        Assert.DoesNotContain(production.Address, stagingNode.Node.State.Members.Select(member => member.Address));
    }

    [Fact]
    public async Task The_only_node_stays_a_member_during_a_long_pause()
    {
        await using var server = await InProcessServer.StartAsync(1, [_port], $"{Settings}\n{ServerOutageTests.Fast}");
        await using var node = await JoinAsync(_port);
        await node.HasNodesAsync(2);

        node.SystemActor("cluster", "heartbeatReceiver").Suspend();
        await server.WarnsAsync("stay members until");
        Assert.Contains(
            AkkaClusterReader.Of(server.System).Read(),
            member => member.Address == $"{node.Node.SelfAddress}" && !member.IsReachable);
        await node.HasNodesAsync(2);
        node.SystemActor("cluster", "heartbeatReceiver").Resume();

        await using var next = await JoinAsync(_port);
        await next.HasNodesAsync(3);
    }

    [Fact]
    public async Task A_server_stays_out_of_the_cluster_until_it_reaches_every_node()
    {
        var known = new KnownNodes();
        await using var server = await InProcessServer.StartAsync(1, [_port], Settings, known);
        await using var healthy = await JoinAsync(_port, accuses: true);
        await using var cutOff = await JoinAsync(_port, accuses: true);
        await healthy.HasNodesAsync(3);
        await server.DisposeAsync();
        await healthy.HasNodesAsync(2);

        cutOff.SystemActor("remote-watcher").Suspend();
        await using var restarted = await InProcessServer.StartAsync(1, [_port], Settings, known);
        await restarted.WarnsAsync($"until it reaches {cutOff.Node.SelfAddress}");
        await using var added = await JoinAsync(_port);
        await added.HasNodesAsync(3);
        Assert.Empty(Cluster.Cluster.Get(restarted.System).State.Members);

        cutOff.SystemActor("remote-watcher").Resume();
        await healthy.HasNodesAsync(4);
    }

    /// <summary>The node's resolver is suspended, because down-all-when-unstable would end the node too.</summary>
    [Fact]
    public async Task A_removed_node_is_told_to_down_itself()
    {
        await using var server = await InProcessServer.StartAsync(1, [_port], Settings);
        await using var healthy = await JoinAsync(_port);
        await using var removed = await JoinAsync(_port, after: HostedApplication.WithoutEvictions);
        await Task.WhenAll(healthy.HasNodesAsync(3), removed.HasNodesAsync(3));

        IInternalActorRef[] paused = [removed.ClusterDaemon, removed.SystemActor("cluster", "heartbeatReceiver")];
        foreach (var actor in paused) actor.Suspend();
        healthy.Node.Down(removed.Node.SelfAddress);

        await removed.LogsAsync("This node downs itself");
        foreach (var actor in paused) actor.Resume();
        await removed.System.WhenTerminated.WaitAsync(Hang.Limit);
        await healthy.HasNodesAsync(2);
    }

    [Fact]
    public async Task A_stopping_server_gets_time_to_leave_unless_a_node_is_unreachable()
    {
        await using var server = await InProcessServer.StartAsync(
            1, [_port], $"{Settings}\nakka.coordinated-shutdown.run-by-actor-system-terminate = off");
        await using var node = await JoinAsync(_port);
        await node.HasNodesAsync(2);
        Assert.False(MembershipActor.IsLeavingApplication(server.System));

        node.ClusterDaemon.Suspend();
        Cluster.Cluster.Get(server.System).Leave(server.Address);
        await HostedApplication.UntilAsync(() => MembershipActor.IsLeavingApplication(server.System));

        server.System.EventStream.Publish(new QuarantinedEvent(node.Node.SelfAddress, node.Node.SelfUniqueAddress.Uid));
        await HostedApplication.UntilAsync(() => Cluster.Cluster.Get(server.System).State.Unreachable.Count == 1);
        Assert.False(MembershipActor.IsLeavingApplication(server.System));
    }

    private static Task<HostedApplication> JoinAsync(
        int server, int port = 0, bool accuses = false, string after = "") =>
        HostedApplication.StartAsync(
            akka => akka
                .AddHocon($"{Times}\n{(accuses ? "" : NoAccusations)}", HoconAddMode.Prepend)
                .WithZabSeedNodes($"127.0.0.1:{server}")
                .AddHocon(after, HoconAddMode.Prepend),
            port);
}
