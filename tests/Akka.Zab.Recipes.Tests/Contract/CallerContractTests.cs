using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Contract;

/// <summary>Callers reuse buffers, throw in callbacks, share a recipe between tasks, and cancel.</summary>
public sealed class CallerContractTests(Ensembles ensembles) : RecipeContract
{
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
}
