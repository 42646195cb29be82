using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Tree;

/// <summary>The stored format of snapshot parts and their table of contents, and the damage that is detected.</summary>
public class SnapshotPartsTests
{
    [Fact]
    public void The_format_does_not_change()
    {
        // Stores hold these bytes. If this fails, the format needs a new version, and the old ones must stay readable.
        string[] storedByVersion3 =
        [
            "03A4D8BF460010010700000000000000030102A00F0000150300040400000001020000000300000000000000001702011211"
            + "040482F086C2EE6507000000000000006502090E0502010764696765737404613A621B03010A09000686F086C2EE65660000"
            + "0000000300000000000000011E03010D040000007A6F6F6B656570657201000000000000000000000000001005020106776F"
            + "726C6407616E796F6E651C03020B0502000001636F6E66696701000000000000000000000000020D0202090400000071756F"
            + "746101",
            "03D7BA32BC01030000000000000001060101A4D8BF46",
        ];
        var edit = ZnodeTree.Empty.Edit();
        Acl[] acl = [new Acl(Permissions.Read, "digest", "a:b")];
        edit.Apply(new LoggedTxn(new TxnHeader(1, 1_750_000_000_000, 7, 0), new OpenSessionTxn([1, 2], 4000)));
        edit.Apply(new LoggedTxn(new TxnHeader(2, 1_750_000_000_001, 7, 0), new CreateTxn("/e", [9], Acl.Open, 7, 1)));
        edit.Apply(new LoggedTxn(new TxnHeader(3, 1_750_000_000_003, 7, 0), new CreateTxn("/f", null, acl, 0, 2)));
        var tree = edit.Commit();

        Assert.Equal(storedByVersion3, Whole(tree).Select(Convert.ToHexString));
        Assert.Equal(tree.Digest(), SnapshotTests.Read(storedByVersion3.Select(Convert.FromHexString)).Digest());
    }

    [Fact]
    public void Each_part_has_the_acls_that_it_needs()
    {
        var edits = new Edits();
        for (var i = 0; i < 3000; i++)
            edits.Ask(new Create("/n" + i, new byte[1000], [new Acl(Permissions.All, "digest", "somebody:" + (i % 3))]));
        var parts = Whole(edits.Tree);
        Assert.InRange(parts.Length, 5, 20);
        Assert.Equal(edits.Tree.Digest(), SnapshotTests.Read(parts).Digest());
    }

    [Fact]
    public void A_long_acl_that_many_znodes_have_is_written_once_in_a_part()
    {
        var edits = new Edits();
        Acl[] acl = [new Acl(Permissions.All, "digest", new string('x', 50_000) + ":y")];
        for (var i = 0; i < 2000; i++)
            edits.Ask(new Create("/n" + i, [1], acl));
        var parts = Whole(edits.Tree);
        Assert.InRange(parts.Sum(static part => part.Length), 50_000, 250_000);
        Assert.Equal(edits.Tree.Digest(), SnapshotTests.Read(parts).Digest());
    }

    [Theory]
    [InlineData(200, 20_000)]
    [InlineData(50_000, 100)]
    [Trait("Tier", "System")]
    public void Distinct_acls_do_not_make_a_part_too_large(int letters, int znodes)
    {
        var edits = new Edits();
        for (var i = 0; i < znodes; i++)
            edits.Ask(new Create("/n" + i, [1], [new Acl(Permissions.All, "digest", new string('x', letters) + ":" + i)]));
        Assert.All(Whole(edits.Tree), static part => Assert.InRange(part.Length, 0, 1 << 20));
    }

    [Fact]
    public void A_tree_may_be_deeper_than_a_stack()
    {
        const int depth = 100_000;
        var builder = new SnapshotBuilder();
        for (var level = 0UL; level <= depth; level++)
            Assert.True(builder.AddParent(level, ZnodeHead.Pack(level == 0 ? [] : "d"u8, default), null, 0, 0, null));
        Assert.Equal(depth + 1, SnapshotTests.Read(Whole(builder.Finish(1))).Count);
    }

    [Fact]
    public void Parts_that_are_missing_damaged_or_of_another_tree_are_refused()
    {
        var edits = new Edits();
        edits.Fill(10, 2000, 100);
        var parts = Whole(edits.Tree);
        edits.Ask(new SetData("/0/n0", [1]));
        var others = Whole(edits.Tree);
        byte[] damaged = [.. parts[1]];
        damaged[^1]++;
        foreach (var wrong in new byte[][][]
        {
            parts[..^1], parts[1..], [.. parts[..1], .. parts[2..]], [parts[0], .. parts], [.. parts, parts[^1]],
            [parts[1], parts[0], .. parts[2..]], [parts[0], damaged, .. parts[2..]], [.. parts[..^1], others[^1]],
            [.. parts[..^1], parts[0], parts[^1]],
        })
            Assert.Throws<InvalidDataException>(() => SnapshotTests.Read(wrong));
        Assert.Throws<InvalidDataException>(() => SnapshotParts.RowsOf(parts[0], 3));
    }

    /// <summary>The parts, in rows 1, 2 and so on, and the table of contents.</summary>
    internal static byte[][] Whole(ZnodeTree tree)
    {
        byte[][] rows = [.. new SavedParts(1).Write(tree).Select(static row => row.Bytes!)];
        Assert.Equal(Enumerable.Range(1, rows.Length), SnapshotParts.RowsOf(rows[^1], rows.Length));
        return rows;
    }
}
