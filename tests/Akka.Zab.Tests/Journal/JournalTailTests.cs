using System.Security.Cryptography;
using Akka.Zab.Hosting;
using Akka.Zab.Journal;
using Microsoft.Data.Sqlite;
using static Akka.Zab.Testing.TailedJournal;

namespace Akka.Zab.Tests.Journal;

/// <summary>The tail returns exactly the rows that it has acknowledged, through deletions, crashes and stops.</summary>
public sealed class JournalTailTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("zab-tail-").FullName;
    private int _folders;

    /// <summary>ZAB_TAIL_SEEDS sets their number.</summary>
    public static TheoryData<int> Seeds => new(Enumerable.Range(
        0, int.TryParse(Environment.GetEnvironmentVariable("ZAB_TAIL_SEEDS"), out var count) ? count : 4));

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Random_operations_match_a_list(int seed)
    {
        var random = new Random(seed);
        List<byte[]> written = [];
        var deleted = 0;
        var journal = new TailedJournal(NewFolder());
        for (var step = 0; step < 80; step++)
        {
            switch (random.Next(12))
            {
                case 0 or 1:
                    var to = random.Next(deleted, written.Count + 3);
                    journal.Delete(to);
                    deleted = Math.Min(to, written.Count);
                    break;
                case 2:
                    Crash();
                    break;
                case 3:
                    var files = random.Next(4);
                    if (Record.Exception(() => journal.Tail.Empty(() => files-- > 0)) is { } stopped)
                        Assert.IsType<TimeoutException>(stopped);
                    else
                        Assert.Empty(FilesIn(journal.Folder));
                    Crash();
                    break;
                default:
                    var commit = Enumerable.Range(0, random.Next(1, 4)).Select(_ => Bytes(random.Next(500))).ToArray();
                    journal.Write(commit);
                    written.AddRange(commit);
                    break;
            }

            var from = random.Next(1, written.Count + 2);
            var last = from + random.Next(8);
            Assert.Equal(written.Take(last).Skip(Math.Max(deleted, from - 1)), journal.Read(from, last));
            Assert.Equal(written.Count, journal.Last);
        }

        journal.Dispose();

        void Crash()
        {
            var copy = journal.CopyTo(NewFolder());
            journal.Dispose();
            var found = Verify(copy);
            Assert.Equal((written.Count, null), (found.Last, found.Damage));
            Assert.Equal(written.Skip(deleted), found.Messages);
            journal = new TailedJournal(copy);
            Assert.Equal(written.Skip(deleted), journal.Read());
        }

        byte[] Bytes(int length)
        {
            var bytes = new byte[length];
            random.NextBytes(bytes);
            return bytes;
        }
    }

    [Fact]
    public void Deleted_rows_never_reach_the_table_and_their_files_go()
    {
        using var journal = WithFullFiles(5);

        journal.Delete(3);

        Assert.Equal(["journal.db-rows-0000000000000000004", "journal.db-rows-0000000000000000005"], NamesIn(journal));
        Assert.Equal(["3|1|0", "4|0|28"], Ask(journal, "sequence_number || '|' || deleted || '|' || length(message)"));
    }

    [Fact]
    public void The_table_returns_the_space_of_deleted_rows_in_steps_while_it_keeps_others()
    {
        using var journal = WithMovedMebibytes(12);
        var kept = journal.Read(from: 7);

        journal.Tail.MarkDeleted(Id, 6);
        Assert.True(journal.Tail.TryShrink());
        Assert.Equal(11, MebibytesOf(journal));
        journal.Delete(6);

        // The last deleted row is only marked.
        Assert.Equal(7, MebibytesOf(journal));
        Assert.Equal(
            kept.Select(SHA256.HashData), Verify(journal.CopyTo(NewFolder())).Messages.Select(SHA256.HashData));
    }

    [Fact]
    public void The_table_of_an_earlier_release_is_rewritten_only_when_that_is_quick()
    {
        var folder = NewFolder();
        using (var earlier = WithMovedMebibytes(12))
            earlier.CopyTo(folder);
        SqliteRows.Of($"Data Source={DatabaseIn(folder)};Pooling=False", "PRAGMA auto_vacuum = NONE; VACUUM");
        using var journal = new TailedJournal(folder);

        journal.Delete(6);
        Assert.Equal(12, MebibytesOf(journal));
        journal.Delete(11);

        Assert.Equal(2, MebibytesOf(journal));
        Assert.Single(Verify(journal.CopyTo(NewFolder())).Messages);
    }

    [Fact]
    public void A_start_returns_the_space_that_a_crash_has_left()
    {
        using var crashed = WithMovedMebibytes(4);
        crashed.Tail.MarkDeleted(Id, 3);

        using var journal = new TailedJournal(crashed.CopyTo(NewFolder()));

        Assert.Equal(2, MebibytesOf(journal));
    }

    [Fact]
    public void A_deleted_file_is_a_loss_while_its_rows_count()
    {
        using var journal = WithFullFiles(4);
        var second = FilesIn(journal.Folder)[1];
        journal.Delete(1);
        Assert.Null(journal.Tail.Watch.FindLoss());

        File.Delete(second);
        Assert.Contains(Path.GetFileName(second), journal.Tail.Watch.FindLoss());
        Assert.NotNull(journal.Tail.Watch.FindLossQuickly());

        journal.Delete(2);
        Assert.Null(journal.Tail.Watch.FindLossQuickly());
        journal.Tail.Empty(() => true);
        Assert.Null(journal.Tail.Watch.FindLoss());
    }

    /// <summary>Release 0.14 verifies the table alone in this way, and then stops without changing a file.</summary>
    [Fact]
    public void A_reader_of_only_the_table_meets_an_intact_row_of_an_unknown_kind_until_the_tail_is_moved()
    {
        using var journal = WithFullFiles(2);
        var rows = journal.Table.Read(Id, 1, 9)
            .Select(row => new StoredRow(row.SequenceNumber, false, row.Identifier!.Value, row.Manifest, row.Message));

        var refusal = Assert.Throws<UnverifiableException>(() => new JournalScan(rows).Events().ToList());
        journal.Tail.Empty(() => true);

        Assert.Contains("'tail/1'. A later release", refusal.Message);
        Assert.Equal(["m", "m"], Ask(journal, "manifest"));
        Assert.Empty(NamesIn(journal));
    }

    [Fact]
    public void A_row_keeps_its_columns_when_it_moves()
    {
        using var journal = new TailedJournal(NewFolder());
        var row = Row(1, [9]);
        row.Timestamp = 123;
        row.Tags = ";tag;";
        journal.Tail.Write([row]);

        journal.Tail.Empty(() => true);

        Assert.Equal(
            ["123 ;tag; m 7 09 32"],
            Ask(journal, "concat_ws(' ', created, tags, manifest, identifier, hex(message), length(writer_uuid))"));
    }

    [Fact]
    public void A_commit_may_have_more_pieces_than_one_system_call_takes()
    {
        using var journal = new TailedJournal(NewFolder());
        var commit = Enumerable.Range(0, 3000).Select(BitConverter.GetBytes).ToArray();

        journal.Write(commit);

        Assert.Equal(commit, Verify(journal.CopyTo(NewFolder())).Messages);
    }

    [Fact]
    public void A_gap_or_a_repeated_row_is_refused()
    {
        using var journal = WithFullFiles(1);

        Assert.Throws<LostRowsException>(() => journal.Tail.Write([Row(2, []), Row(4, [])]));
        Assert.Throws<InvalidOperationException>(() => journal.Tail.Write([Row(1, [])]));
        Assert.Equal(1, Verify(journal.CopyTo(NewFolder())).Last);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Another_persistence_id_uses_the_table_beside_the_tail(bool isFirst)
    {
        using var journal = WithFullFiles(isFirst ? 0 : 2);
        journal.Table.Write([Row(1, [5], "other")]);
        while (journal.Last < 3)
            journal.Write(new byte[FileBytes]);

        journal.Delete(2);
        journal.Tail.Empty(() => true);

        Assert.Equal(["other 1", "zab-1 2", "zab-1 3"], Ask(journal, "persistence_id || ' ' || sequence_number"));
    }

    [Fact]
    public void A_write_that_met_a_locked_table_can_be_repeated()
    {
        using var journal = WithFullFiles(1);
        using (var other = new SqliteConnection($"Data Source={DatabaseIn(journal.Folder)};Pooling=False"))
        {
            other.Open();
            using var held = other.BeginTransaction(deferred: false);
            Assert.True(DatabaseLoss.IsTransient(Assert.Throws<SqliteException>(() => journal.Write([1]))));
        }

        Assert.Null(Verify(journal.CopyTo(NewFolder())).Damage);
        journal.Write([1]);
        Assert.Equal(2, Verify(journal.CopyTo(NewFolder())).Last);
    }

    [Fact]
    public void The_open_file_grows_while_no_new_one_can_be_created()
    {
        using var journal = WithFullFiles(1);
        var obstacle = Directory.CreateDirectory(TailFile.PathOf(DatabaseIn(journal.Folder), 2));

        journal.Write([2]);
        obstacle.Delete();
        // A creation may also fail halfway.
        File.WriteAllBytes(obstacle.FullName, "Zab"u8);
        journal.Write([3]);

        var found = Verify(journal.CopyTo(NewFolder()));
        Assert.Equal((3, null), (found.Messages.Count, found.Damage));
    }

    [Fact]
    [Trait("Tier", "System")]
    public void A_folder_that_has_replaced_the_open_one_is_left_alone()
    {
        using var journal = WithFullFiles(3);
        var (copy, moved) = (journal.CopyTo(NewFolder()), NewFolder());
        Directory.Move(journal.Folder, moved);
        Directory.Move(copy, journal.Folder);
        var before = Contents();

        journal.Write(new byte[FileBytes]);
        journal.Delete(2);
        Assert.Throws<IOException>(() => journal.Tail.Empty(() => true));

        Assert.Equal(before, Contents());
        Assert.Equal(4, journal.Last);

        byte[][] Contents() => [.. Directory.GetFiles(journal.Folder).Order().Select(File.ReadAllBytes)];
    }

    private static IEnumerable<string?> NamesIn(TailedJournal journal) =>
        FilesIn(journal.Folder).Select(Path.GetFileName);

    private static IReadOnlyList<string> Ask(TailedJournal journal, string column) => SqliteRows.Of(
        $"Data Source={DatabaseIn(journal.Folder)};Pooling=False", $"SELECT {column} FROM journal ORDER BY 1");

    private static long MebibytesOf(TailedJournal journal) => new FileInfo(DatabaseIn(journal.Folder)).Length >> 20;

    /// <summary>Returns a journal whose table has rows of 1 MiB, as after a clean stop.</summary>
    private TailedJournal WithMovedMebibytes(int count)
    {
        var journal = new TailedJournal(NewFolder());
        for (var i = 0; i < count; i++)
        {
            var row = new byte[1 << 20];
            new Random(i).NextBytes(row);
            journal.Write(row);
        }

        journal.Tail.Empty(() => true);
        journal.Table.Checkpoint(SQLitePCL.raw.SQLITE_CHECKPOINT_TRUNCATE);
        return journal;
    }

    private string NewFolder() => Path.Combine(_root, $"{++_folders}");

    private TailedJournal WithFullFiles(int count)
    {
        var journal = new TailedJournal(NewFolder());
        for (var i = 0; i < count; i++)
            journal.Write(new byte[FileBytes]);
        return journal;
    }
}
