using System.Numerics;
using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>
/// What the znodes of a page take in a snapshot, with all that is below them. A page of a committed tree is weighed once, and
/// keeps the result. So a later snapshot looks only into the pages that are new, and into the heavy ones.
/// </summary>
internal sealed class PageWeight
{
    /// <summary>What a record takes beside its name and data, more or less.</summary>
    public const int OfRecord = 32;

    /// <summary>What it takes more for a znode that has had children, or has an ACL.</summary>
    private const int OfParent = 16;

    /// <summary>What a light page may take, so that a part of whole pages does not become too long.</summary>
    private const int MostBytes = 64 * 1024;

    /// <summary>A part has each ACL once. That is of account for longer ones, and a page does not know its part.</summary>
    private const int MostBytesOfAcl = 256;

    /// <summary>How many levels are weighed at once. A tree may be deeper than a thread's stack.</summary>
    private const int MostLevels = 32;

    private static readonly PageWeight Heavy = new(MostBytes + 1, 0);

    private PageWeight(int bytes, uint lot) => (Bytes, Lot) = (bytes, lot);

    /// <summary>Whether the page may be one piece. Only then are the other figures known.</summary>
    public bool IsLight => Bytes <= MostBytes;

    /// <inheritdoc cref="Piece.Bytes"/>
    public int Bytes { get; }

    /// <inheritdoc cref="Piece.Lot"/>
    public uint Lot { get; }

    public static PageWeight Of(MapLeaf<Znode, ZnodeHead> page) => Of(page, MostLevels);

    /// <summary>What the record of a znode takes.</summary>
    public static int BytesOf(in Znode znode) =>
        OfRecord + (znode.Body is Parent ? OfParent : 0) + znode.Head.Name.Length + znode.DataInPlace.Length;

    /// <summary>What the record of an ACL takes.</summary>
    public static long BytesOf(IReadOnlyList<Acl>? acl) => acl is null ? 0 : (3L * acl.Count) + AclCodec.LeastBytes(acl);

    /// <summary>Names alone would not do: many folders have the same ones.</summary>
    public static uint LotOf(in Znode znode) =>
        BitOperations.Crc32C(Checksum.Crc32C(znode.Head.Name), (ulong)znode.Head.Unpack().CreatedZxid);

    private static PageWeight Of(MapLeaf<Znode, ZnodeHead> page, int levels)
    {
        // Two threads may weigh a page at once. The first result stays, because it stands for the page.
        if (page.Weight is null && levels > 0)
            Interlocked.CompareExchange(ref page.Weight, Weigh(page, levels), null);
        return page.Weight ?? Heavy;
    }

    private static PageWeight Weigh(MapLeaf<Znode, ZnodeHead> page, int levels)
    {
        var bytes = 0;
        for (var i = 0; i < page.Count && bytes <= MostBytes; i++)
        {
            bytes += BytesOf(page.Items[i]);
            if (page.Items[i].Body is not Parent parent)
                continue;
            var acl = BytesOf(parent.Acl);
            if (acl > MostBytesOfAcl || parent.Children.Count > MostBytes / OfRecord)
                return Heavy;
            bytes += (int)acl;
            foreach (var below in parent.Children.Leaves())
                bytes += bytes <= MostBytes ? Of(below, levels - 1).Bytes : 0;
        }

        return bytes <= MostBytes ? new PageWeight(bytes, page.Count == 0 ? 0 : LotOf(page.Items[0])) : Heavy;
    }
}
