using System.Text;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Recipes.Tests.Processes;
using Akka.Zab.TestKit;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Recipes.Tests.Locking;

/// <summary>A reply that takes over a third of the session timeout does not prove that the session is still alive.</summary>
public sealed class LateReplyTests : IAsyncLifetime
{
    private static readonly TimeSpan SessionTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Longer than any reply proves the session alive, and shorter than the client waits before it reconnects.</summary>
    private static readonly TimeSpan Delay = SessionTimeout * 0.6;

    private readonly FakeTimeProvider _clock = new();
    private TestEnsemble _server = null!;
    private FaultyProxy _proxy = null!;
    private ZabClient _zab = null!;

    public async Task InitializeAsync()
    {
        _server = await InMemoryEnsemble.StartAsync(settings: "akka.zab.session-timeout.max = 60s");
        _proxy = FaultyProxy.Start(_server.ConnectionString);
        _zab = await ZabClient.ConnectAsync(
            $"127.0.0.1:{_proxy.Port}", new ZabClientOptions { SessionTimeout = SessionTimeout, Time = _clock });
        // Creating a missing parent would be a second write, with a prompt reply.
        await _zab.CreatePathAsync("/r/names");
    }

    public async Task DisposeAsync()
    {
        await _zab.DisposeAsync();
        await _proxy.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task A_mutex_is_held_when_it_is_returned() =>
        Assert.True((await DelayAsync("/r/names/", () => new ZabMutex(_zab, "/r/names").AcquireAsync())).IsHeld);

    [Fact]
    public async Task A_name_is_held_when_it_is_returned() =>
        Assert.True((await DelayAsync("owner", () => new ZabNames(_zab, "/r", "owner").TryClaimAsync("a")))!.IsHeld);

    [Fact]
    public async Task A_membership_is_held_when_it_is_returned() =>
        Assert.True((await DelayAsync("owner", () => new ZabGroup(_zab, "/r").JoinAsync("a", "owner"u8.ToArray()))).IsHeld);

    [Fact]
    public async Task A_queue_item_is_held_when_it_is_returned()
    {
        var queue = new ZabQueue(_zab, "/q");
        await queue.EnqueueAsync([]);

        Assert.True((await DelayAsync("/q/claims/", () => queue.TakeAsync())).IsHeld);
    }

    [Fact]
    public async Task A_lease_is_not_reported_lost_before_it_is_reported_acquired()
    {
        var (lease, isLost) = (NewLease(), false);

        Assert.True(await DelayAsync("owner", () => lease.Acquire(_ => isLost = true)));

        Assert.False(isLost);
        Assert.True(lease.CheckLease());
    }

    [Fact]
    public async Task A_lease_whose_znode_the_idle_session_already_owns_is_held()
    {
        await _zab.CreateAsync("/r/a", "owner"u8.ToArray(), CreateMode.Ephemeral);
        _clock.Advance(Delay);
        var lease = NewLease();

        Assert.True(await lease.Acquire());

        Assert.True(lease.CheckLease());
    }

    [Fact]
    public async Task A_lost_lease_whose_session_survives_is_free_after_one_session_timeout()
    {
        var lost = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Assert.True(await NewLease().Acquire(_ => lost.SetResult()));
        await DelayAsync("/stalled", async () =>
        {
            await Task.WhenAll(_zab.ExistsAsync("/stalled"), lost.Task);
            return true;
        });

        for (var fifth = 0; fifth < 5; fifth++)
        {
            Assert.NotNull(await _zab.ExistsAsync("/r/a"));
            _clock.Advance(SessionTimeout / 5);
        }

        using var timeout = new CancellationTokenSource(SessionTimeout);
        await _zab.WatchDataAsync("/r/a", timeout.Token).FirstAsync(static znode => !znode.Exists);
    }

    [Fact]
    public async Task A_znode_is_deleted_if_its_confirmation_is_cancelled()
    {
        var created = await _zab.CreateAsync("/r/a", [], CreateMode.Ephemeral);
        _clock.Advance(Delay);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => new OwnedZnode(_zab, "/r/a", created.Stat.CreatedZxid)
                .ConfirmAsync(new CancellationToken(canceled: true)));

        using var timeout = new CancellationTokenSource(SessionTimeout);
        await _zab.WatchDataAsync("/r/a", timeout.Token).FirstAsync(static znode => !znode.Exists);
    }

    private ZabLease NewLease() => new(
        new LeaseSettings(
            "a", "owner", new TimeoutSettings(default, default, SessionTimeout),
            ConfigurationFactory.ParseString("path = /r")),
        new ZabSessions(_ => Task.FromResult(_zab)), NoLogger.Instance);

    /// <summary>
    /// Runs a call, and advances the client's clock while the request that contains <paramref name="text"/> is in
    /// flight.
    /// </summary>
    private async Task<T> DelayAsync<T>(string text, Func<Task<T>> call)
    {
        var stalled = _proxy.StallAt(frames => frames.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0);
        var calling = call();
        await stalled.WaitAsync(SessionTimeout);
        _clock.Advance(Delay);
        _proxy.Become(Fault.None);
        return await calling.WaitAsync(SessionTimeout);
    }
}
