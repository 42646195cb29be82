using Akka.Zab.Protocol;
using Akka.Zab.TestKit.Probes;

namespace Akka.Zab.Examples.Protocols.Zab;

/// <summary>
/// ZAB with three servers. Server 1 runs the real protocol code, and probes play servers 2 and 3. T12 is the zxid of the second
/// transaction of epoch 1.
/// </summary>
public sealed class ZabTests : IDisposable
{
    private static readonly Zxid T11 = new(1, 1), T12 = new(1, 2), T21 = new(2, 1), T22 = new(2, 2);

    private ProbedPeer peer = null!;
    private ServerProbe two = null!, three = null!;

    public void Dispose() => peer.Dispose();

    [Fact]
    public void The_latest_epoch_wins_then_the_greatest_zxid_then_the_greatest_id()
    {
        Start(new() { History = [T11, T12] });
        three.ExpectMsg(new Vote(Leader: 1, T12)); // each server first votes for itself

        three.Send(new Vote(Leader: 3, T11));
        three.ExpectMsg(new Vote(Leader: 1, T12));

        two.Send(new Vote(Leader: 2, T12));
        three.ExpectMsg(new Vote(Leader: 2, T12));

        var ofLaterEpoch = new Vote(Leader: 3, T11) { Epoch = 2 }; // server 3 knows that 1.2 was dropped
        three.Send(ofLaterEpoch);
        three.ExpectMsg(ofLaterEpoch);

        two.Send(ofLaterEpoch);
        peer.ExpectRole(ServerRole.Following);
        Assert.Equal(3, peer.Leader);
    }

    [Fact]
    public void Half_of_the_servers_are_no_majority()
    {
        Start(new() { Voters = [1, 2, 3, 4] });

        two.Send(new Vote(Leader: 1));
        peer.Advance(peer.Tick);
        peer.ExpectRole(ServerRole.Looking);

        three.Send(new Vote(Leader: 1));
        peer.Advance(peer.Tick); // it waits briefly for a better vote from server 4
        peer.ExpectRole(ServerRole.Leading);
    }

    [Fact]
    public void Every_leader_has_an_epoch_of_its_own()
    {
        Start(new() { History = [T11] });
        Elect(leader: 1, T11);

        two.Send(new FollowerInfo(AcceptedEpoch: 4));

        two.ExpectMsg(new LeaderInfo(Epoch: 5));
    }

    [Fact]
    public void A_server_that_has_accepted_an_epoch_follows_no_leader_of_an_earlier_one()
    {
        Start(new() { History = [T11], AcceptedEpoch = 5 });
        Elect(leader: 3, T11);
        three.ExpectMsg(new FollowerInfo(AcceptedEpoch: 5));

        three.Reply(new LeaderInfo(Epoch: 4));

        three.ExpectMsg<LinkClosed>();
        peer.ExpectRole(ServerRole.Looking);
    }

    [Fact]
    public void A_follower_acknowledges_a_proposal_when_it_is_on_its_disk()
    {
        Server1FollowsServer3();

        peer.Journal.Pause();
        three.Send(new Proposal(T21));
        three.ExpectNoMsg();

        peer.Journal.Resume();
        three.ExpectMsg(new Ack(T21));
    }

    [Fact]
    public void A_proposal_is_committed_when_it_is_on_the_disks_of_a_majority()
    {
        Server1Leads();

        var create = new Create("/orders", [], Acl.Open);
        peer.Journal.Pause();
        peer.Client.Send(peer.Ref, create);
        two.ExpectMsg(new Proposal(T21, create));
        two.Reply(new Ack(T21));
        peer.Client.ExpectNoMsg(); // only server 2 has it on disk

        peer.Journal.Resume(); // now servers 1 and 2 have it
        two.ExpectMsg(new Commit(T21));
        peer.Client.ExpectMsg<CreatedReply>();
    }

    [Fact]
    public void A_follower_commits_when_the_leader_says_so()
    {
        Server1FollowsServer3();

        three.Send(new Proposal(T21));
        Assert.Equal(T11, peer.LastCommitted);

        three.Send(new Commit(T21));
        Assert.Equal(T21, peer.LastCommitted);
    }

    [Fact]
    public void A_leader_that_is_cut_off_commits_nothing_and_steps_down()
    {
        Server1Leads();

        peer.Client.Send(peer.Ref, new Create("/orders", [], Acl.Open));
        peer.Advance(peer.SyncTimeout + peer.Tick); // no probe answers the pings

        peer.ExpectRole(ServerRole.Looking);
        peer.Client.ExpectMsg(new ErrorReply(ZabError.ConnectionLoss));
        Assert.Equal(T11, peer.LastCommitted);
    }

    [Fact]
    public void A_committed_proposal_survives_its_leader()
    {
        // Server 2 has the first proposal and never hears of the second. Servers 1 and 3 have both: that is a majority.
        Server1FollowsServer3();
        three.Send(new Proposal(T21));
        three.Send(new Proposal(T22));
        three.ExpectMsg(new Ack(T21));
        three.ExpectMsg(new Ack(T22));

        three.Disconnect();
        two.ExpectMsg(new Vote(Leader: 1, T22) { Round = 2 });
        two.Reply(new Vote(Leader: 1, T22) { Round = 2 });
        peer.ExpectRole(ServerRole.Leading);

        Join(two, T21);
        two.ExpectMsg(new Diff(After: T21));
        two.ExpectMsg(new Proposal(T22));
        two.ExpectMsg(new NewLeader(Epoch: 3, T22));
        two.Reply(new AckNewLeader(T22));
        Assert.Equal(T22, peer.LastCommitted);
    }

    [Fact]
    public void A_follower_is_sent_what_it_lacks_and_told_what_to_drop()
    {
        Start(new() { History = [T11, T21] });
        Elect(leader: 1, T21);

        Join(two, T11);
        two.ExpectMsg(new Diff(After: T11));
        two.ExpectMsg(new Proposal(T21));

        Join(three, T12);
        three.ExpectMsg(new Trunc(To: T11));
        three.ExpectMsg(new Proposal(T21));
    }

    [Fact]
    public void The_new_epoch_begins_when_a_majority_has_the_history_of_its_leader()
    {
        Start(new() { History = [T11] });
        Elect(leader: 1, T11);

        Join(two, last: default);
        two.FishForMessage(message => message is NewLeader);
        Assert.False(peer.IsServing);

        two.Reply(new AckNewLeader(T11));
        Assert.True(peer.IsServing);
        Assert.Equal(T11, peer.LastCommitted);
    }

    [Fact]
    public void A_proposal_that_only_its_leader_had_is_dropped_when_that_server_comes_back()
    {
        // Server 1 led epoch 1, and crashed when it had just written 1.2. The others continued with 2.1.
        Start(new() { History = [T11, T12] });
        Elect(leader: 3, T21);
        three.ExpectMsg<FollowerInfo>();
        three.Reply(new LeaderInfo(Epoch: 3));
        three.ExpectMsg(new AckEpoch(T12));

        three.Send(new Trunc(To: T11));
        three.Send(new Proposal(T21));
        three.Send(new NewLeader(Epoch: 3, T21));

        three.ExpectMsg(new AckNewLeader(T21));
        Assert.Equal([T11, T21], peer.Journal.History);
    }

    private void Start(ProbedPeerOptions options)
    {
        peer = ProbedPeer.Start(options);
        (two, three) = (peer.Server(2), peer.Server(3));
    }

    private void Elect(int leader, Zxid last)
    {
        two.Send(new Vote(leader, last));
        two.ReceiveAll(); // discards the peer's votes
        three.ReceiveAll();
        three.Send(new Vote(leader, last));
    }

    private static void Join(ServerProbe follower, Zxid last)
    {
        follower.Send(new FollowerInfo(AcceptedEpoch: last.Epoch));
        follower.ExpectMsg<LeaderInfo>();
        follower.Reply(new AckEpoch(last));
    }

    private void Server1Leads()
    {
        Start(new() { History = [T11] });
        Elect(leader: 1, T11);
        two.Send(new FollowerInfo(AcceptedEpoch: 1));
        two.ExpectMsg(new LeaderInfo(Epoch: 2));
        two.Reply(new AckEpoch(T11));
        two.ExpectMsg(new Diff(After: T11));
        two.ExpectMsg(new NewLeader(Epoch: 2, T11));
        two.Reply(new AckNewLeader(T11));
        two.ExpectMsg(new UpToDate(Committed: T11));
    }

    private void Server1FollowsServer3()
    {
        Start(new() { History = [T11] });
        Elect(leader: 3, T11);
        three.ExpectMsg(new FollowerInfo(AcceptedEpoch: 1));
        three.Reply(new LeaderInfo(Epoch: 2));
        three.ExpectMsg(new AckEpoch(T11));
        three.Reply(new Diff(After: T11));
        three.Reply(new NewLeader(Epoch: 2, T11));
        three.ExpectMsg(new AckNewLeader(T11));
        three.Reply(new UpToDate(Committed: T11));
    }
}
