using System.Net;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using static Akka.Zab.Recipes.Tests.Locking.LockRecipes;

namespace Akka.Zab.Recipes.Tests.Locking;

/// <summary>Queues long enough for their waiters to rely on the client's cache of them.</summary>
public class LongQueueTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    private const int Waiters = 150;

    // A listing on joining and another on waking would be some 10,000 bytes.
    private const int MostBytesPerWaiter = 3_000;

    [Theory]
    [InlineData("mutex", 1), InlineData("mutex", 3), InlineData("read", 1), InlineData("upgradeable", 1)]
    [InlineData("election", 1), InlineData("semaphore", 1)]
    [Trait("Tier", "System")]
    public async Task Each_waiter_costs_the_same_however_many_there_are(string recipe, int clients)
    {
        var direct = await Client(Via.Wire);
        using var relay = new CountingRelay(IPEndPoint.Parse(Ensembles.Address(Via.Wire)));
        var zabs = await Task.WhenAll(Enumerable.Range(0, clients)
            .Select(_ => ZabClient.ConnectAsync(relay.Address + Root, DenyOpenServer.Options)));
        var first = await AcquireAsync(direct, BlockerOf(recipe), "/l", Patient);
        var (inside, overlaps) = (1, 0);
        async Task WaitAsync(ZabClient zab)
        {
            await using var hold = await AcquireAsync(zab, recipe, "/l", Patient);
            if (Interlocked.Increment(ref inside) > 1 && recipe != "read") Interlocked.Increment(ref overlaps);
            await zab.ExistsAsync("/l");
            Interlocked.Decrement(ref inside);
        }
        var waiters = new List<Task>();
        for (var i = 0; i < Waiters; i++)
        {
            // One by one, so that they cannot simply share the reply to one listing.
            waiters.Add(WaitAsync(zabs[i % clients]));
            await zabs[i % clients].SyncAsync(Patient);
        }
        Assert.DoesNotContain(waiters, static waiter => waiter.IsCompleted);

        Interlocked.Decrement(ref inside);
        await first.DisposeAsync();
        await Task.WhenAll(waiters);

        foreach (var zab in zabs) await zab.DisposeAsync();
        Assert.Equal(0, overlaps);
        Assert.InRange(relay.BytesReceived / Waiters, 1, MostBytesPerWaiter);
    }

    [Theory, MemberData(nameof(OverTheWire))]
    public async Task Each_reader_costs_the_same_however_many_already_hold(Via via)
    {
        await Client(via);
        using var relay = new CountingRelay(IPEndPoint.Parse(Ensembles.Address(via)));
        await using var zab = await ZabClient.ConnectAsync(relay.Address + Root, DenyOpenServer.Options);

        await ReadAsync(zab, 2 * Waiters);

        Assert.InRange(relay.BytesReceived / (2 * Waiters), 1, MostBytesPerWaiter);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task A_reader_behind_many_that_hold_waits_for_a_writer(bool isOfSameClient)
    {
        var zab = await Client(Via.Wire);
        var holds = await ReadAsync(zab, 50);
        var writer = new ZabSharedLock(isOfSameClient ? zab : await Client(Via.Wire), "/l")
            .AcquireExclusiveAsync(Patient);
        await Children(zab, "/l", 51);

        Assert.Null(await new ZabSharedLock(zab, "/l").TryAcquireSharedAsync(TimeSpan.Zero, Patient));

        foreach (var hold in holds[1..]) await hold.DisposeAsync();
        Assert.False(writer.IsCompleted);
        await holds[0].DisposeAsync();
        await (await writer).DisposeAsync();
        Assert.Empty(zab.Session.Shared<Dictionary<string, QueueCache>>());
    }

    [Fact]
    public async Task A_reader_waits_for_a_writer_in_a_recreated_queue_whose_numbers_repeat()
    {
        var (zab, other) = (await Client(Via.Wire), await Client(Via.Wire));
        var holds = await ReadAsync(zab, 50);
        await other.MultiAsync([.. holds.Select(static hold => new Delete(hold.Path)), new Delete("/l")]);
        await using var writer = await new ZabSharedLock(other, "/l").AcquireExclusiveAsync(Patient);

        Assert.Null(await new ZabSharedLock(zab, "/l").TryAcquireSharedAsync(TimeSpan.Zero, Patient));
    }

    [Fact]
    public async Task Cancelled_waiters_admit_no_one_and_a_deleted_node_gets_no_lock()
    {
        var (zab, holder) = (await Client(Via.Wire), await Client(Via.Wire));
        var mutex = new ZabMutex(zab, "/l");
        var first = await new ZabMutex(holder, "/l").AcquireAsync(Patient);
        using var giveUp = new CancellationTokenSource();
        var leaving = Enumerable.Range(0, 50).Select(_ => mutex.AcquireAsync(giveUp.Token)).ToList();
        var staying = Enumerable.Range(0, 50).Select(_ => mutex.AcquireAsync(Patient)).ToList();
        await Children(zab, "/l", 101);
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(leaving));
        await Children(zab, "/l", 51);
        Assert.Null(await mutex.TryAcquireAsync(TimeSpan.Zero, Patient));
        Assert.DoesNotContain(staying, static waiter => waiter.IsCompleted);

        await holder.DeleteAsync($"/l/{WaitingLine.Order((await zab.GetChildrenAsync("/l")).Names)[1].Name}");
        await first.DisposeAsync();

        await Assert.ThrowsAsync<NoNodeException>(() => staying[0]);
        foreach (var waiter in staying.Skip(1)) await (await waiter).DisposeAsync();
    }

    [Fact]
    public async Task Readers_whose_writer_gives_up_wait_for_an_upgrade_that_has_overtaken_them()
    {
        var zab = await Client(Via.Wire);
        var shared = new ZabSharedLock(zab, "/l");
        var reading = await new ZabSharedLock(await Client(Via.Wire), "/l").AcquireUpgradeableAsync(Patient);
        using var giveUp = new CancellationTokenSource();
        var writer = shared.AcquireExclusiveAsync(giveUp.Token);
        var readers = Enumerable.Range(0, 50).Select(_ => shared.AcquireSharedAsync(Patient)).ToList();
        await Children(zab, "/l", 52);
        var writing = await reading.UpgradeAsync(Patient);

        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => writer);
        await Children(zab, "/l", 52);
        Assert.Null(await shared.TryAcquireSharedAsync(TimeSpan.Zero, Patient));
        Assert.DoesNotContain(readers, static reader => reader.IsCompleted);

        await reading.DisposeAsync();
        Assert.All(await Task.WhenAll(readers), hold => Assert.True(hold.FencingToken > writing.FencingToken));
    }

    /// <summary>Acquires the shared lock several times, each after the previous one was granted.</summary>
    private async Task<List<Hold>> ReadAsync(ZabClient zab, int readers)
    {
        var holds = new List<Hold>();
        while (holds.Count < readers) holds.Add(await new ZabSharedLock(zab, "/l").AcquireSharedAsync(Patient));
        return holds;
    }
}
