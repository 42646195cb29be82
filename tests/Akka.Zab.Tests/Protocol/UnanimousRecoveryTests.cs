using Akka.Zab.History;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;
using static Akka.Zab.Tests.Protocol.Batches;
using static Akka.Zab.Tests.Protocol.MembershipTests;

namespace Akka.Zab.Tests.Protocol;

/// <summary>Some servers have lost their history, and the eligible voters are no quorum.</summary>
public class UnanimousRecoveryTests : LeaderTest
{
    private static readonly Vote Best = new(Self, Zxid.Of(1, 5), 1);

    [Theory]
    [InlineData("1 2", "1 2", "2", true)]
    [InlineData("1 2", "2", "2", false)] // the other may have its history
    [InlineData("1 2 3", "1 2 3", "3", false)] // the other two may have decided
    [InlineData("1 2 3 4", "1 2 3 4", "1 2", true)]
    [InlineData("1 2 3 4", "1 2 3", "1 2", false)]
    [InlineData("1 2 3 4 5", "1 2 3 4 5", "1 2", false)]
    [InlineData("1 2", "1 2", "", false)]
    [InlineData("", "1", "1", false)]
    public void An_ensemble_recovers_if_every_quorum_includes_an_eligible_voter(
        string voters, string present, string withVote, bool goesOn) =>
        Assert.Equal(goesOn, UnanimousRecovery.IsSafe(new MajorityQuorum(Set(voters)), Set(present), Set(withVote)));

    [Theory]
    [InlineData(new[] { 2, 3 }, "1 2", true)] // server 3 decides only with server 2
    [InlineData(new[] { 2, 3 }, "1 3", true)]
    [InlineData(new[] { 3 }, "1 2", false)] // server 3 may have decided alone
    [InlineData(new[] { 1, 2, 3, 4 }, "1 4", false)] // if the change is not committed, servers 2 and 3 may have
    public void During_a_reconfiguration_this_must_hold_for_both_configurations(
        int[] next, string withVote, bool goesOn)
    {
        var membership = new Membership(new Ensemble([Voter(1), Voter(2), Voter(3)]), true);
        membership.Append(Change(1, 5, next));

        Assert.Equal(goesOn, UnanimousRecovery.IsSafe(membership, membership.Voters, Set(withVote)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_epoch_begins_when_every_server_holds_it_the_leader_too(bool leaderIsLast)
    {
        ElectBy(VoteState.New, VoteState.Held, VoteState.Lost);
        Join(2, 1);
        Join(1, 0, vote: VoteState.New);
        ExpectNothing(Journal);
        Join(4, 1, vote: VoteState.Lost);
        Given<AcceptEpoch>();
        MakeDurable();

        // The longer history of server 4 does not matter, because no quorum acknowledged its end.
        Promise(2, 1, Best.Zxid);
        Promise(4, 1, Zxid.Of(1, 9));
        ExpectNothing(Journal);
        Promise(1);
        Given<EstablishEpoch>();

        Synchronise(2);
        Synchronise(4);
        Hold(leaderIsLast);
        ExpectNothing(Replica);
        Hold(!leaderIsLast);
        BeginToServe();
        Assert.True(TxnCodec.IsReadmit(Given<AppendBatch>().Batch));

        void Hold(bool learner)
        {
            if (learner)
                Synchronise(1);
            else
                MakeDurable();
        }
    }

    [Fact]
    public void Votes_for_a_server_are_withdrawn_when_it_has_lost_its_history()
    {
        Start(1, currentEpoch: 1, voters: [1, 2]);
        var before = new Vote(2, Zxid.Of(1, 5), 1);
        Told(2);

        From(2, new Notification(2, ServerRole.Looking, 1, before) { Eligibility = VoteState.New });

        var said = Assert.IsType<Notification>(Assert.Single(Told(2)));
        Assert.Equal((2, new Vote(1, 0, 1)), (said.Round, said.Vote));
    }

    [Fact]
    public void A_server_that_loses_its_history_after_the_election_is_not_counted_as_eligible()
    {
        ElectBy(VoteState.New, VoteState.Held, VoteState.New);
        Join(1, 0, vote: VoteState.New);
        Join(4, 0, vote: VoteState.New);
        Join(2, 0, vote: VoteState.New);
        Given<AcceptEpoch>();
        MakeDurable();

        foreach (var server in new[] { 1, 2, 4 })
            Promise(server);

        AssertLooking();
    }

    [Fact]
    public void If_writes_may_be_lost_the_election_waits()
    {
        Reconfigurable = true;
        Start(2, currentEpoch: 1, batches: [Change(1, 1, 3)]);

        var vote = new Vote(2, Zxid.Of(1, 1), 1);
        Vote(1, vote);
        From(3, new Notification(3, ServerRole.Looking, 1, vote) { Eligibility = VoteState.New });
        for (var i = 0; i < 10; i++)
            Time.Advance(Settings.MaxNotificationInterval);

        AssertLooking();
    }

    /// <summary>Server 3 of four is elected; servers 1, 2 and 4 are in the given states.</summary>
    private void ElectBy(VoteState first, VoteState second, VoteState fourth)
    {
        Start(Self, currentEpoch: 1, batches: [Batch(1, 1, 5)], voters: [1, 2, 3, 4]);
        foreach (var (server, state) in new[] { (1, first), (2, second), (4, fourth) })
            From(server, new Notification(server, ServerRole.Looking, 1, Best) { Eligibility = state });
        Assert.Equal(ServerRole.Leading, Status().Role);
        foreach (var server in new[] { 1, 2, 4 })
            Told(server);
    }

    private static ServerSet Set(string ids) =>
        new([.. ids.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse)]);
}
