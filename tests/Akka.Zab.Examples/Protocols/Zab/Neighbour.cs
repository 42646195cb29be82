using Akka.Actor;
using Akka.TestKit;
using Akka.Zab.Protocol;
using Akka.Zab.Tests.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Examples.Protocols.Zab;

/// <summary>A scripted server 2 or 3. It talks to server 1, which runs the real protocol code.</summary>
internal sealed class Neighbour(int id, TestProbe probe, IActorRef server1)
{
    private long link, sent, last;
    private int epoch;

    /// <param name="leader">The server to vote for.</param>
    /// <param name="last">The last transaction of that server.</param>
    /// <param name="epoch">The epoch that this server was last in, if that is later than the transaction's.</param>
    /// <param name="round">The number of the election.</param>
    public void VotesFor(int leader, long last, int epoch = 0, long round = 1)
    {
        while (probe.HasMessages)
            probe.ReceiveOne(TimeSpan.Zero); // discards messages from before this vote
        var vote = new Vote(leader, last, Math.Max(epoch, Zxid.Epoch(last)));
        server1.Tell(new Notification(id, ServerRole.Looking, round, vote), probe);
    }

    public void HearsVoteFor(int leader) => Assert.Equal(leader, Hears<Notification>().Vote.Leader);

    public void HearsAck(long zxid) => Assert.Equal(zxid, Hears<Ack>().Zxid);

    /// <summary>Returns the next message of this type, and skips the messages before it.</summary>
    public T Hears<T>() => (T)probe.FishForMessage(static message => message is T);

    public void HearsNo<T>()
    {
        while (probe.HasMessages)
            Assert.IsNotType<T>(probe.ReceiveOne(TimeSpan.Zero));
    }

    // As a follower of server 1.

    /// <summary>Accepts server 1's epoch, and reports its own last zxid.</summary>
    /// <param name="last">Its last transaction.</param>
    /// <param name="promised">Its accepted epoch, if that is later than its last transaction.</param>
    /// <returns>The epoch of server 1.</returns>
    public int Joins(long last, int promised = 0)
    {
        (link, sent) = (id, 0);
        promised = Math.Max(promised, Zxid.Epoch(last));
        Says(new FollowerInfo(link, 0, ProtocolVersion.Current, id, MemberRole.Participant, promised));
        var invitation = Hears<LeaderInfo>();
        Says(new AckEpoch(link, 0, Zxid.Epoch(last), last, Counts: true));
        return invitation.Epoch;
    }

    /// <summary>Acknowledges that server 1's history is on disk.</summary>
    public void CatchesUp() => Says(new AckNewLeader(link, 0, Hears<NewLeader>().LastZxid));

    public void Acknowledges(long zxid) => Says(new Ack(link, 0, zxid));

    // As the leader of server 1.

    /// <summary>Proposes a new epoch to server 1.</summary>
    public void Invites(int epoch)
    {
        (link, sent, this.epoch) = (Hears<FollowerInfo>().Link, 0, epoch);
        Says(new LeaderInfo(link, 0, ProtocolVersion.Current, epoch));
    }

    /// <summary>Starts a DIFF: server 1's history is correct up to this zxid.</summary>
    public void ContinuesAfter(long zxid) => Says(new SyncDiff(link, 0, last = zxid));

    /// <summary>Starts a TRUNC: server 1 discards its history after this zxid.</summary>
    public void CutsOffAfter(long zxid) => Says(new SyncTrunc(link, 0, last = zxid));

    /// <summary>Sends a transaction that server 1 lacks.</summary>
    public void Sends(long zxid) => Says(new SyncBatch(link, 0, zxid, last = zxid, Transaction(zxid).Bytes));

    /// <summary>Completes synchronisation, so that server 1 serves in the new epoch.</summary>
    public void Leads()
    {
        Says(new NewLeader(link, 0, epoch, last));
        Hears<AckNewLeader>();
        Says(new UpToDate(link, 0, last));
    }

    public void Proposes(long zxid) => Says(new Propose(link, 0, zxid, zxid, Transaction(zxid).Bytes, Committed: last));

    /// <summary>A majority has everything up to here on disk.</summary>
    public void Commits(long zxid) => Says(new Commit(link, 0, zxid));

    public void Dies() => server1.Tell(new ServerUnreachable(id));

    /// <summary>A transaction that changes nothing.</summary>
    public static TxnBatch Transaction(long zxid) =>
        Batches.Batch(Zxid.Epoch(zxid), Zxid.Counter(zxid), Zxid.Counter(zxid));

    /// <summary>Messages on a link are numbered, so that the other side notices when one is lost.</summary>
    private void Says(LinkMessage message) => server1.Tell(message with { Number = ++sent }, probe);
}
