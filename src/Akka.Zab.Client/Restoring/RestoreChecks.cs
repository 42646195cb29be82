namespace Akka.Zab.Client.Restoring;

/// <summary>
/// The checks that precede an undo or an import of several transactions, so that a changed znode, a missing permission
/// or a quota refuses it before its first write.
/// </summary>
internal static class RestoreChecks
{
    /// <param name="writes">The writes in depth-first order.</param>
    /// <param name="to">Servers that have extended writes.</param>
    public static IEnumerable<WriteRequest> Of(IEnumerable<ZnodeWrite> writes, Destination to) =>
        TransactionPacker.Pack(Checks(writes).Select(static check => new OperationGroup([check])), to);

    private static IEnumerable<WriteRequest> Checks(IEnumerable<ZnodeWrite> writes)
    {
        var open = new Stack<Level>([new Level("/")]);
        foreach (var write in writes.Append(null))
        {
            while (open.TryPeek(out var level) && (write is null || !ZnodePath.IsWithin(write.Path, level.Path)))
            {
                open.Pop();
                foreach (var check in level.Close(open.FirstOrDefault())) yield return check;
            }
            if (write is null) break;
            var known = open.Peek().Path;
            var missing = ZnodePath.Ancestors(write.Path).Prepend(write.Path).TakeWhile(path => path != known);
            foreach (var path in missing.Reverse()) open.Push(new Level(path));
            open.Peek().Write = write;
        }
    }

    /// <summary>A znode that is written, or an ancestor of one.</summary>
    private sealed class Level(string path)
    {
        private Permissions _needed;
        private long _znodes, _bytes;

        public string Path => path;

        public ZnodeWrite? Write { get; set; }

        private bool IsCreated => Has(UndoActions.Create);

        /// <summary>Adds the needs and the growth of its subtree to its parent's, and returns its checks.</summary>
        public IEnumerable<WriteRequest> Close(Level? parent)
        {
            _znodes += Write?.Growth.Znodes ?? 0;
            _bytes += Write?.Growth.Bytes ?? 0;
            parent?._znodes += _znodes;
            parent?._bytes += _bytes;
            parent?._needed |= Write?.OnParent ?? Permissions.None;

            if (Write?.Current is { IsHidden: false } now)
                yield return new CheckUnchanged(path, now.Stat, IgnoreChildren: !Has(UndoActions.Delete));
            else if (IsCreated && parent is { IsCreated: false })
                yield return new CheckAbsent(path);

            if (Has(UndoActions.SetData)) _needed |= Permissions.Write;
            if (Has(UndoActions.AdvanceCounter)) _needed |= Permissions.Admin;
            // Whoever replaces the ACL can give itself the other permissions meanwhile.
            if (Has(UndoActions.SetAcl)) _needed = Permissions.Admin;
            if (_needed != Permissions.None && !IsCreated) yield return new CheckAccess(path, _needed);
            if (_znodes > 0 || _bytes > 0) yield return new CheckQuota(path, _znodes, _bytes);
        }

        private bool Has(UndoActions action) => Write?.Has(action) == true;
    }
}
