using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Contract;

/// <summary>Sessions expire, and the next one may fail to connect.</summary>
public sealed class SessionContractTests(Ensembles ensembles) : RecipeContract
{
    [Theory(Timeout = TimeoutMs), MemberData(nameof(Lasting))]
    public async Task A_failed_connect_ends_no_wait_and_at_most_one_other_call(string recipe, Form form)
    {
        await using var bench = await RecipeBench.StartAsync(ensembles, recipe, form);
        // A connect function with its own timeout throws this, although no caller has cancelled.
        var thrown = new TaskCanceledException("From the connect function.");
        var round = await bench.BlockAsync();
        var waiting = bench.Row.BlockAsync is null || bench.Row.EndsWithSession ? null : bench.CallAsync();
        await bench.SettleAsync();

        await bench.ExpireAsync(thrown);

        await round.UnblockAsync();
        var failure = await Record.ExceptionAsync(
            async () => await RecipeBench.DisposeAsync(await (waiting ?? bench.CallAsync())));
        if (waiting is not null) Assert.Null(failure);
        else if (failure is not null) Assert.Same(thrown, failure);
        await bench.WorksAsync();
    }

    [Theory(Timeout = TimeoutMs), MemberData(nameof(All))]
    public async Task An_expiry_ends_holds_and_only_a_recipe_of_one_client(string recipe, Form form)
    {
        await using var bench = await RecipeBench.StartAsync(ensembles, recipe, form);
        var result = await bench.CompleteAsync();
        // A hold of a recipe that waits is in the way of the next round. An exclusive one blocks by itself.
        if (bench.Row is { IsExclusive: false, BlockAsync: not null })
            await RecipeBench.DisposeAsync(Interlocked.Exchange(ref result, null));
        var round = bench.Row.IsExclusive ? null : await bench.BlockAsync();
        var waiting = bench.Row.BlockAsync is null ? null : bench.CallAsync();
        await bench.SettleAsync();

        await bench.ExpireAsync();

        if (LostOf(result) is { } lost) await OneServer.UntilAsync(() => lost.IsCancellationRequested);
        if (form == Form.Client || bench.Row.EndsWithSession)
        {
            if (waiting is not null) await Assert.ThrowsAsync<SessionExpiredException>(() => waiting);
        }
        else if (waiting is not null)
        {
            if (result is ZabPresence) await result.DisposeAsync();
            if (round is not null) await round.UnblockAsync();
            await using var next = await waiting;
            if (result is Hold old) Assert.True(((Hold)next!).FencingToken > old.FencingToken);
        }
        Assert.False(result is Hold { IsHeld: true } or MultiHold { IsHeld: true });
        if (form == Form.Client) await Assert.ThrowsAsync<SessionExpiredException>(() => bench.CallAsync());
        else await bench.WorksAsync();
        await RecipeBench.DisposeAsync(result);
    }
}
