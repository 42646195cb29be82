using Akka.Actor;
using Akka.Persistence;
using Akka.Zab.History;

namespace Akka.Zab.Tests.History;

public sealed class SnapshotManagerTests : ActorTest
{
    // Deletions are requested one at a time and in order, so this number marks the end of the leftovers.
    private const int Marker = int.MaxValue;

    [Theory]
    [InlineData(new int[0], 1, 0)]
    [InlineData(new[] { 5, 3 }, 1, 3)]
    [InlineData(new[] { 100_000 }, 99_000, 1_000)]
    [InlineData(new[] { 100_000, 100_000, 99_999 }, 98_999, 1_000)]
    [InlineData(new[] { 100_000, 99_990, 98_500 }, 97_500, 2_498)]
    public void A_start_deletes_from_1000_numbers_below_the_oldest_retained_snapshot(
        int[] retained, int lowest, int count)
    {
        var state = new JournalState();
        if (retained.Select(number => new SnapshotRef(number, 1, 1)).ToArray() is [var newest, .. var earlier])
            state.Apply(new SnapshotTaken(newest, 1, 1, earlier), 1, keep: false);
        var store = TestActor;

        Sys.ActorOf(Props.Create(() => new StartingHistory(state, store)));

        var deleted = new List<string>();
        while (ExpectMsg<DeleteSnapshots>() is var delete && delete.PersistenceId != NameOf(Marker))
        {
            deleted.Add(delete.PersistenceId);
            Assert.InRange(deleted.Count, 0, count);
            LastSender.Tell(new DeleteSnapshotsSuccess(delete.Criteria));
        }

        var expected = Enumerable.Range(lowest, count + retained.Distinct().Count()).Except(retained);
        Assert.Equal(expected.Reverse().Select(NameOf), deleted);
    }

    private static string NameOf(int number) => SnapshotNames.For(HistorySettings.Default.PersistenceId, number);

    private sealed class StartingHistory(JournalState state, IActorRef store) : UntypedActor
    {
        protected override void PreStart()
        {
            var (settings, services) = (HistorySettings.Default, HistoryServices.Unmonitored(TimeProvider.System));
            var snapshots = new SnapshotManager(settings, services, state, Context, store, ActorRefs.Nobody);
            snapshots.DeleteLeftovers();
            snapshots.DeleteDropped([new SnapshotRef(Marker, 1, 1)]);
        }

        protected override void OnReceive(object message) => Unhandled(message);
    }
}
