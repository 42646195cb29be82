using Akka.Actor;
using Akka.Dispatch.MessageQueues;
using Akka.Event;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Dispatch;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Tests.Singletons;

/// <summary>A hold that is lost after 5 s, and that another process can have after 6 s.</summary>
public sealed class ActorFenceTests : ClientTestKit
{
    private const string Permit = "/permit";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(6), Tick = TimeSpan.FromTicks(1);

    private ZabClient _client = null!;
    private int _closings;

    public enum Ending
    {
        Limit,
        Deleted,
        Released,
        SessionEnded,
    }

    [Theory]
    [InlineData(Ending.Limit), InlineData(Ending.Deleted), InlineData(Ending.Released), InlineData(Ending.SessionEnded)]
    public async Task Descendants_are_stopped_instead_of_taking_a_message(Ending ending)
    {
        var hold = await HoldAsync();
        var owner = Own(hold);
        var child = ChildOf(owner);
        var grandchild = ChildOf(child);
        AssertWorks(grandchild);

        if (ending == Ending.Limit) Time.Advance(Limit);
        else if (ending == Ending.Deleted) Delete(hold);
        else if (ending == Ending.Released) hold.DisposeAsync().AsTask().Forget();
        else _client.Session.Lease.End();

        AssertRefuses(grandchild);
        AssertRefuses(child);
        AssertWorks(owner);
        Assert.Equal(1, _closings);
    }

    [Fact]
    public async Task A_hold_that_is_lost_by_the_clock_leaves_time_to_stop()
    {
        var hold = await HoldAsync();
        var child = ChildOf(Own(hold));

        Time.Advance(Limit - Tick);

        Assert.False(hold.IsHeld);
        AssertWorks(child);
        Assert.Equal(0, _closings);
    }

    [Fact]
    public async Task A_closed_fence_stays_closed_if_the_session_survives()
    {
        var owner = Own(await HoldAsync());
        IActorRef first = ChildOf(owner), second = ChildOf(owner);
        Time.Advance(Limit);
        AssertRefuses(first);

        Renew();

        AssertRefuses(second);
    }

    [Fact]
    public async Task A_new_hold_applies_only_to_new_children()
    {
        var lost = await HoldAsync();
        var owner = Own(lost);
        var earlier = ChildOf(owner);
        Delete(lost);

        Own(new Hold(_client, "/next", 2), owner);

        AssertWorks(ChildOf(owner));
        AssertRefuses(earlier);
    }

    [Fact]
    public async Task An_outer_fence_applies_below_an_inner_one()
    {
        var outer = await HoldAsync();
        var child = ChildOf(Own(new Hold(_client, "/inner", 2), ChildOf(Own(outer))));

        Delete(outer);

        AssertRefuses(child);
    }

    [Fact]
    public async Task A_restarted_owner_has_no_fence()
    {
        var hold = await HoldAsync();
        var owner = Own(hold);
        Delete(hold);

        Run(owner, static _ => throw new IOException("The test restarts this actor."));

        AssertWorks(ChildOf(owner));
    }

    [Fact]
    public async Task A_restarted_actor_keeps_its_stash_and_its_gate()
    {
        var hold = await HoldAsync();
        var child = ChildOf(Own(hold), Props.Create(static () => new StashingRunner()));
        child.Tell(new IOException("The test restarts this actor."));
        child.Tell(1, TestActor);
        child.Tell(true);
        ExpectMsg("unstashed");

        Delete(hold);

        AssertRefuses(child);
    }

    [Fact]
    public async Task The_gate_is_asked_only_when_a_message_has_been_taken()
    {
        var gate = new Gate();
        var actor = Sys.ActorOf(Runner.Props);
        Run(actor, context =>
        {
            gate.Queue = ((ActorCell)context).Mailbox!.MessageQueue;
            context.Self.Tell("confirmation");
            GatedQueue.Install((ActorCell)context, gate);
        });

        Assert.Equal(0, await gate.Waiting.Task.WaitAsync(Hang.Limit));
    }

    [Fact]
    public async Task A_gate_does_not_hide_the_type_of_the_mailbox()
    {
        var child = ChildOf(Own(await HoldAsync()));
        var isReached = false;

        Assert.Null(Outbox.Tell(child, "reply", TestActor));
        ExpectMsg("reply");
        Run(child, context =>
        {
            new MailboxMarker(context.Self, () => isReached = true).Send();
            TestActor.Tell(isReached);
        });

        ExpectMsg(false);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Without_the_permit_messages_wait_in_their_order(bool hasStash)
    {
        var hold = await HoldAsync();
        var child = ChildOf(Own(hold), hasStash ? Props.Create(static () => new StashingRunner()) : null);
        await LosePermitAsync();

        SendAndWait(child, "first");
        child.Tell("second", TestActor);
        Assert.Equal(2, ((ActorRefWithCell)child).Underlying.NumberOfMessages);
        NodePermit.Of(Sys).HoldAsync(_client, Permit).Forget();

        ExpectMsg("first");
        ExpectMsg("second");
        Assert.True(hold.IsHeld);
    }

    [Fact]
    public async Task A_hold_in_a_session_that_the_permit_does_not_cover_never_waits()
    {
        var child = ChildOf(Own(await HoldAsync()));

        await LosePermitAsync(covers: false);

        AssertWorks(child);
    }

    [Fact]
    public async Task Without_the_permit_an_evicted_node_stops_its_actors()
    {
        var child = ChildOf(Own(await HoldAsync()));
        await LosePermitAsync();

        NodePermit.Of(Sys).Revoke();

        AssertRefuses(child);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_wait_ends_with_the_hold_or_after_half_of_its_session_timeout(bool isRenewed)
    {
        var hold = await HoldAsync();
        var child = Watch(ChildOf(Own(hold)));
        await LosePermitAsync();
        SendAndWait(child, "late");

        for (var second = 0; second < 5; second++)
        {
            if (isRenewed) Renew();
            Assert.True(hold.IsHeld);
            Time.Advance(TimeSpan.FromSeconds(1));
        }

        // The actor may ask again between two steps, and then waits for one more.
        await Poll.UntilAsync(
            () =>
            {
                if (isRenewed) Renew();
                Time.Advance(TimeSpan.FromMilliseconds(100));
                return ((ActorRefWithCell)child).Underlying.IsTerminated;
            },
            Hang.Limit);
        ExpectTerminated(child);
        Assert.False(hold.IsHeld);
    }

    private async Task LosePermitAsync(bool covers = true)
    {
        var sessions = new ZabSessions(_ => Task.FromResult(_client));
        await sessions.GetAsync();
        if (covers) NodePermit.Of(Sys).Cover(sessions);
        NodePermit.Of(Sys).HoldAsync(_client, Permit).Forget();
        _client.Session.Hub.Fired(new WatchEvent(WatchEventType.NodeDeleted, Permit, 1), false);
    }

    private void SendAndWait(IActorRef actor, string message)
    {
        EventFilter.Warning(contains: "permit has expired").ExpectOne(() => actor.Tell(message, TestActor));
        AwaitCondition(() => ((ActorRefWithCell)actor).Underlying is { HasMessages: false, NumberOfMessages: 1 });
    }

    private static void Run(IActorRef actor, Action<IActorContext> action) => actor.Tell(action);

    private async Task<Hold> HoldAsync()
    {
        _client = await Connect();
        Renew();
        return new Hold(_client, "/hold", 1);
    }

    private void Renew() => _client.Session.Lease.Confirmed(
        Time.GetTimestamp(), bySync: true, Time.GetTimestamp() + (long)(Limit.TotalSeconds * Time.TimestampFrequency));

    private void Delete(Hold hold)
    {
        _client.Session.Hub.Fired(new WatchEvent(WatchEventType.NodeDeleted, hold.Path, 1), false);
        Assert.False(hold.IsHeld);
    }

    private IActorRef Own(Hold hold, IActorRef? owner = null)
    {
        owner ??= Sys.ActorOf(Runner.Props);
        Run(owner, context => ActorFence.Raise((ActorCell)context, hold, () => _closings++));
        return owner;
    }

    private IActorRef ChildOf(IActorRef parent, Props? props = null)
    {
        Run(parent, context => TestActor.Tell(context.ActorOf(props ?? Runner.Props)));
        var child = ExpectMsg<IActorRef>();
        AssertWorks(child);
        return child;
    }

    private void AssertWorks(IActorRef actor)
    {
        actor.Tell("work", TestActor);
        ExpectMsg("work");
    }

    private void AssertRefuses(IActorRef actor)
    {
        var (probe, late) = (CreateTestProbe(), Guid.NewGuid().ToString());
        Sys.EventStream.Subscribe<DeadLetter>(probe);
        probe.Watch(actor);

        actor.Tell(late, probe);

        var first = probe.FishForMessage(message => message is not DeadLetter other || late.Equals(other.Message));
        Assert.Equal(actor, Assert.IsType<DeadLetter>(first).Recipient);
        probe.FishForMessage(static message => message is Terminated);
    }

    /// <summary>Runs the actions that it receives, and returns texts.</summary>
    private sealed class Runner : UntypedActor
    {
        public static Props Props { get; } = Props.Create(static () => new Runner());

        protected override void OnReceive(object message)
        {
            if (message is Action<IActorContext> action) action(Context);
            else Sender.Tell(message);
        }
    }

    /// <summary>Stashes numbers until it receives true.</summary>
    private sealed class StashingRunner : ReceiveActor, IWithUnboundedStash
    {
        private bool _isOpen;

        public StashingRunner()
        {
            Receive<string>(text => Sender.Tell(text));
            Receive<IOException>(static failure => throw failure);
            Receive<int>(_ => _isOpen, _ => Sender.Tell("unstashed"));
            Receive<int>(_ => Stash.Stash());
            Receive<bool>(_ =>
            {
                _isOpen = true;
                Stash.UnstashAll();
            });
        }

        public IStash Stash { get; set; } = null!;
    }

    /// <summary>A closed gate, which records how many messages were waiting when it was first asked.</summary>
    private sealed class Gate : IMessageGate
    {
        public IMessageQueue Queue { get; set; } = null!;

        public TaskCompletionSource<int> Waiting { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsOpen(out Task? delay)
        {
            delay = null;
            Waiting.TrySetResult(Queue.Count);
            return false;
        }
    }
}
