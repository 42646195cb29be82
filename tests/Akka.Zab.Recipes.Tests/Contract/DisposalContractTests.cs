using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Contract;

/// <summary>A recipe and its client are disposed in any order.</summary>
public sealed class DisposalContractTests(Ensembles ensembles) : RecipeContract
{
    [Theory(Timeout = TimeoutMs), MemberData(nameof(All))]
    public async Task A_recipe_may_be_disposed_twice_and_before_its_client(string recipe, Form form)
    {
        await using var bench = await RecipeBench.StartAsync(ensembles, recipe, form);
        var result = await bench.CompleteAsync();

        foreach (var owned in (IAsyncDisposable?[])[result, bench.Recipe.Owner])
            await Task.WhenAll(RecipeBench.DisposeAsync(owned), Task.Run(() => RecipeBench.DisposeAsync(owned)));

        await bench.NothingIsLeftAsync();
    }

    [Theory(Timeout = TimeoutMs), MemberData(nameof(All))]
    public async Task A_disposed_client_ends_holds_waits_and_calls_with_the_reason(string recipe, Form form)
    {
        await using var bench = await RecipeBench.StartAsync(ensembles, recipe, form);
        var result = await bench.CompleteAsync();
        // An exclusive result is what the next call waits for.
        if (!bench.Row.IsExclusive) await RecipeBench.DisposeAsync(result);
        if (!bench.Row.IsExclusive) await bench.BlockAsync();
        var waiting = bench.Row.BlockAsync is null ? null : bench.CallAsync();
        await bench.SettleAsync();

        await bench.Source.DisposeAsync();

        if (waiting is not null) AssertDisposed(await Record.ExceptionAsync(() => waiting));
        AssertDisposed(await Record.ExceptionAsync(() => bench.CallAsync()));
        Assert.False(result is Hold { IsHeld: true } or MultiHold { IsHeld: true });
        await RecipeBench.DisposeAsync(result);

        static void AssertDisposed(Exception? failure) =>
            Assert.True(failure is SessionExpiredException or ObjectDisposedException, $"{failure}");
    }
}
