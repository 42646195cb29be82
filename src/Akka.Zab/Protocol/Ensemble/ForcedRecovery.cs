using System.Text;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>What <c>zab restore</c> and <c>zab begin</c> change in a tree.</summary>
internal static class ForcedRecovery
{
    /// <summary>The committed tree with the batches after it applied.</summary>
    public static ZnodeTree Replay(ZnodeTree tree, IEnumerable<TxnBatch> batches)
    {
        var edit = tree.Edit();
        foreach (var batch in batches)
            edit.Replay(batch);
        return edit.Commit();
    }

    /// <summary>
    /// The tree with which the recovered ensemble starts. It has no sessions and no ephemeral znodes, because their clients
    /// may have seen lost writes. Its zxid is the epoch's zero, so that those clients are told that their session expired
    /// instead of being refused for being ahead.
    /// </summary>
    /// <param name="tree">The latest history that is left.</param>
    /// <param name="epoch">The first epoch of the recovered ensemble.</param>
    /// <param name="unixMs">The wall clock.</param>
    /// <param name="configured">The members in the settings, which replace the stored ones; null keeps the stored ones.</param>
    /// <param name="reconfigurable">Whether the ensemble can be changed while it runs.</param>
    public static ZnodeTree Restart(ZnodeTree tree, int epoch, long unixMs, Ensemble? configured, bool reconfigurable)
    {
        var header = new TxnHeader(Zxid.Of(epoch, 0), unixMs, 0, 0);
        var edit = tree.Edit();
        edit.ApplyUnanswered(new LoggedTxn(header, CheckTxn.Instance));
        foreach (var (session, _) in tree.Sessions)
            edit.ApplyPart(header with { SessionId = session }, new CloseSessionTxn([.. tree.EphemeralsOf(session)]));
        if (configured is not null)
            ReplaceMembers(edit, header, tree, configured, reconfigurable);
        return edit.Commit();
    }

    /// <summary>
    /// Applies the <see cref="SequenceJump"/> to each znode that has had a child. The others are left out, because a
    /// counter on every leaf could make the tree exceed its memory limit.
    /// </summary>
    public static ZnodeTree SkipLostNumbers(ZnodeTree tree, long unixMs)
    {
        var lastWrite = 0L;
        for (var walk = new ZnodeWalk(tree.State.Root); walk.MoveNext();)
            lastWrite = Math.Max(lastWrite, walk.Current.Head.Unpack().ModifiedTime);

        var edit = tree.Edit();
        var path = new List<ZnodeHead>();
        for (var walk = new ZnodeWalk(tree.State.Root); walk.MoveNext();)
        {
            if (!Skips(path, walk.Depth, walk.Current) || walk.Current.Body is not Parent { Creations: > 0 } parent)
                continue;
            // The zxid of the last change of children stays, because TreeConflict finds lost children by it.
            edit.ApplyPart(
                new TxnHeader(parent.ChildrenZxid, unixMs, 0, 0),
                new SetSequenceTxn(TextOf(path), SequenceJump.After(parent.Creations, unixMs - lastWrite)));
        }

        return edit.Commit();
    }

    /// <summary>Records the configured members in an edit of the tree, in place of those that the tree has.</summary>
    public static void ReplaceMembers(TreeEdit edit, in TxnHeader header, ZnodeTree tree, Ensemble configured, bool reconfigurable)
    {
        if (Reconfiguration.ToRecord(configured, null, reconfigurable) is { } members)
            edit.ApplyPart(header, new ReconfigTxn(Encoding.UTF8.GetBytes(EnsembleText.Of(members, header.Zxid))));
        else if (Membership.Recorded(tree) is not null)
            edit.ApplyPart(header, new ReconfigTxn([]));
    }

    /// <summary>
    /// Encodes a snapshot of the tree in which the next sequence number below every znode is higher by
    /// <paramref name="jump"/>. Znodes without children count too: they may have had some in the lost history.
    /// </summary>
    /// <exception cref="OverflowException">A sequence number would not fit in 31 bits; the message names the znode.</exception>
    public static IEnumerable<byte[]> SkipSequenceNumbers(ZnodeTree tree, int jump)
    {
        var path = new List<ZnodeHead>();
        for (var walk = new ZnodeWalk(tree.State.Root); walk.MoveNext();)
        {
            if (Skips(path, walk.Depth, walk.Current) && walk.Current.Body is Parent { Creations: var creations }
                && creations > int.MaxValue - jump)
            {
                throw new OverflowException(
                    $"The next sequence number below {TextOf(path)} "
                    + $"is {creations}, so it can skip at most {int.MaxValue - creations}.");
            }
        }

        // The znodes are changed as they are encoded, because a changed copy of the tree would double the memory.
        return SnapshotCodec.Write(tree, (depth, znode) =>
        {
            if (!Skips(path, depth, znode))
                return znode;
            var (head, parent) = (znode.Head.Unpack(), znode.Body as Parent);
            return new Znode(ZnodeHead.Pack(znode.Head.Name, head), new Parent(path, znode.Data, parent?.ChildrenZxid ?? head.CreatedZxid)
            {
                Creations = (parent?.Creations ?? 0) + jump,
                Acl = znode.Acl,
            });
        });
    }

    private static string TextOf(List<ZnodeHead> path) =>
        $"/{string.Join('/', path.Skip(1).Select(static step => step.NameString))}";

    /// <summary>Moves the path to the next znode of a walk, and tells whether that znode's sequence number skips.</summary>
    private static bool Skips(List<ZnodeHead> path, int depth, in Znode znode)
    {
        path.RemoveRange(depth, path.Count - depth);
        path.Add(znode.Head);
        var head = znode.Head.Unpack();
        // A container whose counter is not 0 counts as used, and would be deleted as soon as it is empty.
        return head.EphemeralOwner == 0 && (head.Lifetime != HeadStat.Container || znode.Body is Parent { Creations: not 0 })
            && !(depth > 0 && path[1].Name.SequenceEqual("zookeeper"u8));
    }
}
