using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests;

/// <summary>A party comes to a double barrier that has opened already.</summary>
public sealed class ReusedBarrierTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    [Theory, InlineData("a"), InlineData("new"), InlineData(null)]
    public async Task After_the_computation_it_is_refused_until_the_path_is_deleted(string? name)
    {
        var zab = await Client(Via.Wire);
        await Task.WhenAll(PassAsync(zab, "a"), PassAsync(zab, "b"));

        await Assert.ThrowsAsync<InvalidOperationException>(() => Party(zab, name).EnterAsync(Patient));

        await Children(zab, "/d/inside", 0);
        await zab.DeleteTreeAsync("/d");
        await Task.WhenAll(PassAsync(zab, name), PassAsync(zab, "b"));
    }

    [Theory, MemberData(nameof(All))]
    public async Task A_party_that_was_counted_and_has_not_left_returns_once(Via via)
    {
        var (zab, crashed) = (await Client(via), await Client(via));
        var other = PassAsync(zab, "b");
        await Party(crashed, "a").EnterAsync(Patient);
        await crashed.DisposeAsync();
        await other;

        await Assert.ThrowsAsync<InvalidOperationException>(() => PassAsync(zab, "b"));
        await PassAsync(zab, "a");
        await Assert.ThrowsAsync<InvalidOperationException>(() => PassAsync(zab, "a"));
    }

    [Fact]
    public async Task A_replacement_without_a_name_joins_a_computation_that_still_runs()
    {
        var (zab, crashed) = (await Client(Via.Wire), await Client(Via.Wire));
        var working = Party(zab, null);
        await Task.WhenAll(working.EnterAsync(Patient), Party(crashed, null).EnterAsync(Patient));
        await crashed.DisposeAsync();

        var replacement = Party(zab, null);
        await replacement.EnterAsync(Patient);

        await Task.WhenAll(working.LeaveAsync(Patient), replacement.LeaveAsync(Patient));
    }

    private static ZabDoubleBarrier Party(ZabClient zab, string? name) => new(zab, "/d", 2, name);

    private async Task PassAsync(ZabClient zab, string? name)
    {
        var party = Party(zab, name);
        await party.EnterAsync(Patient);
        await party.LeaveAsync(Patient);
    }
}
