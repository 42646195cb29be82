using Akka.Actor;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Actors.Tests.Messages;

/// <summary>An actor that fails while it has a lock or leads. Its client actor's clock moves only when told.</summary>
public sealed class RestartedOwnerTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    private readonly FakeTimeProvider _time = new();

    private IActorRef Zab => field ??= ZabClientActor.Start(
        Sys, Servers, options: new ZabClientActorOptions { Time = _time, RequestTimeout = TimeSpan.FromDays(1) });

    private Probe Told => field ??= new Probe(Sys);

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_hold_ends_unless_the_new_instance_asks_again(bool isElection)
    {
        var owner = Start(isElection, asksAtStart: false);
        Zab.Tell(Request(isElection, owner), ActorRefs.NoSender);
        await Told.NextAsync();

        await RestartAsync(owner);
        _time.Advance(RestartWatch.Grace);

        Assert.IsType(isElection ? typeof(LostLeadership) : typeof(LockLost), await Told.NextAsync());
        await UntilChildrenAsync("/x", 0);
        // A candidate stays one.
        if (isElection) Assert.IsType<BecomeLeader>(await NextAfterPauseAsync());
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task An_owner_that_fails_rarely_and_asks_again_keeps_its_hold(bool isElection)
    {
        var owner = Start(isElection, asksAtStart: true);
        var held = await Told.NextAsync();

        for (var restarts = 0; restarts <= RestartWatch.MaxRestarts; restarts++)
        {
            await RestartAsync(owner);
            Assert.Equal(held, await Told.NextAsync());
            _time.Advance(RestartWatch.Memory);
        }
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task An_owner_that_keeps_failing_gives_way_and_queues_again(bool isElection)
    {
        var owner = Start(isElection, asksAtStart: true);
        var held = await Told.NextAsync();
        for (var restarts = 1; restarts < RestartWatch.MaxRestarts; restarts++)
        {
            await RestartAsync(owner);
            Assert.Equal(held, await Told.NextAsync());
        }

        await RestartAsync(owner);

        Assert.IsType(isElection ? typeof(LostLeadership) : typeof(LockLost), await Told.NextAsync());
        await UntilChildrenAsync("/x", 0);
        var next = await NextAfterPauseAsync();
        Assert.IsType(held.GetType(), next);
        Assert.NotEqual(held, next);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_candidates_default_id_names_its_node(bool hasRemoting)
    {
        using var node = ActorSystem.Create("app", $"akka.loglevel = ERROR\n{(hasRemoting ? OneServer.Remoting : "")}");
        var candidate = new Probe(node);

        ZabClientActor.Start(node, Servers).Tell(new JoinElection("/x", candidate.Ref), ActorRefs.NoSender);

        await candidate.NextAsync<BecomeLeader>();
        var id = (await new ZabElection(Other, "/x", "").GetLeaderAsync())!.Id;
        var address = ((ExtendedActorSystem)node).Provider.DefaultAddress;
        Assert.Contains(hasRemoting ? $"127.0.0.1:{address.Port}/user/" : $"process {Environment.ProcessId}", id);
        await node.Terminate();
    }

    private static object Request(bool isElection, IActorRef owner) =>
        isElection ? new JoinElection("/x", owner) : new AcquireLock("/x", owner);

    private static async Task RestartAsync(IActorRef owner)
    {
        owner.Tell(new IOException("The test restarts this actor."));
        // The second answer follows the marker that the restart has sent.
        await owner.Ask<ActorIdentity>(new Identify(null));
        await owner.Ask<ActorIdentity>(new Identify(null));
    }

    private IActorRef Start(bool isElection, bool asksAtStart)
    {
        var (zab, told) = (Zab, Told.Ref);
        Action<IActorRef> started = self =>
        {
            if (asksAtStart) zab.Tell(Request(isElection, self), ActorRefs.NoSender);
        };
        return Sys.ActorOf(Props.Create(() => new Owner(started, told)));
    }

    private async Task<object> NextAfterPauseAsync()
    {
        var next = Told.NextAsync();
        await OneServer.UntilAsync(() =>
        {
            _time.Advance(RestartWatch.Pause);
            return next.IsCompleted;
        });
        return await next;
    }

    private sealed class Owner : ReceiveActor
    {
        public Owner(Action<IActorRef> started, IActorRef told)
        {
            started(Self);
            Receive<IOException>(static void (failure) => throw failure);
            ReceiveAny(told.Forward);
        }
    }
}
