using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Locking;

/// <summary>An operator deletes a znode on which a holder or a waiter depends.</summary>
public class DeletedNodeTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    [Fact]
    public async Task An_upgraded_writer_is_lost_with_its_upgradeable_node()
    {
        var zab = await Client(Via.Wire);
        var reader = await new ZabSharedLock(zab, "/l").AcquireUpgradeableAsync(Patient);
        var waiter = new ZabMutex(zab, "/l").AcquireAsync(Patient);
        await Children(zab, "/l", 2);
        var writer = await reader.UpgradeAsync(Patient);

        await zab.DeleteAsync(reader.Path);

        Assert.True((await waiter).IsHeld);
        Assert.False(writer.IsHeld);
        Assert.True(writer.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task An_upgradeable_reader_outlasts_the_node_of_its_writer()
    {
        var zab = await Client(Via.Wire);
        var reader = await new ZabSharedLock(zab, "/l").AcquireUpgradeableAsync(Patient);
        await (await reader.UpgradeAsync(Patient)).DisposeAsync();
        var writer = await reader.UpgradeAsync(Patient);

        await zab.DeleteAsync(writer.Path);

        Assert.Equal((false, true), (writer.IsHeld, reader.IsHeld));
    }

    [Fact]
    public async Task A_permit_is_lost_with_its_lease()
    {
        var zab = await Client(Via.Wire);
        var permit = await new ZabSemaphore(zab, "/s", 1).AcquireAsync(Patient);

        await zab.DeleteTreeAsync("/s/leases");

        Assert.True(permit.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task Nested_holds_and_multi_locks_are_lost_with_their_node()
    {
        var zab = await Client(Via.Wire);
        var mutex = new ZabMutex(zab, "/l/m", reentrant: true);
        var (outer, inner) = (await mutex.AcquireAsync(Patient), await mutex.AcquireAsync(Patient));
        var both = await new ZabMultiLock(zab, ["/l/a", "/b"]).AcquireAsync(Patient);

        await zab.DeleteTreeAsync("/l");

        Assert.All([outer.Lost, inner.Lost, both.Lost], static lost => Assert.True(lost.IsCancellationRequested));
    }

    [Fact]
    public async Task Semaphore_waiters_do_not_block_each_other_after_the_first_has_lost_its_node()
    {
        var zab = await Client(Via.Wire);
        var semaphore = new ZabSemaphore(zab, "/s", 1);
        var holder = await semaphore.AcquireAsync(Patient);
        var first = semaphore.AcquireAsync(Patient);
        await Children(zab, "/s/given", 2);
        await zab.DeleteTreeAsync("/s/waiting");
        var second = semaphore.AcquireAsync(Patient);
        await Children(zab, "/s/given", 3);

        await holder.DisposeAsync();

        await using (await first) Assert.False(second.IsCompleted);
        Assert.True((await second).IsHeld);
    }

    [Fact]
    public async Task A_party_whose_node_is_deleted_fails_and_can_enter_again()
    {
        var zab = await Client(Via.Wire);
        var barrier = new ZabDoubleBarrier(zab, "/b", 2);
        var entering = barrier.EnterAsync(Patient);
        await Children(zab, "/b/inside", 1);

        await zab.DeleteTreeAsync("/b/inside");

        await Assert.ThrowsAsync<NoNodeException>(() => entering);
        await Task.WhenAll(barrier.EnterAsync(Patient), new ZabDoubleBarrier(zab, "/b", 2).EnterAsync(Patient));
    }
}
