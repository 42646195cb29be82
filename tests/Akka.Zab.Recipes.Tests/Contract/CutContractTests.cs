using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Contract;

/// <summary>The connection is cut during a call, for less and for more than the 3 s that a try allows.</summary>
public sealed class CutContractTests(Ensembles ensembles) : RecipeContract
{
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(1), Long = TimeSpan.FromSeconds(4);

    public static TheoryData<string, Form> WithTries => Cases(static (row, _) => row.TryAsync is not null);

    [Theory(Timeout = TimeoutMs), MemberData(nameof(All))]
    public async Task A_call_without_a_timeout_outlasts_a_short_and_a_long_cut(string recipe, Form form)
    {
        await using var link = new CutLink();
        await using var bench = await RecipeBench.StartAsync(ensembles, recipe, form, link: link);
        foreach (var length in (TimeSpan[])[Short, Long])
        {
            link.CutAt(1);
            var working = bench.WorksAsync();

            Assert.True(await link.LastAsync(length, working));

            await link.AwaitAsync(working);
        }
    }

    [Theory(Timeout = TimeoutMs), MemberData(nameof(WithTries))]
    public Task A_try_gets_a_free_lock_across_a_short_cut(string recipe, Form form) =>
        CutEachRequestAsync(recipe, form, Short, static (_, link, trying) => link.AwaitAsync(ReleaseAsync(trying)));

    [Theory(Timeout = TimeoutMs), MemberData(nameof(WithTries))]
    public Task A_try_never_meets_the_node_of_one_that_a_long_cut_ended(string recipe, Form form) =>
        CutEachRequestAsync(recipe, form, Long, static async (bench, link, trying) =>
        {
            // A try does not wait for the replies to its last requests.
            if (await Record.ExceptionAsync(() => trying) is not { } failure)
            {
                await link.AwaitAsync(ReleaseAsync(trying));
                return;
            }
            Assert.Contains("No server was reachable", Assert.IsType<OperationTimeoutException>(failure).Message);
            await Assert.ThrowsAsync<OperationTimeoutException>(() => TryAsync(bench));
            // The next try waits for these, however the requests of both would interleave.
            if ((await bench.ZnodesAsync()).Exists(static path => char.IsDigit(path[^1])))
                Assert.False(bench.Client.Session.Outage.Cleanups.IsCompleted);

            await link.HealAsync();
            await link.AwaitAsync(ReleaseAsync(TryAsync(bench)));
        });

    [Fact(Timeout = TimeoutMs)]
    public async Task A_try_never_meets_the_node_of_an_upgrade_that_was_cancelled_during_a_cut()
    {
        await using var link = new CutLink();
        await using var bench = await RecipeBench.StartAsync(ensembles, "upgrade", Form.Client, link: link);
        var shared = new ZabSharedLock(bench.Client, RecipeTable.Path);
        var reader = await shared.AcquireUpgradeableAsync();
        var cancelled = 0;
        for (var (request, wasCut) = (1, true); wasCut; request++)
        {
            using var caller = new CancellationTokenSource();
            link.CutAt(request);
            var upgrading = reader.UpgradeAsync(caller.Token);
            wasCut = await link.LastAsync(Short, upgrading);
            await caller.CancelAsync();
            if (await Record.ExceptionAsync(() => upgrading) is OperationCanceledException)
            {
                cancelled++;
                Assert.False(bench.Client.Session.Outage.Cleanups.IsCompleted, $"Request {request} left no cleanup.");
            }
            else
            {
                await link.AwaitAsync((await upgrading).DisposeAsync().AsTask());
            }

            await link.HealAsync();
            await link.AwaitAsync(ReleaseAsync(ReadAsync()));
        }
        Assert.True(cancelled > 1, "Both the wait in the queue and the grant must be cut.");

        async Task<IAsyncDisposable?> ReadAsync() => await shared.TryAcquireSharedAsync();
    }

    private static Task<IAsyncDisposable?> TryAsync(RecipeBench bench) => bench.Row.TryAsync!(bench.Source, default);

    private static async Task ReleaseAsync(Task<IAsyncDisposable?> trying)
    {
        await using var hold = await trying;
        Assert.NotNull(hold);
    }

    private async Task CutEachRequestAsync(
        string recipe, Form form, TimeSpan length, Func<RecipeBench, CutLink, Task<IAsyncDisposable?>, Task> check)
    {
        foreach (var recoversWrites in (bool[])[true, false])
        {
            await using var link = new CutLink(recoversWrites);
            await using var bench = await RecipeBench.StartAsync(ensembles, recipe, form, link: link);
            await link.AwaitAsync(ReleaseAsync(TryAsync(bench)));
            for (var (request, wasCut) = (1, true); wasCut; request++)
            {
                link.CutAt(request);
                var trying = TryAsync(bench);
                wasCut = await link.LastAsync(length, trying);
                Assert.True(wasCut || request > 1);
                await check(bench, link, trying);
                await link.AwaitAsync(bench.NothingIsLeftAsync());
            }
        }
    }
}
