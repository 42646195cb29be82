using System.Net;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Recipes.Tests;

/// <summary>The rules for recipes that are created from sessions, beyond those of the contract test.</summary>
public sealed class LastingRecipeTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    private volatile bool _isDown;
    private int _failedConnects;

    [Fact]
    public async Task Sessions_check_their_connect_string_at_once_and_connect_when_needed()
    {
        Assert.Throws<ArgumentException>(static () => new ZabSessions("host:port"));
        var address = Ensembles.Address(Via.Wire) + await RootAsync(Via.Wire);
        await using var sessions = new ZabSessions(address, DenyOpenServer.Options);
        Assert.Null(sessions.Current);

        // The clock stands still, so that only the rule decides whether the connection is awaited.
        await using var hold = await new ZabMutex(sessions, "/m", time: new FakeTimeProvider()).TryAcquireAsync();

        Assert.True(hold?.IsHeld);
    }

    [Fact]
    public async Task Holds_nest_until_their_session_ends_and_again_in_the_next()
    {
        await using var sessions = Sessions();
        var mutex = new ZabMutex(sessions, "/m", reentrant: true);
        async Task<Hold> LockAsync() => await mutex.AcquireAsync(Patient);
        await using var outer = mutex.Adopt(await LockAsync());
        await using (var inner = await mutex.AcquireAsync(Patience, Patient))
            Assert.Equal(outer.FencingToken, inner.FencingToken);

        await ExpireAsync(sessions);
        var rival = await new ZabMutex(await Client(Via.Wire), "/m").AcquireAsync(Patient);

        Assert.Null(await mutex.TryAcquireAsync(TimeSpan.FromMilliseconds(1), Patient));
        // This wait begins in one session and ends in another, and its hold must still admit a nested one.
        var waiting = mutex.AcquireAsync(Patient);
        await Children(rival.Client, "/m", 2);
        await ExpireAsync(sessions);
        await rival.DisposeAsync();
        await using var next = await waiting;
        await using var nested = await mutex.TryAcquireAsync(Patient);
        Assert.True(next.FencingToken > rival.FencingToken);
        Assert.Equal(next.FencingToken, nested?.FencingToken);
    }

    [Fact]
    public async Task An_outage_ends_reads_writes_and_timed_waits_but_no_other_wait()
    {
        await using var sessions = Sessions();
        var time = new FakeTimeProvider();
        var (mutex, counter) = (new ZabMutex(sessions, "/m", time: time), new ZabCounter(sessions, "/c"));
        await counter.AddAsync(1, Patient);
        _isDown = true;
        await ExpireAsync(sessions);

        var waiting = mutex.AcquireAsync(Patient);
        var timed = mutex.TryAcquireAsync(TimeSpan.FromMinutes(1), Patient);
        await Assert.ThrowsAsync<OperationTimeoutException>(() => counter.GetAsync(Patient));
        await Assert.ThrowsAsync<OperationTimeoutException>(() => counter.AddAsync(1, Patient));
        await OneServer.UntilAsync(() => Volatile.Read(ref _failedConnects) > 5);
        Assert.False(timed.IsCompleted);
        time.Advance(TimeSpan.FromMinutes(1));
        Assert.Contains("\"/m\"", (await Assert.ThrowsAsync<OperationTimeoutException>(() => timed)).Message);

        _isDown = false;
        await using var hold = await waiting;
        Assert.Equal(2, await counter.AddAsync(1, Patient));
    }

    [Fact]
    public async Task A_timeout_during_the_first_connect_names_the_server_and_its_failure()
    {
        var (address, time) = ($"127.0.0.1:{FreePorts.One()}", new FakeTimeProvider());
        var failed = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var failures = 0;
        var options = new ZabClientOptions
        {
            ConnectTimeout = Timeout.InfiniteTimeSpan,
            OnUnreachable = servers => _ = ++failures > 1 && failed.TrySetResult(servers),
        };
        await using var sessions = new ZabSessions(token => ZabClient.ConnectAsync(address, options, token));
        var timed = new ZabMutex(token => sessions.GetAsync(token), "/m", time: time).TryAcquireAsync(Patience);
        var reason = await failed.Task.WaitAsync(Patient);

        time.Advance(Patience);

        Assert.Contains(reason, (await Assert.ThrowsAsync<OperationTimeoutException>(() => timed)).Message);
    }

    [Fact]
    public async Task Queue_workers_rejoin_after_a_deletion_but_a_locks_waiter_throws()
    {
        await using var sessions = Sessions();
        var (other, queue) = (await Client(Via.Wire), new ZabQueue(sessions, "/a/q"));
        await using var holder = await new ZabMutex(other, "/a/m").AcquireAsync(Patient);
        var waiter = new ZabMutex(sessions, "/a/m").AcquireAsync(Patient);
        var workers = Task.WhenAll(Enumerable.Range(0, 3).Select(_ => queue.TakeAsync(Patient)));
        await Task.WhenAll(Children(other, "/a/m", 2), Children(other, "/a/q/takers", 3));

        await other.DeleteTreeAsync("/a");

        await Assert.ThrowsAsync<NoNodeException>(() => waiter);
        for (byte i = 0; i < 3; i++) await queue.EnqueueAsync([i], cancellation: Patient);
        Assert.Equal([0, 1, 2], (await workers).Select(static item => (int)item.Data[0]).Order());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_standby_rejoins_after_the_election_is_deleted(bool isLasting)
    {
        await using var sessions = Sessions();
        var zab = await Client(Via.Wire);
        await using var leader = await new ZabElection(zab, "/e", "leader").LeadAsync(Patient);
        var standby = (isLasting ? new ZabElection(sessions, "/e", "b") : new ZabElection(zab, "/e", "b"))
            .RunWhileLeadingAsync(static (_, _) => throw new FormatException("The standby leads."), Patient);
        await Children(zab, "/e", 2);

        await zab.DeleteTreeAsync("/e");

        await Assert.ThrowsAsync<FormatException>(() => standby);
    }

    [Fact]
    public async Task One_timeout_covers_all_sessions()
    {
        await using var sessions = Sessions();
        var time = new FakeTimeProvider();
        await using var rival = await new ZabMutex(await Client(Via.Wire), "/m").AcquireAsync(Patient);
        var waiting = new ZabMutex(sessions, "/m", time: time).AcquireAsync(TimeSpan.FromMinutes(2), Patient);
        await Children(rival.Client, "/m", 2);

        time.Advance(TimeSpan.FromMinutes(1));
        await ExpireAsync(sessions);
        await Children(rival.Client, "/m", 2);
        time.Advance(TimeSpan.FromMinutes(1));

        await Assert.ThrowsAsync<TimeoutException>(() => waiting);
    }

    [Fact]
    public async Task A_multi_lock_starts_again_when_its_first_lock_is_lost()
    {
        await using var sessions = Sessions();
        var other = await Client(Via.Wire);
        var rival = await new ZabMutex(other, "/b").AcquireAsync(Patient);
        var waiting = new ZabMultiLock(sessions, ["/a", "/b"]).AcquireAsync(Patient);
        await Children(other, "/b", 2);

        await other.DeleteTreeAsync("/a");
        await rival.DisposeAsync();

        await using var both = await waiting;
        Assert.True(both.IsHeld);
    }

    [Theory]
    [InlineData("counter")]
    [InlineData("queue")]
    public async Task A_write_whose_session_ends_before_the_reply_is_not_repeated(string recipe)
    {
        var root = await RootAsync(Via.Wire);
        using var relay = new CountingRelay(IPEndPoint.Parse(Ensembles.Address(Via.Wire)));
        await using var sessions = new ZabSessions(relay.Address + root, DenyOpenServer.Options);
        var (counter, queue) = (new ZabCounter(sessions, "/c"), new ZabQueue(sessions, "/q"));
        var other = await Client(Via.Wire);
        await WriteAsync();
        var zab = sessions.Current!;
        await OneServer.UntilAsync(async () => (await zab.GetEphemeralsAsync()).Count == 0);

        // A counter reads before it writes.
        var write = relay.Requests + (recipe == "counter" ? 2 : 1);
        relay.DropsRepliesFrom = write;
        var writing = WriteAsync();
        await OneServer.UntilAsync(async () => await CountAsync() == 2);
        await ExpireAsync(sessions);

        Assert.False(await SucceedsAsync(writing));
        await WriteAsync();
        Assert.Equal(3, await CountAsync());

        Task WriteAsync() => recipe == "counter" ? counter.AddAsync() : queue.EnqueueAsync([1]);

        async Task<long> CountAsync() => recipe == "counter"
            ? await new ZabCounter(other, "/c").GetAsync()
            : await new ZabQueue(other, "/q").CountAsync();
    }

    [Fact]
    public async Task A_round_of_a_double_barrier_ends_with_its_session()
    {
        await using var sessions = Sessions();
        var barrier = new ZabDoubleBarrier(sessions, "/d", parties: 1);
        await barrier.EnterAsync(Patient);
        await ExpireAsync(sessions);
        await Assert.ThrowsAsync<SessionExpiredException>(() => barrier.LeaveAsync(Patient));

        await barrier.EnterAsync(Patient);
        await ExpireAsync(sessions);

        await barrier.EnterAsync(Patient);
        await barrier.LeaveAsync(Patient);
    }

    [Fact]
    public async Task A_vote_throws_at_an_expiry_and_its_transaction_stays_open()
    {
        await using var sessions = Sessions();
        var commit = new ZabTwoPhaseCommit(sessions, "/t");
        await commit.BeginAsync("1", ["a", "b"], [], Patient);
        var voting = commit.VoteAsync("1", "a", yes: true, Patience, Patient);
        await Children(await Client(Via.Wire), "/t/1/votes", 1);

        await ExpireAsync(sessions);

        await Assert.ThrowsAsync<SessionExpiredException>(() => voting);
        Assert.Equal(Decision.Commit, await commit.VoteAsync("1", "b", yes: true, Patience, Patient));
    }

    [Fact]
    public async Task A_membership_is_neither_updated_nor_restored_by_the_next_session()
    {
        await using var sessions = Sessions();
        var group = new ZabGroup(sessions, "/g");
        await using var membership = await group.JoinAsync("a", [1], Patient);

        await ExpireAsync(sessions);

        await Assert.ThrowsAsync<SessionExpiredException>(() => group.UpdateAsync(membership, [2], Patient));
        Assert.Empty(await group.GetMembersAsync(Patient));
    }

    [Fact]
    public async Task An_election_has_leadership_only_while_its_hold_is_held()
    {
        await using var sessions = Sessions();
        var election = new ZabElection(sessions, "/e", "a");
        Assert.False(election.HasLeadership);

        await using var first = await election.LeadAsync(Patient);
        Assert.True(election.HasLeadership);
        await ExpireAsync(sessions);
        Assert.False(election.HasLeadership);

        await using (await election.LeadAsync(Patient)) Assert.True(election.HasLeadership);
        Assert.False(election.HasLeadership);
    }

    [Theory, Trait("Tier", "System")]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Recipes_that_are_created_once_keep_their_guarantees_under_faults(int seed)
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync();
        await using var sessions = new ZabSessions(token => ensemble.ConnectAsync(null, token));
        var (mutex, semaphore) = (new ZabMutex(sessions, "/m", reentrant: true), new ZabSemaphore(sessions, "/s", 1));
        var (shared, multi) = (new ZabSharedLock(sessions, "/m"), new ZabMultiLock(sessions, ["/a", "/m"]));
        var (counter, queue) = (new ZabCounter(sessions, "/c"), new ZabQueue(sessions, "/q"));
        var (ids, barrier) = (new ZabIds(sessions, "/i"), new ZabBarrier(sessions, "/b"));
        var (added, enqueued) = (0, new HashSet<byte>());
        const int rounds = 8;

        var schedule = await ensemble.RunWithFaultsAsync(seed, async run =>
        {
            var tokens = new List<long>();
            for (byte round = 0; round < rounds; round++)
            {
                await using (var hold = await mutex.AcquireAsync(run.Ended)) tokens.Add(hold.FencingToken);
                await using (var hold = await shared.AcquireExclusiveAsync(run.Ended)) tokens.Add(hold.FencingToken);
                await using (var both = await multi.AcquireAsync(run.Ended)) tokens.Add(both.Holds[1].FencingToken);
                await using (var permit = await semaphore.AcquireAsync(run.Ended)) tokens.Add(permit.FencingToken);
                tokens.Add(await ids.NextAsync(run.Ended));
                await barrier.WaitAsync(run.Ended);
                if (await SucceedsAsync(counter.AddAsync(1, run.Ended))) added++;
                if (await SucceedsAsync(queue.EnqueueAsync([round], cancellation: run.Ended))) enqueued.Add(round);
            }
            Assert.Equal(tokens.Distinct().Order(), tokens);
        }, timeout: Patience);

        Assert.Contains(schedule, static fault => fault.Contains("expire"));
        Assert.InRange(await counter.GetAsync(Patient), added, rounds);
        var items = new List<byte>();
        for (var left = await queue.CountAsync(Patient); left > 0; left--)
            items.Add((await queue.TakeAsync(Patient)).Data[0]);
        Assert.Equal(items.Distinct(), items);
        Assert.Superset(enqueued, items.ToHashSet());
    }

    private static async Task<bool> SucceedsAsync(Task write)
    {
        var failure = await Record.ExceptionAsync(() => write);
        Assert.True(failure is null or SessionExpiredException or ConnectionLossException, $"{failure}");
        return failure is null;
    }

    private ZabSessions Sessions() => new(async _ =>
    {
        if (!_isDown) return await Ensembles.ConnectAsync(Via.Wire, await RootAsync(Via.Wire));
        Interlocked.Increment(ref _failedConnects);
        throw new OperationTimeoutException();
    });

    private async Task ExpireAsync(ZabSessions sessions)
    {
        var zab = sessions.Current!;
        await Ensembles.ExpireAsync(Via.Wire, zab);
        await ZabSessions.WhenOverAsync(zab, Patient);
    }
}
