using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Hosting;
using Akka.Zab.Journal;
using Akka.Zab.Offline;
using Akka.Zab.Tests.Journal;
using Xunit.Abstractions;

namespace Akka.Zab.Tests.Hosting;

public abstract class StorageCheckTests(CrashImage image, ITestOutputHelper output)
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Intact_files_pass_with_and_without_the_mark(bool crashed)
    {
        var folder = image.Folder(crashed);
        Assert.Null(Check(folder));
        File.Delete(Path.Combine(folder, "high-water-mark"));
        Assert.Null(Check(folder));
    }

    [Theory]
    [InlineData(true, "journal.db-wal", "the journal ends at row")]
    [InlineData(true, "journal.db", "journal.db is missing or empty, but its write-ahead log exists")]
    [InlineData(false, "journal.db", "the journal is missing or empty, but snapshots exist")]
    [InlineData(false, "snapshots.db", "snapshots.db is missing or empty, but the journal continues from snapshot")]
    public void A_deleted_or_emptied_file_is_damage(bool crashed, string file, string reason)
    {
        foreach (var lose in new Action<string>[] { File.Delete, static path => File.WriteAllBytes(path, []) })
        {
            var folder = crashed ? image.FolderWithoutTail() : image.Folder(crashed);
            lose(Path.Combine(folder, file));
            Assert.StartsWith(reason, Check(folder)?.Reason);
        }
    }

    [Fact]
    [Trait("Tier", "System")]
    public void A_flipped_bit_in_the_log_is_found_without_the_mark_and_the_files_stay_as_they_are()
    {
        var folder = image.FolderWithoutTail();
        File.Delete(Path.Combine(folder, "high-water-mark"));
        CrashImage.FlipBit(Path.Combine(folder, "journal.db-wal"), "change-10");
        var before = Contents(folder);

        var damage = Check(folder);

        Assert.EndsWith("of journal.db-wal is invalid, and committed transactions follow it", damage?.Reason);
        Assert.NotEqual(0, damage!.ReadableRows);
        Assert.Equal(before, Contents(folder));
    }

    [Theory]
    [Trait("Tier", "System")]
    [InlineData("none", "^$")]
    [InlineData("flipped", "committed transactions follow it")]
    [InlineData("tail flipped", "committed rows follow it")]
    [InlineData("tail left behind", "-rows-[0-9]+ is missing|of the journal is missing")]
    [InlineData("emptied", "is missing or empty, but its write-ahead log exists")]
    [InlineData("log left behind", "the journal ends at row")]
    [InlineData("only the index", "its index shows that it was in use")]
    public void A_start_and_an_inspection_check_linked_databases_at_their_targets(string fault, string reason)
    {
        var folder = fault is "flipped" or "log left behind" ? image.FolderWithoutTail() : image.Folder();
        var journal = CrashImage.Link(folder, "journal.db");
        CrashImage.Link(folder, "snapshots.db");
        if (fault == "flipped") CrashImage.FlipBit($"{journal}-wal", "change-10");
        var disk = Path.GetDirectoryName(journal)!;
        if (fault == "tail flipped") CrashImage.FlipBit(CrashImage.TailIn(disk), "change-10");
        if (fault == "tail left behind") File.Move(CrashImage.TailIn(disk), Path.Combine(folder, "left"));
        if (fault == "emptied") File.WriteAllBytes(journal, []);
        if (fault == "log left behind") File.Move($"{journal}-wal", Path.Combine(folder, "journal.db-wal"));
        if (fault == "only the index")
        {
            File.Move($"{journal}-wal", $"{journal}-shm");
            File.Delete(Path.Combine(folder, "high-water-mark"));
        }

        using var copy = FolderCopy.Of(folder, static _ => { });

        Assert.Matches(reason, Check(folder)?.Reason ?? "");
        Assert.Matches(reason, new InspectedFolder(copy, static _ => { }).Damage ?? "");
    }

    [Fact]
    [Trait("Tier", "System")]
    public void An_inspection_names_the_missing_target_of_a_link()
    {
        var folder = image.Folder();
        File.Delete(CrashImage.Link(folder, "journal.db"));

        var refusal = Assert.Throws<BackupException>(() => FolderCopy.Of(folder, static _ => { }));

        Assert.Contains("moved-journal.db", refusal.Message);
    }

    [Theory]
    [Trait("Tier", "System")]
    [InlineData(true)]
    [InlineData(false)]
    public void A_linked_database_is_set_aside_and_put_back_with_its_log_and_stays_linked(bool moves)
    {
        var folder = image.Folder();
        var target = CrashImage.Link(folder, "journal.db");
        var files = new DatabaseFiles(Path.Combine(folder, "journal.db"), Path.Combine(folder, "snapshots.db"));
        var before = Contents(folder);
        Assert.Equal(4, before.Length);

        if (moves) files.MoveTo("aside");
        else files.CopyTo("aside");

        Assert.Equal((moves, moves), (new FileInfo(target).Length == 0, !File.Exists($"{target}-wal")));
        Assert.Equal(moves, TailFile.List(target).Count == 0);
        File.WriteAllText(TailFile.PathOf(target, 1), "of the journal that is replaced");
        files.ReplaceWith(files.In("aside"));
        Assert.Equal(before, Contents(files.FolderFor("aside")));
        Assert.Equal(before, Contents(folder));
        Assert.NotNull(new FileInfo(files.Journal).LinkTarget);
    }

    [Fact]
    public void A_deleted_log_is_found_by_its_index_without_the_mark_at_every_check()
    {
        var folder = image.Folder();
        File.Delete(Path.Combine(folder, "high-water-mark"));
        File.Move(Path.Combine(folder, "journal.db-wal"), Path.Combine(folder, "journal.db-shm"));

        Assert.StartsWith("journal.db-wal is missing", Check(folder)?.Reason);
        Assert.StartsWith("journal.db-wal is missing", Check(folder)?.Reason);
    }

    [Fact]
    public void A_deleted_journal_is_found_before_the_first_snapshot_without_the_mark()
    {
        var folder = image.Folder(crashed: false);
        Ask(folder, "snapshots.db", "DELETE FROM snapshot");
        File.Delete(Path.Combine(folder, "high-water-mark"));
        File.Delete(Path.Combine(folder, "journal.db"));

        Assert.Equal("journal.db is missing or empty, but snapshots.db exists", Check(folder)?.Reason);
    }

    [Fact]
    public void A_torn_last_write_is_damage_only_if_it_was_acknowledged()
    {
        var folder = image.FolderWithoutTail();
        using (var log = File.OpenWrite(Path.Combine(folder, "journal.db-wal")))
            log.SetLength(log.Length - 100);
        Assert.StartsWith("the journal ends at row", Check(folder)?.Reason);

        using (var mark = new HighWaterMark(Path.Combine(folder, "high-water-mark"), 1))
            mark.Advance(mark.Initial.Row - 1);
        Assert.Null(Check(folder));
    }

    [Fact]
    public void A_torn_last_commit_of_the_tail_is_damage_only_if_it_was_acknowledged()
    {
        var folder = image.Folder();
        var bytes = File.ReadAllBytes(CrashImage.TailIn(folder));
        bytes[bytes.AsSpan().LastIndexOfAnyExcept((byte)0)] = 0;
        File.WriteAllBytes(CrashImage.TailIn(folder), bytes);
        Assert.StartsWith("the journal ends at row", Check(folder)?.Reason);

        using (var mark = new HighWaterMark(Path.Combine(folder, "high-water-mark"), 1))
            mark.Advance(mark.Initial.Row - 1);
        Assert.Null(Check(folder));
    }

    [Theory]
    [InlineData("flipped", "is invalid, and committed rows follow it", true)]
    [InlineData("deleted", "is missing", true)]
    [InlineData("older table", "does not continue journal.db", true)]
    [InlineData("no table", "journal.db is missing or empty, but its tail exists", false)]
    [InlineData("changed marker", "has a wrong checksum", false)]
    public void Damage_to_the_tail_is_found_without_the_mark(string fault, string reason, bool hasReadableRows)
    {
        var folder = image.Folder();
        File.Delete(Path.Combine(folder, "high-water-mark"));
        if (fault == "flipped") CrashImage.FlipBit(CrashImage.TailIn(folder), "change-10");
        if (fault == "deleted") File.Delete(CrashImage.TailIn(folder));
        if (fault == "older table") Ask(folder, "journal.db", "DELETE FROM journal WHERE manifest = 'tail/1'");
        if (fault == "changed marker")
            Ask(folder, "journal.db", "UPDATE journal SET message = zeroblob(28) WHERE manifest = 'tail/1'");
        if (fault == "no table")
            Array.ForEach(["journal.db", "journal.db-wal"], name => File.Delete(Path.Combine(folder, name)));

        var damage = Check(folder);

        Assert.EndsWith(reason, damage?.Reason);
        Assert.Equal(hasReadableRows, damage!.ReadableRows > 0);
    }

    [Theory]
    [InlineData("akka.zab.journal.class = \"Akka.Zab.Journal.SqlJournal, Akka.Zab\"")]
    [InlineData("akka.zab.journal.class = \"Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql\"")]
    [InlineData(null)]
    [Trait("Tier", "System")]
    public async Task Another_plug_in_or_a_connection_string_gets_all_rows_after_a_crash(string? plugIn)
    {
        var folder = image.Folder();

        await ServesEverythingAsync(folder, plugIn ?? CrashImage.NamedJournal(folder));

        Assert.Empty(TailFile.List(Path.Combine(folder, "journal.db")));
        // The unmodified plug-in leaves its connections in the pool.
        DatabaseFolder.Close(folder);
    }

    [Theory]
    [InlineData(
        "journal.db", "UPDATE journal SET message = x'00' WHERE ordering = (SELECT max(ordering) - 3 FROM journal)",
        "has a wrong checksum")]
    [InlineData(
        "journal.db", "UPDATE journal SET identifier = 7 WHERE ordering = (SELECT max(ordering) FROM journal)",
        "has a wrong checksum")]
    [InlineData(
        "journal.db", "UPDATE journal SET deleted = 1 WHERE ordering = (SELECT max(ordering) FROM journal)",
        "of the journal is missing")]
    [InlineData("journal.db", "DELETE FROM journal WHERE manifest = 'epoch-accepted/1'", "of the journal is missing")]
    [InlineData("journal.db", "UPDATE journal SET persistence_id = 'zac-1' WHERE ordering % 2", "wrong persistence id")]
    [InlineData("journal.db", "ALTER TABLE journal RENAME COLUMN tags TO tagz", "no such column")]
    [InlineData(
        "snapshots.db", "UPDATE snapshot SET snapshot = x'00' || snapshot WHERE manifest = 'snapshot-part/1'",
        "has a wrong checksum")]
    [InlineData("snapshots.db", "DELETE FROM snapshot WHERE manifest = 'snapshot-part/1'", "is missing")]
    public void A_changed_row_is_damage(string file, string change, string reason)
    {
        var folder = image.Folder(crashed: false);
        Ask(folder, file, change);
        Assert.Contains(reason, Check(folder)?.Reason);
    }

    [Fact]
    public void A_journal_keeps_its_page_size_and_has_no_index()
    {
        var folder = image.Folder(crashed: false);

        Assert.Equal([$"{image.PageBytes ?? 4096}"], Ask(folder, "journal.db", "PRAGMA page_size"));
        Assert.Equal(["journal"], Ask(folder, "journal.db", "SELECT name FROM sqlite_master"));
    }

    [Fact]
    public void A_damaged_index_page_is_damage()
    {
        var folder = image.Folder(crashed: false);
        // The journals of earlier releases have this index.
        Ask(folder, "journal.db", "CREATE UNIQUE INDEX journal_uq ON journal (persistence_id, sequence_number)");
        var pageSize = FileDamage.PageSizeOf(File.ReadAllBytes(Path.Combine(folder, "journal.db")));
        var page = long.Parse(
            Ask(folder, "journal.db", "SELECT rootpage FROM sqlite_master WHERE name = 'journal_uq'")[^1], CultureInfo.InvariantCulture);
        using (var file = File.Open(Path.Combine(folder, "journal.db"), FileMode.Open))
        {
            // The low byte of the page's cell count: the index then ends one entry early.
            file.Position = ((page - 1) * pageSize) + 4;
            var cells = file.ReadByte();
            file.Position--;
            file.WriteByte((byte)(cells - 1));
        }

        Assert.StartsWith("journal.db", Check(folder)?.Reason);
    }

    [Fact]
    public void The_files_of_another_server_are_refused_and_not_taken_for_damaged() => Assert.Contains(
        "holds the data of server 1", Assert.Throws<ConfigurationException>(() => Check(image.Folder(), "akka.zab.server-id = 2")).Message);

    /// <summary>CORRUPTION_FLIPS sets the number of cases. Most are aimed at headers and the schema, which no checksum covers.</summary>
    [Fact]
    [Trait("Tier", "System")]
    public async Task A_flipped_bit_is_found_or_harmless()
    {
        var cases = int.Parse(Environment.GetEnvironmentVariable("CORRUPTION_FLIPS") ?? "40", CultureInfo.InvariantCulture);
        var harmless = 0;
        for (var seed = 0; seed < cases; seed++)
        {
            var random = new Random(seed);
            var folder = image.Folder(crashed: random.Next(4) == 0);
            var files = Directory.GetFiles(folder).Where(static file => new FileInfo(file).Length > 0).Order().ToArray();
            var path = files[random.Next(files.Length)];
            var bytes = File.ReadAllBytes(path);
            var pageSize = FileDamage.PageSizeOf(bytes);
            var page = random.Next((bytes.Length + pageSize - 1) / pageSize) * pageSize;
            var at = random.Next(4) switch
            {
                0 => random.Next(110),
                1 => random.Next(pageSize - 796, pageSize),
                2 => page + random.Next(16),
                _ => page + random.Next(pageSize),
            } % bytes.Length;
            bytes[at] ^= (byte)(1 << random.Next(8));
            File.WriteAllBytes(path, bytes);

            if (Check(folder) is null)
            {
                harmless++;
                var failure = await Record.ExceptionAsync(() => ServesEverythingAsync(folder));
                Assert.True(failure is null, $"Seed {seed}, byte {at} of {Path.GetFileName(path)}: {failure}");
            }

            Directory.Delete(folder, recursive: true);
        }

        output.WriteLine($"{cases - harmless} found, {harmless} harmless");
        Assert.InRange(harmless, 1, cases - 1);
    }

    private static async Task ServesEverythingAsync(string folder, string more = "")
    {
        var system = ActorSystem.Create("zab", CrashImage.ConfigOf(folder, more));
        try
        {
            var member = Zab.Get(system);
            await Task.WhenAny(member.WhenServingAsync(), member.WhenStopped).WaitAsync(Hang.Limit);
            Assert.False(member.WhenStopped.IsCompleted, member.WhenStopped.IsCompleted ? await member.WhenStopped : "");
            await using var client = await ZabClient.ConnectAsync(system, []);
            Assert.Equal(CrashImage.Znodes + 1, (await client.GetChildrenAsync("/")).Names.Count);
            Assert.Equal("change-19"u8.ToArray(), (await client.GetDataAsync("/w0")).Data);
            await client.CreateAsync("/afterwards", new byte[20_000]);
        }
        finally
        {
            await system.Terminate();
        }

        Assert.Null(Check(folder));
    }

    private static Damage? Check(string folder, string more = "")
    {
        var config = CrashImage.ConfigOf(folder, more).WithFallback(ZabSettings.Reference);
        var settings = ZabSettings.Read(config);
        var files = new DatabaseFiles(Path.Combine(folder, "journal.db"), Path.Combine(folder, "snapshots.db"));
        return new StorageCheck(settings, config, files)
            .Run(HighWaterMark.Read(Path.Combine(folder, "high-water-mark"), settings.ServerId));
    }

    private static IReadOnlyList<string> Ask(string folder, string file, string sql) =>
        SqliteRows.Of($"Data Source={Path.Combine(folder, file)};Pooling=False", sql);

    private static byte[][] Contents(string folder) =>
    [
        File.ReadAllBytes(Path.Combine(folder, "journal.db")), File.ReadAllBytes(WriteAheadLog.Of(Path.Combine(folder, "journal.db"))),
        File.ReadAllBytes(Path.Combine(folder, "snapshots.db")),
        .. DatabaseFiles.PartsOf(Path.Combine(folder, "journal.db"))[..^3].Select(File.ReadAllBytes),
    ];

    public sealed class SmallPages(CrashImage image, ITestOutputHelper output)
        : StorageCheckTests(image, output), IClassFixture<CrashImage>;

    public sealed class LargePages(LargePageImage image, ITestOutputHelper output)
        : StorageCheckTests(image, output), IClassFixture<LargePageImage>;
}
