using System.Text;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Tree;

public class AuthorCodecTests
{
    private static readonly TxnAuthor Alice = new("10.0.0.1", ["digest:alice", "super"]);
    private static readonly TxnAuthor Anonymous = new(null, []);
    private static readonly TxnAuthor?[] Mixed = [null, Alice, Alice, Anonymous, null, Alice];

    [Fact]
    public void The_stored_format_is_a_table_and_runs()
    {
        byte[] stored =
        [
            1, 2, 9, .. "10.0.0.1"u8, 2, 13, .. "digest:alice"u8, 6, .. "super"u8, 0, 0,
            1, 0, 2, 1, 1, 2, 1, 0, 1, 1,
        ];

        Assert.Equal(stored, AuthorCodec.Encode(Mixed));
        Assert.Equal(Mixed, Decode(stored, Mixed.Length));
    }

    [Fact]
    public void A_batch_without_a_known_author_has_no_bytes_for_them()
    {
        Assert.Null(AuthorCodec.Encode([null, null]));
        Assert.Equal(new TxnAuthor?[2], Decode(null, 2).AsEnumerable());
    }

    [Fact]
    public void Long_and_many_identities_are_cut_but_the_superuser_stays_visible()
    {
        var name = "digest:" + string.Concat(Enumerable.Repeat("😀", 1000));
        for (var filler = 0; filler < AuthorCodec.MaxNameBytes; filler++)
        {
            var author = new TxnAuthor(name, [new string('x', filler), .. Enumerable.Repeat(name, 5), "super"]);

            var cut = Assert.Single(Decode(AuthorCodec.Encode([author]), 1))!;

            Assert.InRange(AuthorCodec.EncodeOne(author).Length, 0, AuthorCodec.MaxAuthorBytes);
            Assert.Equal(["...", "super"], cut.Identities.TakeLast(2));
            Assert.EndsWith("😀...", cut.Identities[1], StringComparison.Ordinal);
            Assert.InRange(Encoding.UTF8.GetByteCount(cut.Address!), 0, AuthorCodec.MaxNameBytes);
        }
    }

    [Fact]
    public void Malformed_authors_are_refused()
    {
        var bytes = AuthorCodec.Encode(Mixed)!;
        for (var length = 0; length < bytes.Length; length++)
            AssertRefused(bytes[..length], Mixed.Length);
        AssertRefused([.. bytes, 0], Mixed.Length);
        AssertRefused([2, .. bytes[1..]], Mixed.Length);
        AssertRefused([.. bytes[..^1], 3], Mixed.Length);
        AssertRefused(bytes, Mixed.Length - 1);
        AssertRefused(bytes, Mixed.Length + 1);
        AssertRefused([1, 1, 0x81, 0x10, .. new byte[2048], 0, 1, 1], 1);
    }

    [Fact]
    public void Whatever_is_valid_after_a_changed_bit_can_be_decoded()
    {
        var bytes = AuthorCodec.Encode(Mixed)!;
        for (var bit = 0; bit < bytes.Length * 8; bit++)
        {
            byte[] damaged = [.. bytes];
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            if (AuthorCodec.IsValid(damaged, Mixed.Length))
                Assert.NotEqual(Mixed, Decode(damaged, Mixed.Length));
            else
                AssertRefused(damaged, Mixed.Length);
        }
    }

    private static TxnAuthor?[] Decode(byte[]? authors, int count) => AuthorCodec.Decode(new TxnBatch(1, count, []) { Authors = authors });

    private static void AssertRefused(byte[] authors, int count)
    {
        Assert.False(AuthorCodec.IsValid(authors, count));
        Assert.Throws<InvalidDataException>(() => Decode(authors, count));
    }
}
