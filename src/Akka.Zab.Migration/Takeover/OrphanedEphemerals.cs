using System.Text;
using Akka.Zab.Tree;

namespace Akka.Zab.Migration;

/// <summary>Does for a copy what <see cref="TreeConversion.DeleteOrphans"/> does for files.</summary>
internal static class OrphanedEphemerals
{
    /// <summary>Returns the tree without the ephemeral znodes whose session is not open, at the same zxid.</summary>
    public static ZnodeTree Delete(ZnodeTree tree)
    {
        var (edit, header) = ((TreeEdit?)null, new TxnHeader(tree.LastZxid, 0, 0, 0));
        for (var walk = new PathWalk(tree); walk.MoveNext();)
        {
            if (walk.Current.Head.Unpack().EphemeralOwner is not 0 and var owner && !tree.TryGetSession(owner, out _))
                (edit ??= tree.Edit()).ApplyPart(header, new DeleteTxn(Encoding.UTF8.GetString(walk.Path)));
        }

        return edit?.Commit() ?? tree;
    }
}
