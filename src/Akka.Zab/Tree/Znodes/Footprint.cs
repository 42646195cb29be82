using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>
/// Estimates the heap memory of the parts of a tree, in bytes. The estimate depends only on the tree's content, so all
/// servers compute the same value. It errs on the high side. ACLs are counted by the <see cref="AclTable"/>.
/// </summary>
internal static class Footprint
{
    /// <summary>What a znode takes in addition once it has had a child or an ACL: a <see cref="Parent"/>.</summary>
    public const int OfParent = 80;

    /// <summary>What a znode takes in addition while it has children: their first page.</summary>
    public const int OfFirstPage = 144;

    /// <summary>A session with its secret.</summary>
    public const int OfSession = 256;

    // The slot in a half-full page, the packed stat, and the headers of the arrays for head and data.
    private const int OfLeaf = 128;

    // The map pages that one transaction replaces.
    private const int OfReplacedPages = 2 << 10;

    private const int OfIndexEntry = 64;
    private const int OfAclList = 64;
    private const int OfAclEntry = 96;

    /// <summary>A znode without its children, its ACL and its entry in an index.</summary>
    public static long Of(in Znode znode) => OfLeaf + znode.Head.Name.Length + znode.DataInPlace.Length
        + (znode.Body is Parent ? OfParent : 0) + (znode.ChildCount > 0 ? OfFirstPage : 0);

    /// <summary>An ACL; null is the open one.</summary>
    public static long Of(IReadOnlyList<Acl>? acl) => acl is null || AclRules.IsOpen(acl)
        ? 0
        : OfAclList + ((long)acl.Count * OfAclEntry) + (sizeof(char) * AclCodec.LeastBytes(acl));

    /// <summary>A path in the index of ephemeral znodes, or of znodes with a lifetime.</summary>
    public static long OfIndexed(string path) => OfIndexEntry + ((long)sizeof(char) * path.Length);

    /// <summary>
    /// What committing these batches allocates. Minus the growth of the tree, that is what only its earlier versions
    /// still refer to.
    /// </summary>
    public static long WrittenBy(TxnBatch[] batches)
    {
        var bytes = 0L;
        foreach (var batch in batches) bytes += batch.Bytes.Length + ((long)batch.Count * OfReplacedPages);
        return bytes;
    }

    /// <summary>An upper bound on what a transaction adds to any tree; 0 if it is never refused for its size.</summary>
    public static long MostAddedBy(Txn txn) => txn switch
    {
        // A character takes up to three bytes in a name, and the znode's parent may have been a leaf.
        CreateTxn create => OfLeaf + (2 * OfParent) + OfFirstPage + (3L * create.Path.Length) + OfIndexed(create.Path)
            + (create.Data?.Length ?? 0) + Of(create.Acl),
        SetDataTxn set => set.Data?.Length ?? 0,
        SetAclTxn set => OfParent + Of(set.Acl),
        SetSequenceTxn => OfParent,
        MultiTxn multi => MostAddedBy(multi.Parts),
        DeleteTxn or CheckTxn or RefusalTxn or OpenSessionTxn or CloseSessionTxn or ReconfigTxn or ReadmitTxn => 0,
    };

    private static long MostAddedBy(Txn[] parts)
    {
        var bytes = 0L;
        foreach (var part in parts) bytes += MostAddedBy(part);
        return bytes;
    }
}
