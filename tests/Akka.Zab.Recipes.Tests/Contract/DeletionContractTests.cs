using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Contract;

/// <summary>Other code deletes a recipe's znodes, and removes the watches on them.</summary>
public sealed class DeletionContractTests(Ensembles ensembles) : RecipeContract
{
    [Theory(Timeout = TimeoutMs), MemberData(nameof(Waiting))]
    public async Task A_wait_outlasts_the_removal_of_the_applications_watches(string recipe, Form form)
    {
        await using var bench = await RecipeBench.StartAsync(ensembles, recipe, form);
        var round = await bench.BlockAsync();
        var waiting = bench.CallAsync();
        await bench.SettleAsync();

        await AddAndRemoveWatchesAsync(bench);

        await round.UnblockAsync();
        await using var result = await waiting;
        if (LostOf(result) is not { } lost) return;
        await AddAndRemoveWatchesAsync(bench);
        await bench.Other.DeleteTreeAsync(RecipeTable.Path);
        await OneServer.UntilAsync(() => lost.IsCancellationRequested);
    }

    [Theory(Timeout = TimeoutMs), MemberData(nameof(All))]
    public async Task Deleted_znodes_end_a_hold_even_if_its_callbacks_throw(string recipe, Form form)
    {
        await using var bench = await RecipeBench.StartAsync(ensembles, recipe, form);
        var result = await bench.CompleteAsync();
        var told = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        LostOf(result)?.Register(told.SetResult);
        LostOf(result)?.Register(static () => throw new FormatException("From user code."));

        await bench.Other.DeleteTreeAsync(RecipeTable.Path);

        if (LostOf(result) is not null) await told.Task;
        Assert.False(result is Hold { IsHeld: true } or MultiHold { IsHeld: true });
        await RecipeBench.DisposeAsync(result);
        await bench.WorksAsync();
    }

    [Theory(Timeout = TimeoutMs), MemberData(nameof(Waiting))]
    public async Task Deleted_znodes_do_not_make_a_wait_hang(string recipe, Form form)
    {
        await using var bench = await RecipeBench.StartAsync(ensembles, recipe, form);
        var round = await bench.BlockAsync();
        var waiting = bench.CallAsync();
        await bench.SettleAsync();

        await bench.Other.DeleteTreeAsync(RecipeTable.Path);

        await round.UnblockAsync();
        var failure = await Record.ExceptionAsync(async () => await RecipeBench.DisposeAsync(await waiting));
        if (failure is not null) Assert.Equal(ZabError.NoNode, Assert.IsAssignableFrom<ZabException>(failure).Error);
        await bench.WorksAsync();
    }

    private static async Task AddAndRemoveWatchesAsync(RecipeBench bench)
    {
        foreach (var path in (await bench.ZnodesAsync()).Append(RecipeTable.Path + "/ready").Union([RecipeTable.Path]))
        {
            await bench.Client.AddWatchAsync(path, AddWatchMode.Persistent);
            await bench.Client.RemoveWatchesAsync(path);
        }
    }
}
