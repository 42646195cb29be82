using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Akka.Zab.History;
using Akka.Zab.Hosting;
using Akka.Zab.Journal;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Tests.Journal;

/// <summary>The member's SQLite journal and that of Akka.Persistence.Sql read and write the same tables.</summary>
[Trait("Tier", "System")]
public sealed class SqliteJournalTests : JournalTestKit
{
    [Theory]
    [InlineData(PlugIn.Own, PlugIn.Sql, false)]
    [InlineData(PlugIn.Sql, PlugIn.Own, false)]
    [InlineData(PlugIn.Own, PlugIn.Sql, true)]
    [InlineData(PlugIn.Sql, PlugIn.Own, true)]
    public void Either_plug_in_continues_where_the_other_stopped(PlugIn first, PlugIn second, bool isExclusive)
    {
        if (isExclusive)
            CreateExclusiveFile();
        using (var journal = Open(first))
        {
            for (var i = 1; i <= 6; i++)
                journal.Write(i, new EpochAccepted(i));
            journal.Write(7, new EpochEstablished(6), new HistoryTruncated(5));
            journal.Delete(3);
        }

        using (var journal = Open(second))
        {
            var (events, highest) = journal.Read();
            Assert.Equal(8, highest);
            Assert.Equal(
                [new EpochAccepted(4), new EpochAccepted(5), new EpochAccepted(6), new EpochEstablished(6), new HistoryTruncated(5)],
                events.Select(e => (HistoryEvent)e.Payload));
            journal.Write(9, new EpochAccepted(9));
            journal.Delete(9);
        }

        using (var journal = Open(first))
        {
            var (events, highest) = journal.Read();
            Assert.Empty(events);
            Assert.Equal(9, highest);
            journal.Write(10, new EpochAccepted(10));
        }

        using (var journal = Open(second))
            Assert.Equal([10L], journal.Read().Events.Select(e => e.SequenceNr));
    }

    [Fact]
    public void Both_plug_ins_write_the_same_rows_into_the_same_tables()
    {
        var written = new List<IReadOnlyList<string>>();
        foreach (var plugIn in Enum.GetValues<PlugIn>())
        {
            using (var journal = Open(plugIn))
            {
                journal.Write(1, new EpochAccepted(1));
                journal.Write(2, new EpochAccepted(2), new EpochAccepted(3));
                journal.Write(4, new EpochAccepted(4));
                journal.Delete(2);
            }

            written.Add(
            [
                .. Ask("SELECT name, type, \"notnull\", pk FROM pragma_table_info('journal')"),
                .. Ask(
                    """
                    SELECT ordering, deleted, typeof(deleted), persistence_id, sequence_number, hex(message), tags,
                      manifest, identifier, length(writer_uuid), typeof(created), length(created)
                    FROM journal ORDER BY ordering
                    """),
            ]);
            DatabaseFolder.Close(Folder);
            foreach (var file in Directory.GetFiles(Folder))
                File.Delete(file);
        }

        Assert.Equal(written[1], written[0]);
        Assert.Contains("zab-1", written[0][^1]);
    }

    [Fact]
    public void A_second_persistence_id_makes_an_exclusive_table_shared()
    {
        CreateExclusiveFile();
        using var journal = Open(PlugIn.Own);
        journal.Write(1, new EpochAccepted(1), new EpochAccepted(2));
        Assert.Empty(Ask("SELECT name FROM pragma_index_list('journal')"));

        journal.Send(new AtomicWrite(new Persistent(new EpochAccepted(9), 1, "other")));
        journal.ExpectMsg<WriteMessagesSuccessful>();
        journal.ExpectMsg<WriteMessageSuccess>();
        journal.Write(3, new EpochAccepted(3));

        Assert.Equal([1, 2, 3], journal.Read().Events.Select(e => ((EpochAccepted)e.Payload).Epoch));
        Assert.Equal(["1"], Ask("SELECT sequence_number FROM journal WHERE persistence_id = 'other'"));
        Assert.Equal(["journal", "journal_uq"], Ask("SELECT name FROM sqlite_master ORDER BY name"));
    }

    /// <summary>Writes wait for a checkpoint, so its size limits their pause.</summary>
    [Theory]
    [InlineData(4096, "on"), InlineData(16384, "on"), InlineData(16384, "off")]
    public void Larger_pages_do_not_make_checkpoints_larger(int pageBytes, string exclusive)
    {
        Ask($"PRAGMA page_size = {pageBytes}; VACUUM");
        using var journal = Open(PlugIn.Own, $"{JournalTable.ExclusiveKey} = {exclusive}");

        for (var i = 1; i <= 40; i++)
            journal.Write(i, new BatchAppended(i, i, new byte[256 << 10], 0));

        Assert.InRange(new FileInfo(Path.Combine(Folder, "journal.db-wal")).Length, 3 << 20, 5 << 20);
    }

    [Fact]
    public void SQLite_syncs_each_commit_of_the_table()
    {
        const long Extra = 3;
        using var journal = Open(PlugIn.Own);
        var config = JournalRows.ConfigOf(journal.Sys.Settings.Config.GetConfig("akka.zab.journal"));
        using var file = new JournalFile(config, isExclusive: false);
        using var pragma = new SqliteCommand("PRAGMA synchronous", ConnectionOf(file));

        Assert.Equal(Extra, pragma.ExecuteScalar());

        [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "connection")]
        static extern ref SqliteConnection ConnectionOf(JournalFile file);
    }

    /// <summary>Every write would have to update each index.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_unused_indexes_of_Akka_Persistence_Sql_are_dropped(bool isExclusive)
    {
        if (isExclusive)
            CreateExclusiveFile();
        using (var theirs = Open(PlugIn.Sql))
            theirs.Write(1, new EpochAccepted(1));
        DatabaseFolder.Close(Folder);
        Assert.Equal(3, Ask("SELECT name FROM pragma_index_list('journal')").Count);

        using var own = Open(PlugIn.Own);

        Assert.Single(own.Read().Events);
        Assert.Equal(isExclusive ? [] : ["journal_uq"], Ask("SELECT name FROM pragma_index_list('journal')"));
    }

    /// <summary>The released version made a table with fewer indexes, and without a counter.</summary>
    [Theory, CombinatorialPlugIns]
    public void A_table_that_the_released_version_made_is_used_as_it_is(PlugIn plugIn)
    {
        SqliteFile.Prepare(Path.Combine(Folder, "journal.db"));
        Ask("""
            CREATE TABLE [journal] (
              [ordering] INTEGER NOT NULL PRIMARY KEY, [created] BigInt NOT NULL, [deleted] Bit NOT NULL,
              [persistence_id] NVarChar(255) NOT NULL, [sequence_number] BigInt NOT NULL, [message] VarBinary NOT NULL,
              [tags] NVarChar(100) NULL, [manifest] NVarChar(500) NULL, [identifier] INTEGER NULL,
              [writer_uuid] NVarChar(128) NULL);
            """);
        Ask("CREATE UNIQUE INDEX [journal_uq] ON [journal] ([persistence_id], [sequence_number]);");
        Ask("""
            INSERT INTO journal VALUES (206, 639331350435168216, 0, 'zab-1', 206,
              x'9FCE5F1702000000110100000200000003000000020000000200000001000000A80300000100000002000000',
              '', 'snapshot-taken/1', 5914946, '0bbb8a313130462c8cf287b5147e8f96');
            """);

        using var journal = Open(plugIn);

        var (events, highest) = journal.Read();
        Assert.Equal(206, highest);
        Assert.Equal(new SnapshotRef(2, 0x2_0000_0111, 3), Assert.IsType<SnapshotTaken>(events.Single().Payload).Snapshot);
        journal.Write(207, new EpochAccepted(4));
        journal.Delete(206);
        Assert.Equal([207L], journal.Read().Events.Select(e => e.SequenceNr));
    }

    /// <summary>Thousands of rows are deleted in many steps, so a concurrent write does not wait for all of them.</summary>
    [Fact]
    public void Old_rows_are_deleted_between_the_writes()
    {
        using var journal = Open(PlugIn.Own);
        journal.Write(1, [.. Enumerable.Range(1, 20_000).Select(i => new EpochAccepted(i))]);

        // The mailbox is suspended until both requests are in it, or the deletion could end before the write is sent.
        var actor = (IInternalActorRef)journal.Journal;
        actor.Suspend();
        actor.Tell(new DeleteMessagesTo(Id, 19_999, journal.TestActor), journal.TestActor);
        journal.Send(20_001, new EpochAccepted(1));
        actor.Resume();

        journal.ExpectMsg<WriteMessagesSuccessful>();
        journal.ExpectMsg<WriteMessageSuccess>();
        journal.ExpectMsg<DeleteMessagesSuccess>();
        Assert.Equal([20_000L, 20_001], journal.Read().Events.Select(e => e.SequenceNr));
        Assert.Equal(["3"], Ask("SELECT count(*) FROM journal"));
    }

    /// <summary>Several commits without an fsync could be torn together, which would look like damage.</summary>
    [Fact]
    public void A_deletion_in_many_steps_is_one_commit()
    {
        using var journal = Open(PlugIn.Own);
        journal.Write(1, [.. Enumerable.Range(1, 2_000).Select(i => new EpochAccepted(i))]);
        var before = Commits();

        journal.Delete(1_999);

        Assert.Equal(before + 1, Commits());

        int Commits() => File.ReadAllBytes(Path.Combine(Folder, "journal.db-wal"))[32..].Chunk(24 + 4096)
            .Count(static frame => BitConverter.ToInt32(frame, 4) != 0);
    }

    [Fact]
    public void A_row_that_is_damaged_fails_the_reading_after_those_before_it()
    {
        using var journal = Open(PlugIn.Own);
        journal.Write(1, new EpochAccepted(1));
        journal.Write(2, new EpochAccepted(2));
        Ask("UPDATE journal SET message = x'00' WHERE sequence_number = 2");

        journal.Journal.Tell(new ReplayMessages(1, long.MaxValue, long.MaxValue, Id, journal.TestActor), journal.TestActor);

        Assert.Equal(1, journal.ExpectMsg<ReplayedMessage>().Persistent.SequenceNr);
        Assert.Contains("damaged", $"{journal.ExpectMsg<ReplayMessagesFailure>().Cause}");
    }

    [Fact]
    public void While_the_file_is_locked_a_write_waits_and_nothing_is_lost()
    {
        using var journal = Open(PlugIn.Own);
        journal.Write(1, new EpochAccepted(1));
        journal.Sys.EventStream.Subscribe(journal.TestActor, typeof(Warning));
        using (var other = new SqliteConnection(DataSource))
        {
            other.Open();
            using var held = other.BeginTransaction(deferred: false);
            journal.Send(2, new EpochAccepted(2));
            journal.Send(3, new EpochAccepted(3));

            Assert.Contains(
                $"{Path.Combine(Folder, "journal.db")} cannot be written now",
                $"{journal.ExpectMsg<Warning>().Message}");
            journal.ExpectNoMsg(TimeSpan.Zero);
        }

        for (var i = 2; i <= 3; i++)
        {
            journal.ExpectMsg<WriteMessagesSuccessful>();
            Assert.Equal(i, journal.ExpectMsg<WriteMessageSuccess>().Persistent.SequenceNr);
        }
    }

    [Fact]
    public void While_the_file_cannot_be_read_a_recovery_waits_and_misses_nothing()
    {
        using (var before = Open(PlugIn.Own))
            before.Write(1, new EpochAccepted(1));
        using var journal = Open(PlugIn.Own);
        journal.Sys.EventStream.Subscribe(journal.TestActor, typeof(Warning));
        // The file can only be locked if no other connection is open, including pooled ones.
        DatabaseFolder.Close(Folder);
        using (var other = new SqliteConnection(DataSource))
        {
            other.Open();
            using var command = other.CreateCommand();
            command.CommandText = "PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE";
            command.ExecuteNonQuery();
            journal.Journal.Tell(
                new ReplayMessages(1, long.MaxValue, long.MaxValue, Id, journal.TestActor), journal.TestActor);

            Assert.Contains(
                $"{Path.Combine(Folder, "journal.db")} cannot be read now",
                $"{journal.ExpectMsg<Warning>().Message}");
        }

        Assert.Equal(1, journal.ExpectMsg<ReplayedMessage>().Persistent.SequenceNr);
        Assert.Equal(1, journal.ExpectMsg<RecoverySuccess>().HighestSequenceNr);
    }

    [Fact]
    public void Tables_that_only_the_other_plug_in_writes_are_refused()
    {
        using var journal = Open(PlugIn.Own, "tag-write-mode = TagTable");

        journal.Journal.Tell(new ReplayMessages(1, 9, 9, Id, journal.TestActor), journal.TestActor);

        Assert.Contains(
            "akka.zab.journal has a tag-write-mode other than Csv", journal.ExpectMsg<ReplayMessagesFailure>().Cause.Message);
    }

    [Fact]
    public void A_file_that_cannot_be_opened_fails_the_recovery_with_its_reason()
    {
        using var journal = Open(PlugIn.Own, $"connection-string = \"Data Source={Folder}/absent/journal.db\"");

        journal.Journal.Tell(new ReplayMessages(1, 9, 9, Id, journal.TestActor), journal.TestActor);

        Assert.Contains("unable to open", journal.ExpectMsg<ReplayMessagesFailure>().Cause.Message);
    }
}
