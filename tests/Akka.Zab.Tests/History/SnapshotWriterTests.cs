using Akka.Actor;
using Akka.Persistence;
using Akka.TestKit;
using Akka.Zab.History;
using Akka.Zab.Tests.Protocol;

namespace Akka.Zab.Tests.History;

/// <summary>How a snapshot's chunks get into their store, in virtual time; a probe stands for the store.</summary>
public class SnapshotWriterTests : ActorTest
{
    private static readonly TimeSpan Work = TimeSpan.FromMilliseconds(30);
    private readonly TestProbe store;
    private readonly TestProbe history;

    public SnapshotWriterTests()
        : base("""
            akka.loglevel = OFF
            akka.scheduler.implementation = "Akka.TestKit.TestScheduler, Akka.TestKit"
            akka.actor.default-dispatcher.type = "Akka.TestKit.CallingThreadDispatcherConfigurator, Akka.TestKit"
            akka.actor.internal-dispatcher.type = "Akka.TestKit.CallingThreadDispatcherConfigurator, Akka.TestKit"
            """)
    {
        store = CreateTestProbe("store");
        history = CreateTestProbe("history");
    }

    private VirtualTime Time => field ??= new VirtualTime(Sys);

    [Fact]
    public void In_the_background_it_rests_after_each_chunk_for_as_long_as_that_took()
    {
        Start(Time.Clock);
        Save(1, takes: Work);
        Assert.False(store.HasMessages);

        Time.Advance(Work - TimeSpan.FromMilliseconds(1));
        Assert.False(store.HasMessages);
        Time.Advance(TimeSpan.FromMilliseconds(1));

        Save(2, takes: Work);
        Time.Advance(Work);
        Assert.Equal(new SnapshotRef(7, 9, 2), history.ExpectMsg<SnapshotWriter.Written>().Snapshot);
    }

    [Fact]
    public void When_someone_waits_for_it_it_does_not_rest()
    {
        Start(restsBy: null);

        Save(1, takes: Work);
        Save(2, takes: Work);

        history.ExpectMsg<SnapshotWriter.Written>();
    }

    [Fact]
    public void What_is_left_of_an_earlier_attempt_goes_first()
    {
        history.ChildActorOf(SnapshotWriter.Props(store, "zab-1", new SnapshotRef(7, 9, 0), SnapshotRow.Of([[1]]), null));

        Assert.Equal("zab-1-snapshot-7", store.ExpectMsg<DeleteSnapshots>().PersistenceId);
        Assert.False(store.HasMessages);
        store.Reply(new DeleteSnapshotsFailure(SnapshotNames.All, new IOException("disk full")));
        Assert.Equal("disk full", history.ExpectMsg<SnapshotWriter.Failed>().Reason);
    }

    [Fact]
    public void Chunks_that_cannot_be_made_are_told_once()
    {
        IEnumerable<byte[]> Chunks()
        {
            yield return [1];
            throw new InvalidOperationException("no second chunk");
        }

        history.ChildActorOf(SnapshotWriter.Props(store, "zab-1", new SnapshotRef(7, 9, 0), SnapshotRow.Of(Chunks()), null));
        store.ExpectMsg<DeleteSnapshots>();
        store.Reply(new DeleteSnapshotsSuccess(SnapshotNames.All));
        Save(1, takes: Work);

        Assert.Equal("no second chunk", history.ExpectMsg<SnapshotWriter.Failed>().Reason);
        Assert.False(store.HasMessages);
    }

    /// <summary>What is under its number already belongs to earlier snapshots.</summary>
    [Fact]
    public void Rows_that_the_store_has_are_neither_written_nor_deleted()
    {
        SnapshotRow[] rows = [new(3, null), new(5, [1]), new(4, null), new(6, [2])];
        history.ChildActorOf(SnapshotWriter.Props(store, "zab-1", new SnapshotRef(7, 9, 4), rows, Time.Clock));
        Save(5, takes: Work);
        Time.Advance(Work);
        Save(6, takes: Work);
        Time.Advance(Work);

        Assert.Equal(new SnapshotRef(7, 9, 6), history.ExpectMsg<SnapshotWriter.Written>().Snapshot);
        Assert.False(store.HasMessages);
    }

    private void Start(TimeProvider? restsBy)
    {
        history.ChildActorOf(SnapshotWriter.Props(store, "zab-1", new SnapshotRef(7, 9, 0), SnapshotRow.Of([[1], [2]]), restsBy));
        store.ExpectMsg<DeleteSnapshots>();
        store.Reply(new DeleteSnapshotsSuccess(SnapshotNames.All));
    }

    private void Save(int chunk, TimeSpan takes)
    {
        var save = store.ExpectMsg<SaveSnapshot>();
        Assert.Equal(chunk, save.Metadata.SequenceNr);
        Time.Advance(takes);
        store.Reply(new SaveSnapshotSuccess(save.Metadata));
    }
}
