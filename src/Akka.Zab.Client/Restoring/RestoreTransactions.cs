namespace Akka.Zab.Client.Restoring;

/// <summary>
/// Orders the writes of an undo or an import. Everything that frees room comes first, so that a result that fits a
/// quota never exceeds it on the way.
/// </summary>
internal static class RestoreTransactions
{
    /// <param name="writes">The writes in depth-first order. They are enumerated several times, and not kept.</param>
    /// <param name="to">The servers and the client.</param>
    /// <param name="plannedAt">A zxid since which the parents of new znodes must exist; null for no such check.</param>
    /// <exception cref="NoAuthException">The client lacks the identity for an <see cref="InterimAcl"/>.</exception>
    public static IEnumerable<WriteRequest> Of(
        IEnumerable<ZnodeWrite> writes, Destination to, long? plannedAt = null) => TransactionPacker.Pack(
        Unlocks(writes, to).Concat(Deletions(writes, to)).Concat(Contents(writes, to, plannedAt, static _ => true)),
        to);

    /// <summary>
    /// Returns two stages, of which the second deletes, so that a renamed znode is never missing under both names. The
    /// parents of deleted znodes get their final ACLs after that, because those may forbid it.
    /// </summary>
    public static IEnumerable<WriteRequest>[] DeletingLast(IEnumerable<ZnodeWrite> writes, Destination to) =>
    [
        TransactionPacker.Pack(
            Unlocks(writes, to).Concat(Contents(writes, to, null, static write => !LosesChildren(write))), to),
        TransactionPacker.Pack(
            Deletions(writes, to).Concat(Each(writes.Where(LosesChildren), to, static all => all.Finish)), to),
    ];

    private static IEnumerable<OperationGroup> Unlocks(IEnumerable<ZnodeWrite> writes, Destination to) =>
        Each(writes.Where(static write => write.Has(UndoActions.SetAcl)), to, static all => all.Unlock);

    private static IEnumerable<OperationGroup> Deletions(IEnumerable<ZnodeWrite> writes, Destination to) =>
        Each(writes.Where(static write => write.Wanted is null).Reverse(), to, static all => all.Content);

    private static IEnumerable<OperationGroup> Contents(
        IEnumerable<ZnodeWrite> writes, Destination to, long? plannedAt, Func<ZnodeWrite, bool> finishes) =>
        Each(writes.Where(Shrinks), to, static all => all.Content)
            .Concat(ParentsFirst(writes.Where(static write => write.Wanted is not null), to, plannedAt, finishes))
            .Concat(Each(to.IsExtended ? [] : writes.Where(finishes), to, static all => all.Finish));

    private static IEnumerable<OperationGroup> Each(
        IEnumerable<ZnodeWrite> writes, Destination to, Func<ZnodeOperations, List<WriteRequest>> part) =>
        writes.Select(write => ZnodeOperations.Of(write, to)).SelectMany(all => Groups(all, part(all)));

    private static bool LosesChildren(ZnodeWrite write) => write.ForChildren.HasFlag(Permissions.Delete);

    private static bool Shrinks(ZnodeWrite write) => write.Growth is (0, < 0);

    /// <summary>With extended writes, a znode is finished right after its subtree, mostly in one transaction.</summary>
    private static IEnumerable<OperationGroup> ParentsFirst(
        IEnumerable<ZnodeWrite> writes, Destination to, long? plannedAt, Func<ZnodeWrite, bool> finishes)
    {
        var open = new Stack<(string Path, ZnodeOperations Operations)>();
        string? guarded = null;
        foreach (var write in writes.Append(null))
        {
            (string Path, ZnodeOperations Operations) above;
            while (open.TryPeek(out above) && (write is null || !ZnodePath.IsWithin(write.Path, above.Path)))
            {
                open.Pop();
                foreach (var group in Groups(above.Operations, above.Operations.Finish)) yield return group;
            }
            if (write is null) break;

            var parent = ZnodePath.Parent(write.Path);
            var hasOpenParent = parent == above.Path && above.Operations.CreatesOpen;
            var operations = ZnodeOperations.Of(write with { HasOpenParent = hasOpenParent }, to);
            if (to.IsExtended)
            {
                if (finishes(write)) open.Push((write.Path, operations));
                // The parent of a chroot is out of the client's reach.
                if (write is { Current: null, Path: not "/" } && plannedAt is { } zxid && parent != above.Path
                    && parent != guarded)
                {
                    yield return new([new CheckAccess(guarded = parent, Permissions.Create, zxid)]);
                }
            }
            foreach (var group in Shrinks(write) ? [] : Groups(operations, operations.Content)) yield return group;
        }
    }

    private static IEnumerable<OperationGroup> Groups(ZnodeOperations all, List<WriteRequest> part) => all.IsAtomic
        ? [new(part, part == all.Content ? all.Sequence : null)]
        : part.Select(static operation => new OperationGroup([operation]));
}
