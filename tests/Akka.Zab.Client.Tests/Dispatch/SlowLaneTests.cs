using Akka.Zab.Client.Dispatch;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Client.Tests.Dispatch;

public class SlowLaneTests
{
    [Fact]
    public void Begun_and_abandoned_work_runs_in_order_and_then_the_newest()
    {
        var (lane, order) = (new SlowLane("manual", maxThreads: 0), new List<string>());
        using var abandon = new CancellationTokenSource();
        lane.EnterNewestFirst(abandon.Token).OnCompleted(() => order.Add("abandoned"));
        lane.EnterNewestFirst(default).OnCompleted(() => order.Add("old"));
        lane.Add(() => order.Add("first"));
        lane.EnterNewestFirst(default).OnCompleted(() => order.Add("new"));
        lane.Add(() => order.Add("second"));
        abandon.Cancel();

        while (lane.RunNext())
        {
        }

        Assert.Equal(["first", "second", "abandoned", "new", "old"], order);
    }

    [Fact]
    public async Task At_the_limit_of_unfinished_work_new_work_trickles_until_some_ends_or_stalls()
    {
        var (time, work) = (new FakeTimeProvider(), new TaskCompletionSource());
        var lane = new SlowLane("manual", maxThreads: 0) { Time = time };
        await lane.CountAsUnfinishedAsync(work.Task, TimeSpan.FromMilliseconds(1));
        for (var i = 1; i < SlowLane.MaxUnfinished; i++)
            _ = lane.CountAsUnfinishedAsync(new TaskCompletionSource().Task, Timeout.InfiniteTimeSpan);
        var last = lane.CountAsUnfinishedAsync(work.Task, Timeout.InfiniteTimeSpan);
        for (var i = 0; i < 3; i++) lane.EnterNewestFirst(default).OnCompleted(() => { });
        lane.Add(() => { });
        Assert.Equal((true, true, false), (lane.RunNext(), lane.RunNext(), lane.RunNext()));
        time.Advance(TimeSpan.FromMilliseconds(100));
        Assert.Equal((true, false), (lane.RunNext(), lane.RunNext()));

        work.SetCanceled();
        await last;

        Assert.True(lane.RunNext());
    }

    [Fact]
    public async Task Paced_work_runs_in_sequence_unless_it_is_blocked()
    {
        var (lane, running, timeout) = (new SlowLane("paced", maxThreads: 1), 0, TimeSpan.FromSeconds(60));
        _ = lane.PaceAsync(() => new TaskCompletionSource().Task, TimeSpan.FromMilliseconds(1));
        await Assert.ThrowsAsync<IOException>(
            () => lane.PaceAsync(() => throw new IOException(), timeout).WaitAsync(timeout));

        await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => lane.PaceAsync(WorkAsync, timeout))).WaitAsync(timeout);

        async Task WorkAsync()
        {
            Assert.Equal(1, Interlocked.Increment(ref running));
            await Task.Yield();
            Interlocked.Decrement(ref running);
        }
    }

    [Fact]
    public async Task A_crowd_runs_on_a_bounded_number_of_threads_outside_the_pool()
    {
        var lane = new SlowLane("crowd", maxThreads: 2);

        var threads = await Task.WhenAll(Enumerable.Range(0, 1000).Select(async _ =>
        {
            await lane.Enter();
            return Thread.CurrentThread;
        })).WaitAsync(TimeSpan.FromSeconds(60));

        Assert.InRange(threads.Distinct().Count(), 1, 2);
        Assert.All(threads, thread => Assert.Equal("crowd", thread.Name));
    }
}
