using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Actors.Tests.Messages;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Actors.Tests.Leadership;

/// <summary>The rules of <see cref="ZabLeadership.Props"/>. A manager's pauses end only when the test says.</summary>
public sealed class LeaderManagerTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    private readonly OneServer _server = server;
    private readonly Pauses _pauses = new();
    private readonly TaskCompletionSource _busy = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _workDone = new();

    public enum Ending
    {
        ChildFails,
        ChildStops,
        ManagerStops,
        ManagerRestarts,
    }

    private Probe Started => field ??= new Probe(Sys);

    [Theory]
    [InlineData(Ending.ChildFails)]
    [InlineData(Ending.ChildStops)]
    [InlineData(Ending.ManagerStops)]
    [InlineData(Ending.ManagerRestarts)]
    public async Task The_successor_waits_for_a_busy_grandchild(Ending ending)
    {
        var manager = await SuperviseAsync(Manager(Announcing));
        var (term, child) = await NextTermAsync();
        var rival = new ZabElection(Other, "/e", "rival").LeadAsync();
        await UntilChildrenAsync("/e", 2);
        Worker.Run(manager, context => context.ActorOf(Worker.Of(Block)));
        await _busy.Task.WaitAsync(Timeout);

        (ending < Ending.ManagerStops ? child : manager).Tell(
            ending is Ending.ChildStops or Ending.ManagerStops ? PoisonPill.Instance
            : ending == Ending.ChildFails ? new IOException("The test fails this actor.") : Kill.Instance);

        // A release needs fewer round trips.
        for (var i = 0; i < 50; i++) Assert.NotNull(await Other.ExistsAsync(term.LockNode));
        _workDone.SetResult();
        var successor = await rival.WaitAsync(Timeout);
        if (ending == Ending.ManagerStops) return;
        if (ending != Ending.ManagerRestarts) await _pauses.SkipAsync();
        await successor.DisposeAsync();
        var next = await NextTermAsync();
        Assert.True(next.Term.FencingToken > successor.FencingToken);
        Assert.NotEqual(child, next.Child);
        Assert.Equal(manager.Path / "leader", next.Child.Path);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_lost_term_stops_the_child_ahead_of_its_backlog(bool expires)
    {
        await using var sessions = new ZabSessions(Servers);
        var (manager, executed) = (Sys.ActorOf(Manager(Announcing, sessions)), 0);
        var (term, child) = await NextTermAsync();
        var terminated = child.WatchAsync();
        await child.Ask<ActorIdentity>(new Identify(null));
        Worker.Run(manager, Block);
        for (var i = 0; i < 100; i++) Worker.Run(manager, _ => executed++);
        await manager.Ask<ActorIdentity>(new Identify(null));
        await _busy.Task.WaitAsync(Timeout);

        await (expires ? _server.ExpireAsync(sessions.Current!) : Other.DeleteAsync(term.LockNode));
        await OneServer.UntilAsync(() => HasPendingStop(child));
        _workDone.SetResult();

        await terminated.WaitAsync(Timeout);
        await _pauses.SkipAsync();
        Assert.True((await NextTermAsync()).Term.FencingToken > term.FencingToken);
        await manager.GracefulStop(Timeout);
        Assert.Equal(0, executed);
    }

    [Fact]
    public async Task A_grandchild_takes_no_message_while_a_busy_child_delays_its_stop()
    {
        var (manager, letters) = (Sys.ActorOf(Manager(Announcing)), new Probe(Sys));
        var (term, child) = await NextTermAsync();
        var grandchild = await child.Ask<IActorRef>(new Action<IActorContext>(
            context => context.Sender.Tell(context.ActorOf(Worker.Of(told: letters.Ref)))));
        Worker.Run(manager, Block);
        await _busy.Task.WaitAsync(Timeout);
        Sys.EventStream.Subscribe<DeadLetter>(letters.Ref);
        await Other.DeleteAsync(term.LockNode);
        await OneServer.UntilAsync(() => HasPendingStop(child));

        grandchild.Tell("order");

        var next = await letters.NextAsync();
        _workDone.SetResult();
        Assert.Equal(grandchild, Assert.IsType<DeadLetter>(next).Recipient);
    }

    [Fact]
    public async Task Pauses_double_without_the_lock_node_until_a_term_is_long()
    {
        var terms = 0;
        Sys.ActorOf(Manager(term => ++terms switch
        {
            1 => throw new ObjectDisposedException("The factory's own object"),
            2 => null!,
            3 => Worker.Of().WithDispatcher("missing"),
            4 => Worker.Of(static _ => throw new IOException("The test fails this actor's start.")),
            _ => Announcing(term),
        }));

        foreach (var seconds in (int[])[1, 2, 4, 8])
        {
            var pause = await _pauses.NextAsync();
            await UntilChildrenAsync("/e", 0);
            Assert.Equal(seconds, pause.TotalSeconds);
            _pauses.Advance(pause);
        }
        foreach (var (termSeconds, pauseSeconds) in ((int, int)[])[(8, 8), (9, 1)])
        {
            var (_, child) = await NextTermAsync();
            _pauses.Advance(TimeSpan.FromSeconds(termSeconds));
            child.Tell(PoisonPill.Instance);
            Assert.Equal(pauseSeconds, await _pauses.SkipAsync());
        }
    }

    [Fact]
    public async Task Failures_to_join_are_logged_and_retried()
    {
        using var system = ActorSystem.Create("app", "akka { loglevel = WARNING, actor.serialize-messages = on }");
        var (log, calls) = (new Probe(system), 0);
        system.EventStream.Subscribe(log.Ref, typeof(Warning));
        await Other.CreateAsync("/e", [], acl: [new(Permissions.Read | Permissions.Admin, "world", "anyone")]);
        system.ActorOf(Manager(
            _ => Props.Empty, _ => ++calls == 1 ? throw new IOException("No certificate.") : new(Other)));

        Assert.Contains("No certificate.", $"{(await log.NextAsync<Warning>()).Message}");
        Assert.Equal(1, await _pauses.SkipAsync());
        Assert.Contains("The ACL does not permit it.", $"{(await log.NextAsync<Warning>()).Message}");
        await Other.SetAclAsync("/e", Acl.Open);
        Assert.Equal(2, await _pauses.SkipAsync());
        await UntilChildrenAsync("/e", 1);
    }

    [Fact]
    public async Task A_refused_release_is_retried_before_the_manager_rejoins()
    {
        Sys.ActorOf(Manager(Announcing));
        var (term, child) = await NextTermAsync();
        await Other.SetAclAsync("/e", [new(Permissions.All & ~Permissions.Delete, "world", "anyone")]);
        child.Tell(PoisonPill.Instance);
        var pause = await _pauses.NextAsync();

        await Other.SetAclAsync("/e", Acl.Open);
        _pauses.Advance(pause);

        await OneServer.UntilAsync(async () => (await new ZabElection(Other, "/e", "").GetCandidatesAsync())
            .Any(candidate => candidate.FencingToken > term.FencingToken));
        Assert.Null(await Other.ExistsAsync(term.LockNode));
        await NextTermAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Disposed_sessions_stop_the_manager(bool leads)
    {
        var sessions = new ZabSessions(Servers);
        await using var rival = leads ? null : await new ZabElection(Other, "/e", "rival").LeadAsync();
        var manager = Sys.ActorOf(ZabLeadership.Props(sessions, "/e", _ => Props.Empty));
        await UntilChildrenAsync("/e", leads ? 1 : 2);

        await sessions.DisposeAsync();

        Assert.True(await manager.WatchAsync().WaitAsync(Timeout));
    }

    [Fact]
    public async Task A_term_that_was_queued_for_an_earlier_instance_gets_no_child()
    {
        var rival = await new ZabElection(Other, "/e", "rival").LeadAsync();
        var manager = (ActorRefWithCell)await SuperviseAsync(Manager(Announcing));
        await UntilChildrenAsync("/e", 2);
        var queued = (await new ZabElection(Other, "/e", "").GetCandidatesAsync())[1];
        manager.Suspend();
        await rival.DisposeAsync();
        await OneServer.UntilAsync(() => manager.Underlying.HasMessages);

        manager.Restart(new IOException("The test restarts this actor."));

        Assert.True((await NextTermAsync()).Term.FencingToken > queued.FencingToken);
        await UntilChildrenAsync("/e", 1);
    }

    [Fact]
    public async Task Messages_go_to_the_child_or_to_dead_letters_and_the_childs_go_to_the_parent()
    {
        var (parent, child, sender) = (new Probe(Sys), new Probe(Sys), new Probe(Sys));
        var rival = await new ZabElection(Other, "/e", "rival").LeadAsync();
        var manager = await SuperviseAsync(
            Manager(_ => Worker.Of(static context => context.Parent.Tell("started"), child.Ref)), parent.Ref);
        Sys.EventStream.Subscribe(sender.Ref, typeof(DeadLetter));

        var letter = await sender.AskAsync<DeadLetter>(manager, "early");
        Assert.Equal(("early", sender.Ref, manager), (letter.Message as string, letter.Sender, letter.Recipient));
        await rival.DisposeAsync();
        Assert.Equal(("started", manager), await parent.NextAsync<(object, IActorRef)>());
        manager.Tell("order", sender.Ref);
        Assert.Equal(("order", sender.Ref), await child.NextAsync<(object, IActorRef)>());
    }

    [Fact]
    public async Task It_takes_turns_with_a_candidate_of_JoinElection()
    {
        var (candidate, observer) = (new Probe(Sys), new ZabElection(Other, "/e", ""));
        var (zab, join) = (ZabClientActor.Start(Sys, Servers), new JoinElection("/e", candidate.Ref));
        zab.Tell(join);
        await candidate.NextAsync<BecomeLeader>();
        var manager = Sys.ActorOf(Manager(Announcing));
        await UntilChildrenAsync("/e", 2);
        Assert.Empty(((ActorRefWithCell)manager).Children);

        zab.Tell(new LeaveElection("/e", candidate.Ref));
        await candidate.NextAsync<LostLeadership>();
        var (term, _) = await NextTermAsync();
        zab.Tell(join);
        await UntilChildrenAsync("/e", 2);
        Assert.Equal(new Candidate(Candidacy.DefaultId(manager), term.FencingToken), await observer.GetLeaderAsync());
        Sys.Stop(manager);
        Assert.True((await candidate.NextAsync<BecomeLeader>()).FencingToken > term.FencingToken);
    }

    [Fact]
    public async Task After_a_loss_no_message_is_forwarded_even_if_the_child_still_runs()
    {
        var (manager, letters) = (Sys.ActorOf(Manager(Announcing)), new Probe(Sys));
        var (_, child) = await NextTermAsync();
        Worker.Run(child, Block);
        await _busy.Task.WaitAsync(Timeout);
        Sys.EventStream.Subscribe<DeadLetter>(letters.Ref);

        Other.Abandon();
        await OneServer.UntilAsync(() => HasPendingStop(child));
        manager.Tell("order");
        await manager.Ask<ActorIdentity>(new Identify(null));
        _workDone.SetResult();

        Assert.Equal(manager, (await letters.NextAsync<DeadLetter>()).Recipient);
    }

    [Fact]
    public void Wrong_arguments_fail_in_the_caller()
    {
        Assert.Throws<ArgumentException>(() => ZabLeadership.Props(_ => new(Other), "/", Announcing));
        Assert.Throws<ArgumentException>(() => ZabLeadership.Props(_ => new(Other), "e", Announcing));
        Assert.Throws<ArgumentNullException>(() => ZabLeadership.Props(_ => new(Other), "/e", null!));
        Assert.Throws<ArgumentNullException>(() => ZabLeadership.Props(null!, "/e", Announcing));
    }

    // Akka.NET shows a busy actor's system messages only in its mailbox's private list, whose head is the latest.
    private static bool HasPendingStop(IActorRef actor) => typeof(Dispatch.Mailbox)
        .GetFields(System.Reflection.BindingFlags.Instance | System.Reflection.BindingFlags.NonPublic)
        .Select(each => each.GetValue(((ActorCell)((ActorRefWithCell)actor).Underlying).Mailbox))
        .Any(static value => value is Dispatch.SysMsg.Terminate);

    private Props Manager(
        Func<BecomeLeader, Props> leader, Func<CancellationToken, ValueTask<ZabClient>>? clients = null)
    {
        _ = Started;
        clients ??= _ => new(Other);
        return Props.Create(() => new LeaderManager(clients, "/e", leader, null, _pauses, null));
    }

    private Props Announcing(BecomeLeader term) => Worker.Of(context => Started.Ref.Tell((term, context.Self)));

    private Task<(BecomeLeader Term, IActorRef Child)> NextTermAsync() =>
        Started.NextAsync<(BecomeLeader, IActorRef)>();

    private Task<IActorRef> SuperviseAsync(Props manager, IActorRef? told = null) => Sys.ActorOf(Worker.Of(told: told))
        .Ask<IActorRef>(new Action<IActorContext>(context => context.Sender.Tell(context.ActorOf(manager))));

    private void Block(IActorContext context)
    {
        _busy.SetResult();
        _workDone.Task.Wait(Timeout);
    }

    private sealed class Pauses : FakeTimeProvider
    {
        private readonly Channel<TimeSpan> _begun = Channel.CreateUnbounded<TimeSpan>();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            _begun.Writer.TryWrite(dueTime);
            return timer;
        }

        public Task<TimeSpan> NextAsync() => _begun.Reader.ReadAsync().AsTask().WaitAsync(Timeout);

        /// <summary>Ends the next pause, and returns its length in seconds.</summary>
        public async Task<double> SkipAsync()
        {
            var pause = await NextAsync();
            Advance(pause);
            return pause.TotalSeconds;
        }
    }
}
