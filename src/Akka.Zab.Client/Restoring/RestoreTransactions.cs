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
    public static IEnumerable<WriteRequest> Of(IEnumerable<ZnodeWrite> writes, Destination to, long? plannedAt = null)
    {
        IEnumerable<OperationGroup> Each(IEnumerable<ZnodeWrite> some, Func<ZnodeOperations, List<WriteRequest>> of) =>
            some.Select(write => ZnodeOperations.Of(write, to)).SelectMany(all => Groups(all, of(all)));

        return TransactionPacker.Pack(
            Each(writes.Where(static write => write.Has(UndoActions.SetAcl)), static all => all.Unlock)
                .Concat(Each(writes.Where(static write => write.Wanted is null).Reverse(), static all => all.Content))
                .Concat(Each(writes.Where(Shrinks), static all => all.Content))
                .Concat(ParentsFirst(writes.Where(static write => write.Wanted is not null), to, plannedAt))
                .Concat(Each(to.IsExtended ? [] : writes, static all => all.Finish)),
            to);
    }

    private static bool Shrinks(ZnodeWrite write) => write.Growth is (0, < 0);

    /// <summary>With extended writes, a znode is finished right after its subtree, mostly in one transaction.</summary>
    private static IEnumerable<OperationGroup> ParentsFirst(
        IEnumerable<ZnodeWrite> writes, Destination to, long? plannedAt)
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
                open.Push((write.Path, operations));
                if (write.Current is null && plannedAt is { } zxid && parent != above.Path && parent != guarded)
                    yield return new([new CheckAccess(guarded = parent, Permissions.Create, zxid)]);
            }
            foreach (var group in Shrinks(write) ? [] : Groups(operations, operations.Content)) yield return group;
        }
    }

    private static IEnumerable<OperationGroup> Groups(ZnodeOperations all, List<WriteRequest> part) => all.IsAtomic
        ? [new(part, part == all.Content ? all.Sequence : null)]
        : part.Select(static operation => new OperationGroup([operation]));
}
