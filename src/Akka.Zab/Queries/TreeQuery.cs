using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Queries;

/// <summary>Reads and compares past states of a subtree, as far as a caller may see them.</summary>
internal sealed class TreeQuery(QueryContext context, string path)
{
    /// <summary>Returns the znodes down to a depth, parents first.</summary>
    public IEnumerable<PastZnode> Znodes(HistoryPoint? point, int depth)
    {
        context.RequireReadNow(path);
        var at = context.Points.Resolve(point);
        // A stat counts the children, so one more level is needed.
        var loaded = depth == int.MaxValue ? depth : depth + 1;
        using var memory = context.ReserveMemory(path, loaded, CopiesFor(at));
        foreach (var (pair, granted) in Walk(Existing(at, loaded), null, depth))
            yield return HistoryAccess.Show(pair.Path, pair.First!.Value, at, granted);
    }

    /// <summary>Returns the znode without its data, and then the names of its children.</summary>
    public IEnumerable<object> Children(HistoryPoint? point)
    {
        context.RequireReadNow(path);
        var at = context.Points.Resolve(point);
        using var memory = context.ReserveMemory(path, 1, CopiesFor(at));
        var (pair, granted) = Walk(Existing(at, 1), null, 0).Single();
        var znode = pair.First!.Value;
        yield return HistoryAccess.Show(path, znode, at, granted) with { Data = null };
        foreach (var name in ZnodeTree.NamesOfChildren(znode)) yield return name;
    }

    public IEnumerable<ZnodeDifference> Differences(HistoryPoint? from, HistoryPoint? to)
    {
        context.RequireReadNow(path);
        var (before, after) = (context.Points.Resolve(from), context.Points.Resolve(to));
        using var memory = context.ReserveMemory(path, int.MaxValue, CopiesFor(before) + CopiesFor(after));
        foreach (var (pair, granted) in Walk(TreeAt(before, int.MaxValue), TreeAt(after, int.MaxValue), int.MaxValue))
        {
            var kind = Compare(pair, granted);
            if (kind == ZnodeDifferences.None) continue;
            yield return new ZnodeDifference(
                pair.Path, kind,
                pair.First is { } first ? HistoryAccess.Show(pair.Path, first, before, granted) : null,
                pair.Second is { } second ? HistoryAccess.Show(pair.Path, second, after, granted) : null);
        }
    }

    /// <summary>An unreadable znode is always reported, so that its absence from a diff does not show that it is unchanged.</summary>
    private static ZnodeDifferences Compare(ZnodePair pair, Permissions granted)
    {
        var kind = granted.HasFlag(Permissions.Read) ? ZnodeDifferences.None : ZnodeDifferences.Hidden;
        if (pair.First is not { } first) return kind | ZnodeDifferences.Created;
        if (pair.Second is not { } second) return kind | ZnodeDifferences.Deleted;
        if (kind == ZnodeDifferences.Hidden) return kind;
        if (first.HasData != second.HasData || !first.DataInPlace.SequenceEqual(second.DataInPlace)) kind |= ZnodeDifferences.Data;
        if (!(first.Acl ?? []).SequenceEqual(second.Acl ?? [])) kind |= ZnodeDifferences.Acl;
        if (first.Stat.CreatedZxid != second.Stat.CreatedZxid) kind |= ZnodeDifferences.Recreated;
        return kind;
    }

    /// <summary>Returns each pair with the permissions that hold in both trees and now, and skips what is below unreadable ones.</summary>
    private IEnumerable<(ZnodePair Pair, Permissions Granted)> Walk(ZnodeTree first, ZnodeTree? second, int depth)
    {
        var (lastAcls, isReadable) = (new LastAcls(context, new PathScope(path, depth > 0)), true);
        Permissions Granted(ZnodeTree? tree, string at, Znode? znode) =>
            tree is null || znode is null ? HistoryAccess.Full
            : at == path && lastAcls.IsHiddenByAncestor(tree, at) ? Permissions.None
            : context.Access.Granted(znode.Value.Acl) & lastAcls.Since(at, tree.LastZxid);

        foreach (var pair in ZnodePair.Walk(path, first, second, depth, _ => isReadable, context.Cancellation))
        {
            var granted = Granted(first, pair.Path, pair.First) & Granted(second, pair.Path, pair.Second);
            isReadable = granted.HasFlag(Permissions.Read);
            if (!isReadable && pair.Path == path)
            {
                throw new NoAuthException().Because(
                    "The ACL that the znode had then, or when it was deleted, does not permit reading it."
                    + (lastAcls.HasGap ? " A gap in this server's history may hide that ACL; try another." : ""));
            }
            yield return (pair, granted);
        }
    }

    private ZnodeTree Existing(HistoryPosition at, int depth) => TreeAt(at, depth) is var tree && tree.TryGet(path, out _)
        ? tree
        : throw new NoNodeException().Because($"The znode did not exist at {PointResolver.Describe(at)}.");

    private int CopiesFor(HistoryPosition at) => at.Zxid == context.Now.LastZxid ? 0 : 1;

    private ZnodeTree TreeAt(HistoryPosition at, int depth) => context.SubtreeAt(at.Zxid, path, depth);
}
