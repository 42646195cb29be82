using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests;

/// <summary>Recipes remove their watches when they end, and leave those of the session's other users.</summary>
public class WatchLifetimeTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    [Theory, MemberData(nameof(All))]
    public async Task Ended_streams_leave_no_watches(Via via)
    {
        var zab = await Client(via);
        await zab.CreateAsync("/present", []);
        foreach (var path in (string[])["/present", "/missing"])
        {
            await zab.WatchDataAsync(path).FirstAsync(Patient);
            await zab.WatchChildrenAsync(path).FirstAsync(Patient);
            await UntilWatched(zab, path, false);
            await zab.WatchSubtreeAsync(path).FirstAsync(Patient);
            await new ZabGroup(zab, path).WatchAsync().FirstAsync(Patient);
            await new ZabElection(zab, path, "a").WatchLeaderAsync().FirstAsync(Patient);
            await UntilWatched(zab, path, false);
        }
    }

    [Theory, MemberData(nameof(All))]
    public async Task Cancelled_waits_leave_no_watches(Via via)
    {
        var (zab, other) = (await Client(via), await Client(via));
        // A hold would watch its node, and ZooKeeper 3.8's check finds the watches of all sessions.
        await other.CreateAsync("/m", []);
        var hold = await other.CreateAsync("/m/lock-", [], CreateMode.EphemeralSequential);
        await new ZabSemaphore(other, "/s", 1).AcquireAsync(Patient);
        await new ZabBarrier(other, "/b").CloseAsync();
        await new ZabTwoPhaseCommit(other, "/c").BeginAsync("t", ["a"], []);
        using var cancel = new CancellationTokenSource();
        var waits = Task.WhenAll(
            new ZabMutex(zab, "/m").AcquireAsync(cancel.Token),
            new ZabSemaphore(zab, "/s", 1).AcquireAsync(cancel.Token),
            new ZabBarrier(zab, "/b").WaitAsync(cancel.Token),
            new ZabDoubleBarrier(zab, "/d", 2).EnterAsync(cancel.Token),
            new ZabQueue(zab, "/q").TakeAsync(cancel.Token),
            new ZabTwoPhaseCommit(zab, "/c").WaitAsync("t", Patience, cancel.Token));
        string[] paths =
            [hold.Path, "/s/given", "/b", "/d/ready", "/q/items", "/q/claims", "/c/t/votes", "/c/t/decision"];
        foreach (var path in paths) await UntilWatched(zab, path, true);

        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waits);
        foreach (var path in paths) await UntilWatched(zab, path, false);
    }

    [Theory, MemberData(nameof(All))]
    public async Task An_ended_stream_leaves_the_watches_of_other_recipes(Via via)
    {
        var zab = await Client(via);
        var group = new ZabGroup(zab, "/g");
        var hold = await group.JoinAsync("a");
        await using var members = group.WatchAsync().GetAsyncEnumerator(Patient);
        await members.MoveNextAsync();
        await group.WatchAsync().FirstAsync(Patient);
        await zab.WatchDataAsync("/g").FirstAsync(Patient);
        await zab.WatchDataAsync(hold.Path).FirstAsync(Patient);

        await group.JoinAsync("b");
        await members.MoveNextAsync();
        Assert.Equal(2, members.Current.Count);
        await zab.DeleteAsync(hold.Path);
        await OneServer.UntilAsync(() => hold.Lost.IsCancellationRequested);
    }

    [Theory, MemberData(nameof(All))]
    public async Task Only_the_events_of_the_applications_watches_wait_for_a_reader(Via via)
    {
        var zab = await Client(via);
        await zab.ExistsAsync("/once", watch: true);
        await zab.AddWatchAsync("/tree", AddWatchMode.PersistentRecursive);
        await zab.WatchDataAsync("/once").FirstAsync(Patient);
        await zab.WatchSubtreeAsync("/tree").FirstAsync(Patient);
        await (await new ZabMutex(zab, "/m").AcquireAsync(Patient)).DisposeAsync();
        await zab.CreateAsync("/once", []);
        await using var states = zab.WatchDataAsync("/once").GetAsyncEnumerator(Patient);
        await states.MoveNextAsync();
        await zab.SetDataAsync("/once", [1]);
        await zab.CreatePathAsync("/tree/a");
        await zab.DisposeAsync();

        var events = await zab.ReadWatchEventsAsync().ToListAsync(Patient);

        Assert.Equal(["/once", "/tree", "/tree/a"], events.Select(static fired => fired.Path));
    }

    private Task UntilWatched(ZabClient zab, string path, bool isWatched) => OneServer.UntilAsync(
        async () => await zab.CallAsync(new CheckWatches(path, WatchType.Any), Patient) is DoneReply == isWatched);
}
