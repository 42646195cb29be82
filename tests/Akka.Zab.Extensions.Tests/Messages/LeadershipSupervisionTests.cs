using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Extensions.Tests.Messages;

/// <summary>How <see cref="ZabLeadership"/> follows the supervision of the actor that started it.</summary>
public sealed class LeadershipSupervisionTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    [Theory]
    [InlineData(Directive.Restart)]
    [InlineData(Directive.Stop)]
    public async Task A_failed_sibling_ends_no_candidacy_silently(Directive directive)
    {
        var actor = Start((context, _) => Join(context), new AllForOneStrategy(_ => directive));
        var term = (BecomeLeader)await actor.BegunAsync();

        await actor.RunAsync(static context => context.ActorOf(Props.Empty).Tell(Kill.Instance));

        Assert.Equal(new LostLeadership("/e", term.FencingToken), await actor.NextAsync());
        object next = directive == Directive.Restart ? term : new LeadershipOver("/e", null);
        Assert.Equal(next, await actor.NextAsync());
        await UntilChildrenAsync("/e", directive == Directive.Restart ? 1 : 0);
    }

    [Fact]
    public async Task A_restarted_actor_that_does_not_join_again_leaves_and_is_told()
    {
        var actor = Start(static (_, _) => { });
        await actor.RunAsync(context => Join(context));
        await actor.BegunAsync();

        await actor.RestartAsync();

        Assert.IsType<LostLeadership>(await actor.NextAsync());
        Assert.IsType<LeadershipOver>(await actor.NextAsync());
        await UntilChildrenAsync("/e", 0);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_actor_that_leaves_and_joins_at_once_has_one_candidacy_and_a_new_term(bool resigns)
    {
        IActorRef? election = null;
        var actor = Start((context, _) => election = Join(context));
        var term = (BecomeLeader)await actor.BegunAsync();

        await actor.RunAsync(context =>
        {
            if (resigns) election.Tell(Resign.Instance);
            else context.Stop(election);
            Join(context);
        });

        Assert.Equal(new LostLeadership("/e", term.FencingToken), await actor.NextAsync());
        Assert.NotEqual(term, Assert.IsType<BecomeLeader>(await actor.NextAsync()));
        await UntilChildrenAsync("/e", 1);
    }

    [Fact]
    public async Task Stopping_the_election_actor_leaves_while_its_parent_is_busy()
    {
        IActorRef? election = null;
        var actor = Start((context, _) => election = Join(context));
        await actor.BegunAsync();
        var successor = new ZabElection(Other, "/e", "successor").LeadAsync();

        await actor.RunAsync(context =>
        {
            context.Stop(election);
            successor.Wait(Timeout);
        });

        Assert.True(successor.IsCompletedSuccessfully);
        Assert.IsType<LostLeadership>(await actor.NextAsync());
    }

    [Fact]
    public async Task A_candidate_leaves_when_the_actor_that_entered_it_has_stopped()
    {
        var candidate = new Probe(Sys);
        var parent = Start((context, _) => ZabLeadership.Start(context, Other, "/e", candidate.Ref));
        await candidate.NextAsync<BecomeLeader>();

        Sys.Stop(parent.Ref);

        await candidate.NextAsync<LostLeadership>();
        await UntilChildrenAsync("/e", 0);
    }

    [Fact]
    public async Task The_same_path_under_two_chroots_is_two_elections_across_a_restart()
    {
        await Other.CreateAsync("/tenant", []);
        await using var tenant = await ZabClient.ConnectAsync($"{Servers}/tenant");
        var actor = Start((context, _) =>
        {
            foreach (var zab in (ZabClient[])[Other, tenant])
                ZabLeadership.Start(context.System, _ => ValueTask.FromResult(zab), "/e", context.Self);
        });
        Assert.NotEqual(await actor.BegunAsync(), await actor.BegunAsync());

        await actor.RestartAsync();

        Assert.NotEqual(await actor.BegunAsync(), await actor.BegunAsync());
        await Task.WhenAll(UntilChildrenAsync("/e", 1), UntilChildrenAsync("/tenant/e", 1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restarted_actor_with_its_own_sessions_is_not_told_that_the_replaced_candidacy_is_over(
        bool joinsInFirstMessage)
    {
        ZabSessions? sessions = null;
        var use = new ActorUse(UseKind.Hold, typeof(BecomeLeader), (context, _) =>
        {
            if (joinsInFirstMessage) context.Self.Tell((Action<IActorContext>)JoinWithOwnSessions, Sys.DeadLetters);
            else JoinWithOwnSessions(context);
        });
        var actor = Start(use with { End = _ => sessions!.DisposeAsync().AsTask().Wait(Timeout) });
        var term = (BecomeLeader)await actor.BegunAsync();
        var mayRestart = new TaskCompletionSource();
        actor.DelayStop(mayRestart.Task);

        var restarted = actor.RestartAsync();
        await actor.Stopping;
        await sessions!.DisposeAsync();
        // The stopped sentinel, the lost term and the failed candidacy each cause one message.
        await OneServer.UntilAsync(() => ((ActorRefWithCell)actor.Ref).Underlying.NumberOfMessages >= 3);
        mayRestart.SetResult();
        await restarted;

        Assert.Equal(new LostLeadership("/e", term.FencingToken), await actor.NextAsync());
        Assert.IsType<BecomeLeader>(await actor.NextAsync());
        Assert.Empty(await actor.ReceivedAsync());

        void JoinWithOwnSessions(IActorContext context)
        {
            sessions = new ZabSessions(token => ZabClient.ConnectAsync(Servers, null, token));
            ZabLeadership.Start(context, sessions, "/e", context.Self);
        }
    }

    [Fact]
    public async Task A_crash_loop_ends_with_one_term_and_its_messages_alternate()
    {
        const int Restarts = 20;
        var instances = 0;
        var actor = Start((context, _) =>
        {
            ZabLeadership.Start(context, Other, "/e", context.Self);
            Interlocked.Increment(ref instances);
        });
        var term = (BecomeLeader)await actor.BegunAsync();

        await actor.RunAsync(static context =>
        {
            for (var i = 0; i < Restarts; i++) context.Self.Tell(new IOException("The test restarts this actor."));
        });
        await OneServer.UntilAsync(() => Volatile.Read(ref instances) > Restarts);

        List<object> told = [term];
        await OneServer.UntilAsync(async () =>
        {
            told.AddRange((await actor.ReceivedAsync()).Where(static one => one is BecomeLeader or LostLeadership));
            return told is [_, .., BecomeLeader];
        });
        Assert.All(told.SkipLast(1).Chunk(2), static pair =>
            Assert.Equal(new LostLeadership("/e", Assert.IsType<BecomeLeader>(pair[0]).FencingToken), pair[^1]));
        await UntilChildrenAsync("/e", 1);
    }

    [Fact]
    public async Task Repeated_calls_of_one_instance_announce_its_term_once()
    {
        IActorRef? election = null;
        var actor = Start((context, _) => election = Join(context));
        var term = await actor.BegunAsync();

        await actor.RunAsync(context =>
        {
            // The earlier election actor announces the term before it stops.
            for (var i = 0; i < 20; i++) Interlocked.Exchange(ref election, Join(context)).WatchAsync().Wait(Timeout);
        });

        Assert.Equal([term], await actor.ReceivedAsync());
    }

    private IActorRef Join(IActorContext context) => ZabLeadership.Start(context, Other, "/e", context.Self);

    private ContractActor Start(Action<IActorContext, ActorTools> begin, SupervisorStrategy? strategy = null) =>
        Start(new ActorUse(UseKind.Hold, typeof(BecomeLeader), begin), strategy);

    private ContractActor Start(ActorUse use, SupervisorStrategy? strategy = null) => new(
        Sys, use,
        new ActorTools(ZabClientActor.Start(Sys, Servers), Other, _ => ValueTask.FromResult(Other), "/e", 0), strategy);
}
