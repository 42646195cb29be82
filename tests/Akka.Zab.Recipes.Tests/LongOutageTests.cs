using System.Threading.Channels;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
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
    private readonly CancellationTokenSource _stop = new(TimeSpan.FromMinutes(1));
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
        _ensemble = await TestEnsemble.StartAsync(settings: "akka.zab.session-timeout.max = 10m");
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

    [Theory, InlineData("queue"), InlineData("barrier"), InlineData("mutex")]
    public async Task A_wait_for_another_client_continues(string kind)
    {
        var hold = await new ZabMutex(_other, "/mutex").AcquireAsync(Token);
        await new ZabBarrier(_other, "/barrier").CloseAsync(Token);
        var line = new WaitingLine(_zab, "/mutex");
        var waiting = kind switch
        {
            "queue" => new ZabQueue(_zab, "/queue").TakeAsync(Token),
            "barrier" => new ZabBarrier(_zab, "/barrier").WaitAsync(Token),
            _ => line.WaitAsync(await line.JoinAsync(LockRules.Exclusive, "", [], Token), new Deadline(Token)),
        };

        await OutageAsync();
        await RecoverAsync();
        Assert.False(waiting.IsCompleted);
        await hold.DisposeAsync();
        await new ZabBarrier(_other, "/barrier").OpenAsync(Token);
        await new ZabQueue(_other, "/queue").EnqueueAsync([1]);

        await waiting;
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

    private async Task OutageAsync()
    {
        _ensemble.Partition(_zab);
        var call = _zab.SyncAsync();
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
