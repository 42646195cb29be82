using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Recipes.Tests.Processes;
using Microsoft.Extensions.Time.Testing;
using static Akka.Zab.Recipes.Tests.Locking.LockRecipes;

namespace Akka.Zab.Recipes.Tests.Locking;

/// <summary>Null means that another client holds the lock, and nothing else.</summary>
public class TimeoutTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    public static TheoryData<string> Timed => ["mutex", "reentrant", "read", "write", "semaphore", "multi"];

    [Theory, MemberData(nameof(Timed))]
    public async Task The_shortest_timeout_gets_a_free_lock_and_not_a_held_one(string recipe)
    {
        var zab = await Client(Via.Wire);
        foreach (var timeout in new[] { TimeSpan.Zero, TimeSpan.FromTicks(1), TimeSpan.FromSeconds(-5) })
        {
            await using (var free = await TryAsync(zab, recipe, "/l", timeout, Patient)) Assert.NotNull(free);
            await using var other = await AcquireAsync(zab, BlockerOf(recipe), "/l", Patient);
            Assert.Null(await TryAsync(zab, recipe, "/l", timeout, Patient));
            Assert.Single((await zab.GetChildrenAsync(NodesOf(recipe, "/l"))).Names);
        }
    }

    [Theory, MemberData(nameof(Timed))]
    public async Task Infinite_and_very_long_timeouts_wait(string recipe)
    {
        var zab = await Client(Via.Wire);
        foreach (var timeout in new[] { Timeout.InfiniteTimeSpan, TimeSpan.MaxValue, TimeSpan.FromDays(365) })
        {
            var other = await AcquireAsync(zab, BlockerOf(recipe), "/l", Patient);
            var waiting = TryAsync(zab, recipe, "/l", timeout, Patient);
            await Children(zab, NodesOf(recipe, "/l"), 2);
            await other.DisposeAsync();
            await using var hold = await waiting;
            Assert.NotNull(hold);
        }
    }

    [Theory, MemberData(nameof(Timed))]
    public async Task A_timeout_during_an_outage_throws_and_leaves_no_node(string recipe)
    {
        var direct = await Client(Via.Wire);
        await using var proxy = FaultyProxy.Start(Ensembles.Address(Via.Wire));
        await using var zab = await ZabClient.ConnectAsync($"127.0.0.1:{proxy.Port}{Root}", DenyOpenServer.Options);
        await using var other = await AcquireAsync(direct, BlockerOf(recipe), "/l", Patient);
        var clock = new FakeTimeProvider();
        var waiting = TryAsync(zab, recipe, "/l", TimeSpan.FromSeconds(1), Patient, clock);
        await Children(direct, NodesOf(recipe, "/l"), 2);

        proxy.Become(Fault.Reset);
        await zab.ReadStatesAsync(Patient).FirstAsync(static state => state == ConnectionState.Disconnected);
        clock.Advance(TimeSpan.FromSeconds(1));

        var failure = await Assert.ThrowsAsync<OperationTimeoutException>(() => waiting);
        Assert.Contains("No server was reachable", failure.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<OperationTimeoutException>(() => TryAsync(zab, recipe, "/unused", TimeSpan.Zero, Patient));
        proxy.Become(Fault.None);
        await Children(direct, NodesOf(recipe, "/l"), 1);
        await Children(direct, "/first", 0);
        await zab.SyncAsync(Patient); // the session has survived, so the client has deleted its nodes
    }

    [Theory, MemberData(nameof(Timed))]
    public async Task A_wait_ends_when_the_session_has_ended(string recipe)
    {
        var (direct, zab) = (await Client(Via.Wire), await Client(Via.Wire));
        await using var other = await AcquireAsync(direct, BlockerOf(recipe), "/l", Patient);
        var waiting = AcquireAsync(zab, recipe, "/l", Patient);
        await Children(direct, NodesOf(recipe, "/l"), 2);

        zab.Abandon();

        await Assert.ThrowsAsync<SessionExpiredException>(() => waiting);
        await Assert.ThrowsAsync<SessionExpiredException>(() => TryAsync(zab, recipe, "/l", TimeSpan.Zero, Patient));
    }

    [Fact]
    public async Task Simultaneous_attempts_without_waiting_get_exactly_the_free_permits()
    {
        var semaphore = new ZabSemaphore(await Client(Via.Wire), "/s", 5);

        var holds = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => semaphore.TryAcquireAsync(TimeSpan.Zero, Patient)));

        Assert.Equal(5, holds.Count(static hold => hold is not null));
    }

    [Fact]
    public async Task A_transaction_with_all_votes_commits_however_short_the_timeout()
    {
        var commits = new ZabTwoPhaseCommit(await Client(Via.Wire), "/t");
        await commits.BeginAsync("one", ["a"], [], Patient);

        Assert.Equal(Decision.Commit, await commits.VoteAsync("one", "a", yes: true, TimeSpan.Zero, Patient));
        Assert.Equal(Decision.Commit, await commits.WaitAsync("one", TimeSpan.MaxValue, Patient));
    }
}
