namespace Akka.Zab.Client.Tests.Connection;

public class ClientThreadsTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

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

        Assert.False(await fired.Task.WaitAsync(Timeout));
    }

    [Fact]
    public async Task A_callback_that_blocks_or_throws_delays_neither_the_caller_nor_another_token()
    {
        using var release = new ManualResetEventSlim();
        using CancellationTokenSource first = new(), second = new();
        var told = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        first.Token.Register(() => release.Wait(Timeout));
        second.Token.Register(() => told.SetResult(Thread.CurrentThread.IsThreadPoolThread));
        second.Token.Register(static () => throw new InvalidOperationException());

        ClientThreads.Cancel(first, TimeProvider.System);
        ClientThreads.Cancel(second, TimeProvider.System);

        Assert.True(first.IsCancellationRequested && second.IsCancellationRequested);
        Assert.False(await told.Task.WaitAsync(Timeout));
        release.Set();
    }
}
