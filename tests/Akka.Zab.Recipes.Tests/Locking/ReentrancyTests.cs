using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Locking;

/// <summary>Which flows a re-entrant mutex admits.</summary>
public class ReentrancyTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    [Fact]
    public async Task Parallel_child_tasks_of_the_holder_take_turns()
    {
        var mutex = new ZabMutex(await Client(Via.Wire), "/m", reentrant: true);
        await using var outer = await mutex.AcquireAsync(Patient);
        var first = await Task.Run(() => mutex.AcquireAsync(Patient));

        Assert.Null(await Task.Run(() => mutex.TryAcquireAsync(TimeSpan.Zero, Patient)));
        var waiting = Task.Run(() => mutex.AcquireAsync(Patient));
        await first.DisposeAsync();
        await using var second = await waiting;
        Assert.Equal(outer.FencingToken, second.FencingToken);
    }

    [Fact]
    public async Task A_hold_from_an_async_helper_is_entered_again_once_it_is_adopted()
    {
        var mutex = new ZabMutex(await Client(Via.Wire), "/m", reentrant: true);
        async Task<Hold> HelperAsync() => await mutex.AcquireAsync(Patient);
        await using var outer = await HelperAsync();
        Assert.Null(await mutex.TryAcquireAsync(TimeSpan.Zero, Patient));

        mutex.Adopt(outer);

        await using var inner = await mutex.AcquireAsync(Patient);
        Assert.Equal(outer.FencingToken, inner.FencingToken);
        Assert.Throws<ArgumentException>(() => new ZabMutex(Clients[0], "/m", reentrant: true).Adopt(outer));
    }

    [Fact]
    public async Task The_lock_is_held_until_the_last_hold_ends_in_any_order()
    {
        var zab = await Client(Via.Wire);
        var (mutex, other) = (new ZabMutex(zab, "/m", reentrant: true), new ZabMutex(zab, "/m"));
        var outer = await mutex.AcquireAsync(Patient);
        var inner = await mutex.AcquireAsync(Patient);

        await outer.DisposeAsync();
        Assert.Null(await other.TryAcquireAsync(TimeSpan.Zero, Patient));
        await (await mutex.AcquireAsync(Patient)).DisposeAsync();
        await inner.DisposeAsync();
        Assert.NotNull(await other.TryAcquireAsync(TimeSpan.Zero, Patient));
    }
}
