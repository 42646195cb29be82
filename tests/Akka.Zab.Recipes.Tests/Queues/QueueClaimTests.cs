using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Recipes.Tests;

/// <summary>Queue items that pass from one consumer to the next.</summary>
public class QueueClaimTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    [Theory, MemberData(nameof(All))]
    public async Task Acknowledging_an_item_that_is_no_longer_held_throws_and_leaves_the_next_claim(Via via)
    {
        var (zab, other) = (await Client(via), await Client(via));
        var queue = new ZabQueue(zab, "/q");
        foreach (var (next, isGivenBack) in new[] { (zab, true), (zab, false), (other, true), (other, false) })
        {
            await queue.EnqueueAsync([1]);
            await using var first = await queue.TakeAsync(Patient);
            await (isGivenBack ? first.DisposeAsync().AsTask() : other.DeleteAsync(first.Path));
            await using var second = await new ZabQueue(next, "/q").TakeAsync(Patient);

            var failure = await Assert.ThrowsAsync<ZabMultiException>(first.AcknowledgeAsync);

            Assert.Equal(ZabError.NoNode, failure.Error);
            await second.AcknowledgeAsync();
        }
    }

    [Theory, MemberData(nameof(All))]
    public async Task Consumers_of_a_long_queue_see_what_the_others_take_and_give_back(Via via)
    {
        ZabQueue[] queues = [new(await Client(via), "/q"), new(await Client(via), "/q")];
        for (byte i = 0; i < 22; i++) await queues[0].EnqueueAsync([i]);
        var first = await queues[0].TakeAsync(Patient);
        foreach (var expected in new byte[] { 1, 2, 3, 0, 4 })
        {
            if (expected == 0) await first.DisposeAsync();
            await using var item = await queues[expected % 2].TakeAsync(Patient);
            Assert.Equal([expected], item.Data);
            await item.AcknowledgeAsync();
        }
    }

    [Theory, MemberData(nameof(All))]
    public async Task Ready_items_are_taken_without_the_mutex(Via via)
    {
        var zab = await Client(via);
        var queue = new ZabQueue(zab, "/q");
        for (byte i = 0; i < 3; i++) await queue.EnqueueAsync([i]);
        await zab.CreateAsync("/q/claims", []);

        for (byte i = 0; i < 3; i++)
        {
            await using var item = await queue.TakeAsync(Patient);
            Assert.Equal([i], item.Data);
            Assert.Null(await zab.ExistsAsync("/q/takers"));
            await item.AcknowledgeAsync();
        }
    }

    [Fact]
    public async Task A_returning_consumer_does_not_overtake_a_slow_one_that_waits()
    {
        var zab = await Client(Via.Wire);
        await using var proxy = FaultyProxy.Start(Ensembles.Address(Via.Wire));
        await using var slow = await ZabClient.ConnectAsync($"127.0.0.1:{proxy.Port}{Root}", DenyOpenServer.Options);
        var queue = new ZabQueue(zab, "/q");
        await queue.EnqueueAsync([0]);
        await using var first = await queue.TakeAsync(Patient);
        await Children(zab, "/q/takers", 0);
        var waiting = new ZabQueue(slow, "/q").TakeAsync(Patient);
        await Children(zab, "/q/takers", 1);
        proxy.Become(Fault.Stall);
        await queue.EnqueueAsync([1]);

        var returning = queue.TakeAsync(Patient);
        await Task.WhenAny(returning, Children(zab, "/q/takers", 2));
        proxy.Become(Fault.None);
        await queue.EnqueueAsync([2]);

        Assert.Equal([1], (await waiting).Data);
        Assert.Equal([2], (await returning).Data);
    }

    [Fact]
    public async Task A_consumer_that_stops_taking_from_a_long_queue_stops_watching_it()
    {
        var time = new FakeTimeProvider();
        await using var zab = await ZabClient.ConnectAsync(
            Ensembles.Address(Via.Wire) + await RootAsync(Via.Wire), DenyOpenServer.Options with { Time = time });
        var queue = new ZabQueue(zab, "/q");
        for (var i = 0; i < 20; i++) await queue.EnqueueAsync([]);
        await (await queue.TakeAsync(Patient)).DisposeAsync();
        var check = new CheckWatches("/q/items", WatchType.Any);
        Assert.IsType<DoneReply>(await zab.CallAsync(check, Patient));

        time.Advance(TimeSpan.FromSeconds(30));

        Assert.Equal(ZabError.NoWatcher, Assert.IsType<ErrorReply>(await zab.CallAsync(check, Patient)).Error);
    }
}
