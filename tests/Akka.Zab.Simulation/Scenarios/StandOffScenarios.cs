using Akka.Zab.Protocol;
using Akka.Zab.Simulation.Scripts;

namespace Akka.Zab.Simulation.Scenarios;

/// <summary>
/// Two servers hear each other and are a quorum, and each might wait for the other until the init limit. No time passes at
/// the end of these tests: messages alone must bring them together.
/// </summary>
public class StandOffScenarios : Scenario
{
    /// <summary>
    /// An answer goes straight to the peer, and a vote passes its public path. So an earlier vote may come after the one
    /// that elects the leader. The leader takes it for a withdrawn vote, and steps down before its follower has joined.
    /// </summary>
    [Fact]
    public void A_follower_votes_again_when_its_leader_looks_in_a_later_round()
    {
        Stage.Start(1, 2);
        Stage.Unreachable(1, 3);
        Stage.Unreachable(2, 3);
        Stage.DeliverAll(2, 1);
        Stage.Delay(1, 2);
        Stage.Deliver<Notification>(1, 2);
        Assert.Equal(ServerRole.Leading, Stage.Status(2).Role);
        Stage.Lose(1, 2);
        Stage.Deliver<Notification>(1, 2);
        Assert.Equal((ServerRole.Following, ServerRole.Looking), (Stage.Status(1).Role, Stage.Status(2).Role));

        BothServeAtOnce();
    }

    [Fact]
    public void A_follower_votes_again_when_its_leader_has_restarted_in_an_earlier_round()
    {
        Serve(1, 2, 3);
        Lose(3);
        Stage.DeliverAll(2, 1);
        Stage.Crash(2);
        Stage.LoseAll(1, 2);
        Assert.Equal(ServerRole.Following, Stage.Status(1).Role);

        Stage.Start(2);
        Stage.Unreachable(2, 3);

        BothServeAtOnce();
    }

    [Fact]
    public void A_follower_joins_again_when_its_leader_has_restarted_with_the_same_round_and_vote()
    {
        Stage.Start(1, 2);
        Stage.Unreachable(1, 3);
        Stage.Unreachable(2, 3);
        Stage.RunUntilSent(1, 2, "ACKEPOCH");
        Stage.Crash(2);
        Stage.LoseAll(1, 2);
        Stage.LoseAll(2, 1);

        Stage.Start(2);
        Stage.Unreachable(2, 3);

        BothServeAtOnce();
    }

    /// <summary>
    /// The messages of a link can overtake the leader's last vote. Another election would undo a leadership transfer.
    /// </summary>
    [Theory]
    [InlineData(1), InlineData(2), InlineData(3), InlineData(4)]
    public void A_late_vote_of_the_elected_leader_starts_no_election(int roundTrips)
    {
        Serve(1, 2, 3);
        Lose(3);
        Stage.Duplicate(2, 1);
        Stage.Deliver<Notification>(2, 1);
        for (var trip = 0; trip < roundTrips; trip++)
        {
            Stage.DeliverAll(1, 2);
            FlushAll(2);
            Stage.Delay(2, 1);
            while (Stage.Waiting(2, 1).Count > 1)
                Stage.Deliver(2, 1);
            FlushAll(1);
        }

        Assert.Equal(ServerRole.Looking, Stage.Deliver<Notification>(2, 1).State);

        Assert.Equal(ServerRole.Following, Stage.Status(1).Role);
        BothServeAtOnce();
        Assert.Equal(2, Stage.Status(2).Epoch);
    }

    /// <summary>
    /// A server that has restarted does not know from whom it has accepted the epoch, so it promises nothing. Here it has
    /// lost its history before, and the leader needs the promise of every server.
    /// </summary>
    [Fact]
    public void A_leader_gives_up_an_epoch_that_no_quorum_can_accept()
    {
        Stage = new Stage(voters: 2);
        Serve(1, 2);
        Connect("a", 2);
        Lose(1);
        Stage.Disk(1).Wipe();
        Stage.Start(1);
        Stage.RunUntilSent(1, 2, "ACKEPOCH");
        Stage.Crash(1);
        Stage.LoseAll(1, 2);

        Stage.Start(1);

        BothServeAtOnce();
        Assert.Equal(3, Stage.Status(2).Epoch);
    }

    private void BothServeAtOnce()
    {
        Stage.Settle();
        Assert.True(Stage.Server(1).Serves && Stage.Server(2).Serves);
    }
}
