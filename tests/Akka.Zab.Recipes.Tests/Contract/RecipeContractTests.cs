using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Contract;

/// <summary>
/// What every recipe in <see cref="RecipeTable"/> tolerates of its caller, in each form in which it can be created. A
/// call that hangs fails its test by the timeout.
/// </summary>
public sealed class RecipeContractTests(Ensembles ensembles) : IClassFixture<Ensembles>
{
    private const int TimeoutMs = 60_000;

    public static TheoryData<string, Form> All => Cases(static (_, _) => true);

    public static TheoryData<string, Form> WithBuffers => Cases(static (row, _) => row.StoredAsync is not null);

    public static TheoryData<string, Form> WithUserCode => Cases(static (row, _) => row.RunsUserCode);

    public static TheoryData<string, Form> Waiting => Cases(static (row, _) => row.BlockAsync is not null);

    public static TheoryData<string, Form> Lasting => Cases(static (_, form) => form == Form.Sessions);

    [Fact]
    public void Every_public_recipe_has_a_row_with_the_columns_that_apply_to_it()
    {
        var recipes = typeof(ZabMutex).Assembly.GetExportedTypes()
            .Where(static type => type.Namespace == typeof(ZabMutex).Namespace && RecipeRow.FormsOf(type).Any());

        Assert.Contains(typeof(ZabMutex), recipes);
        Assert.All(recipes, static type =>
        {
            var rows = RecipeTable.Rows.Where(row => row.Types.Contains(type)).ToList();
            var parameters = RecipeRow.PublicMethods(type).SelectMany(static method => method.GetParameters()).ToList();
            Assert.NotEmpty(rows);
            if (!type.IsAbstract) Assert.Contains(Form.Sessions, RecipeRow.FormsOf(type));
            if (parameters.Exists(static parameter => parameter.ParameterType == typeof(byte[])))
                Assert.Contains(rows, static row => row.StoredAsync is not null);
            if (parameters.Exists(static parameter => parameter.Name is "work" or "change" or "health"))
                Assert.Contains(rows, static row => row.RunsUserCode);
        });
    }

    [Theory(Timeout = TimeoutMs), MemberData(nameof(WithBuffers))]
    public async Task A_buffer_may_be_reused_after_the_call(string recipe, Form form)
    {
        // An embedded member gets the caller's objects, not their bytes.
        await using var bench = await RecipeBench.StartAsync(ensembles, recipe, form, Via.Akka);
        var round = await bench.BlockAsync();
        var call = bench.NewCall();
        await round.UnblockAsync();
        await using var result = await bench.CallAsync(call);

        Array.Clear(call.Data);

        Assert.Equal([1, 2, 3], await bench.Row.StoredAsync!(round, call));
    }

    [Theory(Timeout = TimeoutMs), MemberData(nameof(WithUserCode))]
    public async Task User_code_that_throws_ends_the_call_or_runs_again(string recipe, Form form)
    {
        await using var bench = await RecipeBench.StartAsync(ensembles, recipe, form);
        var (thrown, runs) = (new FormatException("From user code."), 0);

        var failure = await Record.ExceptionAsync(async () =>
        {
            await using var result = await bench.CompleteAsync(call => call with { UserCode = ThrowOnce });
            await OneServer.UntilAsync(() => Volatile.Read(ref runs) > 1);
        });

        if (failure is not null) Assert.Same(thrown, failure);
        await bench.WorksAsync();

        void ThrowOnce()
        {
            if (Interlocked.Increment(ref runs) == 1) throw thrown;
        }
    }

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

    [Theory(Timeout = TimeoutMs), MemberData(nameof(All))]
    public async Task Concurrent_calls_of_one_object_end_and_never_share_a_hold(string recipe, Form form)
    {
        await using var bench = await RecipeBench.StartAsync(ensembles, recipe, form);
        var round = await bench.BlockAsync();
        var (holders, refused) = (0, 0);

        var calls = Enumerable.Range(0, 4).Select(_ => HoldAsync(bench.CallAsync())).ToList();
        await round.UnblockAsync();
        await Task.WhenAll(calls);

        Assert.InRange(refused, 0, calls.Count - 1);
        await bench.WorksAsync();

        async Task HoldAsync(Task<IAsyncDisposable?> calling)
        {
            try
            {
                await using var result = await calling;
                if (!bench.Row.IsExclusive) return;
                Assert.Equal(1, Interlocked.Increment(ref holders));
                await bench.Other.SyncAsync();
                Interlocked.Decrement(ref holders);
            }
            catch (InvalidOperationException) when (bench.Row.Types.Contains(typeof(ZabDoubleBarrier)))
            {
                // One object is one party.
                Interlocked.Increment(ref refused);
            }
        }
    }

    [Theory(Timeout = TimeoutMs), MemberData(nameof(All))]
    public async Task A_cancellation_at_any_request_ends_the_call_and_leaves_nothing(string recipe, Form form)
    {
        await using var bench = await RecipeBench.StartAsync(ensembles, recipe, form);
        for (var (step, isReached) = (0, true); isReached; step++)
        {
            var round = await bench.BlockAsync();
            // The source is not disposed, because the relay may still be cancelling it.
            var cancellation = new CancellationTokenSource();
            var due = bench.Relay.Requests + step;
            bench.Relay.OnRequest = number =>
            {
                if (number == due) cancellation.Cancel();
            };
            if (step == 0) await cancellation.CancelAsync();

            var calling = bench.CallAsync(bench.NewCall() with { Token = cancellation.Token });
            await round.UnblockAsync();
            var failure = await Record.ExceptionAsync(async () => await RecipeBench.DisposeAsync(await calling));

            bench.Relay.OnRequest = null;
            isReached = cancellation.IsCancellationRequested;
            if (failure is not null) Assert.True(isReached && failure is OperationCanceledException, $"{failure}");
            await bench.NothingIsLeftAsync();
        }
        await bench.WorksAsync();
    }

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

    private static async Task AddAndRemoveWatchesAsync(RecipeBench bench)
    {
        foreach (var path in (await bench.ZnodesAsync()).Append(RecipeTable.Path + "/ready").Union([RecipeTable.Path]))
        {
            await bench.Client.AddWatchAsync(path, AddWatchMode.Persistent);
            await bench.Client.RemoveWatchesAsync(path);
        }
    }

    private static CancellationToken? LostOf(IAsyncDisposable? result) => result switch
    {
        Hold hold => hold.Lost,
        MultiHold holds => holds.Lost,
        ServiceRegistration registration => registration.Lost,
        _ => null,
    };

    private static TheoryData<string, Form> Cases(Func<RecipeRow, Form, bool> applies)
    {
        var cases = new TheoryData<string, Form>();
        foreach (var row in RecipeTable.Rows)
            foreach (var form in row.Forms.Where(form => applies(row, form))) cases.Add(row.Name, form);
        return cases;
    }
}
