using System.Threading.Channels;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests;

public sealed class ScheduledJobTests(Ensembles ensembles) : IClassFixture<Ensembles>
{
    private readonly Channel<(JobRun Run, TaskCompletionSource End)> _runs =
        Channel.CreateUnbounded<(JobRun, TaskCompletionSource)>();

    private CancellationToken _token;

    public static TheoryData<Via> All => Ensembles.All;

    [Theory, MemberData(nameof(All))]
    public async Task A_successor_repeats_an_interrupted_run_but_not_a_failed_one(Via via)
    {
        var root = await ensembles.RootAsync(via);
        await using var a = await ensembles.ConnectAsync(via, root);
        await using var b = await ensembles.ConnectAsync(via, root);
        using var stop = new CancellationTokenSource();
        Job("a").RunAsync(a, stop.Token).Forget();
        var (first, end) = await NextAsync();
        Job("b").RunAsync(b, default).Forget();

        await stop.CancelAsync();
        end.SetCanceled();
        (var again, end) = await NextAsync();
        Assert.Equal(first with { Worker = "b", Attempt = 2, FencingToken = again.FencingToken }, again);
        Assert.True(again.FencingToken > first.FencingToken);

        end.SetException(new IOException());
        Assert.True((await NextAsync()).Run.ScheduledAt > first.ScheduledAt);
    }

    [Fact]
    public async Task A_run_that_returns_after_its_cancellation_is_repeated()
    {
        await using var zab = await ensembles.ConnectAsync(Via.Wire, await ensembles.RootAsync(Via.Wire));
        using var stop = new CancellationTokenSource();
        Job("a").RunAsync(zab, stop.Token).Forget();
        var (first, end) = await NextAsync();

        await stop.CancelAsync();
        await OneServer.UntilAsync(() => _token.IsCancellationRequested);
        end.SetResult();
        Job("b").RunAsync(zab, default).Forget();

        var (again, _) = await NextAsync();
        Assert.Equal((first.ScheduledAt, 2), (again.ScheduledAt, again.Attempt));
    }

    [Theory, MemberData(nameof(All))]
    public async Task An_outcome_that_its_session_could_not_store_is_recorded_in_the_next(Via via)
    {
        var root = await ensembles.RootAsync(via);
        var lost = await ensembles.ConnectAsync(via, root);
        var job = Job("a", ended: (_, _) => Close(lost));
        var working = job.RunAsync(lost, default);
        var (first, end) = await NextAsync();
        end.SetResult();
        await Assert.ThrowsAsync<SessionExpiredException>(() => working.WaitAsync(Hang.Limit));

        await using var next = await ensembles.ConnectAsync(via, root);
        job.RunAsync(next, default).Forget();
        Assert.True((await NextAsync()).Run.ScheduledAt > first.ScheduledAt);
    }

    [Fact]
    public async Task Other_data_is_reported_and_kept()
    {
        await using var zab = await ensembles.ConnectAsync(Via.Wire, await ensembles.RootAsync(Via.Wire));
        await zab.CreatePathAsync("/job");
        await zab.CreateAsync("/job/last-run", "{}"u8.ToArray());
        await Assert.ThrowsAsync<InvalidDataException>(() => Job("a").RunAsync(zab, default).WaitAsync(Hang.Limit));
        Assert.Equal(0, (await zab.GetDataAsync("/job/last-run")).Stat.Version);
    }

    private static void Close(ZabClient zab) => zab.DisposeAsync().AsTask().Wait();

    private Task<(JobRun Run, TaskCompletionSource End)> NextAsync() =>
        _runs.Reader.ReadAsync().AsTask().WaitAsync(Hang.Limit);

    private ScheduledJob Job(string worker, Action<JobRun, Exception?>? ended = null) => new(
        "/job", worker,
        new(static after => DateTimeOffset.FromUnixTimeMilliseconds(after.ToUnixTimeMilliseconds() + 1)),
        (run, token) =>
        {
            _token = token;
            var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _runs.Writer.TryWrite((run, end));
            return end.Task;
        },
        TimeProvider.System)
    { Ended = ended };
}
