using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Routing;

namespace Akka.Zab.Client.Tests;

/// <summary>Only a recipient that can block its sender gets an outbox, which costs a thread.</summary>
public sealed class OutboxTests() : ActorTest("""
    dropping { mailbox-type = "Akka.Dispatch.BoundedMailbox", mailbox-capacity = 9, mailbox-push-timeout-time = 0s }
    blocking { mailbox-type = "Akka.Dispatch.BoundedMailbox", mailbox-capacity = 9, mailbox-push-timeout-time = 1s }
    """)
{
    [Theory]
    [InlineData("unbounded", false, false)]
    [InlineData("dropping", false, false)]
    [InlineData("blocking", true, false)]
    [InlineData("pool", true, true)]
    [InlineData("group", true, true)]
    public async Task An_outbox_is_used_only_where_a_tell_can_block(string kind, bool whileAlive, bool whenStopped)
    {
        var actor = (ActorRefWithCell)Sys.ActorOf(kind switch
        {
            "unbounded" => Props.Empty,
            "pool" => new RoundRobinPool(1, new DefaultResizer(1, 2)).Props(Props.Empty),
            "group" => new RoundRobinGroup($"{TestActor.Path}").Props(),
            _ => Props.Empty.WithMailbox(kind),
        });
        AwaitCondition(() => actor.Underlying is ActorCell);
        Assert.Equal(whileAlive, Outbox.Tell(actor, "reply", null) is not null);

        await actor.GracefulStop(RemainingOrDefault);

        // Messages queue behind a backlog, until that is delivered.
        AwaitCondition(() => whenStopped == Outbox.Tell(actor, "reply", null) is not null);
    }

    /// <summary>A top-level actor can run, and get replies, before its guardian has replaced its first cell.</summary>
    [Fact]
    public void A_running_actor_needs_no_outbox_while_its_guardian_is_paused()
    {
        var actor = (RepointableActorRef)Sys.ActorOf(Props.Empty);
        AwaitCondition(() => actor.IsStarted);
        var unstarted = new UnstartedCell((ActorSystemImpl)Sys, actor, Props.Empty, actor.Parent);
        actor.SwapUnderlying(unstarted);

        var outbox = Outbox.Tell(actor, "reply", null);

        unstarted.ReplaceWith(actor.Lookup);
        Assert.Null(outbox);
    }
}
