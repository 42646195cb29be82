using Akka.Zab.History;
using Akka.Zab.Protocol;

namespace Akka.Zab.Tests.Protocol;

/// <summary>What a follower concludes from its leader's silence.</summary>
public class LeaderWatchTests : FollowerTest
{
    public LeaderWatchTests()
    {
        Settings = Settings with { Failover = FailoverTimes.Default };
        LeaderHasFailover = true;
    }

    [Fact]
    public void A_follower_keeps_its_link_while_it_asks_the_others()
    {
        ServeWithHeartbeat();
        Pass(300);
        Assert.Empty(Told(2));
        Pass(100);

        Assert.True(Assert.IsType<Notification>(Assert.Single(Told(2))).Suspects);
        Assert.True(Status().Serving);
    }

    [Theory]
    [InlineData(ServerRole.Following, true, Leader, true)]
    [InlineData(ServerRole.Following, false, Leader, false)]
    [InlineData(ServerRole.Leading, false, 2, true)]
    [InlineData(ServerRole.Looking, false, 2, true)]
    public void The_leader_is_deposed_if_the_other_voter_does_not_hear_it_either(
        ServerRole role, bool suspects, int follows, bool isDeposed)
    {
        ServeWithHeartbeat();
        Pass(400);

        From(2, new Notification(2, role, 1, new Vote(follows, 0, 5), IsAnswer: true) { Suspects = suspects });

        Assert.Equal(isDeposed, !Status().Serving);
        Assert.Equal(isDeposed, Told(2).OfType<Notification>().Any(static vote => vote.Excluded.Contains(Leader)));
    }

    [Fact]
    public void A_server_without_a_vote_confirms_no_suspicion()
    {
        ServeWithHeartbeat();
        Pass(400);
        From(2, Suspicion with { Eligibility = VoteState.Lost });
        Assert.True(Status().Serving);
    }

    [Fact]
    public void An_earlier_suspicion_confirms_no_later_one()
    {
        ServeWithHeartbeat();
        From(2, Suspicion);
        Assert.False(Next<Notification>(2).Suspects);
        Pass(500);
        Assert.True(Status().Serving);
    }

    [Fact]
    public void Any_message_of_the_leader_withdraws_the_suspicion()
    {
        ServeWithHeartbeat();
        Pass(400);
        Send(new PeerPing(link, ++sent, 1));
        From(2, Suspicion);
        Assert.True(Status().Serving);
    }

    [Fact]
    public void A_busy_leader_is_suspected_400_ms_after_its_last_message()
    {
        ServeWithHeartbeat();
        Pass(100);
        Send(new PeerPing(link, ++sent, 1));
        Pass(300);
        Assert.Empty(Told(2));
        Pass(100);
        Assert.True(Next<Notification>(2).Suspects);
    }

    [Fact]
    public void The_followers_own_pause_is_no_silence_of_the_leader()
    {
        ServeWithHeartbeat();
        Time.Clock.Advance(TimeSpan.FromMinutes(1));
        Tell(PeerTimer.Heartbeat);
        Tell(PeerTimer.Tick);
        From(2, Suspicion);
        Assert.True(Status().Serving);
    }

    [Fact]
    public void A_follower_that_is_cut_off_stops_serving_after_a_second_and_the_hold_counts_from_its_last_contact()
    {
        ServeWithHeartbeat();
        Pass(900);
        Assert.True(Status().Serving);
        Pass(100);
        Assert.Equal(TimeSpan.FromMilliseconds(1_200), Sessions.ExpectMsg<ServingChanged>().Silence);
    }

    [Fact]
    public void A_follower_that_the_leader_does_not_hear_is_cut_off_too()
    {
        ServeWithHeartbeat();
        for (var i = 0; i < 8; i++)
        {
            Send(new Heartbeat(link, 0, 400, 400, 400, Hears: false));
            Pass(100);
        }

        AssertLooking();
    }

    [Fact]
    public void A_raised_limit_holds_for_as_long_as_a_quorum_shares_the_suspicion()
    {
        ServeWithHeartbeat(deposeAfterMs: 1600);
        for (var i = 0; i < 15; i++)
        {
            From(2, Suspicion);
            Pass(100);
        }

        Assert.True(Status().Serving);
        Pass(100);
        AssertLooking();
    }

    [Fact]
    public void The_limit_of_a_bootstrap_ends_when_the_follower_serves()
    {
        Elect();
        Establish(5);
        Send(new Heartbeat(link, 0, 400, 10_000, 10_000, Hears: true));
        Send(new UpToDate(link, ++sent, 0));
        Pass(1_500);
        From(2, Suspicion);
        Assert.True(Status().Serving);
        Pass(100);
        Assert.False(Status().Serving);
    }

    [Fact]
    public void A_leader_that_sends_no_heartbeats_has_the_sync_limit()
    {
        LeaderHasFailover = false;
        Serve();
        Pass(9_900);
        From(2, Suspicion);
        Assert.True(Status().Serving);
        Pass(1_100);
        AssertLooking();
    }

    [Fact]
    public void Every_second_heartbeat_is_answered_whatever_the_followers_own_setting_is()
    {
        Settings = Settings with { Failover = new FailoverTimes(TimeSpan.FromSeconds(5)) };
        Serve();
        for (var sentAt = 0; sentAt <= 1_200; sentAt += 300)
        {
            Send(new Heartbeat(link, sentAt, 400, 400, 400, Hears: true));
            Pass(300);
        }

        Assert.Equal([0, 600, 1_200], Told(Leader).OfType<HeartbeatReply>().Select(static reply => reply.SentAtMs));
    }

    private static Notification Suspicion =>
        new(2, ServerRole.Following, 1, new Vote(Leader, 0, 5)) { Suspects = true };

    private void ServeWithHeartbeat(int deposeAfterMs = 400)
    {
        Serve();
        Send(new Heartbeat(link, 0, 400, 400, deposeAfterMs, Hears: true));
        // Silence counts from 100 ms before the next heartbeat is due.
        Pass(200);
        Told(Leader);
    }

    private void Pass(int ms)
    {
        for (var passed = 0; passed < ms; passed += 100)
            Time.Advance(TimeSpan.FromMilliseconds(100));
    }
}
