using System.Text;
using System.Threading.Channels;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Recipes.Tests.Locking;
using Akka.Zab.Recipes.Tests.Processes;
using Akka.Zab.TestKit;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Recipes.Tests;

/// <summary>
/// An outage that is longer than the session timeout by the client's fake clock, while the server keeps the session.
/// </summary>
public sealed class LongOutageTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan SessionTimeout = TimeSpan.FromMinutes(10);

    private readonly FakeTimeProvider _clock = new();
    private readonly CancellationTokenSource _stop = new(Hang.Limit);
    private TestEnsemble _ensemble = null!;
    private ZabClient _zab = null!;
    private ZabClient _other = null!;

    private CancellationToken Token => _stop.Token;

    private ZabClientOptions Options => new()
    {
        SessionTimeout = SessionTimeout,
        AttemptTimeout = Timeout.InfiniteTimeSpan,
        Time = _clock,
    };

    public async Task InitializeAsync()
    {
        _ensemble = await InMemoryEnsemble.StartAsync(settings: "akka.zab.session-timeout.max = 10m");
        _zab = await _ensemble.ConnectAsync(Options);
        _other = await _ensemble.ConnectAsync(new ZabClientOptions { SessionTimeout = SessionTimeout });
    }

    public async Task DisposeAsync() => await _ensemble.DisposeAsync();

    public void Dispose() => _stop.Dispose();

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_leader_loses_its_term_and_leads_again(bool callsDuringTheOutage)
    {
        var terms = Channel.CreateUnbounded<Hold>();
        var workEnded = new TaskCompletionSource();
        var running = new ZabElection(_zab, "/a", "one").RunWhileLeadingAsync(async (lead, lost) =>
        {
            terms.Writer.TryWrite(lead);
            await Task.Delay(Timeout.Infinite, lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var call = callsDuringTheOutage ? _zab.SyncAsync() : Task.CompletedTask;
            workEnded.TrySetResult();
            await call;
        }, Token);
        var first = await terms.Reader.ReadAsync(Token);

        _ensemble.Partition(_zab);
        _clock.Advance(SessionTimeout / 2);
        await workEnded.Task.WaitAsync(Token);
        await OutageAsync();
        await RecoverAsync();

        Assert.True((await terms.Reader.ReadAsync(Token)).FencingToken > first.FencingToken);
        Assert.False(first.IsHeld || running.IsCompleted);
    }

    [Theory]
    [InlineData("data"), InlineData("children"), InlineData("subtree"), InlineData("group"), InlineData("leader")]
    public async Task A_stream_reports_what_changed_meanwhile(string kind)
    {
        IAsyncEnumerable<object?> stream = kind switch
        {
            "data" => _zab.WatchDataAsync("/a", Token),
            "children" => _zab.WatchChildrenAsync("/a", Token),
            "subtree" => _zab.WatchSubtreeAsync("/a", Token),
            "group" => new ZabGroup(_zab, "/a").WatchAsync(Token),
            _ => new ZabElection(_zab, "/a", "one").WatchLeaderAsync(Token),
        };
        var items = stream.GetAsyncEnumerator(Token);
        await items.MoveNextAsync();
        var next = items.MoveNextAsync();

        await OutageAsync();
        await new ZabElection(_other, "/a", "other").LeadAsync(Token);
        await RecoverAsync();

        Assert.True(await next);
    }

    [Fact]
    public async Task Watch_events_continue()
    {
        await _zab.ExistsAsync("/a", watch: true);
        var next = _zab.ReadWatchEventsAsync(Token).FirstAsync();

        await OutageAsync();
        await RecoverAsync();
        await _other.CreateAsync("/a", []);

        Assert.Equal("/a", (await next).Path);
    }

    [Theory, InlineData("queue"), InlineData("barrier")]
    public async Task A_wait_for_another_client_continues(string kind)
    {
        await new ZabBarrier(_other, "/barrier").CloseAsync(Token);
        var waiting = kind == "queue"
            ? new ZabQueue(_zab, "/queue").TakeAsync(Token)
            : new ZabBarrier(_zab, "/barrier").WaitAsync(Token);

        await OutageAsync();
        await RecoverAsync();
        Assert.False(waiting.IsCompleted);
        await new ZabBarrier(_other, "/barrier").OpenAsync(Token);
        await new ZabQueue(_other, "/queue").EnqueueAsync([1]);

        await waiting;
    }

    [Theory, InlineData("mutex"), InlineData("read"), InlineData("semaphore")]
    public async Task A_queued_attempt_to_lock_ends_like_a_call_and_leaves_no_node(string recipe)
    {
        await using var cache = await ZnodeCache.StartAsync(_zab, "/a", Token);
        await LockRecipes.AcquireAsync(_other, LockRecipes.BlockerOf(recipe), "/l", Token);
        var waiting = LockRecipes.AcquireAsync(_zab, recipe, "/l", Token);
        await UntilChildrenAsync(LockRecipes.NodesOf(recipe, "/l"), 2);
        await _zab.SyncAsync();

        await OutageAsync(() => waiting);
        await RecoverAsync();

        await UntilChildrenAsync(LockRecipes.NodesOf(recipe, "/l"), 1);
    }

    [Fact]
    public async Task After_a_failed_call_lost_locks_are_free_without_disposal()
    {
        string[] recipes = ["mutex", "reentrant", "read", "write", "upgradeable", "semaphore", "multi", "election"];
        List<IAsyncDisposable> lost = [];
        foreach (var recipe in recipes) lost.Add(await LockRecipes.AcquireAsync(_zab, recipe, $"/{recipe}", Token));

        await OutageAsync();
        await RecoverAsync();

        foreach (var (recipe, old) in recipes.Zip(lost))
        {
            var next = (Hold)await LockRecipes.AcquireAsync(_other, LockRecipes.BlockerOf(recipe), $"/{recipe}", Token);
            await old.DisposeAsync();
            await _zab.SyncAsync();
            Assert.NotNull(await _zab.ExistsAsync(next.Path));
        }
    }

    [Fact]
    public async Task An_update_of_a_presence_ends_and_the_next_one_works()
    {
        var presence = new ZabPresence(_ => ValueTask.FromResult(_zab), "/a", [1]);
        await using var cache = await ZnodeCache.StartAsync(_zab, "/a", Token);
        await presence.WhenThereAsync(Token);

        await OutageAsync(() => presence.SetDataAsync([2]));
        await RecoverAsync();
        await presence.SetDataAsync([3], Token);

        Assert.Equal([3], (await _zab.GetDataAsync("/a")).Data!);
    }

    [Fact]
    public async Task A_registration_that_is_still_listed_still_reports_its_health()
    {
        var (isHealthy, checks) = (true, new FakeTimeProvider());
        var registration = await new ZabServiceRegistry(_zab, "/services", checks).RegisterAsync(
            "orders", new("one", new Uri("http://h:80")), _ => Task.FromResult(isHealthy), TimeSpan.FromSeconds(1));

        await OutageAsync();
        await RecoverAsync();
        isHealthy = false;
        checks.Advance(TimeSpan.FromSeconds(1));

        Assert.True(registration.Lost.IsCancellationRequested);
        await _other.WatchDataAsync("/services/orders/one", Token).FirstAsync(static znode => znode.Stat?.Version == 1);
    }

    [Theory, InlineData("/protected"), InlineData("/queue/sent")]
    public async Task An_ephemeral_znode_whose_reply_was_lost_before_the_outage_is_deleted(string parent)
    {
        await using var proxy = FaultyProxy.Start(_ensemble.ConnectionString);
        await using var zab = _zab = await ZabClient.ConnectAsync(
            $"127.0.0.1:{proxy.Port}", Options with { MaxRetryPause = TimeSpan.FromMilliseconds(200) });
        await _other.CreatePathAsync(parent);
        await _other.CreatePathAsync("/queue/items");
        await using var cache = await ZnodeCache.StartAsync(zab, "/a", Token);
        var lost = proxy.LoseReply(reply =>
        {
            if (reply.AsSpan().IndexOf(Encoding.UTF8.GetBytes(parent)) < 0) return false;
            proxy.Become(Fault.Reset);
            return true;
        });
        var call = parent == "/protected"
            ? zab.CreateAsync("/protected/n-", [], new CreateOptions
            {
                Mode = CreateMode.EphemeralSequential,
                Protected = true,
            })
            : new ZabQueue(zab, "/queue").EnqueueAsync([]);
        await lost.WaitAsync(Token);
        await UntilChildrenAsync(parent, 1);

        await OutageAsync(() => call);
        proxy.Become(Fault.None);
        await RecoverAsync();

        await UntilChildrenAsync(parent, 0);
    }

    [Fact]
    public async Task A_join_that_was_cancelled_while_disconnected_can_be_repeated()
    {
        var group = new ZabGroup(_zab, "/group");
        await group.JoinAsync("other");
        _ensemble.Partition(_zab);
        using var giveUp = new CancellationTokenSource();
        var first = group.JoinAsync("one", cancellation: giveUp.Token);
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);

        var second = group.JoinAsync("one", cancellation: Token);
        await RecoverAsync();

        Assert.True((await second).IsHeld);
    }

    [Fact]
    public async Task A_party_leaves_the_barrier_that_it_entered_before()
    {
        var barrier = new ZabDoubleBarrier(_zab, "/a", 1);
        await barrier.EnterAsync(Token);

        await OutageAsync();
        await RecoverAsync();

        await barrier.LeaveAsync(Token);
    }

    [Fact]
    public async Task Calls_and_releases_end_and_leave_nothing_in_the_session_that_survives()
    {
        var (group, mutex) = (new ZabGroup(_zab, "/group"), new ZabMutex(_zab, "/mutex"));
        await group.JoinAsync("stays");
        Hold[] holds = [await group.JoinAsync("leaves"), await mutex.AcquireAsync(Token)];
        _ensemble.Partition(_zab);
        var releases = Task.WhenAll(holds.Select(static hold => hold.DisposeAsync().AsTask()));
        Task[] calls =
        [
            _zab.CreateAsync("/group/unsent", []), group.JoinAsync("late"), mutex.AcquireAsync(),
            new ZabSemaphore(_zab, "/permits", 1).AcquireAsync(), ZnodeCache.StartAsync(_zab, "/group"),
            new ZabDoubleBarrier(_zab, "/barrier", 2).EnterAsync(), new ZabElection(_zab, "/a", "one").GetLeaderAsync(),
        ];

        await AdvanceAsync(SessionTimeout, () => releases.IsCompleted && calls.All(static call => call.IsCompleted));
        await releases;
        foreach (var call in calls) await Assert.ThrowsAsync<SessionExpiredException>(() => call);
        var rejoining = group.JoinAsync("leaves", cancellation: Token);
        await RecoverAsync();

        await rejoining;
        Assert.NotNull(await mutex.TryAcquireAsync(TimeSpan.Zero, Token));
        Assert.Equal(["leaves", "stays"], (await _zab.GetChildrenAsync("/group")).Names.Order());
    }

    [Fact]
    public async Task After_a_failed_call_the_session_expires_with_its_last_recipe()
    {
        var cache = await ZnodeCache.StartAsync(_zab, "/a", Token);
        await OutageAsync();
        Assert.Equal(ConnectionState.Disconnected, _zab.State);

        await cache.DisposeAsync();

        await AdvanceAsync(SessionTimeout, () => _zab.State == ConnectionState.Expired);
    }

    [Theory, InlineData("option"), InlineData("setting"), InlineData("sessions")]
    public async Task Explicit_or_renewed_sessions_expire_despite_a_recipe(string kind)
    {
        var configured = ZabClientSettings.Read("akka.zab.client.expire-session-locally = on").Options;
        _zab = await (kind switch
        {
            "option" => _ensemble.ConnectAsync(Options with { ExpireSessionLocally = true }),
            "setting" => _ensemble.ConnectAsync(configured with { SessionTimeout = SessionTimeout, Time = _clock }),
            _ => new ZabSessions(_ => Task.FromResult(_zab)).GetAsync().AsTask(),
        });
        await using var cache = await ZnodeCache.StartAsync(_zab, "/a", Token);

        await OutageAsync();

        Assert.Equal(ConnectionState.Expired, _zab.State);
    }

    private async Task UntilChildrenAsync(string path, int count) =>
        await _other.WatchChildrenAsync(path, Token).FirstAsync(children => (children?.Names.Count ?? 0) == count);

    private async Task OutageAsync(Func<Task>? start = null)
    {
        _ensemble.Partition(_zab);
        var call = start?.Invoke() ?? _zab.SyncAsync();
        await AdvanceAsync(SessionTimeout, () => call.IsCompleted);
        await Assert.ThrowsAsync<SessionExpiredException>(() => call);
    }

    private async Task RecoverAsync()
    {
        _ensemble.Heal();
        await AdvanceAsync(TimeSpan.FromMilliseconds(1), () => _zab.State != ConnectionState.Disconnected);
        Assert.Equal(ConnectionState.Connected, _zab.State);
    }

    // The client sets its timers on its own threads, so one step could come too early.
    private async Task AdvanceAsync(TimeSpan step, Func<bool> isDone)
    {
        while (!isDone())
        {
            _clock.Advance(step);
            await Task.Delay(1, Token);
        }
    }
}
