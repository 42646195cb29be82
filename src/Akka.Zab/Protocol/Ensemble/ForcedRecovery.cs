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
        {
            foreach (var txn in TxnCodec.Decode(batch))
                edit.ApplyUnanswered(txn);
        }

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
        if (configured is null)
            return edit.Commit();
        if (Reconfiguration.ToRecord(configured, null, reconfigurable) is { } members)
            edit.ApplyPart(header, new ReconfigTxn(Encoding.UTF8.GetBytes(EnsembleText.Of(members, header.Zxid))));
        else if (Membership.Recorded(tree) is not null)
            edit.ApplyPart(header, new ReconfigTxn([]));
        return edit.Commit();
    }

    /// <summary>
    /// Encodes a snapshot of the tree in which the next sequence number below every znode is higher by
    /// <paramref name="jump"/>. Znodes without children count too: they may have had some in the lost history.
    /// </summary>
    /// <exception cref="OverflowException">A sequence number would not fit in 31 bits; the message names the znode.</exception>
    public static byte[][] SkipSequenceNumbers(ZnodeTree tree, int jump)
    {
        var builder = new SnapshotBuilder();
        foreach (var (id, session) in tree.Sessions)
            builder.AddSession(id, session);
        var path = new List<ZnodeHead>();
        var walk = new ZnodeWalk(tree.State.Root);
        while (walk.MoveNext())
        {
            var (znode, depth) = (walk.Current, (ulong)walk.Depth);
            path.RemoveRange(walk.Depth, path.Count - walk.Depth);
            path.Add(znode.Head);
            var (head, parent) = (znode.Head.Unpack(), znode.Body as Parent);
            var creations = parent?.Creations ?? 0;
            // A container whose counter is not 0 counts as used, and would be deleted as soon as it is empty.
            var skips = head.EphemeralOwner == 0 && (head.Lifetime != HeadStat.Container || creations != 0)
                && !(depth > 0 && path[1].Name.SequenceEqual("zookeeper"u8));
            if (skips && creations > int.MaxValue - jump)
            {
                throw new OverflowException(
                    $"The next sequence number below /{string.Join('/', path.Skip(1).Select(static step => step.NameString))} "
                    + $"is {creations}, so it can skip at most {int.MaxValue - creations}.");
            }

            var added = skips || parent is not null
                ? builder.AddParent(
                    depth, ZnodeHead.Pack(znode.Head.Name, head), znode.Data, creations + (skips ? jump : 0),
                    parent?.ChildrenZxid ?? head.CreatedZxid, znode.Acl)
                : builder.AddLeaf(depth, znode.Head, (byte[]?)znode.Body, znode.DataInPlace.Length);
            Invariant.Holds(added, "a tree is walked in the order of a snapshot");
        }

        return [.. SnapshotCodec.Write(builder.Finish(tree.LastZxid))];
    }
}
