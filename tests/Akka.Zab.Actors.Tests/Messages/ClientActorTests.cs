using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Actors.Tests.Messages;

/// <summary>Requests, watches, locks and elections through the client actor.</summary>
public sealed class ClientActorTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    [Fact]
    public async Task Requests_before_the_first_connection_are_executed_and_answered_in_order()
    {
        var (zab, probe) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys));
        zab.Tell(NewZnode("/a"), probe.Ref);
        for (var version = 0; version < 200; version++) zab.Tell(new SetData("/a", [], version), probe.Ref);
        zab.Tell(new GetData("a"), probe.Ref);
        zab.Tell(new GetData("/missing"), probe.Ref);

        await probe.NextAsync<CreatedReply>();
        for (var version = 1; version <= 200; version++) Assert.Equal(version, (await probe.NextAsync<StatReply>()).Stat.Version);
        await probe.FailureAsync<BadArgumentsException>();
        Assert.Equal(new GetData("/missing"), (await probe.NextAsync<Status.Failure>()).State);
    }

    [Fact]
    public async Task Every_kind_of_request_gets_its_reply()
    {
        var zab = ZabClientActor.Start(Sys, Servers);
        await zab.Ask<DoneReply>(new SubscribeToSession(new Probe(Sys).Ref));
        Request[] requests =
        [
            NewZnode("/a"), new Exists("/a"), new GetData("/a"), new GetChildren("/"), new GetChildrenPage("/", null, 1), new GetAcl("/a"),
            new SetAcl("/a", Acl.Open), new SetData("/a", null), new Multi([new Check("/a")]), new MultiRead([new GetData("/a")]),
            new AddWatch("/a", AddWatchMode.Persistent), new CheckWatches("/a", WatchType.Any), new RemoveWatches("/a", WatchType.Any),
            new ResumeWatch("/a", AddWatchMode.Persistent, 0), new GetEphemerals(), new GetAllChildrenNumber("/"),
            new Sync("/"), new Ping(),
            new AddAuth("digest", "a:b"u8.ToArray()), new WhoAmI(), new Delete("/a"),
        ];
        await Task.WhenAll(requests.Select(request => zab.Ask<Reply>(request)).ToList());
        Assert.Null(await Other.ExistsAsync("/a"));
    }

    [Fact]
    public async Task A_watch_that_is_set_with_Ask_needs_a_subscriber()
    {
        var (zab, subscriber) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys));
        await Other.CreateAsync("/a", []);
        Request[] watches =
        [
            new AddWatch("/a", AddWatchMode.Persistent), new ResumeWatch("/a", AddWatchMode.PersistentRecursive, 0),
            new Exists("/a", Watch: true), new GetChildren("/a", Watch: true), new GetData("/a", Watch: true),
        ];
        foreach (var watch in watches) await Assert.ThrowsAsync<BadArgumentsException>(() => zab.Ask<Reply>(watch));

        await zab.Ask<DoneReply>(new SubscribeToSession(subscriber.Ref));
        await zab.Ask<DataReply>(watches[^1]);
        await Other.SetDataAsync("/a", [1]);

        object next;
        do next = await subscriber.NextAsync();
        while (next is ConnectionStateChanged);
        Assert.Equal("/a", Assert.IsType<WatchEvent>(next).Path);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_busy_sender_does_not_get_the_requests_of_others_throttled(bool asks)
    {
        var opened = new TaskCompletionSource<ZabClient>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var sessions = new ZabSessions(opened.Task.WaitAsync);
        var options = new ZabClientActorOptions { MaxPendingRequests = 300, Time = new FakeTimeProvider() };
        var (zab, busy, quiet) = (ZabClientActor.Start(Sys, sessions, options), new Probe(Sys), new Probe(Sys));

        for (var i = 0; i <= 300; i++)
        {
            if (asks) _ = zab.Ask<Reply>(new Exists("/")).PipeTo(busy.Ref);
            else zab.Tell(new Exists("/"), busy.Ref);
        }
        Assert.IsType<ThrottledException>((await busy.NextAsync<Status.Failure>()).Cause.GetBaseException());
        for (var i = 0; i < 3; i++) zab.Tell(new GetData("/"), quiet.Ref);
        zab.Tell(new Ping(), quiet.Ref);

        Assert.Equal(new Ping(), (await quiet.NextAsync<Status.Failure>()).State);
        opened.SetResult(await ZabClient.ConnectAsync(Servers));
        for (var i = 0; i < 3; i++) await quiet.NextAsync<DataReply>();
        for (var i = 0; i < 300; i++) await busy.NextAsync<StatReply>();
    }

    [Fact]
    public async Task Answered_requests_do_not_count_against_their_sender()
    {
        var time = new FakeTimeProvider();
        await using var unreachable = new ZabSessions(new TaskCompletionSource<ZabClient>().Task.WaitAsync);
        var options = new ZabClientActorOptions { MaxPendingRequests = 1, Time = time };
        var (zab, busy, quiet) = (ZabClientActor.Start(Sys, unreachable, options), new Probe(Sys), new Probe(Sys));

        for (var round = 0; round < 3; round++)
        {
            zab.Tell(new Exists("/"), busy.Ref);
            zab.Tell(new Exists("/"), quiet.Ref);
            zab.Tell(new Ping(), busy.Ref);
            await busy.FailureAsync<ThrottledException>();
            // The actor sets its timer after it has answered.
            await zab.Ask<DoneReply>(new UnsubscribeFromSession(busy.Ref));
            time.Advance(TimeSpan.FromSeconds(11));
            await busy.FailureAsync<OperationTimeoutException>();
            await quiet.FailureAsync<OperationTimeoutException>();
        }
    }

    [Fact]
    public async Task Misuse_gets_a_typed_failure_and_harms_nothing()
    {
        var zab = ZabClientActor.Start(Sys, Servers);
        foreach (var request in
            (Request[])
            [
                new GetData(null!), new Multi([null!]), new CloseSession(), new SaslLogin([]),
                new SetWatches(0, [], [], []),
            ])
        {
            await Assert.ThrowsAsync<BadArgumentsException>(() => zab.Ask<Reply>(request));
        }
        var actor = new Probe(Sys).Ref;
        object[] commands =
        [
            "hello", new AcquireLock("lock", actor), new AcquireLock("/lock", null!), new JoinElection("/", actor),
            new SubscribeToSession(ActorRefs.Nobody), new AcquireLock("/lock", actor) { Timeout = TimeSpan.FromSeconds(-5) },
            new Follow("a", actor), new Follow("/a/", actor), new Follow("/a", null!), new FollowLeader("/", actor),
            new Unfollow("a", actor), new JoinGroup("/group", "a/b", actor), new LeaveGroup("/", "a", actor),
        ];
        foreach (var command in commands) await Assert.ThrowsAsync<ArgumentException>(() => zab.Ask<Reply>(command));
        var multi = await Assert.ThrowsAsync<ZabMultiException>(() => zab.Ask<MultiReply>(new Multi([NewZnode("/a"), new Delete("/b")])));
        Assert.Equal((1, "/b"), (multi.Operation, multi.Path));
        Assert.Throws<ArgumentException>(() => ZabClientActor.Start(Sys, "akka.tcp://zab@a:1,b:2"));
        Assert.Empty((await zab.Ask<ChildrenReply>(new GetChildren("/"))).Names);
    }

    [Fact]
    public async Task Without_a_session_requests_are_throttled_time_out_and_fail_at_the_stop()
    {
        var time = new FakeTimeProvider();
        await using var unreachable = new ZabSessions(token => new TaskCompletionSource<ZabClient>().Task.WaitAsync(token));
        var zab = ZabClientActor.Start(Sys, unreachable, new ZabClientActorOptions { MaxPendingRequests = 1, Time = time });
        var first = zab.Ask<Reply>(NewZnode("/a"));
        await Assert.ThrowsAsync<ThrottledException>(() => zab.Ask<Reply>(NewZnode("/b")));

        time.Advance(TimeSpan.FromSeconds(11));
        Assert.Contains("was not sent", (await Assert.ThrowsAsync<OperationTimeoutException>(() => first)).Message);

        var last = zab.Ask<Reply>(NewZnode("/c"));
        zab.Tell(PoisonPill.Instance);
        await Assert.ThrowsAsync<SessionExpiredException>(() => last);
    }

    [Fact]
    public async Task The_timeout_of_a_lock_includes_its_wait_behind_earlier_requests()
    {
        var time = new FakeTimeProvider();
        await using var unreachable = new ZabSessions(token => new TaskCompletionSource<ZabClient>().Task.WaitAsync(token));
        var (zab, owner) = (ZabClientActor.Start(Sys, unreachable, new ZabClientActorOptions { Time = time }), new Probe(Sys));
        zab.Tell(NewZnode("/a"));
        zab.Tell(new AcquireLock("/lock", owner.Ref) { Timeout = TimeSpan.FromSeconds(2) });
        await zab.Ask<DoneReply>(new UnsubscribeFromSession(owner.Ref));

        time.Advance(TimeSpan.FromSeconds(11));

        await owner.FailureAsync<OperationTimeoutException>();
    }

    [Fact]
    public async Task A_request_that_fails_without_a_sender_is_logged()
    {
        using var system = ActorSystem.Create("app", "akka.loglevel = WARNING");
        var (zab, log) = (ZabClientActor.Start(system, Servers), new Probe(system));
        system.EventStream.Subscribe(log.Ref, typeof(Akka.Event.Warning));

        zab.Tell(new Delete("/missing"), ActorRefs.NoSender);

        Assert.Contains("/missing", $"{(await log.NextAsync<Akka.Event.Warning>()).Message}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refused_credentials_and_a_missing_chroot_are_reported()
    {
        var refused = ZabClientActor.Start(Sys, Servers, new ZabClientOptions { Sasl = new SaslCredentials("bob", "wrong") });
        await Assert.ThrowsAsync<AuthFailedException>(() => refused.Ask<Reply>(new GetData("/")));
        var rootless = ZabClientActor.Start(Sys, $"{Servers}/missing");
        await Assert.ThrowsAsync<NoNodeException>(() => rootless.Ask<LockAcquired>(new AcquireLock("/lock", new Probe(Sys).Ref)));
    }

    [Fact]
    public async Task A_watch_belongs_to_its_sender_and_ends_with_it()
    {
        await using var sessions = new ZabSessions(token => ZabClient.ConnectAsync(Servers, null, token));
        var (zab, once, always, brief) = (ZabClientActor.Start(Sys, sessions), new Probe(Sys), new Probe(Sys), new Probe(Sys));
        await always.AskAsync<DoneReply>(zab, new AddWatch("/", AddWatchMode.PersistentRecursive));
        await brief.AskAsync<DoneReply>(zab, new AddWatch("/", AddWatchMode.PersistentRecursive));
        await brief.AskAsync<DoneReply>(zab, new RemoveWatches("/", WatchType.Any));
        await once.AskAsync<Status.Failure>(zab, new Exists("/a", Watch: true));

        await Other.CreateAsync("/a", []);
        await Other.DeleteAsync("/a");

        Assert.Equal(WatchEventType.NodeCreated, (await always.NextAsync<WatchEvent>()).Type);
        Assert.Equal(WatchEventType.NodeDeleted, (await always.NextAsync<WatchEvent>()).Type);
        Assert.Equal(WatchEventType.NodeCreated, (await once.NextAsync<WatchEvent>()).Type);
        await once.AskAsync<SyncReply>(zab, new Sync("/"));
        await brief.AskAsync<SyncReply>(zab, new Sync("/"));
        Sys.Stop(always.Ref);
        await OneServer.UntilAsync(async () =>
            await sessions.Current!.CallAsync(new CheckWatches("/", WatchType.Any), default) is ErrorReply { Error: ZabError.NoWatcher });
    }

    [Fact]
    public async Task A_lock_and_a_wait_for_it_end_with_their_actor()
    {
        var (zab, holder, leaver, next) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys), new Probe(Sys), new Probe(Sys));
        var held = await holder.AskAsync<LockAcquired>(zab, new AcquireLock("/lock", holder.Ref));
        Assert.Equal(held, await holder.AskAsync<LockAcquired>(zab, new AcquireLock("/lock", holder.Ref)));
        await next.AskAsync<LockUnavailable>(zab, new AcquireLock("/lock", next.Ref) { Timeout = TimeSpan.Zero });
        await UntilChildrenAsync("/lock", 1);
        zab.Tell(new AcquireLock("/lock", leaver.Ref));
        zab.Tell(new AcquireLock("/lock", next.Ref));
        await UntilChildrenAsync("/lock", 3);

        Sys.Stop(leaver.Ref);
        await UntilChildrenAsync("/lock", 2);
        Sys.Stop(holder.Ref);

        Assert.True((await next.NextAsync<LockAcquired>()).FencingToken > held.FencingToken);
        await next.AskAsync<LockReleased>(zab, new ReleaseLock("/lock", next.Ref));
        Assert.NotNull(await new ZabMutex(Other, "/lock").TryAcquireAsync(TimeSpan.Zero));
    }

    [Fact]
    public async Task A_full_mailbox_delays_no_other_actor_and_keeps_its_order()
    {
        using var system = ActorSystem.Create("app", """
            full { mailbox-type = "Akka.Dispatch.BoundedMailbox", mailbox-capacity = 1, mailbox-push-timeout-time = 9m }
            """);
        var (zab, other, copy) = (ZabClientActor.Start(system, Servers), new Probe(system), new Probe(system));
        var mayRead = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var busy = system.ActorOf(Props.Create(() => new Busy(mayRead.Task, copy.Ref)).WithMailbox("full"));
        try
        {
            zab.Tell(new AddWatch("/", AddWatchMode.PersistentRecursive), busy);
            for (var i = 0; i < 3; i++) zab.Tell(NewZnode($"/{i}"), busy);
            await other.AskAsync<LockAcquired>(zab, new AcquireLock("/lock", other.Ref));
            await other.AskAsync<SyncReply>(zab, new Sync("/"));
        }
        finally
        {
            mayRead.SetResult();
        }

        await copy.NextAsync<DoneReply>();
        var messages = new List<object>();
        while (messages.OfType<CreatedReply>().Count() < 3) messages.Add(await copy.NextAsync());
        foreach (var reply in messages.OfType<CreatedReply>())
            Assert.Contains(messages[..messages.IndexOf(reply)], seen => (seen as WatchEvent)?.Path == reply.Path);
    }

    [Fact]
    public async Task Leadership_passes_on_when_the_leader_leaves_or_stops()
    {
        var (zab, first, second) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys), new Probe(Sys));
        await zab.Ask<DoneReply>(new JoinElection("/leader", first.Ref) { Id = "first" });
        await first.NextAsync<BecomeLeader>();
        Assert.Equal("first", (await new ZabElection(Other, "/leader", "").GetLeaderAsync())!.Id);
        zab.Tell(new JoinElection("/leader", second.Ref));

        await zab.Ask<DoneReply>(new LeaveElection("/leader", first.Ref));
        await first.NextAsync<LostLeadership>();
        await second.NextAsync<BecomeLeader>();
        Sys.Stop(second.Ref);
        await UntilChildrenAsync("/leader", 0);
    }

    [Fact]
    public async Task Stopping_the_client_actor_tells_holders_and_closes_the_session()
    {
        var (zab, holder) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys));
        await zab.Ask<CreatedReply>(NewZnode("/mine") with { Mode = CreateMode.Ephemeral });
        await holder.AskAsync<LockAcquired>(zab, new AcquireLock("/lock", holder.Ref));

        Sys.Stop(zab);

        await holder.NextAsync<LockLost>();
        await OneServer.UntilAsync(async () => await Other.ExistsAsync("/mine") is null);
    }

    private sealed class Busy : ReceiveActor
    {
        public Busy(Task mayRead, IActorRef copy) => ReceiveAnyAsync(async message =>
        {
            await mayRead;
            copy.Tell(message);
        });
    }
}
