using System.Buffers.Binary;
using System.Security.Cryptography;
using Akka.Zab.Migration;
using Akka.Zab.Tree;

namespace Akka.Zab.Migration.Tests;

/// <summary>Reads the folders that a real ZooKeeper wrote, intact and damaged.</summary>
public sealed class ReaderSampleTests
{
    [Theory]
    [InlineData("plain", 0, true)]
    [InlineData("gz", 2, true)]
    [InlineData("snappy", 0, false)]
    public void Each_snapshot_gives_the_tree_that_ZooKeeper_had(string kind, long epoch, bool hasDigest)
    {
        using var sample = new ZooKeeperSample(kind);
        var (before, snapshots) = (Fingerprint(sample.Folder), sample.Source.ListSnapshots());

        var newest = Read(sample);
        Assert.Equal(before, Fingerprint(sample.Folder));
        File.WriteAllBytes(snapshots[1].Path, File.ReadAllBytes(snapshots[1].Path)[..^2000]);
        var older = Read(sample);

        Assert.Equal((snapshots[1].Path, snapshots[0].Path), (newest.Snapshot, older.Snapshot));
        Assert.Contains(older.Warnings, warning => warning.Contains(snapshots[1].Path));
        foreach (var data in new[] { newest, older })
        {
            sample.AssertEqual(data.Tree);
            Assert.Equal(sample.Expected.GetProperty("lastZxid").GetInt64(), data.Tree.LastZxid);
            Assert.Equal((epoch, hasDigest), (data.HighestEpoch, data.DigestChecked));
            Assert.Equal(kind == "gz", data.Configuration.EndsWith("version=200000001"));
            Assert.True(data.Tree.TryGet(PathRules.Config, out var config));
            Assert.True(ZnodeTree.Empty.TryGet(PathRules.Config, out var initial));
            Assert.Equal(initial.Stat, config.Stat);
        }
    }

    [Theory]
    [InlineData("gz", "logs/version-2", "log.100001252", "log.100001356")]
    [InlineData("gz", "logs/version-2", "log*", "version-2")]
    [InlineData("snappy", "version-2", "log.14d7", "log.162e")]
    [InlineData("snappy", "version-2", "log.1300", "log.14d7")]
    [InlineData("plain", "version-2", "log.160e", "log.1446")]
    [InlineData("plain", "version-2", "snapshot*", "log.1293")]
    public void A_missing_file_is_refused(string kind, string folder, string missing, string named)
    {
        using var sample = new ZooKeeperSample(kind);
        foreach (var file in Directory.GetFiles(Path.Combine(sample.Folder, folder), missing))
            File.Delete(file);

        var error = Assert.Throws<ZooKeeperDataException>(() => Read(sample));

        Assert.Equal(named, Path.GetFileName(error.File));
        Assert.Contains("missing", error.Message);
    }

    [Theory]
    [InlineData(false, "checksum")]
    [InlineData(true, "digest")]
    public void A_flipped_bit_is_refused_unless_it_is_only_in_one_digest(bool repairsChecksum, string cause)
    {
        // The second record of the last log is a setACL, which ends in a digest.
        const int Offset = 65;
        using var sample = new ZooKeeperSample("gz");
        var log = sample.Source.ListLogs()[^1].Path;
        var bytes = File.ReadAllBytes(log);
        var payload = bytes.AsSpan(Offset + 12, BinaryPrimitives.ReadInt32BigEndian(bytes.AsSpan(Offset + 8)));
        payload[^1] ^= 1;
        if (repairsChecksum)
            BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(Offset), Adler32.Of(payload));
        File.WriteAllBytes(log, bytes);

        if (repairsChecksum)
        {
            var data = Read(sample);
            sample.AssertEqual(data.Tree);
            Assert.Contains(data.Warnings, warning => warning.Contains(cause));
            return;
        }

        var error = Assert.Throws<ZooKeeperDataException>(() => Read(sample));

        Assert.StartsWith($"{log}, offset {Offset}: ", error.Message);
        Assert.Contains(cause, error.Message);
    }

    [Fact]
    public void A_fuzzy_snapshot_is_refused_without_its_logs()
    {
        using var sample = new ZooKeeperSample("plain");
        var source = ZooKeeperSource.Resolve(sample.Source.ListSnapshots()[^1].Path);

        Assert.Contains("clients wrote", Assert.Throws<ZooKeeperDataException>(() => ZooKeeperReader.Read([source])).Message);
        sample.AssertEqual(ZooKeeperReader.Read([ZooKeeperSource.Resolve(source.Name, sample.Folder)]).Tree);
    }

    [Fact]
    public void Reading_reports_progress_and_can_be_cancelled()
    {
        using var sample = new ZooKeeperSample("plain");
        using var cancellation = new CancellationTokenSource();

        Assert.Throws<OperationCanceledException>(
            () => ZooKeeperReader.Read([sample.Source], _ => cancellation.Cancel(), cancellation.Token));
    }

    private static ZooKeeperData Read(ZooKeeperSample sample) => ZooKeeperReader.Read([sample.Source]);

    private static string[] Fingerprint(string folder) =>
    [
        .. Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Order().Select(
            file => $"{file} {File.GetLastWriteTimeUtc(file):O} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)))}"),
    ];
}
