using System.Buffers.Binary;
using Akka.Zab.History;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Protocol;

/// <summary>A follower ends the link on an impossible message, and writes nothing of it to its journal.</summary>
public class AbsurdLeaderTests : FollowerTest
{
    private const int FarAhead = MessageCheck.MaxAhead + 100;

    [Theory]
    [InlineData(int.MaxValue)]
    [InlineData(FarAhead)]
    [InlineData(0)]
    [InlineData(-1)]
    public void An_absurd_epoch_is_not_promised(int epoch)
    {
        Elect();
        Send(new LeaderInfo(link, ++sent, ProtocolVersion.Current, epoch == FarAhead ? ClockEpoch + epoch : epoch));
        AssertLooking();
        ExpectNothing(Journal);
    }

    [Fact]
    public void A_batch_or_a_commit_that_does_not_fit_ends_the_link()
    {
        var next = Batches.Batch(5, 1, 2);
        Func<LinkMessage>[] absurd =
        [
            () => Propose(Batches.Batch(5, 7, 8)),
            () => Propose(Batches.Batch(6, 1, 2)),
            () => Propose(next) with { LastZxid = next.LastZxid + 1 },
            () => Propose(next) with { FirstZxid = -1 },
            () => Propose(next) with { Bytes = [] },
            () => Propose(next) with { Bytes = null! },
            () => Propose(next) with { Bytes = Changed(next, at: 0, to: 99) },
            () => Propose(next) with { Bytes = Changed(next, at: 14, to: 99) },
            () => new Commit(link, ++sent, long.MaxValue),
            () => new Commit(link, ++sent, -1),
            () => new NewLeader(link, ++sent, 5, 0),
            () => new SyncTrunc(link, ++sent, 0),
        ];
        Serve();
        foreach (var make in absurd)
        {
            Send(make());
            AssertLooking();
            ExpectNothing(Journal);
            Replica.ReceiveWhile<object>(TimeSpan.Zero, message => message);
            Sessions.ReceiveWhile<object>(TimeSpan.Zero, message => message);
            Again();
        }
    }

    /// <summary>A batch of a version that is not known, or with a kind of transaction that is not: intact all the same.</summary>
    private static byte[] Changed(TxnBatch batch, int at, byte to)
    {
        const int checksumEnd = 5;
        var bytes = (byte[])batch.Bytes.Clone();
        bytes[at] = to;
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(1), Checksum.Crc32C(bytes.AsSpan(checksumEnd)));
        return bytes;
    }

    private void Again()
    {
        var vote = new Vote(Leader, Zxid.Of(99, 1), 99);
        Vote(2, vote, round: 1, ServerRole.Following);
        Vote(Leader, vote, round: 1, ServerRole.Leading);
        // The pause does not follow a message that the filter has rejected.
        if (Status().Role == ServerRole.Looking)
            Time.Advance(Settings.Tick / 2);
        link = Next<FollowerInfo>(Leader).Link;
        sent = 0;
        Send(new LeaderInfo(link, ++sent, ProtocolVersion.Current, 5));
        Next<AckEpoch>(Leader);
        Send(new SyncDiff(link, ++sent, 0));
        Send(new NewLeader(link, ++sent, 5, 0));
        Given<EstablishEpoch>();
        MakeDurable();
        Next<AckNewLeader>(Leader);
        Send(new UpToDate(link, ++sent, 0));
        Assert.Equal(ServerRole.Following, Status().Role);
    }
}
