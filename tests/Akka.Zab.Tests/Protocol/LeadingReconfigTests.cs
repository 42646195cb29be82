using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Protocol;

/// <summary>A leader that is asked to change the ensemble, or to hand over.</summary>
public class LeadingReconfigTests : LeaderTest
{
    private static readonly Identities Root = Identities.None.With(new Identity(Identities.Super, ""));
    private const string Four = "server.4=s4:1:2:participant";
    private const string Five = "server.5=s5:1:2:participant";

    public LeadingReconfigTests() => Reconfigurable = true;

    [Fact]
    public void What_cannot_be_is_refused_with_the_error_that_ZooKeeper_has_for_it()
    {
        Begin(joined: []);

        Assert.Equal(ZabError.NoAuth, Ask(new Reconfigure(null, "2", null), Identities.None));
        Assert.Equal(ZabError.BadVersion, Ask(new Reconfigure(null, "2", null, 99)));
        Assert.Equal(ZabError.BadArguments, Ask(new Reconfigure("nonsense", null, null)));
        Assert.Equal(ZabError.BadArguments, Ask(new Reconfigure(null, "1,2,3", null)));
        Assert.Equal(ZabError.NewConfigNoQuorum, Ask(new Reconfigure($"{Four},{Five}", "1", null)));
        Assert.Equal(ZabError.BadArguments, Ask(new TransferLeadership(9)));
        Assert.Equal(ZabError.NoAuth, Ask(new TransferLeadership(1), Identities.None));
        Assert.Equal(ZabError.NewConfigNoQuorum, Ask(new TransferLeadership(2)));

        Request(new Reconfigure(null, "2", null, Zxid.Of(1, 0)));
        Given<AppendBatch>();
        Assert.Equal(ZabError.ReconfigInProgress, Ask(new Reconfigure(null, "4", null)));
        Assert.Equal(ZabError.ReconfigInProgress, Ask(new TransferLeadership(1)));
    }

    [Theory]
    [InlineData("running.4=s4:1:2", true)]
    [InlineData("running.5=s5:1:2", false)]
    [InlineData("running.4=s4:1:2,running.6=s6:1:2", false)]
    [InlineData("running.6=s6:1:2:observer", true)]
    [InlineData("running.2=moved:1:2", true)]
    [InlineData("server.6=s6:1:2", true)]
    public void A_new_voter_must_follow_the_leader_if_the_request_asks_for_that(string joining, bool isAccepted)
    {
        Begin(joined: [4], followers: joining.Contains("moved") ? [1] : [1, 2]);

        Request(new Reconfigure(joining, null, null));

        var batch = Given<AppendBatch>().Batch;
        Assert.Equal(isAccepted, TxnCodec.IsReconfig(batch));
        if (!isAccepted) Assert.Equal(ZabError.NewConfigNoQuorum, RefusalIn(batch));
    }

    [Theory]
    [InlineData(true, 1_400, true)]
    [InlineData(true, 1_500, false)]
    [InlineData(false, 2_400, true)]
    [InlineData(false, 2_500, false)]
    public void A_new_voter_must_have_been_heard_recently(bool hasFailover, int silentMs, bool isAccepted)
    {
        Settings = Settings with { Failover = FailoverTimes.Default };
        if (!hasFailover) WithoutFailover.Add(4);
        Begin(joined: [4], followers: [1, 2]);
        Pass(silentMs);

        Request(new Reconfigure("running.4=s4:1:2", null, null));

        var batch = Given<AppendBatch>().Batch;
        Assert.Equal(isAccepted, TxnCodec.IsReconfig(batch));
        if (!isAccepted) Assert.Equal(ZabError.NewConfigNoQuorum, RefusalIn(batch));
    }

    [Fact]
    public void A_distant_new_voter_may_be_silent_for_longer()
    {
        Settings = Settings with { Failover = FailoverTimes.Default };
        Begin(joined: [4], followers: [1, 2]);
        for (var sample = 0; sample < 2; sample++)
        {
            Pass(300);
            var sentAt = Told(4).OfType<Akka.Zab.Protocol.Heartbeat>().Last().SentAtMs;
            Pass(400);
            From(4, new HeartbeatReply(Link(4), sentAt, 0));
        }

        Pass(2_000);
        Request(new Reconfigure("running.4=s4:1:2", null, null));

        Assert.True(TxnCodec.IsReconfig(Given<AppendBatch>().Batch));
    }

    [Theory]
    [InlineData("ZAB4:4051", "zab4:4051", true)]
    [InlineData("[::1]:4051", "[::1]:4051", true)]
    [InlineData("zab4:4015", "zab4:4051", false)]
    [InlineData("zab5:4051", "zab4:4051", false)]
    public void A_new_voter_must_have_the_address_from_which_it_follows(string typed, string actual, bool isAt)
    {
        Assert.True(EnsembleText.TryParseServer(NewVoters.Checked($"server.4={typed}:1"), out var member));

        Assert.Equal(isAt, NewVoters.IsAt(member, Actor.Address.Parse($"akka.tcp://zab@{actual}")));
    }

    /// <summary>A server that does not know this leader says how things stand with it, but not to an answer.</summary>
    [Fact]
    public void What_a_leader_says_to_who_looks_for_one_is_an_answer()
    {
        Begin(joined: []);
        Told(4);

        From(4, new Notification(4, ServerRole.Looking, 1, Akka.Zab.Protocol.Vote.None));

        var told = Assert.IsType<Notification>(Assert.Single(Told(4)));
        Assert.Equal((ServerRole.Leading, true), (told.State, told.IsAnswer));
    }

    [Fact]
    public void Where_it_is_not_enabled_every_change_is_refused()
    {
        Reconfigurable = false;
        Elect();
        Serve(1);
        OpenSession();

        Assert.Equal(ZabError.ReconfigDisabled, Ask(new Reconfigure(null, "2", null)));
    }

    [Fact]
    public void A_change_is_a_batch_of_its_own()
    {
        Begin(joined: []);

        Tell(new SubmitWrites(
            Session,
            [new NumberedWrite(5, Create("/a")), new NumberedWrite(6, new Reconfigure(null, "2", null)), new NumberedWrite(7, Create("/b"))],
            Root));

        Assert.False(TxnCodec.IsReconfig(Given<AppendBatch>().Batch));
        Assert.True(TxnCodec.IsReconfig(Given<AppendBatch>().Batch));
        Assert.False(TxnCodec.IsReconfig(Given<AppendBatch>().Batch));
    }

    [Fact]
    public void It_and_what_comes_after_it_is_committed_when_a_quorum_of_the_old_and_of_the_new_ensemble_holds_it()
    {
        Begin(joined: [4, 5]);
        Request(new Reconfigure($"{Four},{Five}", null, null));
        var change = Given<AppendBatch>().Batch.LastZxid;
        MakeDurable();

        // An observer until now, it is sent this as a proposal.
        Assert.Equal(change, Next<Propose>(4).LastZxid);
        Acknowledge(1, change);
        ExpectNothing(Replica);

        // With the leader and 1 it makes three of five, and two of the old three are there, too.
        Acknowledge(4, change);
        Assert.Equal(change, Replica.ExpectMsg<CommitBatches>().Batches[^1].LastZxid);
        Assert.Equal(change, Next<Commit>(4).Zxid);
        Request(Create("/a"));
        var write = Given<AppendBatch>().Batch.LastZxid;
        MakeDurable();
        Acknowledge(4, write);
        ExpectNothing(Replica);
        Acknowledge(5, write);
        Replica.ExpectMsg<CommitBatches>();
    }

    [Fact]
    public void A_server_that_loses_its_vote_is_told_of_the_commit_and_from_then_on_of_what_is_committed()
    {
        Begin(joined: [], followers: [1, 2]);
        Request(new Reconfigure(null, "2", null));
        var change = Given<AppendBatch>().Batch.LastZxid;
        MakeDurable();
        Request(Create("/a"));
        var proposed = Given<AppendBatch>().Batch.LastZxid;
        MakeDurable();
        Told(2);
        Acknowledge(1, change);

        Assert.Equal(change, Next<Commit>(2).Zxid);
        Assert.Equal(ServerRole.Leading, Status().Role);
        Assert.Equal(change, Status().Ensemble.Version);
        // It holds the next one as a proposal, on which it has no say any more.
        Acknowledge(2, proposed);
        Assert.Empty(Told(2));
        Acknowledge(1, proposed);
        Assert.Equal(proposed, Assert.IsType<Commit>(Assert.Single(Told(2))).Zxid);

        Request(Create("/b"));
        var next = Given<AppendBatch>().Batch.LastZxid;
        MakeDurable();
        Assert.Empty(Told(2));
        Acknowledge(1, next);
        Assert.Equal(next, Assert.IsType<Inform>(Assert.Single(Told(2))).LastZxid);
    }

    [Fact]
    public void A_leader_that_has_no_place_in_the_new_ensemble_hands_over_when_the_change_is_committed()
    {
        Begin(joined: [], followers: [1, 2]);
        Request(new Reconfigure(null, "3", null));
        var change = Given<AppendBatch>().Batch.LastZxid;
        MakeDurable();
        Request(Create("/a"));
        ExpectNothing(Journal);
        Acknowledge(1, change);
        Assert.Equal(ServerRole.Leading, Status().Role);
        Acknowledge(2, change);

        Assert.Equal(2, Next<LinkBroken>(1).Successor);
        Assert.Equal(change, ((Commit)Told(2).First(message => message is Commit)).Zxid);
        AssertLooking();
    }

    [Fact]
    public void A_leader_hands_over_when_its_heir_holds_everything_and_all_of_it_is_committed()
    {
        Begin(joined: []);
        Request(Create("/a"));
        var write = Given<AppendBatch>().Batch.LastZxid;
        Request(new TransferLeadership(1));
        Request(Create("/b"));
        ExpectNothing(Journal);
        MakeDurable();
        Assert.Equal(ServerRole.Leading, Status().Role);

        Acknowledge(1, write);

        Assert.True(Next<LinkBroken>(1) is { Successor: 1, Code: LinkEnd.TransferRequested });
        AssertLooking();
        // It votes for its heir itself.
        Assert.Equal(new Vote(1, write, 1), Next<Notification>(2).Vote);
    }

    [Fact]
    public void An_heir_that_does_not_catch_up_within_a_tick_is_not_waited_for()
    {
        Begin(joined: [], followers: [1, 2]);
        Request(Create("/a"));
        var write = Given<AppendBatch>().Batch.LastZxid;
        MakeDurable();
        Acknowledge(1, write);
        Request(new TransferLeadership(2));
        Request(Create("/b"));
        ExpectNothing(Journal);

        for (var i = 0; i < 3; i++)
            Time.Advance(Settings.Tick / 2);

        Assert.Equal(ServerRole.Leading, Status().Role);
        Given<AppendBatch>();
        // The last tick has asked something, too.
        Confirm(1);
        Confirm(1);
        Assert.Equal(ZabError.NewConfigNoQuorum, Refusal());
    }

    /// <summary>Serves with a session of a superuser, and with these observers up to date.</summary>
    private void Begin(int[] joined, int[]? followers = null)
    {
        followers ??= [1];
        Elect(observers: [4, 5]);
        Serve(followers);
        var recorded = Given<AppendBatch>().Batch;
        Assert.True(TxnCodec.IsReconfig(recorded));
        MakeDurable();
        foreach (var follower in followers)
            Acknowledge(follower, recorded.LastZxid);
        Replica.ExpectMsg<CommitBatches>();
        var opened = OpenSession();
        foreach (var follower in followers.Where(follower => follower != 1))
            Acknowledge(follower, opened);
        foreach (var observer in joined)
        {
            Join(observer, 1, MemberRole.Observer);
            Promise(observer, 1, opened);
            Synchronise(observer);
        }

        foreach (var server in new[] { 1, 2, 4, 5 })
            Told(server);
    }

    /// <summary>Advances the time, while only the voters answer heartbeats.</summary>
    private void Pass(int ms)
    {
        for (var passed = 0; passed < ms; passed += 100)
        {
            Time.Advance(TimeSpan.FromMilliseconds(100));
            foreach (var server in new[] { 1, 2 })
                From(server, new HeartbeatReply(Link(server), HeartbeatReply.Unasked, 0));
        }
    }

    private void Request(WriteRequest request, Identities? who = null) =>
        Tell(new SubmitWrites(Session, [new NumberedWrite(9, request)], who ?? Root));

    private ZabError Ask(WriteRequest request, Identities? who = null)
    {
        var before = Status();
        Request(request, who);
        var batch = Given<AppendBatch>().Batch;
        // An acknowledgement would also commit a change that is in flight.
        if (before.LastProposed == before.LastCommitted)
        {
            MakeDurable();
            Acknowledge(1, batch.LastZxid);
        }

        return RefusalIn(batch);
    }

    private ZabError Refusal()
    {
        var answers = (DeliverAnswers)Replica.FishForMessage(message => message is DeliverAnswers);
        return Assert.IsType<ErrorReply>(Assert.Single(answers.Answers).Reply).Error;
    }
}
