using Akka.Zab.Protocol;
using Akka.Zab.TestKit.Probes;
using Xunit;

public class FirstProbeTest : Akka.TestKit.Xunit2.TestKit
{
    [Fact]
    public void An_elected_peer_proposes_a_new_epoch()
    {
        using var peer = ProbedPeer.Start();   // server 1 of three
        var (two, three) = (peer.Server(2), peer.Server(3));
        two.ExpectMsg(new Vote(Leader: 1));
        two.Reply(new Vote(Leader: 1));
        three.Send(new Vote(Leader: 1));
        peer.ExpectRole(ServerRole.Leading);

        two.Send(new FollowerInfo(AcceptedEpoch: 4));
        two.ExpectMsg(new LeaderInfo(Epoch: 5));
        two.Reply(new AckEpoch());
        two.ExpectMsg<Diff>();
        two.ExpectMsg(new NewLeader(Epoch: 5));
    }
}
