using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Leadership;

namespace Akka.Zab.Actors.Tests.Messages;

/// <summary>The client actor with verified messages, remote senders, many watchers and conditional writes.</summary>
public sealed class ActorConventionTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Messages_arrive_when_serialization_is_verified(bool overAkka)
    {
        await using var remote = overAkka ? await OneServer.StartAsync(OneServer.Remoting) : null;
        using var system = ActorSystem.Create(
            "app", $"akka.actor.serialize-messages = on\n{(overAkka ? OneServer.Remoting : "")}");
        var (zab, actor) = (ZabClientActor.Start(system, remote?.RemoteAddress ?? Servers), new Probe(system));

        var read = new CorrelatedRequest("read", new Exists("/a", Watch: true));
        var failure = await actor.AskAsync<Status.Failure>(zab, read);
        Assert.Equal("/a", Assert.IsType<NoNodeException>(failure.Cause).Path);
        Assert.Equal(read, failure.State);
        await actor.AskAsync<WatchEvent>(zab, new CorrelatedRequest("write", NewZnode("/a")));
        Assert.True(await actor.NextAsync<CorrelatedReply>() is { Id: "write", Reply: CreatedReply });
        var held = await actor.AskAsync<LockAcquired>(zab, new AcquireLock("/lock", actor.Ref) { Timeout = Timeout });
        await actor.AskAsync<MultiReply>(zab, new Multi([new Check(held.LockNode)]));
        await actor.AskAsync<LockReleased>(zab, new ReleaseLock("/lock", actor.Ref));
        await actor.AskAsync<GroupJoined>(zab, new JoinGroup("/group", "a", actor.Ref) { Data = [1] });
        var group = await actor.AskAsync<FollowedState>(zab, new Follow("/group", actor.Ref));
        Assert.Equal([1], Assert.Single(group.Children).Data);
        await zab.Ask<StatReply>(new SetData("/group/a", [2]), Timeout);
        Assert.Equal([2], Assert.Single((await actor.NextAsync<FollowedState>()).Children).Data);
        await actor.AskAsync<DoneReply>(zab, new Unfollow("/group", actor.Ref));
        await actor.AskAsync<DoneReply>(zab, new LeaveGroup("/group", "a", actor.Ref));
        await actor.AskAsync<DoneReply>(zab, new SubscribeToSession(actor.Ref));
        Assert.Equal(ConnectionState.Connected, (await actor.NextAsync<ConnectionStateChanged>()).State);
        await actor.AskAsync<DoneReply>(zab, new UnsubscribeFromSession(actor.Ref));
        await actor.AskAsync<DoneReply>(zab, new JoinElection("/leader", actor.Ref));
        Assert.StartsWith("/leader/", (await actor.NextAsync<BecomeLeader>()).LockNode);
        var leader = await actor.AskAsync<FollowedLeader>(zab, new FollowLeader("/leader", actor.Ref));
        Assert.Equal(Candidacy.DefaultId(actor.Ref), leader.Leader?.Id);
        await actor.AskAsync<DoneReply>(zab, new Unfollow("/leader", actor.Ref));
        await actor.AskAsync<LostLeadership>(zab, PoisonPill.Instance);
        Assert.Equal(ZabError.SessionExpired, (await actor.NextAsync<LeadershipOver>()).Error);
        await system.Terminate().WaitAsync(Timeout);
    }

    [Fact]
    public async Task A_remote_actor_is_served_or_refused()
    {
        using var near = (ExtendedActorSystem)ActorSystem.Create("near", OneServer.Remoting);
        using var far = ActorSystem.Create("far", OneServer.Remoting);
        ZabMessageSerializer.Register(far);
        var path = ZabClientActor.Start(near, Servers).Path.ToStringWithAddress(near.Provider.DefaultAddress);
        var (zab, actor) = (await far.ActorSelection(path).ResolveOne(Timeout), new Probe(far));
        await Other.CreateAsync("/fits", new byte[127_000]);
        await Other.CreateAsync("/large", new byte[128_000]);

        object[] refused =
        [
            new GetData("/large"),
            new SubscribeToSession(actor.Ref), new AcquireLock("/lock", actor.Ref), new JoinElection("/e", actor.Ref),
            new Follow("/a", actor.Ref), new FollowLeader("/e", actor.Ref), new JoinGroup("/g", "a", actor.Ref),
        ];
        foreach (var message in refused) await actor.AskAsync<Status.Failure>(zab, message);
        await actor.AskAsync<CorrelatedReply>(zab, new CorrelatedRequest("1", new GetData("/fits")));
        var failure = await actor.AskAsync<Status.Failure>(zab, new CorrelatedRequest("2", new GetData("/missing")));
        Assert.Equal(new CorrelatedReply("2", new ErrorReply(ZabError.NoNode)), failure.State);

        await actor.AskAsync<DataReply>(zab, new GetData("/fits", Watch: true));
        await actor.AskAsync<DoneReply>(zab, new AddWatch("/large", AddWatchMode.Persistent));
        await Other.MultiAsync([new Delete("/fits"), new Delete("/large")]);
        Assert.Equal("/fits", (await actor.NextAsync<WatchEvent>()).Path);
        Assert.Equal("/large", (await actor.NextAsync<WatchEvent>()).Path);

        var deployed = far.ActorOf(
            Props.Create<Idle>().WithDeploy(new Deploy(new RemoteScope(near.Provider.DefaultAddress))));
        await deployed.Ask<ActorIdentity>(new Identify(1), Timeout);
        await actor.AskAsync<LockAcquired>(zab, new AcquireLock("/lock", deployed));
    }

    [Fact]
    public async Task A_remote_sender_is_refused_until_it_registers_the_serializer()
    {
        using var near = (ExtendedActorSystem)ActorSystem.Create("near", OneServer.Remoting);
        using var far = ActorSystem.Create("far", $"{OneServer.Remoting}\nakka.loglevel = ERROR");
        var path = ZabClientActor.Start(near, Servers).Path.ToStringWithAddress(near.Provider.DefaultAddress);
        var (zab, actor) = (await far.ActorSelection(path).ResolveOne(Timeout), new Probe(far));

        var reads = RequestSamples.All.OfType<ReadRequest>();
        foreach (var message in (object[])[.. reads, new AcquireLock("/lock", actor.Ref), "text"])
        {
            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => zab.Ask<Reply>(message, Timeout));
            Assert.Contains("ZabMessageSerializer.Register", refusal.Message);
        }
        var failure = await actor.AskAsync<Status.Failure>(zab, new CorrelatedRequest("1", NewZnode("/0")));
        Assert.Equal("1", failure.State);
        var local = await near.ActorSelection(path).ResolveOne(Timeout);
        await local.Ask<CreatedReply>(NewZnode("/blind"), Timeout);
        await actor.AskAsync<Status.Failure>(zab, new SetData("/blind", [7]));

        ZabMessageSerializer.Register(far);
        Assert.Equal(0, (await actor.AskAsync<DataReply>(zab, new GetData("/blind"))).Stat.Version);
        for (var i = 0; i < 20; i++) zab.Tell(NewZnode($"/{i}"), actor.Ref);
        for (var i = 0; i < 20; i++) Assert.Equal($"/{i}", (await actor.NextAsync<CreatedReply>()).Path);
    }

    [Fact]
    public async Task A_write_that_checks_the_lock_node_fails_once_that_hold_has_ended()
    {
        var (zab, actor) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys));
        var first = await actor.AskAsync<LockAcquired>(zab, new AcquireLock("/lock", actor.Ref));
        Assert.Equal(new LockAcquired("/lock", first.FencingToken), first);
        await Other.MultiAsync([new Delete(first.LockNode), new Delete("/lock")]);
        await actor.NextAsync<LockLost>();
        var second = await actor.AskAsync<LockAcquired>(zab, new AcquireLock("/lock", actor.Ref));

        zab.Tell(new Multi([new Check(first.LockNode), NewZnode("/a")]), actor.Ref);

        Assert.True(await actor.FailureAsync<ZabMultiException>() is { Operation: 0, Error: ZabError.NoNode });
        await actor.AskAsync<MultiReply>(zab, new Multi([new Check(second.LockNode), NewZnode("/a")]));
    }

    [Fact]
    public void A_watcher_costs_the_same_among_many()
    {
        var few = BytesPerWatcher(100);
        Assert.InRange(BytesPerWatcher(800), 0, 2 * few);
    }

    private long BytesPerWatcher(int count)
    {
        var actors = Enumerable.Range(0, count).Select(_ => Sys.ActorOf(Props.Empty)).ToList();
        var watches = new ActorWatches(Sys.DeadLetters, _ => { });
        var before = GC.GetAllocatedBytesForCurrentThread();
        foreach (var actor in actors) watches.OnReply(new Exists("/a", true), actor, new StatReply(default));
        actors.ForEach(watches.Forget);
        return (GC.GetAllocatedBytesForCurrentThread() - before) / count;
    }

    public sealed class Idle : ReceiveActor;
}
