using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Hosting;

namespace Akka.Zab.Extensions.Tests.Evictions;

/// <summary>The transaction that records an eviction, on a real server.</summary>
public sealed class NodeZnodesTests(OneServer server) : IClassFixture<OneServer>, IAsyncLifetime
{
    private readonly List<ActorSystem> _systems = [];
    private string _root = "";

    public async Task InitializeAsync() => _root = await server.RootAsync();

    public Task DisposeAsync() => Task.WhenAll(_systems.Select(static system => system.Terminate()));

    [Fact]
    public async Task An_evicted_node_evicts_nobody()
    {
        var (first, second) = (await StartAsync(), await StartAsync());

        Assert.True(await first.Znodes.TryEvictAsync([new(second.Address, EvictionReason.BrokenLink)]));
        Assert.False(await second.Znodes.TryEvictAsync([new(first.Address, EvictionReason.BrokenLink)]));

        await Poll.UntilAsync(() => second.Znodes.Own.IsEvicted, Hang.Limit);
        Assert.Equal($"{first.Address.Address}", second.Znodes.Own.Record?.By);
        Assert.Single(await RecordsAsync());
        Assert.False(second.Znodes.IsRefused);
    }

    [Fact]
    public async Task A_node_that_has_its_znode_again_is_not_evicted_for_its_lack()
    {
        var (first, second) = (await StartAsync(), await StartAsync());

        Assert.False(await first.Znodes.TryEvictAsync([new(second.Address, EvictionReason.Gone)]));

        Assert.Empty(await RecordsAsync());
    }

    [Fact]
    public async Task A_node_that_has_its_permit_again_is_not_evicted_as_crashed()
    {
        var (first, second) = (await StartAsync(), await StartAsync());
        await using var zab = await ZabClient.ConnectAsync(_root);
        await zab.CreateAsync(first.Znodes.Paths.PermitOf(second.Address), []);
        Eviction[] crashed = [new(second.Address, EvictionReason.Crashed)];

        Assert.False(await first.Znodes.TryEvictAsync(crashed));
        await zab.DeleteAsync(first.Znodes.Paths.PermitOf(second.Address));
        Assert.True(await first.Znodes.TryEvictAsync(crashed));
        Assert.Null(first.Znodes.Refusal);
    }

    [Fact]
    public async Task An_eviction_beyond_the_reserve_of_a_quota_is_reported_and_leaves_the_resolver_off()
    {
        var node = await StartAsync();
        await using var zab = await ZabClient.ConnectAsync(server.Address);
        var chroot = _root[server.Address.Length..];
        var (quota, parents) = ($"/zookeeper/quota{chroot}", new CreateOptions { Parents = MissingParents.Create });
        await zab.CreateAsync($"{chroot}/large", new byte[300_000]);
        await zab.CreateAsync($"{quota}/zookeeper_limits", "byteHardLimit=10"u8.ToArray(), parents);
        await zab.CreateAsync($"{quota}/zookeeper_stats", []);
        Eviction[] crashed = [new(new(node.Address.Address, 1), EvictionReason.Crashed)];

        // The report ends a few seconds after the last refusal.
        await Poll.UntilAsync(
            async () => !await node.Znodes.TryEvictAsync(crashed) && node.Znodes.Refusal?.Contains("quota") == true,
            Hang.Limit);

        Assert.False(node.Znodes.IsRefused);
        await zab.DeleteAsync($"{chroot}/large");
        Assert.True(await node.Znodes.TryEvictAsync(crashed));
    }

    [Fact]
    public async Task The_records_of_another_actor_system_stay()
    {
        var node = await StartAsync();
        await using var zab = await ZabClient.ConnectAsync(_root);
        await zab.CreateAsync("/leases/evicted@orders2@host:1#1", []);
        var crashed = new UniqueAddress(node.Address.Address, 1);
        Assert.True(await node.Znodes.TryEvictAsync([new(crashed, EvictionReason.Gone)]));

        await node.Znodes.DeleteOldRecordsAsync(crashed, TimeSpan.Zero);

        Assert.Equal(["evicted@orders2@host:1#1"], await RecordsAsync());
    }

    [Fact]
    public async Task Only_records_past_their_lifetime_are_deleted()
    {
        var node = await StartAsync();
        await using var zab = await ZabClient.ConnectAsync(_root);
        await zab.CreateAsync("/leases/evicted%40lease", []);
        UniqueAddress[] crashed = [new(node.Address.Address, 1), new(node.Address.Address, 2)];
        Assert.True(await node.Znodes.TryEvictAsync(
            [.. crashed.Select(static one => new Eviction(one, EvictionReason.Gone))]));

        await node.Znodes.DeleteOldRecordsAsync(crashed[1], TimeSpan.FromDays(1));
        Assert.Equal(2, (await RecordsAsync()).Length);
        await node.Znodes.DeleteOldRecordsAsync(crashed[1], TimeSpan.Zero);

        Assert.Empty(await RecordsAsync());
        Assert.Equal(2, (await zab.GetChildrenAsync("/leases")).Names.Count);
    }

    private async Task<string[]> RecordsAsync()
    {
        await using var zab = await ZabClient.ConnectAsync(_root);
        return [.. (await zab.GetChildrenAsync("/leases")).Names.Where(EvictionRecord.IsName)];
    }

    private async Task<(UniqueAddress Address, NodeZnodes Znodes)> StartAsync()
    {
        var system = ActorSystem.Create("orders", $$"""
            {{DefaultLease.Hocon}}
            akka.zab-lease.connect-string = "{{_root}}"
            akka { loglevel = WARNING, actor.provider = cluster }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """);
        _systems.Add(system);
        var cluster = Cluster.Cluster.Get(system);
        var znodes = new NodeZnodes(cluster, NoLogger.Instance);
        await Poll.UntilAsync(() => znodes.IsConnected, Hang.Limit);
        return (cluster.SelfUniqueAddress, znodes);
    }
}
