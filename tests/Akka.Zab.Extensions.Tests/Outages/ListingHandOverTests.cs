using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Extensions.Tests.Outages;

/// <summary>A listed process gives up its session by its own clock, while the servers still have it.</summary>
public sealed class ListingHandOverTests(OneServer server) : IClassFixture<OneServer>, IAsyncLifetime
{
    private const string Listing = "/services/orders/a";
    private static readonly TimeSpan SessionTimeout = TimeSpan.FromMinutes(10);

    private readonly FakeTimeProvider _clock = new();
    private FaultyProxy _proxy = null!;
    private ZabClient _other = null!;
    private ZabSessions _sessions = null!;
    private TaskCompletionSource _mayConnect = new();

    public async Task InitializeAsync()
    {
        var chroot = await server.ChrootAsync();
        var options = new ZabClientOptions { SessionTimeout = SessionTimeout, Time = _clock };
        _proxy = FaultyProxy.Start(server.Address);
        _other = await ZabClient.ConnectAsync(server.Address + chroot);
        _mayConnect.SetResult();
        _sessions = new ZabSessions(async token =>
        {
            await _mayConnect.Task.WaitAsync(token);
            return await ZabClient.ConnectAsync($"127.0.0.1:{_proxy.Port}{chroot}", options, token);
        });
        // The lock shows when the old session has been closed.
        await new ZabMutex(_sessions, "/lock").AcquireAsync();
    }

    public async Task DisposeAsync()
    {
        await _sessions.DisposeAsync();
        await _other.DisposeAsync();
        await _proxy.DisposeAsync();
    }

    [Theory, InlineData("actor"), InlineData("registry"), InlineData("presence")]
    public async Task A_listing_moves_to_the_next_session_in_one_transaction(string owner)
    {
        var isOfActor = owner == "actor";
        await using var registration = owner switch
        {
            "registry" => Register(),
            "presence" => new ZabPresence(_sessions, Listing),
            _ => null,
        };
        var front = ZabClientActor.Start(server.System, _sessions);
        if (isOfActor) front.Tell(new JoinGroup("/services/orders", "a", server.System.ActorOf(Props.Empty)));
        await OwnerAsync(_sessions.Current!.SessionId);
        if (isOfActor) await front.Ask<GroupJoined>(new JoinGroup("/services/orders", "b", front), Hang.Limit);
        else await registration!.WhenThereAsync();
        await _other.AddWatchAsync(Listing);

        await GiveUpAsync();
        _mayConnect.SetResult();

        var events = await _other.ReadWatchEventsAsync().Take(2).ToArrayAsync().AsTask().WaitAsync(Hang.Limit);
        Assert.Equal([WatchEventType.NodeDeleted, WatchEventType.NodeCreated], events.Select(fired => fired.Type));
        Assert.Equal(events[0].Zxid, events[1].Zxid);
        await OwnerAsync((await _sessions.GetAsync()).SessionId);
        await AssertOldSessionIsClosedAsync();
        await front.GracefulStop(Hang.Limit);
    }

    [Fact]
    public async Task A_name_that_another_process_has_taken_meanwhile_is_left_alone()
    {
        await using var registration = Register();
        await registration.WhenThereAsync();
        await GiveUpAsync();
        await _other.MultiAsync([new Delete(Listing), new Create(Listing, [], Acl.Open, CreateMode.Ephemeral)]);

        _mayConnect.SetResult();

        await registration.ReadStatesAsync().FirstAsync(static state => state.Failure is NodeExistsException);
        await AssertOldSessionIsClosedAsync();
        Assert.Equal(_other.SessionId, (await _other.ExistsAsync(Listing))?.EphemeralOwner);
    }

    [Fact]
    public async Task A_listing_that_ends_during_the_outage_does_not_delay_the_close()
    {
        var registration = Register();
        await registration.WhenThereAsync();
        await GiveUpAsync();

        await registration.DisposeAsync();
        _mayConnect.SetResult();
        await _sessions.GetAsync();

        await AssertOldSessionIsClosedAsync();
        Assert.Null(await _other.ExistsAsync(Listing));
    }

    [Fact]
    public async Task A_listing_that_never_moves_delays_the_close_only_briefly()
    {
        var calls = 0;
        await using var registration = Register(async token =>
        {
            if (calls++ > 0) await Task.Delay(Timeout.Infinite, token);
            return await _sessions.GetAsync(token);
        });
        await registration.WhenThereAsync();
        await GiveUpAsync();
        _mayConnect.SetResult();
        await _sessions.GetAsync();

        await OneServer.UntilAsync(async () =>
        {
            _clock.Advance(TimeSpan.FromMilliseconds(10));
            return await _other.ExistsAsync(Listing) is null;
        });
    }

    private ZabPresence Register(Func<CancellationToken, ValueTask<ZabClient>>? clients = null) =>
        ZabServiceRegistry.Presence(clients ?? _sessions, "/services", "orders", new("a", new Uri("http://a:80")));

    private Task OwnerAsync(long session) =>
        OneServer.UntilAsync(async () => (await _other.ExistsAsync(Listing))?.EphemeralOwner == session);

    private Task AssertOldSessionIsClosedAsync() => new ZabMutex(_other, "/lock").AcquireAsync(Hang.Limit);

    private async Task GiveUpAsync()
    {
        var old = _sessions.Current!;
        _mayConnect = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _proxy.Become(Fault.Reset);
        await OneServer.UntilAsync(() => old.State == ConnectionState.Disconnected);
        await OneServer.UntilAsync(() =>
        {
            _clock.Advance(SessionTimeout / 10);
            return old.State == ConnectionState.Expired;
        });
        _proxy.Become(Fault.None);
    }
}
