using System.Text.Json.Serialization;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Zab.Extensions.Tests.Outages;

/// <summary>Elections, caches and watches that continue in the next session.</summary>
public sealed partial class SessionRenewalTests(OneServer server) : IClassFixture<OneServer>, IAsyncLifetime
{
    private readonly CancellationTokenSource _timeout = new(Hang.Limit);
    private ZabClient _other = null!;
    private ZabSessions _sessions = null!;
    private string _root = "";
    private volatile bool _isDown;
    private int _refused;

    private CancellationToken Token => _timeout.Token;

    public async Task InitializeAsync()
    {
        _other = await ZabClient.ConnectAsync(_root = await server.RootAsync());
        _sessions = new ZabSessions(token =>
        {
            if (!_isDown) return ZabClient.ConnectAsync(_root, null, token);
            Interlocked.Increment(ref _refused);
            throw ZabException.For(ZabError.OperationTimeout);
        });
    }

    public async Task DisposeAsync()
    {
        await _timeout.CancelAsync();
        await _sessions.DisposeAsync();
        await _other.DisposeAsync();
    }

    [Fact]
    public async Task A_cache_keeps_its_content_through_an_outage_and_then_reports_only_the_differences()
    {
        foreach (var name in new[] { "changed", "deleted", "kept" }) await _other.CreatePathAsync($"/config/{name}");
        var (sessions, ct) = (_sessions, Token);

        await using var cache = await ZnodeCache.StartAsync(sessions, "/config", ct);
        var election = new ZabElection(sessions, "/leaders/billing", id: "node-1");
        var workers = sessions.WatchAsync((zab, token) => new ZabGroup(zab, "/workers").WatchAsync(token), ct);

        var changes = Read(cache.ReadChangesAsync(ct));
        var members = Read(workers);
        Assert.Empty(await members.ReadAsync(ct));
        await DuringOutageAsync(async () =>
        {
            await _other.SetDataAsync("/config/changed", [1]);
            await _other.DeleteAsync("/config/deleted");
            await _other.CreateAsync("/config/new", []);
            await new ZabGroup(_other, "/workers").JoinAsync("one");
            Assert.Equal(["/config", "/config/changed", "/config/deleted", "/config/kept"], cache.Current.Keys);
            await Assert.ThrowsAsync<OperationTimeoutException>(() => election.GetLeaderAsync(ct));
        });

        Assert.Equal(
            [("/config/changed", true, true), ("/config/deleted", true, false), ("/config/new", false, true)],
            (await changes.ReadAsync(ct)).Select(change => (change.Path, change.Before is not null, change.After is not null)));
        Assert.Equal("one", Assert.Single(await members.ReadAsync(ct)).Name);
        await _other.DeleteAsync("/config/new");
        Assert.Equal("/config/new", Assert.Single(await changes.ReadAsync(ct)).Path);

        await sessions.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => changes.Completion.WaitAsync(ct));
        Assert.Contains("/config/kept", cache.Current.Keys);
    }

    [Fact]
    public async Task Watches_and_settings_do_not_repeat_their_state_in_a_new_session()
    {
        await using var limits = await ZabConfiguration<Limits>.StartAsync(_sessions, "/limits", Json.Default.Limits, Token);
        await limits.UpdateAsync(_ => new Limits(1), Token);
        var data = Read(_sessions.WatchDataAsync("/limits", Token));
        var children = Read(_sessions.WatchChildrenAsync("/limits", Token));
        var subtree = Read(_sessions.WatchSubtreeAsync("/limits", Token));
        await Task.WhenAll(data.ReadAsync(Token).AsTask(), children.ReadAsync(Token).AsTask(), subtree.ReadAsync(Token).AsTask());

        await DuringOutageAsync(() => _other.CreateAsync("/limits/child", []));

        Assert.Equal(["child"], (await children.ReadAsync(Token))!.Names);
        Assert.Equal("/limits/child", Assert.Single(await subtree.ReadAsync(Token)).Path);
        await limits.UpdateAsync(current => new Limits(current!.Mails + 1), Token);
        Assert.Equal((await _other.ExistsAsync("/limits"))!.Value.Version, (await data.ReadAsync(Token)).Stat!.Value.Version);
        await OneServer.UntilAsync(() => limits.Current?.Mails == 2);
    }

    [Fact]
    public async Task A_host_watches_across_sessions()
    {
        await using var services = new ServiceCollection().AddLogging().AddZabClient(_root).Services.BuildServiceProvider();
        var clients = services.GetRequiredService<IZabClientProvider>();
        var states = Read(clients.WatchAsync((zab, token) => zab.WatchDataAsync("/a", token), Token));
        Assert.False((await states.ReadAsync(Token)).Exists);

        await clients.Current!.DisposeAsync();
        await _other.CreateAsync("/a", []);

        Assert.True(await states.ReadAllAsync(Token).AnyAsync(state => state.Exists));
    }

    [Fact]
    public async Task A_first_load_without_a_server_fails_and_so_does_a_source_without_further_sessions()
    {
        _isDown = true;
        await Assert.ThrowsAsync<OperationTimeoutException>(() => ZnodeCache.StartAsync(_sessions, "/a", Token));
        await Assert.ThrowsAsync<OperationTimeoutException>(
            () => ZabConfiguration<Limits>.StartAsync(_sessions, "/a", Json.Default.Limits, Token));

        await _other.DisposeAsync();
        await Assert.ThrowsAsync<SessionExpiredException>(() => new ZabElection(_ => new(_other), "/a", "one").LeadAsync(Token));
    }

    [Fact]
    public async Task A_null_client_still_selects_the_overloads_for_one_session()
    {
        Assert.Throws<ArgumentNullException>("zab", () => new ZabElection(null!, "/a", "one"));
        await Assert.ThrowsAsync<ArgumentNullException>("zab", () => ZnodeCache.StartAsync(null!, "/a"));
        await Assert.ThrowsAsync<ArgumentNullException>("zab", () => ZabConfiguration<Limits>.StartAsync(null!, "/a", Json.Default.Limits));
    }

    [Fact]
    public async Task A_leader_loses_its_term_with_the_session_and_a_waiter_rejoins()
    {
        var terms = Channel.CreateUnbounded<Hold>();
        var election = new ZabElection(_sessions, "/lead", "one");
        var running = election.RunWhileLeadingAsync(async (lead, _) =>
        {
            var zab = await _sessions.GetAsync(Token);
            terms.Writer.TryWrite(lead);
            await zab.WatchDataAsync("/work", Token).LastAsync(Token); // fails with the session
        }, Token);
        var first = await terms.Reader.ReadAsync(Token);
        var leaders = Read(election.WatchLeaderAsync(Token));
        Assert.Equal("one", (await leaders.ReadAsync(Token))?.Id);
        var rivalElection = new ZabElection(_other, "/lead", "rival");
        var rival = rivalElection.LeadAsync(Token);
        await OneServer.UntilAsync(async () => (await election.GetCandidatesAsync(Token)).Count == 2);

        await DuringOutageAsync(() => OneServer.UntilAsync(() => first.Lost.IsCancellationRequested));
        var second = await rival;
        Assert.Equal("rival", (await leaders.ReadAsync(Token))?.Id);
        await OneServer.UntilAsync(async () => (await rivalElection.GetCandidatesAsync(Token)).Count == 2);
        await _sessions.Current!.DisposeAsync();
        await second.DisposeAsync();

        var third = await terms.Reader.ReadAsync(Token);
        Assert.True(first.FencingToken < second.FencingToken && second.FencingToken < third.FencingToken);
        Assert.False(first.IsHeld);
        await _sessions.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => running);
    }

    [Fact]
    public async Task An_actor_is_told_of_the_loss_and_leads_again_with_a_higher_token()
    {
        using var system = ActorSystem.Create("app", "akka.loglevel = ERROR");
        var messages = Channel.CreateUnbounded<object>();
        system.ActorOf(Props.Create(() => new Scheduler(_sessions, messages.Writer)));
        var first = Assert.IsType<BecomeLeader>(await messages.Reader.ReadAsync(Token));

        await DuringOutageAsync(async () =>
            Assert.Equal(new LostLeadership(first.Path, first.FencingToken), await messages.Reader.ReadAsync(Token)));

        var second = Assert.IsType<BecomeLeader>(await messages.Reader.ReadAsync(Token));
        Assert.True(second.FencingToken > first.FencingToken);
        await _sessions.DisposeAsync();
        Assert.Equal(new LostLeadership(first.Path, second.FencingToken), await messages.Reader.ReadAsync(Token));
        Assert.Equal(new LeadershipOver(first.Path, ZabError.SessionExpired), await messages.Reader.ReadAsync(Token));
    }

    /// <summary>Ends the session, and refuses new ones until the action is done.</summary>
    private async Task DuringOutageAsync(Func<Task> action)
    {
        _isDown = true;
        await _sessions.Current!.DisposeAsync();
        await OneServer.UntilAsync(() => Volatile.Read(ref _refused) > 0);
        await action();
        _isDown = false;
    }

    /// <summary>Reads a stream eagerly, so that no item is skipped or merged.</summary>
    private static ChannelReader<T> Read<T>(IAsyncEnumerable<T> stream)
    {
        var items = Channel.CreateUnbounded<T>();
        _ = CopyAsync();
        return items.Reader;

        async Task CopyAsync()
        {
            try
            {
                await foreach (var item in stream) items.Writer.TryWrite(item);
            }
            catch (Exception e)
            {
                items.Writer.TryComplete(e);
            }
        }
    }

    private sealed record Limits(int Mails);

    [JsonSerializable(typeof(Limits))]
    private sealed partial class Json : JsonSerializerContext;

    private sealed class Scheduler : ReceiveActor
    {
        public Scheduler(ZabSessions sessions, ChannelWriter<object> messages)
        {
            ZabClientActor.Start(Context.System, sessions)
                .Tell(new JoinElection("/leaders/scheduler", Self), ActorRefs.NoSender);
            ReceiveAny(message => messages.TryWrite(message));
        }
    }
}
