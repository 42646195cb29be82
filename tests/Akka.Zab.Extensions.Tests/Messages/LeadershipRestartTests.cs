using Akka.Actor;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Extensions.Tests.Messages;

/// <summary>Which events end a term of <see cref="ZabLeadership"/>, while a child works and a standby waits.</summary>
public sealed class LeadershipRestartTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    private readonly TaskCompletionSource _workDone = new();
    private volatile Action? _restOfConstructor;

    public enum Joins
    {
        InConstructor,
        InFirstMessage,
        InFirstInstance,
    }

    [Theory]
    [InlineData(Joins.InConstructor, true)]
    [InlineData(Joins.InConstructor, false)]
    [InlineData(Joins.InFirstMessage, true)]
    [InlineData(Joins.InFirstMessage, false)]
    public async Task A_restart_gives_way_after_the_busy_child_has_stopped(Joins joins, bool passesContext)
    {
        var leader = await LeadAsync(joins, passesContext);
        await StartBusyChildAsync(leader);

        leader.Actor.Tell(new IOException("The test restarts this actor."));

        await AssertTermLastsAsync(leader);
        _workDone.SetResult();
        await AssertRejoinsAsync(leader);
    }

    [Theory]
    [InlineData(Joins.InConstructor)]
    [InlineData(Joins.InFirstInstance)]
    public async Task A_restart_that_keeps_the_children_gives_way_too(Joins joins)
    {
        var leader = await LeadAsync(joins, passesContext: true, keepsChildren: true);

        leader.Actor.Tell(new IOException("The test restarts this actor."));

        await AssertRejoinsAsync(leader);
    }

    [Fact]
    public async Task The_term_lasts_while_a_child_that_was_kept_is_busy()
    {
        var leader = await LeadAsync(Joins.InConstructor, passesContext: true, keepsChildren: true);
        await StartBusyChildAsync(leader);

        leader.Actor.Tell(new IOException("The test restarts this actor."));

        await AssertTermLastsAsync(leader);
        _workDone.SetResult();
        await AssertRejoinsAsync(leader);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_term_lasts_while_a_descendant_does_the_work_of_a_queued_message(bool isStopped)
    {
        var leader = await LeadAsync(Joins.InConstructor, passesContext: true);
        var working = new TaskCompletionSource<IActorRef>(TaskCreationOptions.RunContinuationsAsynchronously);
        var queuedWork = InChild(InChild(context =>
        {
            working.SetResult(context.Parent);
            _workDone.Task.Wait(Timeout);
        }));

        leader.Run(context =>
        {
            context.Self.Tell(queuedWork);
            throw new IOException("The test restarts this actor.");
        });

        var child = await working.Task.WaitAsync(Timeout);
        if (isStopped) Sys.Stop(child);
        await AssertTermLastsAsync(leader);
        _workDone.SetResult();
        await AssertRejoinsAsync(leader);
    }

    [Theory]
    [InlineData(Joins.InConstructor, false)]
    [InlineData(Joins.InConstructor, true)]
    [InlineData(Joins.InFirstInstance, true)]
    public async Task The_term_lasts_until_the_new_instance_has_learned_of_its_end(Joins joins, bool keepsChildren)
    {
        var leader = await LeadAsync(joins, passesContext: true, keepsChildren);
        var working = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Action<IActorContext> queuedWork = _ =>
        {
            working.SetResult();
            _workDone.Task.Wait(Timeout);
        };

        leader.Run(context =>
        {
            context.Self.Tell(queuedWork);
            throw new IOException("The test restarts this actor.");
        });

        await working.Task.WaitAsync(Timeout);
        await AssertTermLastsAsync(leader);
        _workDone.SetResult();
        await AssertRejoinsAsync(leader);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restart_of_the_children_keeps_the_term(bool hasRestarted)
    {
        var leader = await LeadAsync(Joins.InConstructor, passesContext: true, hasRestarted: hasRestarted);
        await StartBusyChildAsync(leader);

        leader.Run(static context => context.ActorOf(Props.Empty).Tell(Kill.Instance));

        Assert.Equal(new LostLeadership("/e", leader.Term.FencingToken), await leader.Told.NextAsync());
        await AssertConfirmedAsync(leader);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_second_start_by_the_same_instance_keeps_the_term(bool passesContext, bool hasRestarted)
    {
        var leader = await LeadAsync(Joins.InConstructor, passesContext, hasRestarted: hasRestarted);
        var busy = await StartBusyChildAsync(leader);

        leader.Run(context =>
        {
            // Stopped children do not prove a restart.
            foreach (var child in context.GetChildren().Except([busy])) child.GracefulStop(Timeout).Wait();
            Join(context, passesContext);
        });

        await AssertConfirmedAsync(leader);
    }

    [Fact]
    public async Task The_term_lasts_while_the_new_constructor_runs()
    {
        var leader = await LeadAsync(Joins.InConstructor, passesContext: true);
        var joined = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _restOfConstructor = () =>
        {
            joined.SetResult();
            _workDone.Task.Wait(Timeout);
        };

        leader.Actor.Tell(new IOException("The test restarts this actor."));

        await joined.Task.WaitAsync(Timeout);
        await AssertTermLastsAsync(leader);
        _workDone.SetResult();
        await AssertRejoinsAsync(leader);
    }

    [Fact]
    public async Task A_failing_actor_of_JoinElection_gives_way_by_leaving()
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

    private static Action<IActorContext> InChild(Action<IActorContext> work) =>
        context => context.ActorOf(Props.Create(() => new Scripted(work, ActorRefs.Nobody, false)));

    private void Join(IActorContext context, bool passesContext) =>
        ZabLeadership.Start(passesContext ? context : context.System, Other, "/e", context.Self);

    private async Task<Leader> LeadAsync(
        Joins joins, bool passesContext, bool keepsChildren = false, bool hasRestarted = false)
    {
        var (told, instances) = (new Probe(Sys), 0);
        Action<IActorContext> join = context => Join(context, passesContext);
        Action<IActorContext> constructor = context =>
        {
            if (joins == Joins.InFirstMessage) context.Self.Tell(join);
            else if (joins == Joins.InConstructor || instances++ == 0) join(context);
            _restOfConstructor?.Invoke();
        };
        var actor = Sys.ActorOf(Props.Create(() => new Scripted(constructor, told.Ref, keepsChildren)));
        var term = await told.NextAsync<BecomeLeader>();
        if (hasRestarted)
        {
            actor.Tell(new IOException("The test restarts this actor."));
            await told.NextAsync<LostLeadership>();
            term = await told.NextAsync<BecomeLeader>();
        }
        var standby = new ZabElection(Other, "/e", "standby").LeadAsync();
        await UntilChildrenAsync("/e", 2);
        return new Leader(actor, told, term, standby);
    }

    private Task<IActorRef> StartBusyChildAsync(Leader leader)
    {
        var working = new TaskCompletionSource<IActorRef>(TaskCreationOptions.RunContinuationsAsynchronously);
        Action<IActorContext> work = context =>
        {
            if (working.TrySetResult(context.Self)) _workDone.Task.Wait(Timeout);
        };
        leader.Run(InChild(work));
        return working.Task.WaitAsync(Timeout);
    }

    private async Task AssertTermLastsAsync(Leader leader)
    {
        // A release needs fewer round trips.
        for (var i = 0; i < 50; i++) Assert.NotNull(await Other.ExistsAsync(leader.Term.LockNode));
        Assert.False(leader.Standby.IsCompleted);
    }

    private async Task AssertConfirmedAsync(Leader leader)
    {
        await AssertTermLastsAsync(leader);
        Assert.Equal(leader.Term, await leader.Told.NextAsync());
        _workDone.SetResult();
    }

    private async Task AssertRejoinsAsync(Leader leader)
    {
        Assert.Equal(new LostLeadership("/e", leader.Term.FencingToken), await leader.Told.NextAsync());
        var successor = await leader.Standby.WaitAsync(Timeout);
        await successor.DisposeAsync();
        Assert.True((await leader.Told.NextAsync<BecomeLeader>()).FencingToken > successor.FencingToken);
        await UntilChildrenAsync("/e", 1);
    }

    private sealed record Leader(IActorRef Actor, Probe Told, BecomeLeader Term, Task<Hold> Standby)
    {
        public void Run(Action<IActorContext> action) => Actor.Tell(action);
    }

    private sealed class FailingScheduler : ReceiveActor
    {
        public FailingScheduler(IActorRef zab)
        {
            zab.Tell(new LeaveElection("/leaders/scheduler", Self));
            zab.Tell(new JoinElection("/leaders/scheduler", Self) { Id = Environment.MachineName });
            Receive<BecomeLeader>(static void (_) => throw new IOException("The test restarts this actor."));
        }
    }

    private sealed class Scripted : ReceiveActor
    {
        private readonly bool _keepsChildren;

        public Scripted(Action<IActorContext> constructor, IActorRef told, bool keepsChildren)
        {
            _keepsChildren = keepsChildren;
            Receive<Exception>(static void (failure) => throw failure);
            Receive<Action<IActorContext>>(static action => action(Context));
            ReceiveAny(told.Forward);
            constructor(Context);
        }

        protected override SupervisorStrategy SupervisorStrategy() => new AllForOneStrategy(_ => Directive.Restart);

        protected override void PreRestart(Exception reason, object message)
        {
            if (!_keepsChildren) base.PreRestart(reason, message);
        }
    }
}
