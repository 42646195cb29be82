using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Time.Testing;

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

    [Fact]
    public async Task Each_mutex_of_a_flow_nests_only_in_its_own_hold()
    {
        var zab = await Client(Via.Wire);
        var (a, b) = (new ZabMutex(zab, "/a", reentrant: true), new ZabMutex(zab, "/b", reentrant: true));
        var (first, second) = (await a.AcquireAsync(Patient), await b.AcquireAsync(Patient));

        Assert.Equal(first.Path, (await a.TryAcquireAsync(Patient))?.Path);
        Assert.Equal(second.Path, (await b.TryAcquireAsync(Patient))?.Path);
        Assert.Null(await new ZabMutex(zab, "/a", reentrant: true).TryAcquireAsync(Patient));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_endless_wait_behind_the_flows_lost_hold_throws_until_that_is_gone(bool isDeleted)
    {
        var time = new FakeTimeProvider();
        await using var zab = await ZabClient.ConnectAsync(
            Ensembles.Address(Via.Wire) + await RootAsync(Via.Wire), DenyOpenServer.Options with { Time = time });
        var mutex = new ZabMutex(zab, "/m", reentrant: true);
        await using var outer = await mutex.AcquireAsync(Patient);
        await zab.ExistsAsync(outer.Path);
        // The lease ends after half of the timeout, and the session survives.
        time.Advance(zab.Session.Lease.SessionTimeout * 0.55);
        Assert.False(outer.IsHeld);

        await Assert.ThrowsAsync<InvalidOperationException>(() => mutex.AcquireAsync(Patient));

        Assert.Null(await mutex.TryAcquireAsync(TimeSpan.Zero, Patient));
        Assert.Equal([outer.Path], await zab.GetEphemeralsAsync());
        await (isDeleted ? zab.DeleteAsync(outer.Path) : outer.DisposeAsync().AsTask());
        await using var next = await mutex.AcquireAsync(Patient);
        Assert.True(next.FencingToken > outer.FencingToken);
    }
}
