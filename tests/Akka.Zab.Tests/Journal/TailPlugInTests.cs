using Akka.Zab.History;
using Akka.Zab.Journal;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Tests.Journal;

/// <summary>The SQLite plug-in with the settings that it has in a data folder.</summary>
[Trait("Tier", "System")]
public sealed class TailPlugInTests : JournalTestKit
{
    private const string InDataFolder = $"{JournalTable.ExclusiveKey} = on, {JournalTail.OwnerKey} = {Id}";

    [Fact]
    public void A_replay_and_a_deletion_cross_from_the_table_into_the_files_and_a_stop_leaves_only_the_table()
    {
        using (var before = Open(PlugIn.Own, InDataFolder))
            before.Write(1, new EpochAccepted(1), new EpochAccepted(2));
        using (var journal = Open(PlugIn.Own, InDataFolder))
        {
            for (var i = 3; i <= 12; i++)
                journal.Write(i, new BatchAppended(i, i, new byte[1 << 20], 0));
            Assert.Equal(3, TailedJournal.FilesIn(Folder).Length);
            Assert.Equal([2L, 3, 4, 5, 6, 7], journal.Read(from: 2, max: 6).Events.Select(e => e.SequenceNr));

            journal.Delete(8);

            Assert.Equal(2, TailedJournal.FilesIn(Folder).Length);
        }

        Assert.Empty(TailedJournal.FilesIn(Folder));
        using var unmodified = Open(PlugIn.Sql);
        Assert.Equal([9L, 10, 11, 12], unmodified.Read().Events.Select(e => ((BatchAppended)e.Payload).LastZxid));
    }

    [Fact]
    public void A_stop_that_cannot_write_the_table_keeps_the_tail_for_the_next_one()
    {
        using (var other = new SqliteConnection(DataSource))
        using (var journal = Open(PlugIn.Own, InDataFolder))
        {
            journal.Write(1, new EpochAccepted(1));
            other.Open();
            other.BeginTransaction(deferred: false);
        }

        Assert.Single(TailedJournal.FilesIn(Folder));
        using (var journal = Open(PlugIn.Own, InDataFolder))
            Assert.Single(journal.Read().Events);

        Assert.Empty(TailedJournal.FilesIn(Folder));
        Assert.Equal(["epoch-accepted/1"], Ask("SELECT manifest FROM journal"));
    }
}
