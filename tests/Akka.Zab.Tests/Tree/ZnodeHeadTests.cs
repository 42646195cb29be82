using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Tree;

public class ZnodeHeadTests
{
    private static readonly long[] Numbers =
        [.. Enumerable.Range(0, 64).SelectMany(bit => (long[])[1L << bit, unchecked((1L << bit) - 1), -1L << bit])];

    [Theory]
    [InlineData(0, 0)]
    [InlineData(3, 0xFF)]
    [InlineData(8, 0x7F)]
    [InlineData(8, 0xFF)]
    public void A_varint_round_trips_whatever_bytes_follow_it(int following, byte filling)
    {
        foreach (var number in Numbers)
        {
            var bytes = Enumerable.Repeat(filling, 1 + VarInt.MaxBytes + following).ToArray();
            var end = 1 + VarInt.Write(bytes.AsSpan(1), number);
            var at = 1;

            Assert.Equal((number, end), (VarInt.Read(bytes.AsSpan(0, end + following), ref at), at));
        }
    }

    /// <summary>
    /// The encoding must be canonical, because a snapshot with any other encoding of a head is refused.
    /// </summary>
    [Theory]
    [InlineData(1, 0, 0, 0)]
    [InlineData(0, 0, 0, 0)]
    [InlineData(int.MinValue, 0, 0, 0)]
    [InlineData(1, 2, 0, 0)]
    [InlineData(1, 0, 3, 0)]
    [InlineData(1, 0, 0, 4)]
    public void A_head_after_a_set_has_the_same_bytes_as_a_freshly_packed_one(int version, int aclVersion, long owner, long lifetime)
    {
        var stat = new HeadStat { CreatedZxid = 8, CreatedTime = 8, AclVersion = aclVersion, EphemeralOwner = owner, Lifetime = lifetime };
        var head = ZnodeHead.Pack("name"u8, stat, "data"u8);
        foreach (var number in Numbers)
        {
            head = head.Modified(number, number, version);

            var repacked = ZnodeHead.Pack("name"u8, stat with { ModifiedZxid = number, ModifiedTime = number, Version = version });
            Assert.Equal(BytesOf(repacked), BytesOf(head));
            Assert.False(head.HasData);
        }
    }

    private static byte[] BytesOf(ZnodeHead head)
    {
        var writer = new ByteWriter();
        head.WriteTo(writer);
        return writer.ToArray();
    }
}
