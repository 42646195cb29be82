namespace Akka.Zab.Recipes.Tests.Contract;

/// <summary>A worker's loop creates a recipe for each job, for as long as its process runs.</summary>
[Collection(nameof(SteadyCost))]
[Trait("Tier", "System")]
public sealed class CostContractTests(Ensembles ensembles) : RecipeContract
{
    // With sessions, a recipe runs the code of its other form too.
    public static TheoryData<string, Form> EachRow => Cases(static (row, form) => form == row.Forms.Max());

    [Theory, MemberData(nameof(EachRow))]
    public async Task A_use_costs_no_more_after_a_thousand_objects(string recipe, Form form)
    {
        await using var bench = await RecipeBench.StartAsync(ensembles, recipe, form, Via.Akka);
        for (var (cost, isFirst) = (new SteadyCost(), true); cost.Next(); isFirst = false)
        {
            // Only a double barrier and a vote need another party each time.
            if (isFirst || bench.Row.EndsWithSession) await (await bench.BlockAsync()).UnblockAsync();
            var fresh = await bench.Row.CreateAsync(bench.Source);
            // The call is made in this flow, which keeps whatever the recipe stores in it.
            await RecipeBench.DisposeAsync(await fresh.CallAsync(bench.NewCall()).WaitAsync(OneServer.Patience));
            await RecipeBench.DisposeAsync(fresh.Owner);
        }
    }
}
