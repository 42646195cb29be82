using Akka.Zab.History;
using Akka.Zab.Tree;
using static Akka.Zab.Tests.Protocol.Batches;

namespace Akka.Zab.Tests.History;

public sealed class JournalReplayTests
{
    // Row 5 ended the first epoch, so the zxids have no visible gap.
    private static readonly HistoryEvent?[] WithHole =
    [
        new EpochAccepted(1), new EpochEstablished(1), Row(1, 1), Row(1, 2), null,
        new EpochAccepted(2), new EpochEstablished(2), Row(2, 1),
    ];

    [Fact]
    public void Only_promises_count_after_a_hole()
    {
        var (state, replay) = Read(WithHole);

        Assert.Equal(5, replay.Hole);
        Assert.Equal((Zxid.Of(1, 2), 1, 2), (state.LastZxid, state.CurrentEpoch, state.AcceptedEpoch));
    }

    [Fact]
    public void An_accepted_loss_closes_the_hole_however_many_rows_are_deleted_later()
    {
        HistoryEvent?[] rows = [.. WithHole, .. Read(WithHole).Replay.AcceptLoss(), Row(1, 3)];
        Assert.Null(Read(rows).Replay.Hole);
        Assert.Equal(VoteState.Lost, Read(rows).State.Vote);

        for (var deleted = 0; deleted <= 4; deleted++)
        {
            var (state, replay) = Read([.. rows, Snapshot(1, 2)], deleted);
            state.Check();
            Assert.Null(replay.Hole);
            Assert.Equal(Zxid.Of(1, 3), state.LastZxid);
        }
    }

    [Fact]
    public void A_snapshot_closes_a_hole_only_if_it_reaches_beyond_it()
    {
        var (state, replay) = Read([.. WithHole, Snapshot(2, 1), Row(2, 2)]);

        state.Check();
        Assert.Null(replay.Hole);
        Assert.Equal(Zxid.Of(2, 2), state.LastZxid);
        Assert.False(state.Index.After(Zxid.Of(1, 1)).Exists);
        Assert.Equal(5, Read([.. WithHole, Snapshot(1, 2)]).Replay.Hole);
    }

    [Fact]
    public void Missing_rows_at_either_end_are_noticed()
    {
        Assert.Equal(5, Read(WithHole[..5]).Replay.Hole);
        Assert.True(Read(WithHole, deleted: 5).Replay.LacksStart);
    }

    private static BatchAppended Row(int epoch, uint counter) => BatchAppended.Of(Batch(epoch, counter, counter));

    private static SnapshotTaken Snapshot(int epoch, uint counter) => new(new(1, Zxid.Of(epoch, counter), 1), 2, 2, []);

    private static (JournalState State, JournalReplay Replay) Read(HistoryEvent?[] rows, int deleted = 0)
    {
        var state = new JournalState();
        var replay = new JournalReplay(state);
        foreach (var (index, row) in rows.Index().Skip(deleted).Where(row => row.Item is not null))
            replay.Apply(row!, index + 1, keep: true);
        replay.Expect(rows.Length);
        return (state, replay);
    }
}
