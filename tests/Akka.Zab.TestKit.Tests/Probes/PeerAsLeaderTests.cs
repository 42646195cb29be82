using Akka.Actor;
using Akka.TestKit;
using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.TestKit.Probes;
using static Akka.Zab.TestKit.Tests.Probes.Phases;

namespace Akka.Zab.TestKit.Tests.Probes;

public class PeerAsLeaderTests : ActorTest
{
    private static readonly Create CreateA = new("/a", [1], Acl.Open);

    [Fact]
    public void A_read_returns_a_copy_of_the_data()
    {
        using var peer = Leader();
        peer.Client.Send(peer.Ref, CreateA with { Data = new byte[300] });
        peer.Server(2).Send(new Ack(T21));
        peer.Client.ExpectMsg<CreatedReply>();

        peer.Client.Send(peer.Ref, new GetData("/a"));
        peer.Client.ExpectMsg<DataReply>().Data![0] = 2;
        peer.Client.Send(peer.Ref, new GetData("/a"));

        Assert.Equal(new byte[300], peer.Client.ExpectMsg<DataReply>().Data);
    }

    [Fact]
    public void Every_write_has_its_own_proposal_and_an_ack_commits_all_up_to_it()
    {
        using var peer = Leader();
        var writes = Enumerable.Range(1, 70).Select(i => new Create($"/{i}", [], Acl.Open)).ToArray();
        var proposals = writes.Select((write, i) => new Proposal(new(2, (uint)i + 1), write)).ToArray();

        foreach (var write in writes)
            peer.Client.Send(peer.Ref, write);
        Assert.Equal(proposals[..64], peer.Server(2).ReceiveAll());

        peer.Server(2).Send(new Ack(T22));
        Assert.Equal([new Commit(T22), proposals[64], proposals[65]], peer.Server(2).ReceiveAll());
        Assert.Equal("/1", peer.Client.ExpectMsg<CreatedReply>().Path);
        Assert.Equal(T22.Value, peer.Client.ExpectMsg<CreatedReply>().Stat.CreatedZxid);
        peer.Client.ExpectNoMsg();
    }

    [Fact]
    public void An_invalid_write_is_refused_after_a_quorum_has_answered_a_ping()
    {
        using var peer = Leader();
        var (two, delete) = (peer.Server(2), new Delete("/missing"));

        two.Send(new ForwardedWrite(delete));
        two.ExpectMsg<PeerPing>();
        two.ExpectNoMsg();
        two.Send(new PeerPong());

        two.ExpectMsg(new ForwardedReply(delete, new ErrorReply(ZabError.NoNode)));
    }

    [Fact]
    public async Task The_test_actor_and_Ask_are_clients_too()
    {
        using var peer = Leader();

        peer.Ref.Tell(CreateA);
        peer.Server(2).Send(new Ack(T21));

        await ExpectMsgAsync<CreatedReply>();
        Assert.Equal([1], (await peer.Ref.Ask<DataReply>(new GetData("/a"))).Data!);
        await peer.Server(2).ExpectMsgAsync(new Proposal(T21, CreateA));
    }

    [Fact]
    public void A_follower_behind_the_snapshot_is_sent_it()
    {
        using var peer = Leader(new() { Snapshot = T12, History = [T13] });
        peer.Client.Send(peer.Ref, CreateA);

        peer.Server(3).Send(new FollowerInfo(1));
        peer.Server(3).Send(new AckEpoch(T11));

        Assert.Equal([new LeaderInfo(2), new Snap(T13), new Proposal(T21, CreateA), new NewLeader(2, T21)], peer.Server(3).ReceiveAll());
    }

    [Fact]
    public void An_observer_is_informed_of_commits_and_its_ack_does_not_count()
    {
        using var peer = Leader(new() { Observers = [4], History = [T11] });
        Join(peer.Server(4), T11);

        peer.Client.Send(peer.Ref, CreateA);
        peer.Server(4).ExpectNoMsg();
        peer.Server(2).Send(new Ack(T21));

        peer.Server(4).ExpectMsg(new Inform(T21, CreateA));
    }

    [Fact]
    public void A_leader_stays_while_an_auto_pilot_answers_its_pings()
    {
        using var peer = Leader();
        peer.Server(2).SetAutoPilot(new DelegateAutoPilot((sender, message) =>
        {
            if (message is PeerPing)
                sender.Tell(new PeerPong());
            return AutoPilot.KeepRunning;
        }));

        peer.Advance(peer.Tick * 30);

        peer.ExpectRole(ServerRole.Leading);
        Assert.Equal(Enumerable.Repeat(new PeerPing(), 60), peer.Server(2).ReceiveAll());
    }

    [Fact]
    public void A_leader_steps_down_when_its_last_follower_leaves()
    {
        using var peer = Leader();
        Join(peer.Server(3), T11);

        peer.Server(2).Disconnect();
        peer.ExpectRole(ServerRole.Leading);
        peer.Server(3).Send(new LinkClosed("stops"));

        peer.ExpectRole(ServerRole.Looking);
    }

    [Fact]
    public void A_leader_that_no_one_joins_steps_down_after_the_init_timeout()
    {
        using var peer = Elected(1);

        peer.Advance(peer.InitTimeout);
        peer.ExpectRole(ServerRole.Leading);
        peer.Advance(peer.Tick);

        peer.ExpectRole(ServerRole.Looking);
    }
}
