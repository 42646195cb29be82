using System.Globalization;
using Akka.Cluster;
using Akka.Zab.Hosting;

namespace Akka.Zab.Extensions.Tests.Evictions;

/// <summary>The rules of eviction under seeded faults. <c>EVICTION_SEEDS</c> multiplies the number of seeds.</summary>
public sealed class EvictionSimulationTests
{
    private const int S = SimulatedCluster.StableAfter;

    /// <summary>The number of nodes, and of seeds.</summary>
    public static TheoryData<int, int> Sizes { get; } = new()
    {
        { 2, 60 }, { 3, 60 }, { 4, 60 }, { 5, 60 }, { 9, 30 }, { 30, 12 }, { 200, 1 },
    };

    [Theory, MemberData(nameof(Sizes))]
    public void After_any_faults_a_node_remains_and_the_healed_cluster_converges(int count, int seeds) =>
        ForEachSeed(count, seeds, static (cluster, random) =>
        {
            foreach (var node in cluster.Nodes.Skip(1).Where(_ => random.Next(6) == 0))
                node.Status = random.Next(2) == 0 ? MemberStatus.WeaklyUp : MemberStatus.Leaving;
            for (var faults = random.Next(1, 5); faults > 0; faults--)
            {
                AddAnyFault(cluster, random);
                cluster.Run(random.Next(1, 3 * S));
                if (random.Next(3) == 0) cluster.Heal();
            }
            cluster.Heal();
            cluster.Run(3 * S);

            // Nodes that leave evict nobody, and end anyway.
            if (cluster.Running.All(static node => node.Status == MemberStatus.Leaving)) return;
            int[] running = [.. cluster.Running.Select(static node => node.Id)];
            Assert.Equal(running, cluster.Nodes.Select(static node => node.Id).Except(cluster.Evicted));
            Assert.All(cluster.Running, node => Assert.Equal(
                running, Enumerable.Range(0, cluster.Nodes.Length).Where(id => !node.Gossip.IsDown[id])));
            Assert.All(cluster.Running, static node => Assert.Empty(node.Gossip.Rows[node.Id].Accused));
        });

    [Theory, MemberData(nameof(Sizes))]
    public void A_crash_isolation_or_loss_of_the_servers_costs_exactly_that_node(int count, int seeds) =>
        ForEachSeed(count, seeds, static (cluster, random) =>
        {
            var (faulty, kind) = (random.Next(cluster.Nodes.Length), random.Next(4));
            if (kind == 0) cluster.Nodes[faulty].HasEnded = true;
            if (kind == 1) cluster.IsPaused = node => node == faulty;
            if (kind >= 2) cluster.LacksServers = node => node == faulty;
            if (kind == 3) cluster.IsCut = (node, _) => node == faulty;

            cluster.Run(2 * S);
            Assert.Equal([faulty], cluster.Evicted);
            cluster.Heal();
            cluster.Run(S);

            Assert.Equal([faulty], cluster.Evicted);
            Assert.True(cluster.Nodes[faulty].HasEnded);
        });

    [Theory, MemberData(nameof(Sizes))]
    public void The_broken_links_of_one_node_cost_at_most_that_node_and_one_peer(int count, int seeds) =>
        ForEachSeed(count, seeds, static (cluster, random) =>
        {
            var (faulty, share) = (random.Next(cluster.Nodes.Length), random.NextDouble());
            HashSet<int> lost = [];
            cluster.IsCut = (node, other) => node == faulty && lost.Contains(other);
            var isGradual = random.Next(2) == 0;
            for (var round = 0; round < 4; round++)
            {
                // In a large cluster, the node monitors its successors, and none of them monitors it.
                if (isGradual) lost.Add((faulty + 1 + round) % cluster.Nodes.Length);
                else if (round == 0) lost.UnionWith(Some(cluster, random, share));
                cluster.Run(S + random.Next(S / 2));
            }

            Assert.InRange(cluster.Evicted.Count(node => node != faulty), 0, 1);
        });

    [Theory, MemberData(nameof(Sizes))]
    public void Crashes_at_any_distance_cost_no_healthy_node(int count, int seeds) =>
        ForEachSeed(count, seeds, static (cluster, random) =>
        {
            SortedSet<int> crashed = [];
            for (var wave = 0; wave < 2; wave++)
            {
                crashed.UnionWith(Some(cluster, random, random.NextDouble()).Where(static node => node != 1));
                foreach (var node in crashed) cluster.Nodes[node].HasEnded = true;
                cluster.Run(wave == 0 ? random.Next(S + 5) : 2 * S);
            }

            Assert.Equal(crashed, cluster.Evicted);
        });

    [Theory, MemberData(nameof(Sizes))]
    public void The_side_with_the_servers_survives_a_partition(int count, int seeds) =>
        ForEachSeed(count, seeds, static (cluster, random) =>
        {
            SortedSet<int> without = [.. Some(cluster, random, random.NextDouble()).Where(static node => node != 1)];
            cluster.LacksServers = without.Contains;
            cluster.IsCut = (node, other) => without.Contains(node) != without.Contains(other);

            cluster.Run(2 * S);
            cluster.Heal();
            cluster.Run(S);

            Assert.Equal(without, cluster.Evicted);
            Assert.DoesNotContain(cluster.Running, node => without.Contains(node.Id));
        });

    [Theory, InlineData(3, 1), InlineData(4, 1), InlineData(5, 2), InlineData(9, 4), InlineData(30, 1)]
    public void The_larger_side_survives_a_cut_while_all_reach_the_servers(int count, int smaller) =>
        ForEachSeed(count, 20, (cluster, _) =>
        {
            cluster.IsCut = (node, other) => node < smaller != other < smaller;

            cluster.Run(3 * S);

            Assert.Equal(Enumerable.Range(0, smaller), cluster.Evicted);
        });

    [Theory, MemberData(nameof(Sizes))]
    public void An_outage_of_the_whole_network_or_of_the_servers_costs_no_node(int count, int seeds) =>
        ForEachSeed(count, seeds, static (cluster, random) =>
        {
            cluster.HasQuorum = random.Next(2) == 0;
            cluster.LacksServers = static _ => true;
            if (cluster.HasQuorum) cluster.IsCut = static (_, _) => true;

            cluster.Run(random.Next(1, 3 * S));
            cluster.Heal();
            cluster.Run(2 * S);

            Assert.Empty(cluster.Evicted);
        });

    [Theory, InlineData(2), InlineData(3), InlineData(9)]
    public void Without_early_downing_a_pause_of_stable_after_costs_no_node(int count) =>
        ForEachSeed(count, 20, isEarly: false, scenario: static (cluster, _) =>
        {
            cluster.IsPaused = static node => node == 0;

            cluster.Run(S - 2);
            cluster.Heal();
            cluster.Run(3 * S);

            Assert.Empty(cluster.Evicted);
        });

    [Theory, InlineData(2), InlineData(3), InlineData(9), InlineData(30)]
    public void A_crash_that_closes_the_port_is_evicted_when_the_permit_expires(int count) =>
        ForEachSeed(count, 20, static (cluster, random) =>
        {
            var crashed = random.Next(cluster.Nodes.Length);
            (cluster.ShowsCrashes, cluster.Nodes[crashed].HasEnded) = (true, true);

            cluster.Run(5);
            Assert.Empty(cluster.Evicted);
            cluster.Run(1);
            Assert.Equal([crashed], cluster.Evicted);
            cluster.Run(3 * S);

            Assert.Equal([crashed], cluster.Permits.Freed);
        });

    [Theory, InlineData(2), InlineData(3), InlineData(9)]
    public void A_firewall_that_spares_the_servers_costs_no_node_before_stable_after(int count) =>
        ForEachSeed(count, 20, static (cluster, _) =>
        {
            cluster.Rejects = static node => node == 0;

            cluster.Run(S - 2);
            cluster.Heal();
            cluster.Run(3 * S);

            Assert.Empty(cluster.Evicted);
        });

    /// <summary>One of two nodes is half of them, so only the time of its connection makes it wait.</summary>
    [Theory, InlineData(2, (S / 2) - 2), InlineData(3, S - 2), InlineData(9, S - 2)]
    public void The_first_node_back_from_a_restart_of_all_proxies_waits_for_the_others(int count, int lead) =>
        ForEachSeed(count, 20, isEarly: false, scenario: (cluster, _) =>
        {
            cluster.LacksServers = cluster.Rejects = static _ => true;
            cluster.Run(7);

            cluster.LacksServers = cluster.Rejects = static node => node != 0;
            cluster.Run(lead);

            Assert.Empty(cluster.Evicted);
        });

    [Theory, InlineData(2), InlineData(3), InlineData(5)]
    public void No_node_works_after_its_holds_are_freed_whatever_only_seems_to_be_a_crash(int count) =>
        ForEachSeed(count, 150, static (cluster, random) => Assert.False(OverlapsUnderFalseSigns(cluster, random)));

    [Theory, InlineData(true), InlineData(false)]
    public void The_opposite_order_of_reads_on_either_side_lets_two_nodes_work(bool isOwnCheck) =>
        Assert.Contains(Enumerable.Range(1, 150), seed =>
        {
            var random = new Random((1000 * seed) + 3);
            var cluster = new SimulatedCluster(3, random, isEarly: seed % 2 == 0);
            if (isOwnCheck) cluster.Permits.MayWork = SimulatedPermits.Reversed(PermitRules.MayWorkAsync);
            else cluster.Permits.HasForfeited = SimulatedPermits.Reversed(PermitRules.HasForfeitedAsync);
            return OverlapsUnderFalseSigns(cluster, random);
        });

    /// <summary>One node keeps losing the servers, while its port seems closed at times.</summary>
    private static bool OverlapsUnderFalseSigns(SimulatedCluster cluster, Random random)
    {
        for (var step = 0; step < 12; step++)
        {
            var (lacksServers, rejects) = (step % 2 == 0, random.Next(3) == 0);
            cluster.LacksServers = node => node == 1 && lacksServers;
            cluster.Rejects = node => node == 1 && rejects;
            cluster.Run(random.Next(1, S));
            // An operator downs it, which gives it a record whatever its znodes.
            if (!lacksServers && random.Next(3) == 0) cluster.Evicted.Add(1);
        }
        return cluster.Permits.HasOverlap;
    }

    private static void AddAnyFault(SimulatedCluster cluster, Random random)
    {
        var some = Some(cluster, random, random.NextDouble()).ToHashSet();
        var (wasCut, salt) = (cluster.IsCut, random.Next(100));
        switch (random.Next(8))
        {
            case 0:
                foreach (var node in some.Where(static node => node != 0)) cluster.Nodes[node].HasEnded = true;
                break;
            case 1:
                cluster.IsPaused = some.Contains;
                break;
            case 2:
                cluster.LacksServers = some.Contains;
                break;
            case 3:
                cluster.HasQuorum = false;
                break;
            case 4:
                cluster.IsCut = (node, other) => wasCut(node, other) || ((7 * node) + (13 * other) + salt) % 11 == 0;
                break;
            case 5:
                cluster.LacksServers = cluster.Rejects = some.Contains;
                break;
            default:
                cluster.IsCut = (node, other) => wasCut(node, other) || some.Contains(node) != some.Contains(other);
                if (random.Next(2) == 0) cluster.LacksServers = some.Contains;
                break;
        }
    }

    private static IEnumerable<int> Some(SimulatedCluster cluster, Random random, double share) =>
        Enumerable.Range(0, cluster.Nodes.Length).Where(_ => random.NextDouble() < share);

    private static void ForEachSeed(
        int count, int seeds, Action<SimulatedCluster, Random> scenario, bool? isEarly = null)
    {
        var factor = int.Parse(
            Environment.GetEnvironmentVariable("EVICTION_SEEDS") ?? "1", CultureInfo.InvariantCulture);
        foreach (var seed in Enumerable.Range(1, seeds * factor))
        {
            var random = new Random((1000 * seed) + count);
            var cluster = new SimulatedCluster(count, random, isEarly ?? seed % 2 == 0) { ShowsCrashes = seed % 4 < 2 };
            var failure = Record.Exception(() => scenario(cluster, random));
            Assert.False(cluster.Permits.HasOverlap, $"Seed {seed}: a node has worked after its holds were freed.");
            Assert.True(failure is null, $"Seed {seed}: {failure}");
        }
    }
}
