using Akka.Actor;
using Akka.Event;
using Akka.TestKit;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;
using static Akka.Zab.Client.SingletonStep;

namespace Akka.Zab.Client.Tests.Singletons;

/// <summary>A proxy with a buffer of three. The test plays the election, and a probe the leader's manager.</summary>
public sealed class SingletonProxyTests : SingletonActorTest
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly SingletonNode _node;
    private readonly TestProbe _leader;
    private readonly IActorRef _manager, _proxy;
    private volatile bool _isMember = true;

    public SingletonProxyTests()
    {
        _node = new("billing", "/e", ((ExtendedActorSystem)Sys).Provider.DefaultAddress, _ => _isMember);
        _leader = CreateTestProbe();
        _manager = Sys.ActorOf(Relay.To(_leader), _node.ManagerName);
        Func<IActorRef, CancellationToken, Task> feed = static (_, _) => Task.CompletedTask;
        _proxy = Sys.ActorOf(Props.Create(() => new SingletonProxy(_node, 3, feed)));
    }

    [Fact]
    public void It_greets_until_the_leader_answers_and_then_sends_in_order_with_each_sender()
    {
        var other = CreateTestProbe();
        _proxy.Tell("a", TestActor);
        Elect(5);
        _proxy.Tell("b", other);
        Settle(_proxy);
        Advance(Second);
        _leader.ExpectMsg(new SingletonSignal(Hello, 5));

        Signal(Open, 5);
        _proxy.Tell("c", TestActor);

        _leader.ExpectMsgFrom(TestActor, "a");
        _leader.ExpectMsgFrom(other, "b");
        _leader.ExpectMsgFrom(TestActor, "c");
    }

    [Fact]
    public void A_close_is_answered_after_the_last_message_and_later_ones_wait_for_the_next_term()
    {
        Lead(5);
        _proxy.Tell("last");
        Signal(Close, 5);
        _proxy.Tell("next");

        _leader.ExpectMsg("last");
        _leader.ExpectMsg(new SingletonSignal(Closed, 5));
        _leader.ExpectMsg(new SingletonSignal(Hello, 5));
        Lead(6);
        _leader.ExpectMsg("next");
    }

    [Fact]
    public void Returned_requests_precede_the_buffered_ones_and_count_towards_the_limit()
    {
        var other = CreateTestProbe();
        Lead(5);
        Signal(Close, 5);
        _leader.ReceiveN(2);
        _proxy.Tell("d", TestActor);

        Return(5, other, "a", "b", "c");
        Lead(6);

        _leader.ExpectMsgFrom(other, "b");
        _leader.ExpectMsgFrom(other, "c");
        _leader.ExpectMsgFrom(TestActor, "d");
    }

    [Fact]
    public void Requests_that_return_after_the_next_term_has_opened_are_dropped()
    {
        Lead(5);
        Lead(6);

        Return(5, TestActor, "a");
        Elect(7);
        Return(5, TestActor, "b");
        Signal(Open, 7);

        ExpectNothingSent();
    }

    [Fact]
    public void Signals_of_an_earlier_term_change_nothing()
    {
        Elect(6);
        _proxy.Tell("a");
        Signal(Open, 5);
        ExpectNothingSent();

        Signal(Open, 6);
        Signal(Close, 5);
        _proxy.Tell("b");
        Assert.Equal(["a", new SingletonSignal(Closed, 5), "b"], _leader.ReceiveN(3));
    }

    [Fact]
    public void Only_the_elected_manager_opens_it()
    {
        Elect(5);
        _proxy.Tell("a");

        _proxy.Tell(new SingletonSignal(Open, 9), TestActor);

        Signal(Open, 5);
        _leader.ExpectMsg("a");
    }

    [Fact]
    public void A_leader_gets_nothing_before_it_is_a_member()
    {
        _isMember = false;
        _proxy.Tell("a");
        _proxy.Tell(new SingletonProxy.Elected(new Candidate(_node.CandidateId, 5)));
        Signal(Open, 5);
        ExpectNothingSent();

        _isMember = true;
        Advance(Second);
        _leader.ExpectMsg(new SingletonSignal(Hello, 5));
    }

    [Fact]
    public void A_request_to_release_does_not_interrupt_a_term()
    {
        Lead(5);

        _proxy.Tell(new SingletonProxy.Elected(new Candidate("__REVOKE__", 5)));
        _proxy.Tell("a");

        _leader.ExpectMsg("a");
    }

    [Fact]
    public void A_full_buffer_drops_its_oldest_messages_with_one_warning()
    {
        Sys.EventStream.Subscribe<DeadLetter>(TestActor);

        EventFilter.Warning(contains: "3 messages wait").ExpectOne(() =>
        {
            for (var number = 1; number <= 5; number++) _proxy.Tell(number);
            Settle(_proxy);
        });

        Assert.Equal([1, 2], ReceiveN(2).Select(static letter => ((DeadLetter)letter).Message));
        Lead(5);
        Assert.Equal([3, 4, 5], _leader.ReceiveN(3));
    }

    [Fact]
    public void It_keeps_its_leader_while_no_server_answers()
    {
        Lead(5);

        _proxy.Tell(new SingletonProxy.ReadFailed(new IOException("no server")));
        _proxy.Tell("a");

        _leader.ExpectMsg("a");
        Assert.Null(Health().Problem);
    }

    [Fact]
    public void A_node_that_has_never_read_the_election_blames_itself()
    {
        Health();

        EventFilter.Warning(contains: "no server has answered").ExpectOne(() => Advance(SingletonProxy.SilenceLimit));

        Assert.Equal(SingletonFault.ThisNode, Health().Fault);
    }

    [Fact]
    public void A_handover_is_healthy_and_a_long_silence_is_explained()
    {
        Assert.NotNull(Health().Problem);
        Lead(5);
        _proxy.Tell(new SingletonProxy.Elected(null));
        Assert.Null(Health().Problem);

        EventFilter.Warning(contains: "No node is a candidate").ExpectOne(() => Advance(SingletonProxy.SilenceLimit));
        Assert.True(Health() is { Problem: not null, Fault: SingletonFault.Elsewhere });
        _proxy.Tell(new SingletonProxy.ReadFailed(new IOException("no server")));
        Assert.Equal(new("This node cannot read the election /e: no server", SingletonFault.Servers), Health());

        Lead(6);
        Assert.Null(Health().Problem);
    }

    [Fact]
    public void A_refused_candidacy_is_a_problem_until_it_is_not_repeated()
    {
        Lead(5);
        _proxy.Tell(new SingletonProxy.Refused("no permission"));
        Settle(_proxy);

        AnswerHeartbeats(5, (int)(RejoinPauses.Longest / SingletonProxy.HeartbeatInterval));
        Assert.Equal(SingletonFault.ThisNode, Health().Fault);
        AnswerHeartbeats(5, 2);
        Assert.Null(Health().Problem);
    }

    [Fact]
    public void It_buffers_and_reports_while_the_leader_answers_no_heartbeat()
    {
        Lead(5);
        AnswerHeartbeats(5, 10);
        Assert.Null(Health().Problem);

        EventFilter.Warning(contains: "is unavailable").ExpectOne(() => Advance(SingletonProxy.SilenceLimit));
        _leader.ExpectMsg(new SingletonSignal(Hello, 5));
        _proxy.Tell("a");

        ExpectNothingSent();
        Assert.True(Health() is { Problem: not null, Fault: SingletonFault.Elsewhere });
        Signal(Open, 5);
        _leader.ExpectMsg("a");
        Assert.Null(Health().Problem);
    }

    [Fact]
    public void A_node_whose_first_instance_is_recovering_sends_to_it_but_is_not_ready()
    {
        Elect(5);
        _proxy.Tell("a");

        Signal(Recovering, 5);

        _leader.ExpectMsg("a");
        Assert.Equal(SingletonFault.ThisNode, Health().Fault);
        Signal(Open, 5);
        Assert.Null(Health().Problem);
    }

    [Fact]
    public void Later_instances_that_never_recover_are_reported_although_they_answer()
    {
        Lead(5);
        for (var token = 6; token < 10; token++)
        {
            Elect(token);
            Signal(Recovering, token);
            Assert.Null(Health().Problem);
            Advance(SingletonProxy.SilenceLimit / 4);
            _leader.ExpectMsg(new SingletonSignal(Hello, token));
        }

        Assert.Contains("has not recovered", Health().Problem);
        Assert.Equal(SingletonFault.Elsewhere, Health().Fault);
        _proxy.Tell("a");
        _leader.ExpectMsg("a");
    }

    [Fact]
    public void Instances_that_keep_ending_are_reported_until_one_lasts()
    {
        for (var token = 1; token <= SingletonStatus.MaxTrials; token++) Lead(token);
        Assert.Null(Health().Problem);

        EventFilter.Warning(contains: "zab begin").ExpectOne(() => Lead(9));

        AnswerHeartbeats(9, SingletonStatus.TrialHeartbeats - 1);
        // The answers to earlier greetings show nothing about the instance's lifetime.
        Signal(Open, 9);
        Assert.True(Health() is { Problem: not null, Fault: SingletonFault.Elsewhere });
        AnswerHeartbeats(9, 1);
        Assert.Null(Health().Problem);
    }

    [Fact]
    public void A_failure_of_this_nodes_instance_is_its_fault_until_an_instance_has_worked()
    {
        Lead(5);
        _proxy.Tell(new SingletonProxy.OwnInstanceFailed());
        Lead(6);
        Assert.Equal(SingletonFault.ThisNode, Health().Fault);

        AnswerHeartbeats(6, SingletonStatus.TrialHeartbeats);
        _proxy.Tell(new SingletonProxy.OwnInstanceFailed());

        Assert.Null(Health().Problem);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_flush_waits_for_a_successor_if_there_is_one(bool hasSuccessor)
    {
        Elect(5);
        _proxy.Tell("a");
        _proxy.Tell(new SingletonProxy.Flush(), TestActor);
        Health();

        if (hasSuccessor) Signal(Open, 5);
        else _proxy.Tell(new SingletonProxy.Elected(null));

        ExpectMsg<Done>();
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_proxy_that_stops_tells_the_term(bool isOpen)
    {
        Elect(5);
        if (isOpen) Signal(Open, 5);

        _proxy.Tell(PoisonPill.Instance);

        _leader.ExpectMsg(new SingletonSignal(Closed, 5));
    }

    private void Signal(SingletonStep step, long token) => _proxy.Tell(new SingletonSignal(step, token), _manager);

    private void Return(long token, IActorRef sender, params string[] requests)
    {
        var returns = Sys.ActorSelection(_proxy.Path / SingletonProxy.ReturnsName);
        returns.Tell(new SingletonSignal(Close, token));
        foreach (var request in requests) returns.Tell(request, sender);
        returns.Tell(new Identify(null), TestActor);
        ExpectMsg<ActorIdentity>();
    }

    private void Elect(long token)
    {
        _proxy.Tell(new SingletonProxy.Elected(new Candidate(_node.CandidateId, token)));
        _leader.ExpectMsgFrom(_proxy, new SingletonSignal(Hello, token));
    }

    private void Lead(long token)
    {
        Elect(token);
        Signal(Open, token);
    }

    private void AnswerHeartbeats(long token, int count)
    {
        for (var i = 0; i < count; i++)
        {
            Settle(_proxy);
            Advance(SingletonProxy.HeartbeatInterval);
            _leader.ExpectMsg(new SingletonSignal(Hello, token));
            Signal(Open, token);
        }
    }

    private SingletonHealth Health()
    {
        _proxy.Tell(new SingletonHealth.Query(), TestActor);
        return ExpectMsg<SingletonHealth>();
    }

    private void ExpectNothingSent()
    {
        Settle(_proxy);
        _manager.Tell("nothing");
        _leader.ExpectMsg("nothing");
    }
}
