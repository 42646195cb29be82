using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Locking;

/// <summary>A flow keeps its value, whichever actor is the current one on the thread that continues it.</summary>
public sealed class FlowLocalTests() : ActorTest("pinned.type = PinnedDispatcher")
{
    private readonly FlowLocal<string> _local = new();

    [Fact]
    public void The_test_actor_of_a_TestKit_does_not_end_the_flow_of_its_test()
    {
        Assert.Equal(TestActor, InternalCurrentActorCellKeeper.Current?.Self);
        _local.Value = "test";

        TestActor.Tell("next message");
        ExpectMsg("next message");

        Assert.Equal("test", _local.Value);
    }

    [Fact]
    public void A_flow_continues_on_a_thread_where_a_TestKit_has_left_its_test_actor()
    {
        var (testActor, flow) = (InternalCurrentActorCellKeeper.Current!, default(ExecutionContext));
        ActorOfAsTestActorRef<Runner>().Tell(new Action(() =>
        {
            _local.Value = "handler";
            flow = ExecutionContext.Capture();
        }));
        Sys.Stop(TestActor);

        Assert.Null(_local.Value);
        testActor.UseThreadContext(() => Assert.Equal("handler", ReadIn(flow!)));
    }

    [Fact]
    public void A_handler_that_a_test_calls_directly_keeps_its_value()
    {
        string? seen = null;

        ActorOfAsTestActorRef<Runner>().Receive(new Action(() =>
        {
            _local.Value = "handler";
            seen = _local.Value;
        }));

        Assert.Equal("handler", seen);
    }

    [Fact]
    public void A_flow_that_a_later_message_resumes_inline_keeps_its_value()
    {
        var (actor, flow) = (Sys.ActorOf(Props.Create<Runner>().WithDispatcher("pinned")), default(ExecutionContext));
        actor.Tell(new Action(() =>
        {
            _local.Value = "first";
            flow = ExecutionContext.Capture();
        }));

        actor.Tell(new Action(() => TestActor.Tell((ReadIn(flow!), _local.Value))));

        Assert.Equal(("first", null), ExpectMsg<(string?, string?)>());
    }

    private string? ReadIn(ExecutionContext flow)
    {
        string? value = null;
        ExecutionContext.Run(flow, _ => value = _local.Value, null);
        return value;
    }

    public sealed class Runner : ReceiveActor
    {
        public Runner() => Receive<Action>(static work => work());
    }
}
