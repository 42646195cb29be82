using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Actors.Tests.Messages;

/// <summary>Followers that are slow, stash or fail. The client actor's clock moves only when a test says so.</summary>
public sealed class FollowPacingTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    private const byte Bad = 0, Writes = 50;

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task A_busy_actor_gets_the_latest_state_and_no_backlog()
    {
        var (zab, seen, mayContinue) = (await StartAsync(1), new Probe(Sys), new TaskCompletionSource());
        Sys.ActorOf(Props.Create(() => new Busy(zab, seen.Ref, mayContinue.Task)));
        Assert.Equal(1, await seen.NextAsync<byte>());

        await WriteAsync(zab, TimeSpan.FromSeconds(2));
        mayContinue.SetResult();

        Assert.Equal(Writes, await seen.NextAsync<byte>());
    }

    [Fact]
    public async Task A_crowd_learns_each_leader_beside_a_follower_that_is_busy()
    {
        var (zab, seen, mayContinue) = (await StartAsync(1), new Probe(Sys), new TaskCompletionSource());
        var busy = Sys.ActorOf(Props.Create(() => new BusyObserver(seen.Ref, mayContinue.Task)));
        zab.Tell(new FollowLeader("/leader", busy));
        Assert.Null((await seen.NextAsync<FollowedLeader>()).Leader);
        var crowd = Enumerable.Range(0, 200).Select(_ => new Probe(Sys)).ToArray();
        foreach (var one in crowd) await one.AskAsync<FollowedLeader>(zab, new FollowLeader("/leader", one.Ref));

        await using (await new ZabElection(Other, "/leader", "first").LeadAsync()) await ExpectAsync("first");
        await ExpectAsync(null);
        await using var second = await new ZabElection(Other, "/leader", "second").LeadAsync();
        await ExpectAsync("second");
        mayContinue.SetResult();

        Assert.Equal("second", (await seen.NextAsync<FollowedLeader>()).Leader?.Id);

        async Task ExpectAsync(string? id)
        {
            foreach (var one in crowd) Assert.Equal(id, (await one.NextAsync<FollowedLeader>()).Leader?.Id);
        }
    }

    [Fact]
    public async Task A_stash_does_not_fill_with_states()
    {
        var (zab, seen) = (await StartAsync(1), new Probe(Sys));
        var actor = Sys.ActorOf(Props.Create(() => new Stashing(zab, seen.Ref)));
        await seen.NextAsync<Done>();

        await WriteAsync(zab, TimeSpan.Zero);
        actor.Tell(Done.Instance);

        Assert.Equal(1, await seen.NextAsync<byte>());
        Assert.Equal(Writes, await seen.NextAsync<byte>());
    }

    [Fact]
    public async Task An_actor_that_ignores_a_state_still_gets_the_next()
    {
        var (zab, follower) = (await StartAsync(1), new Probe(Sys));
        await follower.AskAsync<FollowedState>(zab, new Follow("/price", follower.Ref));

        await Other.SetDataAsync("/price", [2]);

        Assert.Equal([2], (await AdvanceUntilAsync(follower.NextAsync<FollowedState>())).Data);
    }

    [Fact]
    public async Task A_reconnect_without_a_change_sends_nothing()
    {
        await using var sessions = new ZabSessions(Servers);
        var (zab, follower) = (ZabClientActor.Start(Sys, sessions), new Probe(Sys));
        Assert.False((await follower.AskAsync<FollowedState>(zab, new Follow("/price", follower.Ref))).Exists);

        await sessions.Current!.DisposeAsync();
        var next = await sessions.GetAsync();
        await OneServer.UntilAsync(async () =>
            await next.CallAsync(new CheckWatches("/price", WatchType.Any), default) is not ErrorReply);
        await LetMessagesPassAsync(zab);
        await Other.CreateAsync("/price", [1]);

        Assert.True((await follower.NextAsync<FollowedState>()).Exists);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task An_actor_that_fails_at_a_value_does_not_spin(bool unfollows)
    {
        var (zab, seen) = (await StartAsync(Bad), new Probe(Sys));
        Sys.ActorOf(Props.Create(() => new Failing(zab, seen.Ref, unfollows)));
        Assert.Equal(Bad, await seen.NextAsync<byte>());

        var next = seen.NextAsync<byte>();
        await LetMessagesPassAsync(zab);
        Assert.False(next.IsCompleted);
        Assert.Equal(Bad, await AdvanceUntilAsync(next));
    }

    [Fact]
    public async Task A_good_value_is_not_delayed_after_a_bad_one()
    {
        var (zab, seen) = (await StartAsync(Bad), new Probe(Sys));
        Sys.ActorOf(Props.Create(() => new Failing(zab, seen.Ref, false)));
        Assert.Equal(Bad, await seen.NextAsync<byte>());
        await LetMessagesPassAsync(zab);

        await Other.SetDataAsync("/price", [1]);

        Assert.Equal(1, await seen.NextAsync<byte>());
    }

    [Fact]
    public async Task A_refused_request_that_is_repeated_at_once_does_not_spin()
    {
        var (zab, follower) = (await StartAsync(1), new Probe(Sys));
        await Other.SetAclAsync("/price", [new(Permissions.Admin, "world", "anyone")]);
        var failure = await follower.AskAsync<Status.Failure>(zab, new Follow("/price", follower.Ref));

        var next = follower.AskAsync<Status.Failure>(zab, failure.State);
        await LetMessagesPassAsync(zab);

        Assert.False(next.IsCompleted);
        await AdvanceUntilAsync(next);
    }

    private static async Task LetMessagesPassAsync(IActorRef zab)
    {
        for (var i = 0; i < 100; i++) await zab.Ask<SyncReply>(new Sync("/"));
    }

    private async Task<IActorRef> StartAsync(byte price)
    {
        await Other.CreateAsync("/price", [price]);
        return ZabClientActor.Start(Sys, Servers, options: new ZabClientActorOptions { Time = _time });
    }

    /// <summary>Writes each price once a quick follower has the previous one, so that the cache skips none.</summary>
    private async Task WriteAsync(IActorRef zab, TimeSpan interval)
    {
        var quick = new Probe(Sys);
        Assert.True((await quick.AskAsync<FollowedState>(zab, new Follow("/price", quick.Ref))).Exists);
        for (byte price = 2; price <= Writes; price++)
        {
            await Other.SetDataAsync("/price", [price]);
            Assert.Equal(price, (await quick.NextAsync<FollowedState>()).Data![0]);
            _time.Advance(interval);
        }
    }

    private async Task<T> AdvanceUntilAsync<T>(Task<T> task)
    {
        await OneServer.UntilAsync(() =>
        {
            _time.Advance(TimeSpan.FromMilliseconds(100));
            return task.IsCompleted;
        });
        return await task;
    }

    private sealed class Busy : ReceiveActor
    {
        public Busy(IActorRef zab, IActorRef seen, Task mayContinue)
        {
            zab.Tell(new Follow("/price", Self));
            ReceiveAsync<FollowedState>(async state =>
            {
                seen.Tell(state.Data![0]);
                await mayContinue;
            });
        }
    }

    private sealed class BusyObserver : ReceiveActor
    {
        public BusyObserver(IActorRef seen, Task mayContinue) => ReceiveAsync<FollowedLeader>(async leader =>
        {
            seen.Tell(leader);
            await mayContinue;
        });
    }

    private sealed class Stashing : ReceiveActor, IWithUnboundedStash
    {
        public Stashing(IActorRef zab, IActorRef seen)
        {
            zab.Tell(new Follow("/price", Self));
            Receive<FollowedState>(_ =>
            {
                Stash.Stash();
                seen.Tell(Done.Instance);
            });
            Receive<Done>(_ =>
            {
                Become(() => Receive<FollowedState>(state => seen.Tell(state.Data![0])));
                Stash.UnstashAll();
            });
        }

        public IStash Stash { get; set; } = null!;
    }

    private sealed class Failing(IActorRef zab, IActorRef seen, bool unfollows) : UntypedActor
    {
        protected override void PreStart() => zab.Tell(new Follow("/price", Self));

        protected override void PostStop()
        {
            if (unfollows) zab.Tell(new Unfollow("/price", Self));
        }

        protected override void OnReceive(object message)
        {
            if (message is not FollowedState state) return;
            seen.Tell(state.Data![0]);
            if (state.Data is [Bad]) throw new FormatException("The test's price is invalid.");
        }
    }
}
