namespace Akka.Zab.Client;

/// <summary>
/// Keeps child events coming on one connection to a ZooKeeper before 3.9. There a recursive watch, which reports none,
/// replaces the session's other watches on its path.
/// </summary>
/// <remarks>Runs on the session's thread. Paths include the chroot.</remarks>
internal sealed class ChildWatchRepair(ClientWatches watches)
{
    private string? _derivedFor;

    /// <summary>Returns a request that restores the one-shot child watches that were just replaced, or null.</summary>
    /// <param name="answered">The request that was answered.</param>
    /// <param name="zxidBefore">The last zxid before its reply. The server reports later changes at once.</param>
    public SetWatches? Restore(Request answered, long zxidBefore)
    {
        if (answered is ReadRequest read && read.Path == _derivedFor) _derivedFor = null;
        return answered switch
        {
            AddWatch { Mode: AddWatchMode.PersistentRecursive } add => RequestFor([add.Path], zxidBefore),
            SetWatches(var since, _, _, _) set => RequestFor(set.Recursive, since),
            _ => null,
        };
    }

    /// <summary>Returns the child event that a replaced persistent watch would add to an event, or null.</summary>
    public WatchEvent? Derive(WatchEvent fired)
    {
        if (fired.Type is not (WatchEventType.NodeCreated or WatchEventType.NodeDeleted)) return null;
        var parent = ZnodePath.Parent(fired.Path);
        var isReplaced = watches.Has(parent, WatchType.Persistent)
            && watches.Has(parent, WatchType.PersistentRecursive);
        _derivedFor = isReplaced ? parent : null;
        return isReplaced ? fired with { Type = WatchEventType.NodeChildrenChanged, Path = parent } : null;
    }

    /// <summary>True if the server sends the event that was just derived, as a newer ZooKeeper does.</summary>
    public bool IsDuplicate(WatchEvent fired)
    {
        if (fired.Type != WatchEventType.NodeChildrenChanged || fired.Path != _derivedFor) return false;
        _derivedFor = null;
        return true;
    }

    private SetWatches? RequestFor(IReadOnlyList<string> recursive, long since)
    {
        string[] replaced = [.. recursive.Where(path => watches.Has(path, WatchType.Children))];
        return replaced.Length == 0 ? null : new SetWatches(since, [], [], replaced);
    }
}
