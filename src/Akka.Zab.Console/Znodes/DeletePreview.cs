using Akka.Zab.Client;
using Akka.Zab.Client.Restoring;
using Akka.Zab.Pages.Ensemble;
using Akka.Zab.Pages.Frame;
using Akka.Zab.Tree;

namespace Akka.Zab.Pages.Znodes;

/// <summary>What deleting a subtree would remove, or why it cannot be deleted. It names only znodes that the user may list.</summary>
/// <param name="Znodes">The readable znodes, parents first.</param>
/// <param name="Obstacles">The reasons why nothing can be deleted, one sentence each.</param>
/// <param name="Zxid">The state of the tree that was read.</param>
internal sealed record DeletePreview(IReadOnlyList<(string Path, Stat Stat)> Znodes, IReadOnlyList<string> Obstacles, long Zxid)
{
    public const int MaxZnodes = DeleteTree.MaxZnodes;

    public long Bytes => Znodes.Sum(static znode => (long)znode.Stat.DataLength);

    public IReadOnlyList<(string Path, Stat Stat)> Ephemerals => [.. Znodes.Where(static znode => znode.Stat.EphemeralOwner != 0)];

    public static DeletePreview Of(VisibleTree tree, string root)
    {
        DeletePreview refuse(string reason) => new([], [reason], tree.Zxid);

        // A single znode of a quota can be deleted, as with any client.
        if (PathRules.IsReserved(root)
            || (ZnodePath.IsWithin(root, ZnodePath.Reserved) && tree.StatOf(root) is { ChildCount: > 0 }))
            return refuse($"{root} belongs to the ensemble.");
        if (!PathRules.IsValid(root) || tree.Read(new Exists(root)) is ErrorReply { Error: ZabError.NoNode })
            return refuse($"{root} does not exist.");

        var (znodes, obstacles, waiting, count) = (new List<(string, Stat)>(), new List<string>(), new Stack<string>([root]), 1);
        if (!tree.May(ZnodePath.Parent(root), Permissions.Delete)) obstacles.Add(NoDelete(ZnodePath.Parent(root)));
        while (waiting.TryPop(out var path))
        {
            if (tree.StatOf(path) is not { } stat)
            {
                obstacles.Add($"{path} cannot be listed: you lack READ permission on it.");
                continue;
            }
            znodes.Add((path, stat));
            if (stat.ChildCount == 0) continue;
            if ((count += stat.ChildCount) > MaxZnodes)
            {
                return refuse(
                    $"The subtree has more than {Display.Number(MaxZnodes)} znodes. "
                    + "Delete it in parts, or from the command line.");
            }
            if (!tree.May(path, Permissions.Delete)) obstacles.Add(NoDelete(path));
            foreach (var name in tree.NamesIn(path).Reverse()) waiting.Push(ZnodePath.Child(path, name));
        }
        return new DeletePreview(znodes, obstacles, tree.Zxid);
    }

    /// <summary>Says why the user could not undo the deletion; null if the ACLs would let them.</summary>
    public string? UndoObstacle(VisibleTree tree)
    {
        if (Znodes is not [var (root, _), ..]) return null;

        // Once a znode is gone, its nearest ancestor decides who may see its past.
        var parent = ZnodePath.Parent(root);
        if (!tree.May(parent, Permissions.Read)) return $"you lack READ permission on {parent}";
        if (!tree.May(parent, Permissions.Create)) return $"you lack CREATE permission on {parent}";
        var isAdmin = tree.May(parent, Permissions.Admin);
        return Znodes.Select(static znode => znode.Path).FirstOrDefault(HidesHashes) is { } path
            ? $"the ACL of {path} has password hashes, and you lack ADMIN permission on {(isAdmin ? "it" : parent)}"
            : null;

        bool HidesHashes(string path) => !(isAdmin && tree.May(path, Permissions.Admin))
            && tree.Read(new GetAcl(path)) is AclReply { Stat.EphemeralOwner: 0 } reply
            && reply.Acl.Any(static entry => entry.Scheme == Identities.Digest);
    }

    /// <summary>Deletes the previewed znodes, unless one has changed.</summary>
    /// <param name="zab">The user's session.</param>
    /// <param name="now">The current tree. Only this shows a changed ACL, which has no zxid.</param>
    /// <param name="maxRequestBytes">The server's request limit.</param>
    /// <returns>The conflict; null on success.</returns>
    public async Task<string?> DeleteAsync(ZabClient zab, VisibleTree now, int maxRequestBytes)
    {
        if (Znodes.LastOrDefault(znode => now.StatOf(znode.Path) != znode.Stat).Path is { } changed)
            return Conflict(changed, 0);
        var root = Znodes[0].Path;
        if (await zab.CallAsync(new DeleteTree(root) { UnchangedSince = Zxid }, default) is not ErrorReply refusal)
            return null;
        if (refusal.Error is ZabError.BadVersion or ZabError.NoNode) return Conflict(root, 0);
        if (refusal.Error is not (ZabError.Unimplemented or ZabError.NotEmpty)) throw refusal.ToException(root);
        try
        {
            await zab.ApplyUndoAsync(InParts(maxRequestBytes));
            return null;
        }
        catch (UndoFailedException e) when (e.Error == ZabError.BadVersion)
        {
            return Conflict(e.Path, e.AppliedTransactions);
        }
    }

    /// <summary>Plans the delete as an undo of the znodes' creation, for servers that cannot do it at once.</summary>
    public UndoPlan InParts(int maxRequestBytes)
    {
        var at = new HistoryPosition(Zxid, default);
        UndoStep[] steps = [.. Znodes.Select(znode =>
            new UndoStep(znode.Path, UndoActions.Delete, new PastZnode(znode.Path, at) { Stat = znode.Stat }, null))];
        var to = new Client.Restoring.Destination { RequestLimit = maxRequestBytes };
        var transactions = RestoreTransactions.Of(UndoPlanner.WritesOf(steps), to);
        return new UndoPlan { PlannedAt = at, Steps = steps, Transactions = [.. transactions] };
    }

    private static string Conflict(string? path, int applied) => $"{path} has changed since the preview. "
        + $"{(applied == 0 ? "Nothing was" : "Only some znodes were")} deleted. Check the new preview above.";

    private static string NoDelete(string parent) =>
        $"The children of {parent} cannot be deleted: you lack DELETE permission on it.";
}
