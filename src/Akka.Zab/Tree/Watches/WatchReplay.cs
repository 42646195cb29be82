using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>A change of a znode, as <see cref="WatchedChanges"/> reports it.</summary>
/// <param name="Zxid">Its transaction.</param>
/// <param name="Type">The znode's event; null if its ACL was set.</param>
/// <param name="Path">The znode.</param>
internal readonly record struct PastChange(long Zxid, WatchEventType? Type, string Path);

/// <summary>A replayed event.</summary>
/// <param name="Event">The event.</param>
/// <param name="Acl">The ACL that decided who received it live; null for the open one.</param>
internal readonly record struct PastEvent(WatchEvent Event, IReadOnlyList<Acl>? Acl);

/// <summary>
/// Reconstructs the events of one persistent watch. It goes backwards from the current tree and undoes each change of
/// an ACL, so that the write path need not look up an ACL for events that nobody watches.
/// </summary>
/// <param name="watched">The path of the watch.</param>
/// <param name="mode">What the watch covers.</param>
/// <param name="tree">The tree after the newest change.</param>
/// <param name="formerAcls">The ACLs that transactions have removed.</param>
/// <param name="past">Gets the events, newest first.</param>
internal sealed class WatchReplay(
    string watched, AddWatchMode mode, ZnodeTree tree,
    Dictionary<(long Zxid, string Path), FormerAcl> formerAcls, List<PastEvent> past)
{
    // For each path, the oldest transaction so far that has created or deleted its znode, or set its ACL.
    private readonly Dictionary<string, AclChange> _aclChanges = new(StringComparer.Ordinal);

    /// <summary>Adds the events of the change that precedes all those added so far.</summary>
    public void Prepend(in PastChange change)
    {
        var (zxid, type, path) = change;
        if (mode == AddWatchMode.Persistent && type is WatchEventType.NodeCreated or WatchEventType.NodeDeleted
            && IsChild(path))
        {
            past.Add(new PastEvent(
                new WatchEvent(WatchEventType.NodeChildrenChanged, watched, zxid), AclAfter(zxid, watched)));
        }

        if (path != watched && !(mode == AddWatchMode.PersistentRecursive && IsInSubtree(path)))
            return;
        var former = type == WatchEventType.NodeDataChanged ? default : formerAcls.GetValueOrDefault((zxid, path));
        var acl = type == WatchEventType.NodeDeleted ? former.Deleted : AclAfter(zxid, path);
        if (type is { } fired)
            past.Add(new PastEvent(new WatchEvent(fired, path, zxid), acl));
        // Live events are filtered once their whole transaction is applied, so its last change of the path counts.
        if (type != WatchEventType.NodeDataChanged && _aclChanges.GetValueOrDefault(path).Zxid != zxid)
            _aclChanges[path] = new AclChange(zxid, former.Before, acl);
    }

    /// <summary>The ACL of a znode after a transaction; its last ACL if that transaction has deleted it.</summary>
    private IReadOnlyList<Acl>? AclAfter(long zxid, string path)
    {
        if (_aclChanges.TryGetValue(path, out var change))
            return change.Zxid == zxid ? change.After : change.Before;
        return tree.TryGet(path, out var znode) ? znode.Acl : null;
    }

    private bool IsChild(string path)
    {
        var parent = PathRules.ParentOf(path);
        return (parent.IsEmpty ? PathRules.Root : parent).SequenceEqual(watched);
    }

    // The empty path is a prefix of all paths, but a live watch on it never fires.
    private bool IsInSubtree(string path) => watched.Length > 0 && ZnodePath.IsWithin(path, watched);

    private readonly record struct AclChange(long Zxid, IReadOnlyList<Acl>? Before, IReadOnlyList<Acl>? After);
}
