using Akka.Actor;
using Akka.Pattern;
using Akka.Zab.Actors.Tests.Messages;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;
using Backoff = Akka.Pattern.Backoff;

namespace Akka.Zab.Actors.Tests.Leadership;

/// <summary>The documented advice for actors that restart or stash, and use <see cref="JoinElection"/>.</summary>
public sealed class StashingCandidateTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    private static readonly IOException Failure = new("The test fails this actor.");

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_restarted_actor_works_again_only_if_it_drops_the_old_loss(bool drops)
    {
        var (told, join) = (new Probe(Sys), Joining());
        var actor = Sys.ActorOf(Props.Create(() => new Waiter(join, told.Ref, drops)));
        await told.NextAsync<BecomeLeader>();

        await told.AskAsync<BecomeLeader>(actor, Failure);

        Assert.Equal(drops, await actor.Ask<bool>("Do you work?"));
    }

    [Fact]
    public async Task A_supervisor_that_stops_the_actor_discards_a_stashed_term()
    {
        var (told, join, instances) = (new Probe(Sys), Joining(), 0);
        Action<IActorContext> constructor = context =>
        {
            join(context);
            if (++instances == 2) throw Failure;
            if (instances == 3) told.Ref.Tell("started again");
        };
        var props = Props.Create(() => new Loader(constructor, told.Ref));
        var (minBackoff, maxBackoff) = (TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(20));

        var supervised = BackoffSupervisor.Props(Backoff
            .OnStop(props, "billing", minBackoff, maxBackoff, randomFactor: 0.2, maxNrOfRetries: -1)
            .WithDefaultStoppingStrategy());

        var actor = Sys.ActorOf(supervised);
        await told.NextAsync<BecomeLeader>();
        var rival = new ZabElection(Other, "/e", "rival").LeadAsync();
        await UntilChildrenAsync("/e", 2);
        await told.AskAsync<string>(actor, Failure);
        var successor = await rival.WaitAsync(Timeout);
        Assert.Equal(0, await actor.Ask<int>("How many terms have you stashed?"));
        await successor.DisposeAsync();
        Assert.True((await told.NextAsync<BecomeLeader>()).FencingToken > successor.FencingToken);
    }

    [Fact]
    public async Task A_failing_actor_gives_way_by_leaving()
    {
        var election = new ZabElection(Other, "/leaders/scheduler", "healthy");
        var (first, zab) = (await election.LeadAsync(), ZabClientActor.Start(Sys, Servers));
        Sys.ActorOf(Props.Create(() => new FailingScheduler(zab)));
        await UntilChildrenAsync("/leaders/scheduler", 2);
        var standby = election.LeadAsync();

        await first.DisposeAsync();

        Assert.True((await standby.WaitAsync(Timeout)).IsHeld);
        await UntilChildrenAsync("/leaders/scheduler", 2);
    }

    private Action<IActorContext> Joining()
    {
        var zab = ZabClientActor.Start(Sys, Servers);
        return context =>
        {
            zab.Tell(new LeaveElection("/e", context.Self));
            zab.Tell(new JoinElection("/e", context.Self));
        };
    }

    private sealed class FailingScheduler : ReceiveActor
    {
        public FailingScheduler(IActorRef zab)
        {
            zab.Tell(new LeaveElection("/leaders/scheduler", Self));
            zab.Tell(new JoinElection("/leaders/scheduler", Self) { Id = Environment.MachineName });
            Receive<BecomeLeader>(static void (_) => throw Failure);
        }
    }

    /// <summary>Stashes until it leads.</summary>
    private sealed class Waiter : ReceiveActor, IWithUnboundedStash
    {
        private bool _leads;

        public Waiter(Action<IActorContext> join, IActorRef told, bool dropsLoss)
        {
            join(Context);
            Receive<Exception>(static void (failure) => throw failure);
            Receive<string>(_ => Sender.Tell(_leads));
            Receive<BecomeLeader>(term =>
            {
                _leads = true;
                Stash.UnstashAll();
                told.Tell(term);
            });
            Receive<LostLeadership>(_ => _leads || dropsLoss, _ => { _leads = false; });
            Receive<object>(_ => !_leads, _ => Stash.Stash());
        }

        public IStash Stash { get; set; } = null!;
    }

    /// <summary>Stashes its term, as an actor does that is still loading its state.</summary>
    private sealed class Loader : ReceiveActor, IWithUnboundedStash
    {
        public Loader(Action<IActorContext> constructor, IActorRef told)
        {
            constructor(Context);
            Receive<Exception>(static void (failure) => throw failure);
            Receive<string>(_ => Sender.Tell(Stash.Count));
            Receive<BecomeLeader>(term =>
            {
                Stash.Stash();
                told.Tell(term);
            });
        }

        public IStash Stash { get; set; } = null!;
    }
}
