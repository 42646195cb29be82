using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests;

/// <summary>Tasks share one double barrier object, which is one party.</summary>
public class SharedBarrierTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    [Fact]
    public async Task A_concurrent_entry_is_refused_and_leaves_no_node()
    {
        var zab = await Client(Via.Wire);
        var (shared, other) = (new ZabDoubleBarrier(zab, "/b", 2), new ZabDoubleBarrier(zab, "/b", 2));
        var first = shared.EnterAsync(Patient);

        await Assert.ThrowsAsync<InvalidOperationException>(() => shared.EnterAsync(Patient));

        await Task.WhenAll(first, other.EnterAsync(Patient));
        Assert.Equal(2, (await zab.GetEphemeralsAsync()).Count);
        await Task.WhenAll(shared.LeaveAsync(Patient), other.LeaveAsync(Patient));
        Assert.Empty(await zab.GetEphemeralsAsync());
    }

    [Fact]
    public async Task Leaving_ends_a_pending_entry()
    {
        var zab = await Client(Via.Wire);
        var barrier = new ZabDoubleBarrier(zab, "/b", 2);
        var entering = barrier.EnterAsync(Patient);

        await OneServer.UntilAsync(
            async () => await Record.ExceptionAsync(() => barrier.LeaveAsync(Patient)) is null);

        await Assert.ThrowsAsync<NoNodeException>(() => entering);
    }
}
