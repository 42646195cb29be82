namespace Akka.Zab.Client.Tests.Connection;

public class ClientThreadsTests
{
    [Fact]
    public async Task Timers_fire_off_the_pool_and_one_that_was_stopped_does_not()
    {
        var fired = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var stopped = ClientThreads.CreateTimer(TimeProvider.System, () => fired.TrySetCanceled());
        using var timer = ClientThreads.CreateTimer(TimeProvider.System, () => fired.TrySetResult(Thread.CurrentThread.IsThreadPoolThread));
        stopped.Change(TimeSpan.FromHours(1), default);
        stopped.Dispose();
        timer.Change(TimeSpan.FromHours(1), default);

        timer.Change(TimeSpan.FromMilliseconds(1), default);

        Assert.False(await fired.Task.WaitAsync(Hang.Limit));
    }

    [Fact]
    public async Task A_callback_that_blocks_or_throws_delays_neither_the_caller_nor_another_token()
    {
        using var release = new ManualResetEventSlim();
        using CancellationTokenSource first = new(), second = new();
        var told = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        first.Token.Register(() => release.Wait(Hang.Limit));
        second.Token.Register(() => told.SetResult(Thread.CurrentThread.IsThreadPoolThread));
        second.Token.Register(static () => throw new InvalidOperationException());

        var pending = new PendingCancellations(TimeProvider.System);
        pending.Add(first);
        pending.Add(second, after: first);
        pending.Wait();

        Assert.True(first.IsCancellationRequested && second.IsCancellationRequested);
        Assert.False(await told.Task.WaitAsync(Hang.Limit));
        release.Set();
    }

    [Fact]
    public async Task One_thread_cancels_a_backlog_with_one_spare_and_passes_on_no_context()
    {
        var started = new List<ThreadStart>();
        var threads = new BlockingThreads(started.Add);
        var local = new AsyncLocal<int>();
        var seen = new List<int>();
        for (var i = 0; i < 1000; i++)
        {
            var source = new CancellationTokenSource();
            source.Token.UnsafeRegister(_ => seen.Add(local.Value++), null);
            threads.Cancel(source, null);
        }

        await Task.Run(Assert.Single(started).Invoke).WaitAsync(Hang.Limit);

        Assert.Equal(new int[1000], seen);
        Assert.Equal(2, started.Count);
    }

    [Fact]
    public async Task Tokens_are_cancelled_and_tasks_run_when_no_thread_can_start()
    {
        var threads = new BlockingThreads(static _ => throw new InsufficientMemoryException());
        using CancellationTokenSource first = new(), second = new();

        threads.Cancel(first, null);
        threads.Cancel(second, after: first);

        Assert.True(first.IsCancellationRequested && second.IsCancellationRequested);
        var running = new TaskFactory(threads).StartNew(static () => Thread.CurrentThread.IsThreadPoolThread);
        Assert.True(await running.WaitAsync(Hang.Limit));
    }
}
