using Akka.Zab.Archive;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Archive;

/// <summary>A history that stores bursts as hard links to the journal's files.</summary>
public sealed class JournalLinkerTests : IDisposable
{
    private const int Large = 900_000, WritesPerFile = 5;

    private ArchivedMember _member = Start(static settings => settings);

    public enum Fault
    {
        MissingLink, TruncatedLink, FlippedLink, TruncatedSegment, EmptySegment, MissingSegment,
    }

    private string[] Links =>
        [.. Directory.GetFiles(_member.Settings.Folder, "*.rows", SearchOption.AllDirectories).Order()];

    private long OwnBytes => _member.Segments.Sum(static segment => new FileInfo(segment.Path).Length);

    public void Dispose() => _member.Dispose();

    [Fact]
    public void A_burst_is_not_written_again_and_outlasts_the_journals_files()
    {
        string[] files = [Burst(), Burst(), Burst()];
        var bytes = files.Sum(static file => new FileInfo(file).Length);
        Array.ForEach(files, File.Delete);

        Assert.Equal(3, Links.Length);
        Assert.InRange(OwnBytes, 1, 1000);
        Assert.Equal(OwnBytes + bytes, _member.Segments.Sum(static segment => segment.Bytes));
        Assert.All(
            _member.Reader.Forwards(0),
            static batch => Assert.Equal(BitConverter.GetBytes(batch.LastZxid), batch.Authors));
        _member.AssertHasEveryTree();
    }

    [Fact]
    public void The_file_in_which_a_burst_starts_is_copied_and_the_next_is_linked()
    {
        _member.Write();
        _member.Step();
        Burst();
        Burst();

        Assert.Single(Links);
        AssertComplete();
    }

    [Fact]
    public void Writes_outside_a_burst_do_not_wait()
    {
        _member.Write(100_000);
        _member.Step();

        Assert.Equal(_member.Tree.LastZxid, _member.Reader.LastZxid());
    }

    [Fact]
    public void The_end_of_a_burst_waits_for_a_second()
    {
        _member.Write(Large);

        Assert.Equal(ArchiveFeed.MaxDelay, _member.Step());
        Assert.Equal(ArchiveFeed.MaxDelay / 4, _member.Step(ArchiveFeed.MaxDelay * 3 / 4));
        Assert.Equal(0, _member.Reader.LastZxid());
        _member.Step(ArchiveFeed.MaxDelay / 4);
        AssertComplete();
    }

    [Fact]
    public void A_query_and_a_stop_write_what_waits()
    {
        _member.Write(Large);
        _member.Step();
        var flushed = _member.Feed.FlushAsync();
        _member.Step();
        Assert.True(flushed.IsCompletedSuccessfully);
        AssertComplete();

        _member.Write(Large);
        _member.Step();
        _member.Stop();
        AssertComplete();
    }

    [Fact]
    public void A_snapshot_from_the_leader_does_not_discard_what_waits()
    {
        var waiting = _member.Write(Large);
        _member.Step();
        _member.Write();
        _member.Install(_member.Tree);
        _member.Step();

        Assert.Equal(_member.Trees[waiting].Digest(), _member.Reader.TreeAt(waiting).Digest());
    }

    [Fact]
    public void Batches_wait_for_at_most_three_files()
    {
        for (var i = 0; i <= 3 * RowFormat.TailFileBytes / Large; i++)
        {
            Assert.Equal(0, _member.Reader.LastZxid());
            _member.Write(Large);
            _member.Step();
        }

        Assert.Equal(_member.Tree.LastZxid, _member.Reader.LastZxid());
    }

    [Fact]
    public void A_file_with_other_batches_is_not_linked()
    {
        Burst(static batches => batches.SelectMany(static (batch, i) => i == 2
            ? [batch with { LastZxid = batch.LastZxid + 1 }, batch]
            : new[] { batch }));
        Burst(static batches => batches.Select(static batch => batch with { Authors = null }));
        _member.Step(ArchiveFeed.MaxDelay);

        Assert.Empty(Links);
        AssertComplete();
    }

    [Fact]
    public void A_file_that_the_journal_has_deleted_is_copied_and_the_next_is_linked()
    {
        for (var i = 0; i < WritesPerFile; i++)
            _member.Write(Large);
        File.Delete(_member.FillFile());
        _member.Step();
        Burst();

        Assert.Single(Links);
        Assert.Empty(_member.Warnings);
        AssertComplete();
    }

    [Fact]
    public void After_a_link_has_failed_no_batch_waits()
    {
        Directory.CreateDirectory(ArchiveFile.LinkOf(_member.Segments[0].Path));
        Burst();
        _member.Write(Large);
        _member.Step();

        Assert.Empty(_member.Warnings);
        AssertComplete();
    }

    [Fact]
    public void Retention_deletes_the_links_and_leaves_the_journals_files()
    {
        Restart(static settings => settings with { MaxBytes = 20 << 20 });
        var files = Enumerable.Range(0, 12).Select(_ => Burst()).ToArray();
        _member.Step(TimeSpan.FromMinutes(1));

        Assert.InRange(Links.Length, 1, 4);
        var all = new DirectoryInfo(_member.Settings.Folder).GetFiles("*", SearchOption.AllDirectories);
        Assert.InRange(all.Sum(static file => file.Length), 0, _member.Settings.MaxBytes);
        Assert.All(files, static file => Assert.True(File.Exists(file)));
        AssertComplete(from: _member.Bases[0].Zxid);
    }

    [Fact]
    public void A_small_history_links_nothing()
    {
        Restart(static settings => settings with { MaxBytes = 15 << 20 });
        Burst();

        Assert.Empty(Links);
    }

    [Theory]
    [InlineData(Fault.MissingLink)]
    [InlineData(Fault.TruncatedLink)]
    [InlineData(Fault.FlippedLink)]
    [InlineData(Fault.TruncatedSegment)]
    [InlineData(Fault.EmptySegment)]
    [InlineData(Fault.MissingSegment)]
    public void Damage_is_reported_and_the_next_start_repairs_it_from_the_journal(Fault fault)
    {
        string[] files = [Burst(), Burst(), Burst()];
        var checksums = Array.ConvertAll(files, ChecksumOf);
        _member.Kill();
        Inflict(fault, _member.Segments[1].Path);

        Assert.Throws<InvalidDataException>(() => _member.Reader.TreeAt(_member.Tree.LastZxid));
        _member.Start();
        _member.Step();
        Burst();
        _member.Step(ArchiveFeed.MaxDelay);

        AssertComplete();
        Assert.Empty(ArchiveFile.UnusedLinksIn(Path.GetDirectoryName(Links[0])!));
        Assert.Equal(checksums, files.Select(ChecksumOf));

        static uint ChecksumOf(string file) => Checksum.Crc32C(File.ReadAllBytes(file));
    }

    [Fact]
    public void A_reader_takes_a_link_that_has_gone_with_its_segment_for_expired()
    {
        Burst();
        _member.Kill();
        var segment = _member.Segments[0];
        ArchiveRetention.Delete([segment], Path.GetDirectoryName(segment.Path)!);

        Assert.Empty(Links);
        Assert.Throws<FileNotFoundException>(() => Segment.Read(segment));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Every_tree_survives_random_bursts_pauses_queries_and_restarts(int seed)
    {
        var random = new Random(seed);
        for (var round = 0; round < 14; round++)
        {
            Burst();
            _member.Write(random.GetItems([10, Large], 1)[0]);
            switch (random.Next(8))
            {
                case 0:
                    _member.Step(ArchiveFeed.MaxDelay);
                    break;
                case 1:
                    _ = _member.Feed.FlushAsync();
                    break;
                case 2 or 3:
                    _member.Step();
                    _member.Kill();
                    _member.Elect();
                    _member.Start();
                    break;
            }
        }

        _member.Step();
        _member.Stop();
        Assert.NotEmpty(Links);
        Assert.Empty(_member.Warnings);
        AssertComplete();
    }

    private static ArchivedMember Start(Func<ArchiveSettings, ArchiveSettings> change)
    {
        var member = new ArchivedMember(settings => change(settings with { LinkedJournal = "journal.db" }));
        member.Step();
        return member;
    }

    // A link is replaced, because a change in place would reach the journal's file too.
    private static void Inflict(Fault fault, string segment)
    {
        var path = fault < Fault.TruncatedSegment ? ArchiveFile.LinkOf(segment) : segment;
        var bytes = File.ReadAllBytes(path);
        File.Delete(path);
        if (fault == Fault.FlippedLink)
            bytes[bytes.Length / 2] ^= 1;
        if (fault is not (Fault.MissingLink or Fault.MissingSegment))
        {
            File.WriteAllBytes(path, fault switch
            {
                Fault.FlippedLink => bytes,
                Fault.EmptySegment => bytes[..Segment.HeaderBytes],
                _ => bytes[..(bytes.Length / 2)],
            });
        }
    }

    private void AssertComplete(long from = 0)
    {
        var zxids = _member.Reader.Forwards(from).SelectMany(TxnCodec.Decode).Select(static txn => txn.Header.Zxid);
        Assert.Equal(_member.Trees.Keys.Where(zxid => zxid > from), zxids);
        Assert.Equal(_member.Tree.Digest(), _member.Reader.TreeAt(_member.Tree.LastZxid).Digest());
    }

    private void Restart(Func<ArchiveSettings, ArchiveSettings> change)
    {
        _member.Dispose();
        _member = Start(change);
    }

    /// <summary>Fills a file of the journal, with a step after each write, and returns its path.</summary>
    private string Burst(Func<IEnumerable<TxnBatch>, IEnumerable<TxnBatch>>? change = null)
    {
        for (var i = 0; i < WritesPerFile; i++)
        {
            _member.Step();
            _member.Write(Large);
        }

        var file = _member.FillFile(change);
        _member.Step();
        return file;
    }
}
