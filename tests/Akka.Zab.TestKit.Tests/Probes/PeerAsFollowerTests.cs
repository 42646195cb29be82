using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.TestKit.Probes;
using static Akka.Zab.TestKit.Tests.Probes.Phases;

namespace Akka.Zab.TestKit.Tests.Probes;

public class PeerAsFollowerTests
{
    private static readonly Create CreateA = new("/a", [1], Acl.Open);

    [Fact]
    public void A_write_is_forwarded_and_answered_when_it_is_committed()
    {
        using var peer = Follower();
        var leader = peer.Server(3);

        peer.Client.Send(peer.Ref, CreateA);
        leader.Reply(new Proposal(T21, leader.ExpectMsg<ForwardedWrite>().Write));
        leader.ExpectMsg(new Ack(T21));
        peer.Client.ExpectNoMsg();
        leader.Reply(new Commit(T21));

        Assert.Equal("/a", peer.Client.ExpectMsg<CreatedReply>().Path);
    }

    [Fact]
    public void A_write_of_equal_content_answers_the_forwarded_one()
    {
        using var peer = Follower();
        var (leader, refusal) = (peer.Server(3), new ErrorReply(ZabError.NodeExists));
        peer.Client.Send(peer.Ref, CreateA);
        peer.Client.Send(peer.Ref, CreateA);

        leader.Send(new Proposal(T21, CreateA with { Data = [1] }));
        leader.Send(new ForwardedReply(CreateA with { Data = [1] }, refusal));
        leader.Send(new Commit(T21));

        Assert.Equal("/a", peer.Client.ExpectMsg<CreatedReply>().Path);
        peer.Client.ExpectMsg(refusal);
    }

    [Fact]
    public void Of_two_equal_forwarded_writes_the_one_that_is_passed_back_is_answered()
    {
        using var peer = Follower();
        var (leader, refusal) = (peer.Server(3), new ErrorReply(ZabError.NoAuth));
        var second = new Akka.TestKit.TestProbe(peer.Client.Sys, new Akka.TestKit.Xunit2.XunitAssertions());
        peer.Client.Send(peer.Ref, CreateA);
        second.Send(peer.Ref, CreateA with { Data = [1] });

        leader.Send(new ForwardedReply(leader.ReceiveAll().OfType<ForwardedWrite>().Last().Write, refusal));

        peer.Client.ExpectNoMsg();
        second.ExpectMsg(refusal);
    }

    [Fact]
    public void A_refusal_reaches_the_client_after_the_earlier_proposals_are_committed()
    {
        using var peer = Follower();
        var (leader, refusal) = (peer.Server(3), new ErrorReply(ZabError.NodeExists));
        leader.Send(new Proposal(T21, CreateA));
        peer.Client.Send(peer.Ref, CreateA);

        Assert.Contains("ForwardedReply", Assert.Throws<ProbeException>(() => leader.Send(new Proposal(T22, CreateA))).Message);
        leader.Send(new ForwardedReply(CreateA, refusal));
        peer.Client.ExpectNoMsg();
        leader.Send(new Commit(T21));

        peer.Client.ExpectMsg(refusal);
    }

    [Fact]
    public void The_epoch_and_the_history_are_acknowledged_only_when_they_are_durable()
    {
        using var peer = Elected(3);
        var leader = peer.Server(3);
        leader.ExpectMsg<FollowerInfo>();

        peer.Journal.Pause();
        leader.Reply(new LeaderInfo(2));
        leader.ExpectNoMsg();
        Assert.Equal(1, peer.Journal.AcceptedEpoch);
        peer.Journal.Resume();
        leader.ExpectMsg(new AckEpoch(T11));

        peer.Journal.Pause();
        leader.Reply(new Diff(T11));
        leader.Reply(new NewLeader(2, T11));
        leader.ExpectNoMsg();
        Assert.Equal((2, 1), (peer.Journal.AcceptedEpoch, peer.Journal.CurrentEpoch));
        peer.Journal.Resume();
        leader.ExpectMsg(new AckNewLeader(T11));
        Assert.Equal((2, 2), (peer.Epoch, peer.Journal.CurrentEpoch));
    }

    [Fact]
    public void A_restart_loses_what_was_not_durable()
    {
        using var peer = Follower();
        peer.Server(3).Send(new Proposal(T21));
        peer.Journal.Pause();
        peer.Server(3).Send(new Proposal(T22));
        Assert.Equal(T22, peer.LastZxid);

        peer.Restart();
        peer.Journal.Resume();

        Assert.Equal([new Ack(T21), new Vote(1, T21)], peer.Server(3).ReceiveAll());
        Assert.Equal([T11, T21], peer.Journal.History);
    }

    [Fact]
    public void A_snapshot_replaces_the_history()
    {
        using var peer = Elected(3);
        var leader = peer.Server(3);

        leader.Send(new LeaderInfo(2));
        leader.Send(new Snap(T12));
        leader.Send(new Proposal(T13, CreateA));
        leader.Send(new NewLeader(2, T13));
        leader.Send(new UpToDate(T13));

        Assert.Equal([new FollowerInfo(1), new AckEpoch(T11), new AckNewLeader(T13)], leader.ReceiveAll());
        Assert.Equal((T12, T13), (peer.Journal.Snapshot, peer.Journal.History.Single()));
        peer.Client.Send(peer.Ref, new GetData("/a"));
        Assert.Equal([1], peer.Client.ExpectMsg<DataReply>().Data!);
    }

    [Fact]
    public void A_follower_answers_pings_and_leaves_a_silent_leader()
    {
        using var peer = Follower();

        peer.Advance(peer.SyncTimeout);
        peer.Server(3).Send(new PeerPing());
        peer.Server(3).ExpectMsg<PeerPong>();
        peer.Advance(peer.SyncTimeout);
        peer.ExpectRole(ServerRole.Following);
        peer.Advance(peer.Tick);

        peer.Server(3).ExpectMsg<LinkClosed>();
        peer.Client.Send(peer.Ref, new GetData("/"));
        peer.Client.ExpectMsg(new ErrorReply(ZabError.ConnectionLoss));
    }

    [Fact]
    public void A_late_proposal_of_a_former_leader_is_ignored()
    {
        using var peer = Follower();
        peer.Server(3).Disconnect();

        peer.Server(3).Send(new Proposal(T21));

        Assert.Equal(T11, peer.LastZxid);
    }

    [Fact]
    public void The_peer_can_be_an_observer()
    {
        using var peer = ProbedPeer.Start(new() { Id = 4, Observers = [4] });
        peer.Server(2).Send(new Vote(3) { Role = ServerRole.Following });
        peer.Server(3).Send(new Vote(3) { Role = ServerRole.Leading });
        Lead(peer.Server(3), default);

        peer.Server(3).Send(new Inform(T21, CreateA));

        peer.ExpectRole(ServerRole.Observing);
        Assert.Equal(T21, peer.LastCommitted);
    }
}
