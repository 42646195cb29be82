using System.Collections.Concurrent;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Partitions;

/// <summary>Partitions on real servers. The simulation tests the default timing.</summary>
public class PartitionTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    private readonly ConcurrentQueue<PartitionProblem> _problems = [];
    private TimeSpan _gracePeriod = TimeSpan.FromHours(1);
    private TimeSpan _warningDelay = TimeSpan.FromHours(1);

    [Theory, MemberData(nameof(All))]
    public async Task A_fourth_worker_moves_three_of_twelve_and_its_restart_moves_none(Via via)
    {
        await using var a = Start(await Client(via), "a");
        await using var b = Start(await Client(via), "b");
        await using var c = Start(await Client(via), "c");
        await SettledAsync(a, b, c);
        var before = a.Holds.Concat(b.Holds).Concat(c.Holds).ToDictionary();
        var starts = a.Starts + b.Starts + c.Starts;

        await using var d = Start(await Client(via), "d");
        await SettledAsync(a, b, c, d);
        Assert.All(d.Holds, moved => Assert.True(moved.Value.FencingToken > before[moved.Key].FencingToken));
        await d.DisposeAsync();
        Assert.True(d.Run.IsCanceled);
        await using var restarted = Start(await Client(via), "d");
        await SettledAsync(a, b, c, restarted);

        Assert.Equal(9, before.Values.Count(hold => hold.IsHeld));
        Assert.Equal((starts, 3, 3), (a.Starts + b.Starts + c.Starts, d.Starts, restarted.Starts));
        Assert.Empty(_problems);
    }

    [Theory, MemberData(nameof(All))]
    public async Task A_second_worker_with_a_name_is_reported_and_waits_for_it(Via via)
    {
        await using var first = Start(await Client(via), "a");
        await SettledAsync(first);
        await using var second = Start(await Client(via), "a");
        await ReportedAsync(null, "\"a\" is in use");
        Assert.Equal(0, second.Starts);

        await Clients[0].DisposeAsync();
        await Assert.ThrowsAsync<SessionExpiredException>(() => first.Run.WaitAsync(Patient));
        Assert.Empty(first.Holds);
        await SettledAsync(second);
    }

    [Theory, MemberData(nameof(All))]
    public async Task Work_that_throws_returns_or_blocks_affects_only_its_partition(Via via)
    {
        var runs = new int[12];
        var failure = new OperationCanceledException("A timeout of the work.");
        await using var worker = Start(await Client(via), "a", work: (partition, _, stop) =>
        {
            var run = Interlocked.Increment(ref runs[partition]);
            if ((partition, run) == (0, 1)) throw failure;
            Assert.False(Thread.CurrentThread.IsThreadPoolThread);
            if ((partition, run) != (1, 1)) stop.WaitHandle.WaitOne();
            return Task.CompletedTask;
        });
        await OneServer.UntilAsync(() => runs.Sum() >= 14);
        Assert.Equal([2, 2, .. Enumerable.Repeat(1, 10)], runs);
        Assert.Same(failure, Assert.Single(_problems).Exception);
    }

    [Theory, MemberData(nameof(All))]
    public async Task Work_that_ignores_cancellation_is_reported_and_keeps_only_its_own_partition(Via via)
    {
        (_gracePeriod, _warningDelay) = (TimeSpan.Zero, TimeSpan.Zero);
        var stuck = new TaskCompletionSource();
        var zab = await Client(via);
        var a = Start(zab, "a", work: (partition, _, stop) => partition == 5 ? stuck.Task : Task.Delay(-1, stop));
        await SettledAsync(a);
        var stopping = a.DisposeAsync().AsTask();
        await ReportedAsync(5, "still runs");
        await Children(zab, "/work/workers", 0);
        await RefusedAsync(zab, count: 3);

        await using var b = Start(await Client(via), "b");
        await OneServer.UntilAsync(() => b.Holds.Count == 11);
        Assert.True(a.Holds[5].IsHeld && !stopping.IsCompleted);
        stuck.SetResult();
        await SettledAsync(b);
        await stopping;
    }

    [Theory, MemberData(nameof(All))]
    public async Task The_count_changes_only_while_no_worker_runs(Via via)
    {
        var zab = await Client(via);
        await using (var a = Start(zab, "a"))
        {
            await SettledAsync(a);
            await RefusedAsync(zab, count: 3);
            await zab.DeleteAsync("/work/assignment");
            await RefusedAsync(zab, count: 13);
            Assert.Equal((12, 12), (a.Holds.Count, a.Starts));
        }
        await using var b = Start(zab, "b", count: 3);
        await OneServer.UntilAsync(() => TestWorker.AreSettled(3, b));
    }

    [Theory, MemberData(nameof(All))]
    public async Task A_stored_count_that_no_worker_has_admits_nobody_and_is_repaired(Via via)
    {
        var zab = await Client(via);
        // The test is the coordinator, which delays the repair.
        var lead = await new ZabElection(zab, "/work/coordinator", "test").LeadAsync(Patient);
        await zab.CreateAsync("/work/assignment", "partitions 12\n0-11 a\n"u8.ToArray());
        await using var a = Start(await Client(via), "a");
        await SettledAsync(a);

        await zab.SetDataAsync("/work/assignment", "partitions 6\n0-5 x\n"u8.ToArray());
        await RefusedAsync(zab, count: 6);
        await using var b = Start(await Client(via), "b");
        await Children(zab, "/work/coordinator", 3);
        await lead.DisposeAsync();

        await SettledAsync(a, b);
        await ReportedAsync(null, "count is 6, which no live worker has");
        Assert.Equal(12, a.Starts);
    }

    [Theory, MemberData(nameof(All))]
    public async Task Deleted_and_garbled_znodes_are_restored(Via via)
    {
        var zab = await Client(via);
        await zab.CreatePathAsync("/work/workers/stray");
        await zab.CreatePathAsync("/work/owners/0");
        await using var b = Start(await Client(via), "b");
        await ReportedAsync(0, "is not ephemeral");
        await zab.DeleteAsync("/work/owners/0");
        await using var a = Start(await Client(via), "a");
        await SettledAsync(a, b);
        var (starts, stored) = (a.Starts + b.Starts, (await zab.GetDataAsync("/work/assignment")).Data!);

        await zab.SetDataAsync("/work/workers", [0xff]);
        await zab.SetDataAsync("/work/assignment", [0xff]);
        await RestoredAsync();
        await zab.DeleteAsync("/work/assignment");
        await RestoredAsync();
        await zab.DeleteAsync("/work/owners/0");
        await OneServer.UntilAsync(() => a.Starts + b.Starts > starts && TestWorker.AreSettled(12, a, b));
        Assert.Equal(starts + 1, a.Starts + b.Starts);

        // Apache ZooKeeper deletes a tree znode by znode, which races with the workers' repairs.
        await zab.DeleteTreeAsync(via == Via.ZooKeeper ? "/work/workers/b" : "/work");
        await OneServer.UntilAsync(() => a.Starts + b.Starts >= starts + 7 && TestWorker.AreSettled(12, a, b));

        async Task RestoredAsync() =>
            await zab.WatchDataAsync("/work/assignment", Patient)
                .FirstAsync(now => stored.SequenceEqual(now.Data ?? []));
    }

    [Theory, InlineData(Via.Akka), InlineData(Via.Wire)]
    public async Task A_worker_with_sessions_continues_after_an_expiry_without_overlapping_itself(Via via)
    {
        var root = await RootAsync(via);
        var stuck = new TaskCompletionSource();
        await using var sessions = new ZabSessions(_ => Ensembles.ConnectAsync(via, root));
        await using var worker = new TestWorker(new ZabPartitions(sessions, "/work", "a", count: 12),
            (partition, _, stop) => partition == 0 && !stuck.Task.IsCompleted ? stuck.Task : Task.Delay(-1, stop));
        await SettledAsync(worker);
        var last = worker.Holds.Values.Max(hold => hold.FencingToken);

        await Ensembles.ExpireAsync(via, sessions.Current!);
        await OneServer.UntilAsync(() => worker.Holds.Values.Count(hold => hold.FencingToken > last) >= 11);
        Assert.False(worker.Holds[0].IsHeld);
        stuck.SetResult();
        await OneServer.UntilAsync(() => worker.Holds.Values.Count(hold => hold.FencingToken > last) == 12);
    }

    [Theory, MemberData(nameof(All))]
    public async Task A_missing_permission_or_chroot_ends_the_worker(Via via)
    {
        var zab = await Client(via);
        await zab.CreatePathAsync("/work/owners");
        await zab.SetAclAsync("/work/owners", [new Acl(Permissions.Read | Permissions.Write, "ip", "127.0.0.1")]);
        await Assert.ThrowsAsync<NoAuthException>(() => Start(zab, "a").Run.WaitAsync(Patient));
        Assert.Empty(await zab.GetEphemeralsAsync());

        await using var rootless = await Ensembles.ConnectAsync(via, Root + "/missing");
        await Assert.ThrowsAsync<NoNodeException>(() => Start(rootless, "a").Run.WaitAsync(Patient));
    }

    [Theory, MemberData(nameof(All))]
    public async Task A_stopped_worker_leaves_no_watches_and_no_ephemeral_znodes(Via via)
    {
        var (zab, other) = (await Client(via), await Client(via));
        await other.CreatePathAsync("/work/owners/0");
        string[] paths = ["/work/assignment", "/work/workers", "/work/workers/a", "/work/owners/0", "/work/owners/1"];
        await using (Start(zab, "a")) await UntilWatchedAsync(true);

        Assert.Empty(await zab.GetEphemeralsAsync());
        await UntilWatchedAsync(false);

        Task UntilWatchedAsync(bool isWatched) => Task.WhenAll(paths.Select(path => OneServer.UntilAsync(async () =>
            await zab.CallAsync(new CheckWatches(path, WatchType.Any), Patient) is DoneReply == isWatched)));
    }

    [Fact]
    public async Task Invalid_arguments_are_refused()
    {
        var zab = await Client(Via.Akka);
        Assert.Throws<ArgumentException>("path", () => new ZabPartitions(zab, "/", "a", 1));
        foreach (var name in new[] { "", "a/b", "a\nb", new string('ä', 128) })
            Assert.Throws<ArgumentException>("workerName", () => new ZabPartitions(zab, "/work", name, 1));
        Assert.Throws<ArgumentOutOfRangeException>("count", () => new ZabPartitions(zab, "/work", "a", 0));
        Assert.Throws<ArgumentOutOfRangeException>("count", () => new ZabPartitions(zab, "/work", "a", 50_001));
        Assert.Throws<ArgumentOutOfRangeException>(
            () => new ZabPartitions(zab, "/work", "a", 1) { GracePeriod = Timeout.InfiniteTimeSpan });
        Assert.Throws<ArgumentOutOfRangeException>(
            () => new ZabPartitions(zab, "/work", "a", 1) { StopWarningDelay = TimeSpan.MaxValue });
    }

    private static Task SettledAsync(params TestWorker[] workers) => OneServer.UntilAsync(() =>
    {
        Assert.All(workers, worker => Assert.Null(worker.Run.Exception));
        return TestWorker.AreSettled(12, workers);
    });

    private async Task RefusedAsync(ZabClient zab, int count)
    {
        await using var worker = Start(zab, "x", count);
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => worker.Run.WaitAsync(Patient));
        Assert.Contains($"is 12, but worker \"x\" has {count}", refusal.Message, StringComparison.Ordinal);
    }

    private Task ReportedAsync(int? partition, string text) => OneServer.UntilAsync(() => _problems.Any(
        problem => problem.Partition == partition && problem.Message.Contains(text, StringComparison.Ordinal)));

    private TestWorker Start(
        ZabClient zab, string name, int count = 12, Func<int, Hold, CancellationToken, Task>? work = null) =>
        new(new ZabPartitions(zab, "/work", name, count)
        {
            GracePeriod = _gracePeriod,
            StopWarningDelay = _warningDelay,
            OnProblem = problem =>
            {
                _problems.Enqueue(problem);
                throw new InvalidOperationException("A failing handler changes nothing.");
            },
        }, work);
}
