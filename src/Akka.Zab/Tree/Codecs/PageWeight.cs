using System.Numerics;
using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>
/// The snapshot size of a page's znodes and their descendants. It is computed once per committed page and cached, so
/// later snapshots only descend into new or heavy pages.
/// </summary>
internal sealed class PageWeight
{
    /// <summary>The approximate size of a record without its name and data.</summary>
    public const int OfRecord = 32;

    /// <summary>The extra size for a znode that has had children, or has an ACL.</summary>
    private const int OfParent = 16;

    /// <summary>The maximum size of a light page, so that a part made of whole pages stays bounded.</summary>
    private const int MaxBytes = 64 * 1024;

    /// <summary>
    /// A page with a larger ACL is heavy: a part stores each ACL once, and a page does not know its part.
    /// </summary>
    private const int MaxBytesOfAcl = 256;

    /// <summary>The recursion limit, because a tree may be deeper than a thread's stack allows.</summary>
    private const int MaxLevels = 32;

    private static readonly PageWeight Heavy = new(MaxBytes + 1, 0);

    private PageWeight(int bytes, uint boundaryHash) => (Bytes, BoundaryHash) = (bytes, boundaryHash);

    /// <summary>True if the page can be a single piece. The other properties are valid only then.</summary>
    public bool IsLight => Bytes <= MaxBytes;

    /// <inheritdoc cref="Piece.Bytes"/>
    public int Bytes { get; }

    /// <inheritdoc cref="Piece.BoundaryHash"/>
    public uint BoundaryHash { get; }

    public static PageWeight Of(MapLeaf<Znode, ZnodeHead> page) => Of(page, MaxLevels);

    /// <summary>The size of a znode's record.</summary>
    public static int BytesOf(in Znode znode) =>
        OfRecord + (znode.Body is Parent ? OfParent : 0) + znode.Head.Name.Length + znode.DataInPlace.Length;

    /// <summary>The size of an ACL's record.</summary>
    public static long BytesOf(IReadOnlyList<Acl>? acl) => acl is null ? 0 : (3L * acl.Count) + AclCodec.LeastBytes(acl);

    /// <summary>
    /// Hashes the creation zxid with the name, because many parents have children with the same names.
    /// </summary>
    public static uint HashOf(in Znode znode) =>
        BitOperations.Crc32C(Checksum.Crc32C(znode.Head.Name), (ulong)znode.Head.Unpack().CreatedZxid);

    private static PageWeight Of(MapLeaf<Znode, ZnodeHead> page, int levels)
    {
        // Two threads may weigh a page concurrently. The first result is kept, because its identity is the page's key.
        if (page.Weight is null && levels > 0)
            Interlocked.CompareExchange(ref page.Weight, Weigh(page, levels), null);
        return page.Weight ?? Heavy;
    }

    private static PageWeight Weigh(MapLeaf<Znode, ZnodeHead> page, int levels)
    {
        var bytes = 0;
        for (var i = 0; i < page.Count && bytes <= MaxBytes; i++)
        {
            bytes += BytesOf(page.Items[i]);
            if (page.Items[i].Body is not Parent parent)
                continue;
            var acl = BytesOf(parent.Acl);
            if (acl > MaxBytesOfAcl || parent.Children.Count > MaxBytes / OfRecord)
                return Heavy;
            bytes += (int)acl;
            foreach (var below in parent.Children.Leaves())
                bytes += bytes <= MaxBytes ? Of(below, levels - 1).Bytes : 0;
        }

        return bytes <= MaxBytes ? new PageWeight(bytes, page.Count == 0 ? 0 : HashOf(page.Items[0])) : Heavy;
    }
}
