using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster;
using Akka.Hosting;
using Akka.Zab.Hosting;
using Akka.Zab.Server.Host.ClusterMembership;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>The ensemble decides who is downed, with real nodes.</summary>
[Trait("Tier", "System")]
public sealed class EvictionTests
{
    [Theory, InlineData(1), InlineData(2)]
    public async Task The_last_node_survives_the_crash_of_all_others_and_the_server_lists_them(int crashes)
    {
        await using var site = await EvictionSite.StartAsync();
        List<HostedApplication> crashed = [];
        while (crashed.Count < crashes) crashed.Add(await site.JoinAsync());
        var survivor = await site.JoinAsync();
        string[] addresses = [.. crashed.Select(static node => $"{node.Node.SelfAddress}").Order()];

        await site.CrashAsync([.. crashed]);

        await survivor.HasNodesAsync(2);
        var reader = AkkaClusterReader.Of(site.Server.System);
        await HostedApplication.UntilAsync(() => reader.Evictions.Count == crashes);
        Assert.Equal(addresses, reader.Evictions.Select(static node => node.Record.Node).Order());
        Assert.All(reader.Evictions, node => Assert.Equal($"{survivor.Node.SelfAddress}", node.Record.By));
        Assert.False(EvictionSite.RunsResolver(survivor.System) || EvictionSite.RunsResolver(site.Server.System));
    }

    [Fact]
    public async Task Of_two_nodes_that_miss_each_other_exactly_one_remains()
    {
        await using var site = await EvictionSite.StartAsync();
        HostedApplication[] nodes = [await site.JoinAsync(), await site.JoinAsync()];

        ScriptedDetector.Miss(nodes[0], nodes[1]);
        ScriptedDetector.Miss(nodes[1], nodes[0]);

        await Task.WhenAny(nodes.Select(static node => node.System.WhenTerminated)).WaitAsync(Hang.Limit);
        var survivor = Assert.Single(nodes, static node => !node.System.WhenTerminated.IsCompleted);
        await survivor.HasNodesAsync(2);
        Assert.Null(await site.Zab.ExistsAsync(EvictionSite.PathOf(survivor, "evicted")));
    }

    /// <summary>Only the gossip tells the two healthy nodes that their links are broken.</summary>
    [Fact]
    public async Task A_node_that_accuses_two_others_is_evicted_instead_of_them()
    {
        await using var site = await EvictionSite.StartAsync(stableAfter: "10s");
        var (faulty, second, third) = (await site.JoinAsync(), await site.JoinAsync(), await site.JoinAsync());

        ScriptedDetector.Miss(faulty, second);
        ScriptedDetector.Miss(faulty, third);

        await faulty.System.WhenTerminated.WaitAsync(Hang.Limit);
        await Task.WhenAll(second.HasNodesAsync(3), third.HasNodesAsync(3));
    }

    [Fact]
    public async Task Nobody_is_downed_without_a_quorum_and_only_an_isolated_node_is_unhealthy()
    {
        await using var site = await EvictionSite.StartAsync();
        var (isolated, second, third) = (await site.JoinAsync(), await site.JoinAsync(), await site.JoinAsync());
        await site.ExistsAsync(EvictionSite.PathOf(isolated));
        await site.Zab.DisposeAsync();
        await site.Server.StopSystemAsync();

        foreach (var other in (HostedApplication[])[second, third])
        {
            ScriptedDetector.Miss(isolated, other);
            ScriptedDetector.Miss(other, isolated);
        }

        await Poll.UntilAsync(
            async () => (await isolated.CheckHealthAsync("zab-lease")).Status == HealthStatus.Unhealthy, Hang.Limit);
        await HostedApplication.UntilAsync(() => second.Node.State.Unreachable.Any(ClusterMembers.IsApplication));
        Assert.NotEqual(HealthStatus.Unhealthy, (await second.CheckHealthAsync("zab-lease")).Status);
        Assert.Equal(3, second.Node.State.Members.Count(static node => node.IsCountedNode()));
        await site.Server.StartSystemAsync();
        // Which side loses depends on who reconnects first, because stable-after is so short.
        await Task.WhenAny(isolated.System.WhenTerminated, second.System.WhenTerminated).WaitAsync(Hang.Limit);
    }

    /// <summary>Its cluster daemon is suspended, so only the record can tell it.</summary>
    [Fact]
    public async Task A_downed_node_that_runs_on_gets_a_record_again_and_reads_it()
    {
        await using var site = await EvictionSite.StartAsync(stableAfter: "1h");
        var (healthy, downed) = (await site.JoinAsync(), await site.JoinAsync());
        var record = EvictionSite.PathOf(downed, "evicted");
        downed.ClusterDaemon.Suspend();

        healthy.Node.Down(downed.Node.SelfAddress);

        await downed.LogsAsync($"{healthy.Node.SelfAddress} has evicted it");
        Assert.Equal(HealthStatus.Unhealthy, (await downed.CheckHealthAsync("zab-lease")).Status);
        await site.Zab.DeleteAsync(record);
        await site.ExistsAsync(record);
        downed.ClusterDaemon.Resume();
        await downed.System.WhenTerminated.WaitAsync(Hang.Limit);
        Assert.Equal(MemberStatus.Up, healthy.Node.SelfMember.Status);
    }

    /// <summary>Its cluster daemon is suspended, like that of a node which the gossip no longer reaches.</summary>
    [Fact]
    public async Task An_evicted_node_that_reaches_no_server_is_told_by_a_peer()
    {
        await using var site = await EvictionSite.StartAsync(stableAfter: "1h");
        var healthy = await site.JoinAsync();
        var nowhere = $"akka.zab-lease.connect-string = \"127.0.0.1:{FreePorts.One()}\"";
        var evicted = await site.JoinAsync(akka => akka.AddHocon(nowhere, HoconAddMode.Prepend));
        await site.ExistsAsync(EvictionSite.PathOf(healthy));
        evicted.ClusterDaemon.Suspend();

        await site.Zab.CreateAsync(EvictionSite.PathOf(evicted, "evicted"), []);

        await evicted.LogsAsync($"{healthy.Node.SelfAddress} has read its eviction record");
        evicted.ClusterDaemon.Resume();
        await evicted.System.WhenTerminated.WaitAsync(Hang.Limit);
    }

    /// <summary>Only the record frees its leases. It has no server, and so no znode.</summary>
    [Fact]
    public async Task A_downed_node_without_a_session_gets_a_record()
    {
        await using var site = await EvictionSite.StartAsync(stableAfter: "1h");
        var healthy = await site.JoinAsync();
        var nowhere = $"akka.zab-lease.connect-string = \"127.0.0.1:{FreePorts.One()}\"";
        var downed = await site.JoinAsync(akka => akka.AddHocon(nowhere, HoconAddMode.Prepend));

        healthy.Node.Down(downed.Node.SelfAddress);

        await site.ExistsAsync(EvictionSite.PathOf(downed, "evicted"));
    }

    [Fact]
    public async Task A_removal_without_a_leave_gets_a_record_unless_the_observers_cluster_shuts_down()
    {
        await using var site = await EvictionSite.StartAsync(stableAfter: "1h");
        var (observer, removed, healthy) = (await site.JoinAsync(), await site.JoinAsync(), await site.JoinAsync());
        var actor = observer.SystemActor("zab-eviction");

        actor.Tell(RemovalOf(removed));
        await site.ExistsAsync(EvictionSite.PathOf(removed, "evicted"));
        actor.Tell(ClusterEvent.ClusterShuttingDown.Instance);
        actor.Tell(RemovalOf(healthy));

        await actor.WatchAsync().WaitAsync(Hang.Limit);
        Assert.Null(await site.Zab.ExistsAsync(EvictionSite.PathOf(healthy, "evicted")));

        static ClusterEvent.MemberRemoved RemovalOf(HostedApplication node) =>
            new(node.Node.SelfMember.Copy(MemberStatus.Removed), MemberStatus.Up);
    }

    /// <summary>A probe can time out on a busy machine. Without the probes, every request would wait for 3 s.</summary>
    [Fact]
    public async Task A_server_does_not_keep_a_joiner_waiting_for_nodes_whose_ports_are_closed()
    {
        await using var site = await EvictionSite.StartAsync(stableAfter: "1h");
        await site.CrashAsync(await site.JoinAsync());
        using var daemon = Inbox.Create(site.Server.System);
        var request = new JoinRequested("InitJoin", site.Server.System.DeadLetters, daemon.Receiver);

        await Poll.UntilAsync(
            async () =>
            {
                var waited = Stopwatch.StartNew();
                site.Server.System.EventStream.Publish(request);
                await daemon.ReceiveAsync(Hang.Limit);
                return waited.Elapsed < TimeSpan.FromSeconds(2);
            },
            Hang.Limit);
    }

    [Fact]
    public async Task A_node_that_leaves_gets_no_record()
    {
        await using var site = await EvictionSite.StartAsync();
        var (staying, leaving) = (await site.JoinAsync(), await site.JoinAsync());

        await leaving.Node.LeaveAsync().WaitAsync(Hang.Limit);

        await staying.HasNodesAsync(2);
        Assert.DoesNotContain((await site.Zab.GetChildrenAsync("/leases")).Names, static name => name[0] == 'e');
    }
}
