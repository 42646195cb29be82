using Akka.Actor;
using Akka.Event;
using Akka.TestKit;
using Akka.Zab.Client.Leadership;
using static Akka.Zab.Client.SingletonStep;

namespace Akka.Zab.Client.Tests.Singletons;

/// <summary>A term with the token 5. Probes play its proxies, and the test actor gets what its instance does.</summary>
public sealed class SingletonTermTests : SingletonActorTest
{
    private static readonly ZabSingletonOptions OwnMessage = new() { TerminationMessage = "finish" };

    private readonly RejoinPauses _pauses = new();

    [Fact]
    public void A_handover_waits_for_each_proxys_last_message()
    {
        var term = Start(Relay.To(TestActor), OwnMessage);
        TestProbe first = Connect(term), second = Connect(term);

        term.Tell(new LeaderManager.HandOver());
        first.ExpectMsg(new SingletonSignal(Close, 5));
        first.Send(term, new SingletonSignal(Closed, 5));
        second.Send(term, new SingletonSignal(Closed, 4));
        second.Send(term, "last");
        second.Send(term, new SingletonSignal(Closed, 5));

        ExpectMsgFrom(second, "last");
        ExpectMsg("finish");
    }

    [Fact]
    public void A_silent_proxy_and_an_instance_that_does_not_stop_only_delay_the_handover()
    {
        var term = Watch(Start(Relay.To(TestActor), OwnMessage));
        Connect(term);
        term.Tell(new LeaderManager.HandOver());
        // A proxy that comes too late is neither answered nor awaited.
        term.Tell(new SingletonSignal(Hello, 5), TestActor);
        Settle(term);

        Advance(SingletonTerm.ProxyTimeout);
        ExpectMsg("finish");
        Settle(term);
        EventFilter.Warning(contains: "TerminationMessage").ExpectOne(() => Advance(OwnMessage.StopTimeout));
        ExpectTerminated(term);
    }

    [Fact]
    public void A_handover_waits_for_a_proxy_that_is_three_seconds_late()
    {
        var term = Start(Relay.To(TestActor), OwnMessage);
        var proxy = Connect(term);
        term.Tell(new LeaderManager.HandOver());
        Settle(term);

        Advance(TimeSpan.FromSeconds(3));
        proxy.Send(term, "last");
        proxy.Send(term, new SingletonSignal(Closed, 5));

        Assert.Equal(["last", "finish"], ReceiveN(2));
    }

    [Fact]
    public void A_handover_waits_only_briefly_for_a_proxy_that_has_stopped_greeting()
    {
        var term = Start(Relay.To(TestActor), OwnMessage);
        var proxy = Connect(term);
        Advance(SingletonProxy.SilenceLimit);
        term.Tell(new LeaderManager.HandOver());
        Settle(term);

        Advance(SingletonTerm.SilentProxyTimeout);

        proxy.ExpectMsg(new SingletonSignal(Close, 5));
        ExpectMsg("finish");
    }

    [Fact]
    public void The_default_handover_fits_into_its_shutdown_phases()
    {
        var shutdown = CoordinatedShutdown.Get(Sys);

        Assert.InRange(
            SingletonTerm.ProxyTimeout + new ZabSingletonOptions().StopTimeout + ZabSingleton.FlushTimeout,
            TimeSpan.FromSeconds(10),
            (shutdown.Timeout(CoordinatedShutdown.PhaseBeforeClusterShutdown) * ZabSingleton.ShareOfFirstPhase)
            + shutdown.Timeout(CoordinatedShutdown.PhaseClusterShardingShutdownRegion));
    }

    [Fact]
    public void By_default_the_instance_stops_after_its_messages()
    {
        var term = Watch(Start(Relay.To(TestActor)));

        term.Tell("last");
        term.Tell(new LeaderManager.HandOver());

        ExpectMsg("last");
        ExpectTerminated(term);
    }

    [Fact]
    public void By_default_a_stashing_instance_stops_after_its_stash()
    {
        var term = Watch(Start(Props.Create(() => new Stasher(TestActor))));
        var instance = ExpectMsg<IActorRef>();
        term.Tell("stashed");
        term.Tell(new LeaderManager.HandOver());
        Settle(term);

        instance.Tell(true);

        ExpectMsg("stashed");
        ExpectTerminated(term);
    }

    [Fact]
    public void A_failure_ends_the_term_and_closes_the_proxies()
    {
        var term = Watch(Start(Relay.To(TestActor)));
        var proxy = Connect(term);

        EventFilter.Exception<ActorKilledException>()
            .ExpectOne(() => Sys.ActorSelection(term.Path / "singleton").Tell(Kill.Instance));

        proxy.ExpectMsg(new SingletonSignal(Close, 5));
        proxy.Send(term, new SingletonSignal(Closed, 5));
        ExpectTerminated(term);
        Assert.Equal(RejoinPauses.Short, _pauses.After(TimeSpan.Zero));
    }

    [Fact]
    public void A_failure_returns_the_stashed_and_the_late_requests_but_not_the_instances_other_messages()
    {
        var (term, instance, proxy) = StartFailing(out var returns);
        var other = CreateTestProbe();
        other.Send(term, "a");
        Settle(term);
        instance.Tell("the result of a task", ActorRefs.NoSender);
        instance.Tell("a", instance);
        term.Tell("to its parent", instance);
        term.Tell("b", TestActor);
        term.Tell(new FormatException("The test fails this request."), TestActor);
        term.Tell("c", TestActor);

        ExpectMsg(new SingletonSignal(Close, 5));
        term.Tell("late", TestActor);
        term.Tell(new SingletonSignal(Closed, 5), proxy);

        returns.ExpectMsg(new SingletonSignal(Close, 5));
        returns.ExpectMsgFrom(other, "a");
        foreach (var request in new[] { "b", "c", "late" }) returns.ExpectMsgFrom(TestActor, request);
        ExpectTerminated(term);
    }

    [Fact]
    public void A_proxy_that_does_not_answer_only_delays_the_return()
    {
        var (term, _, _) = StartFailing(out var returns);
        term.Tell(new FormatException("The test fails this request."), TestActor);
        term.Tell("a", TestActor);
        ExpectMsg(new SingletonSignal(Close, 5));
        Settle(term);

        Advance(SingletonTerm.ProxyTimeout);

        Assert.Equal([new SingletonSignal(Close, 5), "a"], returns.ReceiveN(2));
        ExpectTerminated(term);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Requests_that_cannot_return_are_dead_letters(bool isProxyOld)
    {
        for (var failures = 0; failures < 3 && !isProxyOld; failures++)
        {
            _pauses.NoteException();
            _pauses.After(TimeSpan.Zero);
        }
        var (term, _, proxy) = StartFailing(out _, isProxyOld ? "other" : SingletonProxy.ReturnsName);
        var letters = CreateTestProbe();
        Sys.EventStream.Subscribe<DeadLetter>(letters);
        term.Tell(new FormatException("The test fails this request."), TestActor);
        term.Tell("a", TestActor);
        ExpectMsg(new SingletonSignal(Close, 5));

        term.Tell(new SingletonSignal(Closed, 5), proxy);

        letters.FishForMessage<DeadLetter>(static letter => letter.Message is "a");
        ExpectTerminated(term);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_proxy_is_opened_only_after_the_constructor_has_succeeded(bool fails)
    {
        var constructed = new TaskCompletionSource();
        var term = Start(Props.Create(() => new SlowStarter(constructed.Task)));
        term.Tell(new SingletonSignal(Hello, 5), TestActor);
        Settle(term);

        if (fails) constructed.SetException(new IOException("The test fails this constructor."));
        else constructed.SetResult();

        ExpectMsg(new SingletonSignal(fails ? Close : Open, 5));
        Assert.Equal(RejoinPauses.First, _pauses.After(TimeSpan.Zero));
    }

    private IActorRef Start(Props instance, ZabSingletonOptions? options = null) =>
        Sys.ActorOf(SingletonTerm.Props(5, instance, options ?? new(), _pauses));

    private TestProbe Connect(IActorRef term)
    {
        var proxy = CreateTestProbe();
        proxy.Send(term, new SingletonSignal(Hello, 5));
        proxy.ExpectMsgFrom(((IInternalActorRef)term).Parent, new SingletonSignal(Open, 5));
        return proxy;
    }

    /// <summary>Starts a stashing instance, and a proxy whose signals go to the test actor.</summary>
    private (IActorRef Term, IActorRef Instance, IActorRef Proxy) StartFailing(
        out TestProbe returns, string childName = SingletonProxy.ReturnsName)
    {
        var term = Watch(Start(Props.Create(() => new Stasher(TestActor))));
        var instance = ExpectMsg<IActorRef>();
        var child = Relay.To(returns = CreateTestProbe());
        var proxy = Sys.ActorOf(Props.Create(() => new ProxyStub(TestActor, child, childName)));
        term.Tell(new SingletonSignal(Hello, 5), proxy);
        ExpectMsg(new SingletonSignal(Open, 5));
        return (term, instance, proxy);
    }

    private sealed class ProxyStub : ReceiveActor
    {
        public ProxyStub(IActorRef probe, Props child, string childName)
        {
            Context.ActorOf(child, childName);
            ReceiveAny(probe.Forward);
        }
    }

    private sealed class SlowStarter : ReceiveActor
    {
        public SlowStarter(Task constructed) => constructed.Wait(Hang.Limit);
    }

    private sealed class Stasher : ReceiveActor, IWithUnboundedStash
    {
        public Stasher(IActorRef probe)
        {
            probe.Tell(Self);
            Receive<bool>(_ =>
            {
                Become(() => Receive<string>(probe.Forward));
                Stash.UnstashAll();
            });
            ReceiveAny(message =>
            {
                Stash.Stash();
                if (message is FormatException failure) throw failure;
            });
        }

        public IStash Stash { get; set; } = null!;
    }
}
