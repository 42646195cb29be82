using Akka.Zab.History;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Examples.Protocols.Zab;

/// <summary>ZAB with three servers. T12 is the zxid of the second transaction of epoch 1.</summary>
public class ZabTests : ServerOne
{
    private static readonly long T11 = Zxid.Of(1, 1), T12 = Zxid.Of(1, 2), T21 = Zxid.Of(2, 1), T22 = Zxid.Of(2, 2);

    [Fact]
    public void The_latest_epoch_wins_then_the_greatest_zxid_then_the_greatest_id()
    {
        StartServer1(history: [T11, T12]);
        Server3.HearsVoteFor(1); // each server first votes for itself

        Server3.VotesFor(3, last: T11);
        Server3.HearsVoteFor(1);

        Server2.VotesFor(2, last: T12);
        Server3.HearsVoteFor(2);

        Server3.VotesFor(3, last: T11, epoch: 2); // it knows that 1.2 was dropped
        Server3.HearsVoteFor(3);

        Server2.VotesFor(3, last: T11, epoch: 2);
        AssertServer1(ServerRole.Following, leader: 3);
    }

    [Fact]
    public void Every_leader_has_an_epoch_of_its_own()
    {
        StartServer1(history: [T11]);
        Server2.VotesFor(1, last: T11);
        Server3.VotesFor(1, last: T11);

        var epoch = Server2.Joins(last: T11, promised: 4);

        Assert.Equal(5, epoch);
    }

    [Fact]
    public void A_server_that_has_promised_an_epoch_follows_no_leader_of_an_earlier_one()
    {
        StartServer1(history: [T11], promised: 5);
        Server2.VotesFor(3, last: T11);
        Server3.VotesFor(3, last: T11);

        Server3.Invites(epoch: 4);

        AssertServer1(ServerRole.Looking);
    }

    [Fact]
    public void A_follower_acknowledges_a_proposal_when_it_is_on_its_disk()
    {
        Server1FollowsServer3();

        DiskFallsBehind();
        Server3.Proposes(T21);
        Server3.HearsNo<Ack>();

        DiskCatchesUp();
        Server3.HearsAck(T21);
    }

    [Fact]
    public void A_proposal_is_committed_when_it_is_on_the_disks_of_a_majority()
    {
        Server1Leads();

        DiskFallsBehind();
        Write();
        Server2.Acknowledges(T21);
        AssertCommitted(T11);

        DiskCatchesUp(); // servers 1 and 2 have it, and nobody waits for server 3
        AssertCommitted(T21);
    }

    [Fact]
    public void A_follower_commits_when_the_leader_says_so()
    {
        Server1FollowsServer3();

        Server3.Proposes(T21);
        AssertCommitted(T11);

        Server3.Commits(T21);
        AssertCommitted(T21);
    }

    [Fact]
    public void A_leader_that_is_cut_off_commits_nothing_and_steps_down()
    {
        Server1Leads();

        Write();
        for (var tick = 0; tick <= Settings.SyncLimit; tick++)
            Time.Advance(Settings.Tick);

        AssertServer1(ServerRole.Looking);
        AssertCommitted(T11);
    }

    [Fact]
    public void Any_two_majorities_have_a_server_in_common()
    {
        var majority = new MajorityQuorum(new ServerSet(1, 2, 3, 4));
        ServerSet[] sets =
        [
            new(1), new(2), new(3), new(4),
            new(1, 2), new(1, 3), new(1, 4), new(2, 3), new(2, 4), new(3, 4),
            new(1, 2, 3), new(1, 2, 4), new(1, 3, 4), new(2, 3, 4), new(1, 2, 3, 4),
        ];

        var majorities = sets.Where(set => majority.IsReachedBy(set)).ToArray();

        Assert.NotEmpty(majorities);
        Assert.All(majorities, one => Assert.All(majorities, other => Assert.NotEqual(0, one.And(other).Count)));
    }

    [Fact]
    public void A_committed_proposal_survives_its_leader()
    {
        // Server 2 has the first proposal and never hears of the second. Servers 1 and 3 have both: that is a majority.
        Server1FollowsServer3();
        Server3.Proposes(T21);
        Server3.Proposes(T22);
        Server3.HearsAck(T21);
        Server3.HearsAck(T22);

        Server3.Dies();
        Server2.VotesFor(2, last: T21, round: 2);
        Server2.HearsVoteFor(1);
        Server2.VotesFor(1, last: T22, round: 2);
        AssertServer1(ServerRole.Leading, leader: 1);

        Server2.Joins(last: T21);
        Assert.Equal(T22, Server2.Hears<SyncBatch>().LastZxid);
        Server2.CatchesUp();
        AssertCommitted(T22);
    }

    [Fact]
    public void A_follower_is_sent_what_it_lacks_and_told_what_to_drop()
    {
        StartServer1(history: [T11, T21]);
        Server2.VotesFor(1, last: T21);
        Server3.VotesFor(1, last: T21);

        Server2.Joins(last: T11);
        Assert.Equal(T11, Server2.Hears<SyncDiff>().After);
        Assert.Equal(T21, Server2.Hears<SyncBatch>().LastZxid);

        Server3.Joins(last: T12);
        Assert.Equal(T11, Server3.Hears<SyncTrunc>().To);
        Assert.Equal(T21, Server3.Hears<SyncBatch>().LastZxid);
    }

    [Fact]
    public void The_new_epoch_begins_when_a_majority_has_the_history_of_its_leader()
    {
        StartServer1(history: [T11]);
        Server2.VotesFor(1, last: T11);
        Server3.VotesFor(1, last: T11);

        Server2.Joins(last: 0);
        Assert.False(Status().Serving);

        Server2.CatchesUp();
        Assert.True(Status().Serving);
        AssertCommitted(T11);
    }

    [Fact]
    public void A_proposal_that_only_its_leader_had_is_dropped_when_that_server_comes_back()
    {
        // Server 1 led epoch 1, and died when it had just written 1.2. The others went on with 2.1.
        StartServer1(history: [T11, T12]);
        Server2.VotesFor(3, last: T21);
        Server3.VotesFor(3, last: T21);
        Server3.Invites(epoch: 3);
        Assert.Equal(T12, Server3.Hears<AckEpoch>().LastZxid);

        Server3.CutsOffAfter(T11);
        Server3.Sends(T21);
        Server3.Leads();

        AssertOnDisk(T11, T21);
    }

    private void Server1FollowsServer3()
    {
        StartServer1(history: [T11]);
        Server2.VotesFor(3, last: T11);
        Server3.VotesFor(3, last: T11);
        Server3.Invites(epoch: 2);
        Server3.ContinuesAfter(T11);
        Server3.Leads();
    }

    private void Server1Leads()
    {
        StartServer1(history: [T11]);
        Server2.VotesFor(1, last: T11);
        Server3.VotesFor(1, last: T11);
        Server2.Joins(last: T11);
        Server3.Joins(last: T11);
        Server2.CatchesUp();
        Server3.CatchesUp();
    }

    private void AssertServer1(ServerRole role, int leader = 0) =>
        Assert.Equal((role, leader), (Status().Role, Status().Leader));

    private void AssertCommitted(long zxid) => Assert.Equal(zxid, Status().LastCommitted);

    /// <summary>The initial history of the epoch: the part that was kept, and the transactions added to it.</summary>
    private void AssertOnDisk(long kept, params long[] then)
    {
        var history = (EstablishEpoch)Journal.FishForMessage(message => message is EstablishEpoch);
        Assert.Equal([kept, .. then], [history.KeepUpTo, .. history.Batches.Select(batch => batch.LastZxid)]);
    }
}
