using Akka.Zab.Client;
using Akka.Zab.Migration;
using Akka.Zab.Tree;
using static Akka.Zab.Testing.HandwrittenFiles;

namespace Akka.Zab.Migration.Tests;

/// <summary>The formats of other ZooKeeper versions than that of the samples, and rare states.</summary>
public sealed class ReaderFormatTests : IDisposable
{
    private const long Epoch1 = 1L << 32;

    private readonly HandwrittenFiles files = new();

    public void Dispose() => files.Dispose();

    [Fact]
    public void Logs_without_a_snapshot_are_read_from_the_first_transaction()
    {
        // U+1F600 as two surrogates of three bytes each.
        object[] acl = [1, 1, "sasl", new byte[] { 0xC3, 0xA4, 0xED, 0xA0, 0xBD, 0xED, 0xB8, 0x80 }];
        files.Log(
            Record(Epoch1 + 1, -10, 4000),
            Record(Epoch1 + 2, 1, "/a", "x", acl, false),
            Record(Epoch1 + 3, 1, "/a/b", -1, OpenAcl, true, -1),
            Record(Epoch1 + 3, -1, -5),
            Record(Epoch1 + 4, 5, "/", new byte[2_000_000], 1));

        var data = files.Read();

        Assert.Equal((null, Epoch1 + 4, 1L), (data.Snapshot, data.Tree.LastZxid, data.HighestEpoch));
        Assert.Equal([new Acl(Permissions.Read, "sasl", "ä\U0001F600")], Get(data, "/a").Acl);
        Assert.Equal(1, Get(data, "/a").Stat.ChildrenVersion);
        Assert.Equal(["/a/b"], data.Tree.EphemeralsOf(7));
        Assert.Equal(2_000_000, Get(data, "/").Stat.DataLength);
    }

    [Fact]
    public void Logs_that_need_an_earlier_state_are_refused()
    {
        var log = files.Log(Record((2 * Epoch1) + 1, 5, "/a", "x", 1));

        var error = Assert.Throws<ZooKeeperDataException>(files.Read);

        Assert.Equal((log, 16L), (error.File, error.Offset));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_single_snapshot_is_read_with_any_trailers(bool hasDigest, bool hasZxid)
    {
        object[][] digest = hasDigest ? [[9L, 2, DigestOf("", 0) + DigestOf("/a", 5)]] : [];
        object[][] zxid = hasZxid ? [[9L]] : [];
        var file = files.Snapshot("download", [], [Znode(""), Znode("/a", 5)], [.. digest, .. zxid]);

        var data = ZooKeeperReader.Read([ZooKeeperSource.Resolve(file)]);

        Assert.Equal((hasDigest || hasZxid ? 9 : 5, hasDigest), (data.Tree.LastZxid, data.DigestChecked));
        Assert.Contains(hasDigest ? "are consistent" : "no digest", Assert.Single(data.Warnings));
        Assert.Equal(Acl.ReadOnly, Get(data, PathRules.Config).Acl);
    }

    [Theory]
    [InlineData("/ä€", true)]
    [InlineData("/??", true)]
    [InlineData("/other", false)]
    public void The_digest_may_be_of_paths_in_UTF8_or_ASCII(string hashed, bool matches)
    {
        files.Snapshot("snapshot.5", [], [Znode(""), Znode("/ä€", 5)], [5L, 2, DigestOf("", 0) + DigestOf(hashed, 5)]);

        if (matches)
            Assert.True(files.Read().DigestChecked);
        else
            Assert.Contains("digest", Assert.Throws<ZooKeeperDataException>(files.Read).Message);
    }

    [Theory]
    [InlineData("iso-8859-1", (byte)'?')]
    [InlineData("windows-1250", 0x80)]
    public void A_digest_of_paths_in_another_charset_is_a_warning(string charset, byte euro)
    {
        long hashed = ZooKeeperDigest.Of([(byte)'/', 0xE4, euro], [], new StoredStat(5, 5, 0, 0, 0, 0, 0, 0, 5));
        files.Snapshot("snapshot.5", [], [Znode(""), Znode("/ä€", 5)], [5L, 2, DigestOf("", 0) + hashed]);

        Assert.Contains(files.Read().Warnings, warning => warning.Contains(charset));
    }

    [Theory]
    [InlineData("/a", 7, 0, true)]
    [InlineData("/", 7, 7, true)]
    [InlineData("/", 7, 8, false)]
    [InlineData("/a", 7, 7, false)]
    public async Task A_wrong_digest_is_a_warning_only_if_it_is_explained(string path, int error, int last, bool isRead)
    {
        object[][] records = [Record(6, -10, 4000), Record(7, 5, path, "x", 1), Record(8, -10, 5000)];
        files.Snapshot("snapshot.5", [], [Znode(""), Znode("/zookeeper"), Znode("/a", 5)]);
        var (source, monitor) = (ZooKeeperSource.Resolve(files.Folder), new ReadMonitor(null, default));
        foreach (var (i, offset) in ((int[])[0, error, last]).Index())
        {
            files.Log(records[..(i + 1)]);
            var replay = new LogReplay(SnapshotParser.Read(source.ListSnapshots()[0], monitor), monitor, true);
            replay.Run(source.ListLogs(), null, []);
            records[i] = [.. records[i], 2, replay.Tree.Digest.Utf8 + offset];
        }
        files.Log(records);

        var (code, output, errors) = await InProcessCommand.RunAsync("migrate", "check", files.Folder);

        Assert.Equal(isRead ? 0 : 1, code);
        Assert.Contains(isRead ? "wrong digest at zxid 0x7" : "add --ignore-digest", output + errors);
        var forced = await InProcessCommand.RunAsync("migrate", "check", files.Folder, "--ignore-digest");
        Assert.Equal(0, forced.ExitCode);
    }

    [Theory]
    [InlineData(0, 400_000)]
    [InlineData(30, 400_000)]
    [InlineData(30, 0)]
    public void A_log_that_grows_while_it_is_read_is_not_damaged(int writtenOfSecond, int padding)
    {
        var first = File.ReadAllBytes(files.Log(Record(1, -10, 4000))).Length;
        var log = files.Log(Record(1, -10, 4000), Record(2, 5, "/", new byte[100_000], 1), Record(3, -10, 4000));
        var whole = File.ReadAllBytes(log);
        File.WriteAllBytes(log, [.. whole[..(first + writtenOfSecond)], .. new byte[padding]]);
        using var reader = new LogFileReader(new NumberedFile(log, 1), new ReadMonitor(null, default));
        Assert.Equal(1, reader.Read()!.Zxid);

        using (var writer = new FileStream(log, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
            writer.Write(whole);

        // What lies beyond the length at the start is not read.
        Assert.Equal(padding > 0 ? 2 : null, reader.Read()?.Zxid);
    }

    [Fact]
    public void Owners_are_sessions_before_they_are_lifetimes()
    {
        var session = StoredOwner.OfTtl(99);
        files.Snapshot("snapshot.5", [session],
        [
            Znode(""), Znode("/ephemeral", 1, session), Znode("/ttl", 2, StoredOwner.OfTtl(60)),
            Znode("/ttl-3.5.3", 3, long.MinValue + 70), Znode("/orphan", 4, owner: 8),
        ]);

        var data = files.Read();

        Assert.Equal(["/ephemeral"], data.Tree.EphemeralsOf(session));
        Assert.Equal((60L, 70L), (Get(data, "/ttl").Head.Unpack().Lifetime, Get(data, "/ttl-3.5.3").Head.Unpack().Lifetime));
        Assert.False(data.Tree.TryGet("/orphan", out _));
        Assert.Contains(data.Warnings, warning => warning.Contains("/orphan"));
    }

    [Fact]
    public void Siblings_may_come_in_any_order()
    {
        string[] names = ["long-common-prefix-2", "ä", "long-common-prefix-10", "l", "long-common-prefix-", "long-common-prefix-3"];
        files.Snapshot("snapshot.5", [], [Znode(""), Znode("/a"), .. names.Select(name => Znode($"/a/{name}"))]);

        Assert.Equal(names.Order(StringComparer.Ordinal), ZnodeTree.NamesOfChildren(Get(files.Read(), "/a")));
    }

    [Fact]
    public void An_unknown_ACL_is_refused()
    {
        files.Snapshot("snapshot.5", [], [Znode(""), Znode("/secret", 5, acl: 3)]);

        Assert.Contains("ACL of /secret", Assert.Throws<ZooKeeperDataException>(files.Read).Message);
    }

    [Fact]
    public void A_sequence_counter_wraps_around()
    {
        files.Snapshot("snapshot.5", [], [Znode("", creations: int.MaxValue)]);
        files.Log(Record(6, 1, "/a", "", OpenAcl, false, int.MinValue));

        Assert.Equal(int.MinValue, ((Parent)Get(files.Read(), "/").Body!).Creations);
    }

    [Fact]
    public void A_very_long_value_is_read_but_a_damaged_length_is_not_allocated()
    {
        var root = Znode("");
        root[1] = new byte[SnapshotInput.LargeBytes + 1];
        files.Snapshot("snapshot.5", [], [root]);
        Assert.Equal(SnapshotInput.LargeBytes + 1, files.Read().Tree.DataBytes);
        root[1] = 2_000_000_000;
        files.Snapshot("snapshot.5", [], [root]);
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Equal(32, Assert.Throws<ZooKeeperDataException>(files.Read).Offset);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10_000_000);
    }

    [Fact]
    public void Every_damaged_byte_of_a_record_is_refused_and_every_torn_end_is_not()
    {
        var log = files.Log(Record(1, -10, 4000), Record(2, -10, 5000));
        var bytes = File.ReadAllBytes(log);
        var second = 16 + ((bytes.Length - 16) / 2);
        for (var at = 16; at < bytes.Length; at++)
        {
            bytes[at] ^= 0x40;
            File.WriteAllBytes(log, bytes);
            bytes[at] ^= 0x40;
            Assert.Equal(at < second ? 16 : second, Assert.Throws<ZooKeeperDataException>(files.Read).Offset);
            File.WriteAllBytes(log, [.. bytes[..at], .. new byte[at % 2 * 100]]);
            Assert.Equal(at < second ? 0 : 1, files.Read().Tree.LastZxid);
        }
    }

    [Theory]
    [InlineData(0, 500)]
    [InlineData(0, 2_000_000)]
    [InlineData(20, 500)]
    [InlineData(100, 2_000_000)]
    public void Garbage_at_the_end_of_a_log_is_not_an_incomplete_record(int keptOfSecond, int garbage)
    {
        var first = File.ReadAllBytes(files.Log(Record(1, -10, 4000))).Length;
        var log = files.Log(Record(1, -10, 4000), Record(2, -10, 5000));
        byte[] bytes = [.. File.ReadAllBytes(log), .. new byte[100]];
        var kept = keptOfSecond == 100 ? bytes : bytes[..(first + keptOfSecond)];
        File.WriteAllBytes(log, [.. kept, .. Enumerable.Repeat((byte)'x', garbage)]);

        Assert.Contains("damaged", Assert.Throws<ZooKeeperDataException>(files.Read).Message);
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(0x7878787878787878, false)]
    public void A_long_incomplete_record_must_continue_the_log(long zxid, bool isTorn)
    {
        var log = files.Log(Record(1, -10, 4000), Record(zxid, 5, "/", new string('x', 2_000_000), 1));
        File.WriteAllBytes(log, File.ReadAllBytes(log)[..^100]);

        if (isTorn)
            Assert.Contains("incomplete record", Assert.Single(files.Read().Warnings));
        else
            Assert.Throws<ZooKeeperDataException>(files.Read);
    }

    [Theory]
    [InlineData(int.MaxValue)]
    [InlineData(-2)]
    public void An_impossible_number_of_ACL_entries_is_refused_at_once(int count)
    {
        files.Write("snapshot.5", [.. Encode([FileFormat.SnapshotMagic, 2, -1L, 0, 1, 1L, count]), .. new byte[1000]]);

        Assert.Equal(36, Assert.Throws<ZooKeeperDataException>(files.Read).Offset);
    }

    [Fact]
    public void The_latest_history_is_that_of_the_highest_epoch_and_then_zxid()
    {
        using HandwrittenFiles shorter = new(), synchronised = new();
        files.Log(Record(Epoch1 + 1, -10, 4000), Record(Epoch1 + 2, -10, 5000));
        shorter.Log(Record(Epoch1 + 1, -10, 4000));
        shorter.Write("acceptedEpoch", "9"u8.ToArray());
        synchronised.Log(Record(Epoch1 + 1, -10, 4000));
        synchronised.Write("currentEpoch", "2"u8.ToArray());
        ZooKeeperSource[] sources = [.. new[] { shorter, files, synchronised }.Select(one => ZooKeeperSource.Resolve(one.Folder))];

        var (ofTwo, ofThree) = (ZooKeeperReader.Read(sources[..2]), ZooKeeperReader.Read(sources));

        Assert.Equal((sources[1], Epoch1 + 2, 9L), (ofTwo.Chosen, ofTwo.Tree.LastZxid, ofTwo.HighestEpoch));
        Assert.Equal((sources[2], Epoch1 + 1), (ofThree.Chosen, ofThree.Tree.LastZxid));
        Assert.Equal([Epoch1 + 1, Epoch1 + 2, Epoch1 + 1], ofThree.Histories.Select(history => history.LastZxid));
    }

    private static long DigestOf(string path, long zxid) =>
        ZooKeeperDigest.Of(System.Text.Encoding.UTF8.GetBytes(path), [], new StoredStat(zxid, zxid, 0, 0, 0, 0, 0, 0, zxid));

    private static Znode Get(ZooKeeperData data, string path)
    {
        Assert.True(data.Tree.TryGet(path, out var znode));
        return znode;
    }
}
