namespace Akka.Zab.Migration;

/// <summary>
/// Applies transactions to a fuzzy snapshot, which has everything up to its zxid and any part of what followed. No rule
/// therefore checks a version, and none lowers a counter.
/// </summary>
internal static class FuzzyReplay
{
    /// <summary>Applies a record. False if it did not fit the tree, which is normal while the tree is ahead of it.</summary>
    public static bool Apply(StoredTree tree, LogRecord record)
    {
        var fits = true;
        foreach (var change in record.Changes)
        {
            fits &= change switch
            {
                LoggedChange.Create create => Create(tree, record, create),
                LoggedChange.Delete delete => Delete(tree, delete.Path, record.Zxid),
                LoggedChange.SetData set => SetData(tree, record, set),
                LoggedChange.SetAcl set => SetAcl(tree, set),
                LoggedChange.OpenSession open => OpenSession(tree, record.Session, open),
                LoggedChange.CloseSession close => CloseSession(tree, record.Session, close.Ephemerals, record.Zxid),
            };
        }

        return fits;
    }

    /// <summary>Removes a session, the listed ephemeral znodes, and any others that it owns.</summary>
    public static bool CloseSession(StoredTree tree, long session, byte[][] listed, long zxid)
    {
        foreach (var path in listed)
            Delete(tree, path, zxid);
        foreach (var path in tree.EphemeralsOf(session))
            Delete(tree, path, zxid);
        tree.Sessions.Remove(session);
        return true;
    }

    private static bool OpenSession(StoredTree tree, long session, LoggedChange.OpenSession open)
    {
        tree.Sessions[session] = open.TimeoutMs;
        return true;
    }

    private static bool Create(StoredTree tree, LogRecord record, LoggedChange.Create create)
    {
        var parentPath = StoredTree.ParentOf(create.Path);
        if (tree.Find(parentPath) is not { } parent)
            return false;
        // A znode that exists is from later. The log recreates it and its descendants, and supplies their ACLs.
        var existed = tree.Remove(create.Path);
        var stat = new StoredStat(record.Zxid, record.Zxid, record.Time, record.Time, 0, 0, 0, create.Owner, record.Zxid);
        tree.TryAdd(create.Path, new StoredZnode(create.Data, create.Acl, stat));
        var before = parent.Stat.Creations;
        var after = create.ParentCreations == -1 ? unchecked(before + 1) : create.ParentCreations;
        // The counter wraps around before ZooKeeper 3.6. Versions with digests leave it at its maximum.
        if (record.Digest is null ? unchecked(after - before) > 0 : after > before)
        {
            (parent.Stat.Creations, parent.Stat.Pzxid) = (after, record.Zxid);
            tree.Rehash(parentPath, parent);
        }

        return !existed;
    }

    private static bool Delete(StoredTree tree, byte[] path, long zxid)
    {
        if (path.Length == 0)
            return false;
        var parentPath = StoredTree.ParentOf(path);
        if (tree.Find(parentPath) is { } parent && zxid > parent.Stat.Pzxid)
        {
            parent.Stat.Pzxid = zxid;
            tree.Rehash(parentPath, parent);
        }

        return tree.Remove(path);
    }

    private static bool SetData(StoredTree tree, LogRecord record, LoggedChange.SetData set)
    {
        if (tree.Find(set.Path) is not { } znode)
            return false;
        znode.Data = set.Data;
        (znode.Stat.Version, znode.Stat.Mzxid, znode.Stat.Mtime) = (set.Version, record.Zxid, record.Time);
        tree.Rehash(set.Path, znode);
        return true;
    }

    private static bool SetAcl(StoredTree tree, LoggedChange.SetAcl set)
    {
        if (tree.Find(set.Path) is not { } znode)
            return false;
        (znode.Acl, znode.Stat.Aversion) = (set.Acl, set.Aversion);
        tree.Rehash(set.Path, znode);
        return true;
    }
}
