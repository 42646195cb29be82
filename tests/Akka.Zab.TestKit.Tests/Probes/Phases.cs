using Akka.Zab.TestKit.Probes;

namespace Akka.Zab.TestKit.Tests.Probes;

/// <summary>Takes a peer through the phases of ZAB, into epoch 2.</summary>
internal static class Phases
{
    public static readonly Zxid T11 = new(1, 1), T12 = new(1, 2), T13 = new(1, 3), T21 = new(2, 1), T22 = new(2, 2);

    /// <summary>Server 1 with the history 1.1, elected and without followers.</summary>
    public static ProbedPeer Elected(int leader, ProbedPeerOptions? options = null)
    {
        var peer = ProbedPeer.Start(options ?? new() { History = [T11] });
        var vote = new Vote(leader, peer.LastZxid);
        peer.Server(2).Send(vote);
        peer.Server(2).ReceiveAll();
        peer.Server(3).ReceiveAll();
        peer.Server(3).Send(vote);
        return peer;
    }

    /// <summary>Server 1 serves, and server 2 follows it.</summary>
    public static ProbedPeer Leader(ProbedPeerOptions? options = null)
    {
        var peer = Elected(1, options);
        Join(peer.Server(2), peer.LastZxid);
        peer.Server(3).ReceiveAll();
        return peer;
    }

    /// <summary>Server 1 serves, and follows server 3.</summary>
    public static ProbedPeer Follower()
    {
        var peer = Elected(3);
        Lead(peer.Server(3), T11);
        return peer;
    }

    public static void Join(ServerProbe follower, Zxid last)
    {
        follower.Send(new FollowerInfo(1));
        follower.Send(new AckEpoch(last));
        follower.Send(new AckNewLeader(last));
        Assert.Equal(new UpToDate(last), follower.ReceiveAll()[^1]);
    }

    public static void Lead(ServerProbe leader, Zxid last)
    {
        leader.Send(new LeaderInfo(2));
        leader.Send(new Diff(last));
        leader.Send(new NewLeader(2, last));
        leader.Send(new UpToDate(last));
        Assert.Equal(new AckNewLeader(last), leader.ReceiveAll()[^1]);
    }
}
