using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Hosting;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>
/// Two nodes share 300 shards. Akka's retry of a shard's lease is later than the test's timeout, so no shard that
/// needs it answers.
/// </summary>
[Trait("Tier", "System")]
public sealed class ManyShardsTests : IAsyncLifetime
{
    private const int Shards = 300;

    private readonly int _port = FreePorts.One();
    private readonly List<HostedApplication> _nodes = [];
    private readonly ConcurrentDictionary<string, int> _running = [];
    private readonly ConcurrentBag<string> _runTwice = [];
    private InProcessServer _server = null!;

    public async Task InitializeAsync() => _server = await InProcessServer.StartAsync(
        1, [_port], "akka.zab.system-name = orders\nakka.cluster.gossip-interval = 200ms");

    public async Task DisposeAsync()
    {
        foreach (var node in _nodes) await node.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task They_run_once_through_the_deployment_of_the_lease_a_leave_and_an_outage()
    {
        await AddNodeAsync(hasLease: false);
        await AddNodeAsync(hasLease: false);

        for (var replaced = 0; replaced < 2; replaced++)
        {
            await AddNodeAsync(hasLease: true);
            await RemoveOldestAsync();
        }
        Assert.Equal(Shards, await CountLeasesAsync());

        await RemoveOldestAsync();
        Assert.Equal(Shards, await CountLeasesAsync());

        await _server.StopSystemAsync();
        await HostedApplication.UntilAsync(() => _running.Values.Sum() == 0);
        var answering = AllAnswerAsync();
        await _nodes[0].LogsAsync("The shard keeps waiting");
        await _server.StartSystemAsync();
        await answering;
        Assert.Equal(Shards, await CountLeasesAsync());
    }

    private async Task AddNodeAsync(bool hasLease)
    {
        _nodes.Add(await HostedApplication.StartAsync(akka => akka
            .WithZabSeedNodes($"127.0.0.1:{_port}")
            .AddHocon(
                hasLease
                    ? "akka.cluster.sharding.lease-retry-interval = 1h"
                    : "akka.cluster { singleton.use-lease = \"\", sharding.use-lease = \"\" }",
                HoconAddMode.Prepend)
            .WithShardRegion<Entity>(
                "accounts", id => Props.Create(() => new Entity(this, id)), new OneInEachShard(),
                new ShardOptions { StateStoreMode = StateStoreMode.DData })));
        await _nodes[^1].HasNodesAsync(_nodes.Count + 1);
        await AllAnswerAsync();
    }

    private async Task RemoveOldestAsync()
    {
        await CoordinatedShutdown.Get(_nodes[0].System).Run(CoordinatedShutdown.ClrExitReason.Instance);
        await _nodes[0].DisposeAsync();
        _nodes.RemoveAt(0);
        await AllAnswerAsync();
    }

    private async Task AllAnswerAsync()
    {
        var region = ActorRegistry.For(_nodes[^1].System).Get<Entity>();
        // A request is lost if its shard moves meanwhile.
        await Task.WhenAll(Enumerable.Range(0, Shards).Select(id => Poll.UntilAsync(
            async () => await Record.ExceptionAsync(() => region.Ask($"{id}", TimeSpan.FromSeconds(3))) is null,
            Hang.Limit)));
        Assert.Empty(_runTwice);
    }

    private async Task<int> CountLeasesAsync()
    {
        await using var zab = await ZabClient.ConnectAsync(_server.System, []);
        return (await zab.GetChildrenAsync("/leases")).Names.Count(static name => name.Contains("-shard-"));
    }

    private sealed class OneInEachShard : IMessageExtractor
    {
        public string? EntityId(object message) => message as string;

        public object EntityMessage(object message) => message;

        public string ShardId(string entityId, object? messageHint = null) => entityId;

        public string? ShardId(object message) => message as string;
    }

    private sealed class Entity(ManyShardsTests test, string id) : UntypedActor
    {
        protected override void PreStart()
        {
            if (test._running.AddOrUpdate(id, 1, static (_, count) => count + 1) > 1) test._runTwice.Add(id);
        }

        protected override void PostStop() => test._running.AddOrUpdate(id, 0, static (_, count) => count - 1);

        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}
