using Akka.Zab.Client;

namespace Akka.Zab.Recipes.Tests.Contract;

/// <summary>An application may store its own data in the znodes on which it uses a recipe.</summary>
public sealed class DataContractTests(Ensembles ensembles) : RecipeContract
{
    /// <summary>The rows that write to the znode at their path, or whose other party does.</summary>
    private static readonly string[] Writers =
    [
        // The znode is the recipe's state.
        "counter", "value", "ids", "presence", "barrier", "configuration", "configuration's update", "data stream",
        // An upgrade writes the data back, which raises its version. SharedLockDataTests checks the data.
        "upgrade",
    ];

    private static readonly byte[] Data = "balance"u8.ToArray();

    public static TheoryData<string, Form> Guests => Cases(static (row, _) => !Writers.Contains(row.Name));

    [Theory(Timeout = TimeoutMs), MemberData(nameof(Guests))]
    public async Task No_recipe_changes_data_that_is_not_its_own(string recipe, Form form)
    {
        await using var bench = await RecipeBench.StartAsync(ensembles, recipe, form);
        var round = await bench.BlockAsync();
        // The last two are the multi-lock's. A version above 0 changes how a shared lock finds its tokens.
        string[] paths = ["/", RecipeTable.Path, RecipeTable.Path + "/a", RecipeTable.Path + "/b"];
        if (recipe != "multi-lock") paths = paths[..2];
        var versions = new List<long>();
        foreach (var path in paths)
        {
            await bench.Other.SetOrCreateAsync(path, Data);
            versions.Add((await bench.Other.SetDataAsync(path, Data)).ModifiedZxid);
        }

        var calling = bench.CallAsync();
        await bench.SettleAsync();
        await round.UnblockAsync();
        await RecipeBench.DisposeAsync(await calling);

        var found = await Task.WhenAll(paths.Select(path => bench.Other.GetDataAsync(path)));
        Assert.All(found, static znode => Assert.Equal(Data, znode.Data));
        Assert.Equal(versions, found.Select(static znode => znode.Stat.ModifiedZxid));
    }
}
