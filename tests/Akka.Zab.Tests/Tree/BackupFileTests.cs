using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Tree;

public class BackupFileTests
{
    private static readonly DateTimeOffset Time = DateTimeOffset.FromUnixTimeMilliseconds(1_800_000_000_123);

    // People keep these. If this cannot be read, the format needs a new version.
    private const string StoredByVersion2 =
        "5A616254726565020400000001000000C71104B5A201000005000000000000005C26E69DC100000033024EA4075E800263BE"
        + "3620010000000004000000010000001E010200850504B5A201110EC976533418660C4BB9C3F6063EB2041027000015030004"
        + "0400000001010000000200000001000000001602010E0D008480808020B0B0A0D0D66861056B6570741E03010D040000007A"
        + "6F6F6B656570657201000000000000000000000000001005020106776F726C6407616E796F6E651C03020B0502000001636F"
        + "6E66696701000000000000000000000000010D0202090400000071756F74610103040105035A6162456E640D0A";

    [Fact]
    public void A_stored_file_stays_readable()
    {
        var file = Convert.FromHexString(StoredByVersion2);

        Assert.Equal("kept"u8.ToArray(), Assert.IsType<DataReply>(SnapshotFile.Read(new MemoryStream(file)).Read(new GetData("/a"))).Data);
        Assert.Equal(2, SnapshotFile.Verify(new MemoryStream(file)).Version);
    }

    [Theory]
    [InlineData(true, 0.0, 0.01)]
    [InlineData(false, 1.0, 1.01)]
    public void A_tree_of_several_chunks_is_read_back_and_summarized(bool compresses, double leastRatio, double mostRatio)
    {
        var tree = TreeOf(values: 4, bytes: 900_000, compresses);
        var file = Compress(tree);

        Assert.Equal(tree.Digest(), SnapshotFile.Read(new MemoryStream(file)).Digest());
        Assert.Equal(new BackupSummary(2, tree.LastZxid, Time, tree.Count, file.Length), SnapshotFile.Verify(new MemoryStream(file)));
        Assert.InRange(file.Length / 3_600_000.0, leastRatio, mostRatio);
    }

    [Fact]
    public async Task A_version_1_file_is_verified_and_has_no_time()
    {
        var tree = TreeOf(values: 3, bytes: 900_000);
        using var file = new MemoryStream();
        await SnapshotFile.WriteAsync(tree, file, default);
        file.Position = 0;

        Assert.Equal(new BackupSummary(1, tree.LastZxid, null, tree.Count, file.Length), SnapshotFile.Verify(file));
    }

    [Fact]
    [Trait("Tier", "System")]
    public void Every_changed_byte_and_every_truncation_is_refused()
    {
        var file = Compress(TreeOf(values: 2, bytes: 10));
        for (var at = 0; at < file.Length; at++)
        {
            Refusal([.. file[..at], (byte)(file[at] ^ 1), .. file[(at + 1)..]]);
            Assert.Contains(at < 8 ? "not a snapshot" : $"it ends at byte {at},", Refusal(file[..at]));
        }
    }

    [Fact]
    public void A_refusal_says_what_is_wrong_and_where()
    {
        var parts = SnapshotFile.Compress(TreeOf(values: 3, bytes: 900_000), Time).ToArray();
        var file = parts.SelectMany(part => part).ToArray();
        var second = parts[0].Length + parts[1].Length;
        var otherHeader = SnapshotFile.Compress(ZnodeTree.Empty, Time).First();

        Assert.Contains($"other data follows its end, at byte {file.Length}", Refusal([.. file, 0]));
        Assert.Contains("header does not match", Refusal([.. otherHeader, .. file[otherHeader.Length..]]));
        Assert.Matches(
            $"chunk 2 came where chunk 1 belongs.* within chunk 1, which starts at byte {second} ",
            Refusal([.. file[..second], .. file[(second + parts[2].Length)..]]));
        file[second + 100] ^= 1;
        Assert.Contains($"chunk 1, at byte {second}, is damaged: its checksum is wrong", Refusal(file));
    }

    private static string Refusal(byte[] file)
    {
        var message = Assert.Throws<InvalidDataException>(() => SnapshotFile.Verify(new MemoryStream(file))).Message;
        Assert.Equal(message, Assert.Throws<InvalidDataException>(() => SnapshotFile.Read(new MemoryStream(file))).Message);
        return message;
    }

    private static byte[] Compress(ZnodeTree tree) => [.. SnapshotFile.Compress(tree, Time).SelectMany(part => part)];

    private static ZnodeTree TreeOf(int values, int bytes, bool compresses = false)
    {
        var random = new Random(1);
        var edit = ZnodeTree.Empty.Edit();
        for (var i = 1; i <= values; i++)
        {
            var value = new byte[bytes];
            if (!compresses) random.NextBytes(value);
            edit.Apply(new LoggedTxn(new TxnHeader(Zxid.Of(1, 0) + i, 0, 0, 0), new CreateTxn($"/{i}", value, Acl.Open, 0, i)));
        }
        return edit.Commit();
    }
}
