using System.Collections.Concurrent;
using System.Globalization;
using Akka.Cluster;
using Akka.Hosting;
using Akka.Remote;
using Akka.Zab.Hosting;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>
/// A node and a server crash shortly after each other, in a cluster that runs Akka's resolver because of that node.
/// Akka's timers have half their lengths.
/// </summary>
[Trait("Tier", "System")]
public sealed class CrashPairTests
{
    private const string LongestGap = "ZAB_CRASH_GAPS";

    private const string Settings = """
        akka.zab.system-name = orders
        akka.coordinated-shutdown.run-by-actor-system-terminate = off
        akka.cluster { failure-detector.heartbeat-interval = 500ms, split-brain-resolver.stable-after = 10s }
        akka.cluster.seed-node-timeout = 1s
        """;

    // The subject is who detects which crash first, so both kinds of node keep their shipped pauses.
    private const string OfServer = $"{Settings}\nakka.cluster.failure-detector.acceptable-heartbeat-pause = 10s";
    private const string OfNode = $"{Settings}\nakka.cluster.failure-detector.acceptable-heartbeat-pause = 3s";

    [Fact]
    public async Task A_server_that_crashes_with_a_node_is_left_to_the_resolver() =>
        Assert.True(await SurvivesAsync(async (survivors, node, server) =>
        {
            UniqueAddress[] crashed =
                [node.Node.SelfUniqueAddress, Cluster.Cluster.Get(server.System).SelfUniqueAddress];
            await Task.WhenAll(node.System.Terminate(), server.System.Terminate());
            // A quarantine makes both unreachable at once, whatever the failure detector's timing.
            foreach (var survivor in survivors)
            {
                foreach (var member in crashed)
                    survivor.System.EventStream.Publish(new QuarantinedEvent(member.Address, member.Uid));
            }
            await survivors[0].LogsAsync("SBR took decision");
            Assert.Equal(1, survivors[0].CountLines("[2] unreachable of [4] members"));
        }));

    /// <summary>An accusation would restart <c>stable-after</c>, and a late decision downs all nodes.</summary>
    [Fact]
    public async Task A_server_that_crashes_while_a_node_is_unreachable_does_not_delay_the_decision() =>
        Assert.True(await SurvivesAsync(async (survivors, node, server) =>
        {
            var crashed = node.Node.SelfAddress;
            await node.System.Terminate();
            await HostedApplication.UntilAsync(() => survivors.All(
                survivor => survivor.Node.State.Unreachable.Any(member => member.Address.Equals(crashed))));
            await server.System.Terminate();
            await survivors[0].LogsAsync("SBR took decision");
            Assert.Equal(1, survivors[0].CountLines("[1] unreachable of [4] members"));
        }));

    /// <summary>Gaps are in unscaled seconds, and negative if the server crashes first.</summary>
    [OptInFact(LongestGap)]
    public async Task The_healthy_nodes_survive_whatever_the_gap()
    {
        var longest = int.Parse(Environment.GetEnvironmentVariable(LongestGap)!, CultureInfo.InvariantCulture);
        var gaps = Enumerable.Range(-longest, (2 * longest) + 1);
        var fatal = new ConcurrentBag<int>();
        await Parallel.ForEachAsync(gaps, new ParallelOptions { MaxDegreeOfParallelism = 9 }, TryAsync);
        Assert.Empty(fatal);

        async ValueTask TryAsync(int gap, CancellationToken stop)
        {
            var survives = await SurvivesAsync(async (_, node, server) =>
            {
                await (gap < 0 ? server.System : node.System).Terminate();
                await Task.Delay(TimeSpan.FromSeconds(Math.Abs(gap) / 2.0), stop);
                await (gap < 0 ? node.System : server.System).Terminate();
            });
            if (!survives) fatal.Add(gap);
        }
    }

    /// <summary>Runs a fault on three nodes and a server. The first node has the lowest address, and decides.</summary>
    private static async Task<bool> SurvivesAsync(
        Func<HostedApplication[], HostedApplication, InProcessServer, Task> fault)
    {
        int[] ports = [.. FreePorts.Of(4).Order()];
        await using var server = await InProcessServer.StartAsync(1, [ports[3]], OfServer);
        await using var first = await JoinAsync(0);
        await using var second = await JoinAsync(1);
        await using var third = await JoinAsync(2, HostedApplication.WithoutEvictions);
        await Task.WhenAll(first.HasNodesAsync(4), second.HasNodesAsync(4));
        Cluster.Cluster[] survivors = [first.Node, second.Node];

        await fault([first, second], third, server);

        await Poll.ForAsync(
            () => Task.FromResult((Members: string.Join(' ', survivors[0].State.Members), first.Log)),
            _ => survivors.All(one => one.IsTerminated || one.State.Members.Count == 2),
            Hang.Limit, intervalMs: 250);
        return survivors.All(one => !one.IsTerminated && one.SelfMember.Status == MemberStatus.Up);

        Task<HostedApplication> JoinAsync(int node, string after = "") => HostedApplication.StartAsync(
            akka => akka.AddHocon(OfNode, HoconAddMode.Prepend).WithZabSeedNodes($"127.0.0.1:{ports[3]}")
                .AddHocon(after, HoconAddMode.Prepend),
            ports[node]);
    }
}
