using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using static Akka.Zab.Recipes.Tests.Locking.LockRecipes;

namespace Akka.Zab.Recipes.Tests.Locking;

/// <summary>Unrelated children, invalid arguments, mismatched settings and blocking callbacks.</summary>
public class MisuseTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    private static readonly string[] Others = ["x", "eu-west-0", "2024-01-00", "job-a-0000000000"];

    [Theory]
    [InlineData("mutex"), InlineData("read"), InlineData("write"), InlineData("upgradeable"), InlineData("election")]
    [InlineData("semaphore"), InlineData("multi")]
    public async Task Unrelated_children_block_no_waiter(string recipe)
    {
        var zab = await WithOtherChildrenAsync("/l", "/l/given", "/l/waiting", "/l/leases");

        Assert.NotNull(await TryAsync(zab, recipe, "/l", TimeSpan.Zero, Patient));
    }

    [Fact]
    public async Task Unrelated_children_are_not_permits_items_parties_candidates_or_votes()
    {
        var zab = await WithOtherChildrenAsync("/s/given", "/q/items", "/d/inside", "/e");
        Assert.Equal(0, await new ZabSemaphore(zab, "/s", 1).CountAsync(Patient));
        Assert.Null(await new ZabElection(zab, "/e", "me").GetLeaderAsync(Patient));

        var queue = new ZabQueue(zab, "/q");
        await queue.EnqueueAsync([7], cancellation: Patient);
        Assert.Equal(1, await queue.CountAsync(Patient));
        Assert.Equal([7], (await queue.TakeAsync(Patient)).Data);

        var barrier = new ZabDoubleBarrier(zab, "/d", 1);
        await barrier.EnterAsync(Patient);
        await barrier.LeaveAsync(Patient);

        var commits = new ZabTwoPhaseCommit(zab, "/t");
        await commits.BeginAsync("one", ["a"], [], Patient);
        await zab.CreatePathAsync("/t/one/votes/notes");
        Assert.Equal(Decision.Commit, await commits.VoteAsync("one", "a", yes: true, Patience, Patient));
    }

    [Fact]
    public async Task A_semaphore_refuses_another_permit_count_while_a_permit_is_held()
    {
        var zab = await Client(Via.Wire);
        var (two, five) = (new ZabSemaphore(zab, "/s", 2), new ZabSemaphore(zab, "/s", 5));
        await using (await two.AcquireAsync(Patient))
        {
            var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => five.AcquireAsync(Patient));
            Assert.Contains("permit count of 2, but this client uses 5", failure.Message, StringComparison.Ordinal);
            Assert.Equal(1, await two.CountAsync(Patient));
        }
        Assert.NotNull(await five.TryAcquireAsync(TimeSpan.Zero, Patient));
    }

    [Fact]
    public async Task A_semaphore_works_where_only_the_znodes_of_released_clients_are_writable()
    {
        var zab = await Client(Via.Wire);
        await zab.CreatePathAsync("/s/given");
        await zab.CreatePathAsync("/s/waiting");
        await zab.SetAclAsync("/s", Acl.ReadOnly);

        await using var hold = await new ZabSemaphore(zab, "/s", 1).AcquireAsync(Patient);

        Assert.True(hold.IsHeld);
    }

    [Fact]
    public async Task Constructors_refuse_a_missing_client_and_invalid_paths()
    {
        var client = await Client(Via.Wire);
        Func<ZabClient, string, object>[] recipes =
        [
            (zab, path) => new ZabMutex(zab, path), (zab, path) => new ZabSharedLock(zab, path),
            (zab, path) => new ZabSemaphore(zab, path, 1), (zab, path) => new ZabMultiLock(zab, [path]),
            (zab, path) => new ZabElection(zab, path, "me"), (zab, path) => new ZabBarrier(zab, path),
            (zab, path) => new ZabDoubleBarrier(zab, path, 1), (zab, path) => new ZabQueue(zab, path),
            (zab, path) => new ZabGroup(zab, path), (zab, path) => new ZabNames(zab, path, "me"),
            (zab, path) => new ZabCounter(zab, path), (zab, path) => new ZabIds(zab, path),
            (zab, path) => new ZabTwoPhaseCommit(zab, path), (zab, path) => new ZabServiceRegistry(zab, path),
        ];
        foreach (var create in recipes)
        {
            Assert.Throws<ArgumentNullException>("zab", () => create(null!, "/a"));
            foreach (var path in new[] { null, "", "/", "a", "/a/", "/a/../b", "/a\0" })
                Assert.ThrowsAny<ArgumentException>(() => create(client, path!));
        }
        Assert.Throws<ArgumentNullException>("id", () => new ZabElection(client, "/e", null!));
        await Assert.ThrowsAsync<ArgumentNullException>("id", () => new ZabTwoPhaseCommit(client, "/t").GetDataAsync(null!));
    }

    [Fact]
    public async Task Derived_tokens_are_cancelled_while_a_callback_of_the_hold_blocks()
    {
        var zab = await Client(Via.Wire);
        var unblocked = new TaskCompletionSource();
        var multi = await new ZabMultiLock(zab, ["/a", "/b"]).AcquireAsync(Patient);
        foreach (var hold in multi.Holds) hold.Lost.Register(unblocked.Task.Wait);
        var leading = new TaskCompletionSource<CancellationToken>(TaskCreationOptions.RunContinuationsAsynchronously);
        var running = new ZabElection(zab, "/e", "me").RunWhileLeadingAsync((lead, stop) =>
        {
            lead.Lost.Register(unblocked.Task.Wait);
            leading.SetResult(stop);
            return unblocked.Task;
        }, Patient);
        var stop = await leading.Task;

        zab.Session.Lease.End();

        var cancelled = (multi.Lost.IsCancellationRequested, stop.IsCancellationRequested);
        zab.Abandon();
        unblocked.SetResult();
        Assert.Equal((true, true), cancelled);
        await Assert.ThrowsAsync<SessionExpiredException>(() => running);
    }

    [Fact]
    public async Task A_refused_cleanup_in_the_background_leaves_no_unobserved_exception()
    {
        var zab = await Client(Via.Wire);
        var unobserved = 0;
        void Count(object? sender, UnobservedTaskExceptionEventArgs e) =>
            Interlocked.Add(ref unobserved, e.Exception.Message.Contains("/undeletable", StringComparison.Ordinal) ? 1 : 0);
        var mutex = new ZabMutex(zab, "/undeletable");
        await mutex.AcquireAsync(Patient);
        using var giveUp = new CancellationTokenSource();
        var waiters = Task.WhenAll(Enumerable.Range(0, 20).Select(_ => mutex.AcquireAsync(giveUp.Token)));
        await Children(zab, "/undeletable", 21);
        await zab.SetAclAsync("/undeletable", Acl.ReadOnly);
        TaskScheduler.UnobservedTaskException += Count;

        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiters);
        await zab.SyncAsync(Patient);
        GC.Collect();
        GC.WaitForPendingFinalizers();

        TaskScheduler.UnobservedTaskException -= Count;
        Assert.Equal(0, unobserved);
    }

    private async Task<ZabClient> WithOtherChildrenAsync(params string[] parents)
    {
        var zab = await Client(Via.Wire);
        foreach (var parent in parents)
            foreach (var name in Others) await zab.CreatePathAsync($"{parent}/{name}");
        return zab;
    }
}
