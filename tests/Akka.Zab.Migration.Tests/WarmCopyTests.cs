using Akka.Configuration;
using Akka.Zab.History;
using Akka.Zab.Hosting;
using Akka.Zab.Migration;
using static Akka.Zab.Migration.Tests.ScriptedLeader;

namespace Akka.Zab.Migration.Tests;

public sealed class WarmCopyTests
{
    [Theory]
    [InlineData(0, 3, true)]
    [InlineData(0, 1, false)]
    [InlineData(1, 3, false)]
    public async Task A_snapshot_with_an_earlier_zxid_may_replace_only_the_start_of_an_epoch(int counter, int leaderEpoch, bool isTaken)
    {
        using var files = new HandwrittenFiles();
        var config = ConfigurationFactory.ParseString(
            $"akka.zab {{ server-id = 1, data-dir = \"{files.Folder.Escaped()}\" }}");
        var settings = ZabSettings.Read(config);
        await using var journal = await CopyJournal.OpenAsync(settings, config, default);
        var warm = new WarmCopy(journal, Wiring.Ensemble(settings), (_, _) => { });

        warm.Publish(new ObserverEvent.Snapshot(StoredTree.Initial(), At(2, counter), null, 2));
        warm.Publish(new ObserverEvent.Snapshot(StoredTree.Initial(), At(1, 5), null, leaderEpoch));
        warm.Fail(new EndOfStreamException());

        await Assert.ThrowsAsync(isTaken ? typeof(EndOfStreamException) : typeof(MigrationException), () => warm.RunAsync(default));
        Assert.Equal(isTaken ? At(1, 5) : At(2, counter), journal.LastZxid);
    }

    [Fact]
    public void A_replaced_history_is_committed_only_up_to_its_own_snapshot()
    {
        var state = new JournalState();

        state.Apply(new HistoryReplaced(new SnapshotRef(1, At(2, 0), 1), 2, 2, []), 1, keep: false);
        state.Apply(new HistoryReplaced(new SnapshotRef(2, At(1, 5), 1), 2, 2, []), 2, keep: false);

        Assert.Equal(At(1, 5), state.Committed);
    }
}
