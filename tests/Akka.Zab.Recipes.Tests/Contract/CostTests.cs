using System.Net;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Client.Subtrees;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Recipes.Tests;

/// <summary>The traffic of recipes. That of lock waiters is in <see cref="Locking.LongQueueTests"/>.</summary>
public class CostTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    private const int Small = 25, Steps = 5;

    [Theory]
    [InlineData("registry"), InlineData("group"), InlineData("queue"), InlineData("names"), InlineData("election")]
    [InlineData("commit"), InlineData("counter"), InlineData("value"), InlineData("ids"), InlineData("barrier")]
    [InlineData("presence")]
    [Trait("Tier", "System")]
    public async Task A_change_costs_the_same_at_ten_times_the_size(string recipe)
    {
        var small = await MeasureAsync(recipe, "/small", Small);
        var large = await MeasureAsync(recipe, "/large", 10 * Small);

        Assert.InRange(large.Requests, 1, 2 * small.Requests);
        Assert.InRange(large.Bytes, 1, 2 * small.Bytes);
    }

    /// <summary>These recipes count their participants, so each step lists them.</summary>
    [Theory, InlineData("semaphore"), InlineData("double-barrier")]
    [Trait("Tier", "System")]
    public async Task Counting_takes_the_same_requests_and_linear_bytes_at_ten_times_the_size(string recipe)
    {
        // Which party opens a barrier is a race, so the bounds are absolute.
        foreach (var size in new[] { 5, 50 })
        {
            var (requests, bytes) = await MeasureAsync(recipe, $"/{size}", size);
            Assert.InRange(requests, 1, Steps * 20);
            Assert.InRange(bytes, 1, Steps * (2000 + (300 * size)));
        }
    }

    [Fact]
    public async Task An_owned_znode_is_changed_and_deleted_without_a_sync_or_read()
    {
        await using var proxy = FaultyProxy.Start(Ensembles.Address(Via.Wire));
        var root = await RootAsync(Via.Wire);
        await using var zab = await ZabClient.ConnectAsync($"127.0.0.1:{proxy.Port}{root}", DenyOpenServer.Options);
        var created = await zab.CreateAsync("/member", [], CreateMode.Ephemeral);
        var (own, requests) = (new OwnedZnode(zab, created.Path, created.Stat.CreatedZxid), 0);
        // This only counts: the predicate never matches.
        _ = proxy.StallAt(frames => frames.AsSpan().IndexOf("/member"u8) >= 0 && ++requests < 0);

        await own.SetDataAsync([1], Patient);
        await own.DeleteAsync();

        Assert.Equal(2, requests);
        Assert.Null(await zab.ExistsAsync("/member"));
    }

    [Fact]
    public async Task A_take_from_a_short_queue_sets_no_watch()
    {
        await CreateReadyItemAsync();
        using var relay = new CountingRelay(IPEndPoint.Parse(Ensembles.Address(Via.Wire)));
        await using var zab = await ZabClient.ConnectAsync(relay.Address + Root, DenyOpenServer.Options);

        await using var item = await new ZabQueue(zab, "/q").TakeAsync(Patient);

        Assert.Equal(0, relay.AddedWatches);
    }

    [Fact]
    public async Task Workers_of_one_client_list_a_long_queue_once()
    {
        var other = await CreateReadyItemAsync();
        await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => new ZabQueue(other, "/q").EnqueueAsync([])));
        using var relay = new CountingRelay(IPEndPoint.Parse(Ensembles.Address(Via.Wire)));
        // The clock stands still, so the idle index is kept.
        var options = DenyOpenServer.Options with { Time = new FakeTimeProvider(), SessionTimeout = Patience };
        await using var zab = await ZabClient.ConnectAsync(relay.Address + Root, options);

        for (var round = 0; round < 5; round++)
            await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => new ZabQueue(zab, "/q").TakeAsync(Patient)));

        // Each listing of the items or the claims follows one watch.
        Assert.Equal(2, relay.AddedWatches);
    }

    [Fact]
    public async Task A_take_reads_its_item_without_waiting_for_the_reply_to_its_claim()
    {
        var other = await CreateReadyItemAsync();
        using var relay = new CountingRelay(IPEndPoint.Parse(Ensembles.Address(Via.Wire)));
        // The clock stands still, so the client does not reconnect to get the missing replies.
        var time = new FakeTimeProvider();
        var zab = await ZabClient.ConnectAsync(relay.Address + Root, DenyOpenServer.Options with { Time = time });
        // Three stats and two listings precede the claim.
        var claim = relay.Requests + 6;
        relay.DropsRepliesFrom = claim;

        var taking = new ZabQueue(zab, "/q").TakeAsync(Patient);

        await OneServer.UntilAsync(() => relay.Requests == claim + 2);
        await Children(other, "/q/claims", 1);
        Assert.False(taking.IsCompleted);
        var closing = zab.DisposeAsync().AsTask();
        await OneServer.UntilAsync(() =>
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return closing.IsCompleted;
        });
    }

    [Fact]
    public async Task An_import_to_a_missing_path_reads_none_of_its_znodes()
    {
        var other = await Client(Via.Wire);
        await other.CreatePathAsync("/source");
        await Task.WhenAll(Enumerable.Range(0, 200).Select(i => other.CreateAsync($"/source/{i}", [])));
        using var export = await SubtreeExport.ReadAsync(other, "/source");
        using var relay = new CountingRelay(IPEndPoint.Parse(Ensembles.Address(Via.Wire)));
        await using var zab = await ZabClient.ConnectAsync(relay.Address + Root, DenyOpenServer.Options);

        await (await SubtreeImport.PlanAsync(zab, export, "/copy")).ApplyAsync();

        // The history answers in pieces of 200 ms, so the number of all requests depends on timing.
        Assert.InRange(relay.Reads, 1, 5);
        Assert.Equal(200, (await zab.GetChildrenAsync("/copy")).Names.Count);
    }

    /// <summary>Creates a queue whose one item needs no mutex, and returns the producer's client.</summary>
    private async Task<ZabClient> CreateReadyItemAsync()
    {
        var other = await Client(Via.Wire);
        await new ZabQueue(other, "/q").EnqueueAsync([]);
        await other.CreateAsync("/q/claims", []);
        return other;
    }

    private async Task<(long Requests, long Bytes)> MeasureAsync(string recipe, string path, int size)
    {
        var other = await Client(Via.Wire);
        using var relay = new CountingRelay(IPEndPoint.Parse(Ensembles.Address(Via.Wire)));
        await using var zab = await ZabClient.ConnectAsync(relay.Address + Root, DenyOpenServer.Options);
        var step = await PrepareAsync(recipe, zab, other, path, size);
        await step(0);
        var (requests, bytes) = (relay.Requests, relay.BytesReceived);
        for (var i = 1; i <= Steps; i++) await step(i);
        var cost = (Requests: relay.Requests - requests, Bytes: relay.BytesReceived - bytes);
        // A transaction's changes are its votes.
        return recipe == "commit" ? (cost.Requests * Small / size, cost.Bytes * Small / size) : cost;
    }

    /// <summary>Fills a recipe through another client, and returns one change as the measured client sees it.</summary>
    private async Task<Func<int, Task>> PrepareAsync(
        string recipe, ZabClient zab, ZabClient other, string path, int size)
    {
        var all = Enumerable.Range(0, size).Select(static i => $"{i}").ToList();
        await other.CreatePathAsync(path);
        switch (recipe)
        {
            case "registry":
                var registered = await Task.WhenAll(all.Select(id => new ZabServiceRegistry(other, path)
                    .RegisterAsync("s", new ServiceInstance(id, new Uri("http://orders.test")))));
                return await WatchAsync(
                    new ZabServiceRegistry(zab, path).WatchAsync("s"), i => registered[i].DisposeAsync().AsTask());
            case "group":
                var group = new ZabGroup(other, path);
                var members = await Task.WhenAll(all.Select(name => group.JoinAsync(name)));
                return await WatchAsync(
                    new ZabGroup(zab, path).WatchAsync(),
                    i => i % 2 == 0 ? group.JoinAsync($"new{i}") : group.UpdateAsync(members[i], [1]));
            case "election":
                var nodes = await Task.WhenAll(
                    all.Select(_ => other.CreateAsync(path + "/latch-", [], CreateMode.EphemeralSequential)));
                return await WatchAsync(
                    new ZabElection(zab, path, "observer").WatchLeaderAsync(), i => other.DeleteAsync(nodes[i].Path));
            case "queue":
                var queue = new ZabQueue(other, path);
                await queue.EnqueueAsync([]);
                await Task.WhenAll(all.Select(_ => queue.EnqueueAsync([])));
                return async i =>
                {
                    await queue.EnqueueAsync([(byte)i], priority: 1);
                    await using var item = await new ZabQueue(zab, path).TakeAsync(Patient);
                    Assert.Equal([(byte)i], item.Data);
                    await item.AcknowledgeAsync();
                };
            case "semaphore":
                await Task.WhenAll(all.Select(_ => new ZabSemaphore(other, path, size + 1).AcquireAsync(Patient)));
                var semaphore = new ZabSemaphore(zab, path, size + 1);
                return async _ => await (await semaphore.AcquireAsync(Patient)).DisposeAsync();
            case "double-barrier":
                return async i =>
                {
                    Task EnterAsync(ZabClient party) =>
                        new ZabDoubleBarrier(party, $"{path}/{i}", size + 1).EnterAsync(Patient);
                    var entered = Task.WhenAll(all.Select(_ => EnterAsync(other)));
                    await Children(other, $"{path}/{i}/inside", size);
                    await Task.WhenAll(EnterAsync(zab), entered);
                };
            case "names":
                await Task.WhenAll(all.Select(_ => new ZabNames(other, path, "other").KeepNextAsync("n")));
                return _ => new ZabNames(zab, path, "me").ClaimNextAsync("n");
            case "commit":
                await new ZabTwoPhaseCommit(other, path).BeginAsync("t", all, []);
                return async i =>
                {
                    if (i != Steps) return;
                    var deciding = new ZabTwoPhaseCommit(zab, path).WaitAsync("t", Patience, Patient);
                    await OneServer.UntilAsync(() => zab.Hub.HasListener(path + "/t/decision", recursive: false));
                    foreach (var voter in all)
                    {
                        await other.CreateAsync($"{path}/t/votes/{voter}", "yes"u8.ToArray());
                        await zab.ExistsAsync(path);
                    }
                    Assert.Equal(Decision.Commit, await deciding);
                };
            default:
                // These recipes have one znode, so only their surroundings can grow.
                await Task.WhenAll(all.Select(name => other.CreateAsync($"{path}/{name}", [])));
                return _ => UseAsync(recipe, zab, path + "/one");
        }
    }

    private Task UseAsync(string recipe, ZabClient zab, string path) => recipe switch
    {
        "counter" => new ZabCounter(zab, path).AddAsync(1),
        "value" => new ZabValue(zab, path).UpdateAsync(static _ => [1]),
        "ids" => new ZabIds(zab, path).NextAsync(),
        "barrier" => new ZabBarrier(zab, path).WaitAsync(Patient),
        _ => AppearAsync(zab, path),
    };

    private async Task AppearAsync(ZabClient zab, string path)
    {
        await using var presence = new ZabPresence(_ => ValueTask.FromResult(zab), path);
        await presence.WhenThereAsync(Patient);
    }

    private async Task<Func<int, Task>> WatchAsync<T>(IAsyncEnumerable<T> stream, Func<int, Task> change)
    {
        var states = stream.GetAsyncEnumerator(Patient);
        await states.MoveNextAsync();
        return async i =>
        {
            await change(i);
            Assert.True(await states.MoveNextAsync());
        };
    }
}
