using Akka.Actor;
using Akka.TestKit;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests;

/// <summary>The election for actors, on real servers.</summary>
public class LeadershipTests(Ensembles ensembles) : ActorTest("akka.loglevel = ERROR"), IClassFixture<Ensembles>
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    public static TheoryData<Via> All => Ensembles.All;

    [Theory, MemberData(nameof(All))]
    public async Task The_lead_goes_from_actor_to_actor_when_they_resign_die_or_lose_their_session(Via via)
    {
        var root = await ensembles.RootAsync(via);
        await using var a = await ensembles.ConnectAsync(via, root);
        await using var b = await ensembles.ConnectAsync(via, root);
        await using var c = await ensembles.ConnectAsync(via, root);
        var (first, second, third) = (CreateTestProbe(), CreateTestProbe(), CreateTestProbe());
        var front = Join(a, first.Ref, "first");
        var token1 = first.ExpectMsg<BecomeLeader>(Patience).FencingToken;
        Join(b, second.Ref, "second");
        await Candidates(c, 2);
        Join(c, third.Ref, "third");
        await Candidates(c, 3);

        front.Tell(new LeaveElection("/lead", first.Ref), ActorRefs.NoSender);
        Assert.Equal(token1, first.ExpectMsg<LostLeadership>(Patience).FencingToken);
        var token2 = second.ExpectMsg<BecomeLeader>(Patience).FencingToken;
        front.Tell(new JoinElection("/lead", first.Ref), ActorRefs.NoSender);
        await Candidates(c, 3);

        // As if its process had died, for the servers; it knows at once.
        b.Abandon();
        Assert.Equal(token2, second.ExpectMsg<LostLeadership>(Patience).FencingToken);
        Assert.Equal(new LeadershipOver("/lead", ZabError.SessionExpired), second.ExpectMsg<LeadershipOver>(Patience));
        await ensembles.ExpireAsync(via, b);
        var token3 = third.ExpectMsg<BecomeLeader>(Patience).FencingToken;
        Assert.Equal("third", (await new ZabElection(c, "/lead", "observer").GetLeaderAsync())!.Id);

        Sys.Stop(third.Ref);
        var token4 = first.ExpectMsg<BecomeLeader>(Patience).FencingToken;
        Assert.True(token1 < token2 && token2 < token3 && token3 < token4);
    }

    [Theory, MemberData(nameof(All))]
    public async Task Who_loses_the_lead_because_somebody_deletes_its_znode_stands_again(Via via)
    {
        var root = await ensembles.RootAsync(via);
        await using var zab = await ensembles.ConnectAsync(via, root);
        var candidate = CreateTestProbe();
        Join(zab, candidate.Ref);
        var before = candidate.ExpectMsg<BecomeLeader>(Patience);
        var ticket = Assert.Single((await zab.GetChildrenAsync("/lead")).Names);
        await zab.DeleteAsync($"/lead/{ticket}");
        Assert.Equal(before.FencingToken, candidate.ExpectMsg<LostLeadership>(Patience).FencingToken);
        Assert.True(candidate.ExpectMsg<BecomeLeader>(Patience).FencingToken > before.FencingToken);
    }

    /// <summary>Enters a candidate through a client actor that has only this session.</summary>
    private IActorRef Join(ZabClient zab, IActorRef candidate, string? id = null)
    {
        var front = ZabClientActor.Start(Sys, new ZabSessions(_ => Task.FromResult(zab)));
        front.Tell(new JoinElection("/lead", candidate) { Id = id }, ActorRefs.NoSender);
        return front;
    }

    private static async Task Candidates(ZabClient zab, int count)
    {
        using var patience = new CancellationTokenSource(Patience);
        await foreach (var children in zab.WatchChildrenAsync("/lead", patience.Token))
            if (children?.Names.Count == count) return;
    }
}
