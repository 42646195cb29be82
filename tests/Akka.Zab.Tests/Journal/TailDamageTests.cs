using Akka.Zab.Journal;
using static Akka.Zab.Testing.TailedJournal;

namespace Akka.Zab.Tests.Journal;

/// <summary>
/// A torn last commit is dropped, and any other change to a tail is found. These tests have no high-water mark, which
/// also finds the loss of an acknowledged last commit.
/// </summary>
public sealed class TailDamageTests : IDisposable
{
    private const int RecordBytes = 48 + 130, Commits = 8;

    private readonly string _root = Directory.CreateTempSubdirectory("zab-tail-").FullName;
    private readonly List<byte[]> _written = [];
    private readonly string _crashed;
    private readonly string[] _files;
    private readonly TailMarker _marker;

    /// <summary>Writes commits of two rows: three in each of two full files, and two in the last.</summary>
    public TailDamageTests()
    {
        var random = new Random(1);
        using var journal = new TailedJournal(Path.Combine(_root, "running"));
        for (var i = 0; i < 2 * Commits; i++)
            _written.Add([.. Enumerable.Range(0, 130).Select(_ => (byte)random.Next(1, 256))]);
        foreach (var commit in _written.Chunk(2))
            journal.Write(commit);
        _crashed = journal.CopyTo(Path.Combine(_root, "crashed"));
        _files = FilesIn(_crashed);
        _marker = journal.Table.FindMarker(Id)!;
        Assert.Equal(3, _files.Length);
    }

    private static int LastCommitStart => TailFile.HeaderBytes + (2 * RecordBytes);

    private static int LastCommitEnd => LastCommitStart + (2 * RecordBytes);

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void A_flipped_bit_at_any_byte_is_damage_unless_it_is_in_the_last_commit_or_after_it()
    {
        foreach (var path in _files)
        {
            var intact = File.ReadAllBytes(path);
            for (var at = 0; at < intact.Length; at++)
            {
                var bytes = intact.ToArray();
                bytes[at] ^= (byte)(1 << (at % 8));
                var (rows, damage) = ScanWith(path, bytes);

                if (path != _files[^1] || at < LastCommitStart)
                    Assert.True(damage is not null, $"Byte {at} of {path}");
                else
                    Assert.Equal((at < LastCommitEnd ? 14 : 16, null), (rows, damage));
            }

            ScanWith(path, intact);
        }
    }

    [Fact]
    public void A_cut_at_any_byte_is_damage_except_in_the_records_of_the_last_file()
    {
        foreach (var path in _files)
        {
            var intact = File.ReadAllBytes(path);
            for (var length = 0; length < intact.Length; length++)
            {
                var (rows, damage) = ScanWith(path, intact[..length]);

                if (path != _files[^1] || length < TailFile.HeaderBytes)
                    Assert.True(damage is not null, $"{length} bytes of {path}");
                else
                    Assert.Equal((RowsBefore(length), null), (rows, damage));
            }

            ScanWith(path, intact);
        }

        static int RowsBefore(int cut) => cut < LastCommitStart ? 12 : cut < LastCommitEnd ? 14 : 16;
    }

    [Fact]
    public void Any_subset_of_the_last_commit_s_sectors_is_a_torn_write()
    {
        const int Sectors = 8;
        var intact = File.ReadAllBytes(_files[^1]);
        for (var lost = 1; lost < 1 << Sectors; lost++)
        {
            var bytes = intact.ToArray();
            for (var at = LastCommitStart; at < LastCommitEnd; at++)
            {
                if ((lost >> ((at - LastCommitStart) * Sectors / (2 * RecordBytes)) & 1) != 0)
                    bytes[at] = 0;
            }

            Assert.Equal((14, null), ScanWith(_files[^1], bytes));
        }
    }

    /// <summary>The torn commit's second row is intact, and would follow the next new row.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_torn_commit_does_not_come_back(bool isFirstInFile)
    {
        var bytes = File.ReadAllBytes(_files[^1]);
        var start = isFirstInFile ? TailFile.HeaderBytes : LastCommitStart;
        bytes.AsSpan(start, RecordBytes).Clear();
        bytes.AsSpan(start + (2 * RecordBytes)).Clear();
        var (kept, _) = ScanWith(_files[^1], bytes);

        using (var journal = new TailedJournal(_crashed))
            journal.Write(new byte[130]);

        var found = Verify(_crashed);
        Assert.Null(found.Damage);
        Assert.Equal([.. _written[..kept], new byte[130]], found.Messages);
    }

    [Fact]
    public void A_value_that_looks_like_a_later_commit_does_not_turn_a_torn_write_into_damage()
    {
        var forged = TailFile.Encode([Row(18, [1])], _marker.Id + 1).SelectMany(piece => piece.ToArray());

        Assert.Equal((16, null), ScanWith(_files[^1], [.. File.ReadAllBytes(_files[^1]), .. forged]));
    }

    [Theory]
    [InlineData(65_536 - 20)]
    [InlineData(300_000)]
    public void A_later_commit_is_found_beyond_any_hole(int hole)
    {
        var later = TailFile.Encode([Row(18, [1])], _marker.Id).SelectMany(piece => piece.ToArray());
        byte[] bytes = [.. File.ReadAllBytes(_files[^1])[..LastCommitEnd], .. new byte[hole], .. later];

        Assert.EndsWith("is invalid, and committed rows follow it", ScanWith(_files[^1], bytes).Damage);
    }

    [Theory]
    [InlineData(0, 0, "row 1 of the journal is missing")]
    [InlineData(1, 6, "row 7 of the journal is missing")]
    [InlineData(2, 12, "journal.db-rows-0000000000000000013 is missing")]
    public void A_missing_file_is_damage_and_only_an_operator_continues_before_it(int file, int kept, string reason)
    {
        File.Delete(_files[file]);

        Assert.StartsWith(reason, Verify(_crashed).Damage);
        Assert.Throws<InvalidDataException>(() =>
        {
            using var refused = new TailedJournal(_crashed);
            refused.Read();
        });
        using (var journal = new TailedJournal(_crashed, dropsDamage: true))
            journal.Tail.Empty(() => true);
        var found = Verify(_crashed);
        Assert.Null(found.Damage);
        Assert.Equal(_written[..kept], found.Messages);
    }

    [Fact]
    public void The_loss_of_all_files_is_damage()
    {
        Array.ForEach(_files, File.Delete);

        Assert.EndsWith("13 is missing", Verify(_crashed).Damage);
    }

    [Theory]
    [InlineData(true, "does not continue journal.db")]
    [InlineData(false, "is invalid, or of another journal")]
    public void The_files_do_not_continue_another_table(bool wasStopped, string reason)
    {
        var folder = Path.Combine(_root, "other");
        using (var other = new TailedJournal(folder))
        {
            other.Write([1]);
            if (wasStopped)
                other.Tail.Empty(() => true);
        }

        foreach (var file in _files)
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)), overwrite: true);

        Assert.EndsWith(reason, Verify(folder).Damage);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(9)]
    public void The_loss_of_the_write_ahead_log_loses_no_row(int deleted)
    {
        var copy = Path.Combine(_root, "copy");
        using (var journal = new TailedJournal(Path.Combine(_root, "new")))
        {
            _written.ForEach(message => journal.Write(message));
            journal.Delete(deleted);
            journal.CopyTo(copy);
        }

        File.Delete(WriteAheadLog.Of(DatabaseIn(copy)));

        Assert.Null(Verify(copy).Damage);
        using var reopened = new TailedJournal(copy);
        Assert.Equal(_written[deleted..], reopened.Read());
    }

    /// <summary>Moves, repeats, removes and overwrites random ranges, also across files.</summary>
    [Theory]
    [MemberData(nameof(JournalTailTests.Seeds), MemberType = typeof(JournalTailTests))]
    public void Fuzzed_files_yield_only_whole_commits_and_lose_none_unnoticed_before_the_last_file(int seed)
    {
        var random = new Random(seed);
        var intact = Array.ConvertAll(_files, File.ReadAllBytes);
        for (var round = 0; round < 300; round++)
        {
            var file = random.Next(_files.Length);
            var bytes = intact[file].ToList();
            for (var changes = random.Next(1, 4); changes > 0; changes--)
            {
                var source = intact[random.Next(_files.Length)];
                var length = (random.Next(3) * RecordBytes) + random.Next(3);
                var piece = source.Skip(Offset(source.Length)).Take(length).ToArray();
                if (random.Next(3) == 0)
                    random.NextBytes(piece);
                var at = Offset(bytes.Count);
                bytes.RemoveRange(at, Math.Min(bytes.Count - at, random.Next(3) * piece.Length));
                bytes.InsertRange(at, random.Next(4) == 0 ? [] : piece);
            }

            var (rows, damage) = ScanWith(_files[file], [.. bytes]);

            Assert.True(damage is not null || rows >= (file == _files.Length - 1 ? 12 : 16), $"Round {round}");
            ScanWith(_files[file], intact[file]);
        }

        int Offset(int length) => Math.Min(
            length, random.Next(2) == 0 ? random.Next(length) : TailFile.HeaderBytes + (random.Next(7) * RecordBytes));
    }

    /// <summary>Replaces a file, and asserts that a scan yields a prefix of the commits.</summary>
    private (int Rows, string? Damage) ScanWith(string path, byte[] bytes)
    {
        // Truncating a file to nothing would make ext4 flush it.
        using (var file = File.OpenWrite(path))
        {
            file.Write(bytes);
            file.SetLength(bytes.Length);
        }

        var scan = new TailScan(DatabaseIn(_crashed), _marker);
        var rows = scan.Rows(1).ToList();
        Assert.True(rows.Count % 2 == 0 && rows.Index().All(
            row => row.Item.SequenceNumber == row.Index + 1 && row.Item.Message.SequenceEqual(_written[row.Index])));
        return (rows.Count, scan.Damage);
    }
}
