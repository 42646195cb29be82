using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Queries;

/// <summary>
/// Finds what the last ACLs of deleted znodes grant to one caller, so that a deletion does not open their past. It
/// reads the archive backwards, only as far as it is asked, and stores only restrictions.
/// </summary>
/// <param name="context">The query.</param>
/// <param name="scope">The znodes that it can be asked about, in addition to their ancestors.</param>
internal sealed class LastAcls(QueryContext context, PathScope scope)
{
    private readonly PathScope[] _scopes =
        [scope, .. ZnodePath.Ancestors(scope.Path).SkipLast(1).Select(static path => new PathScope(path, false))];

    // By path: the deletion whose ACL the scan has not reached yet, and the newest whose ACL lacked a permission.
    private readonly Dictionary<string, long> _pending = [], _withoutRead = [], _withoutAdmin = [];

    // The gaps that the scan has crossed, newest first.
    private readonly List<Gap> _gaps = [];
    private IEnumerator<long>? _scan;
    private long _reached = long.MaxValue;

    /// <summary>True if part of the period that was asked about is missing from the archive.</summary>
    public bool HasGap => _gaps.Count > 0;

    /// <summary>
    /// Returns what the caller has on a path now, and had on every znode of that path that was deleted after a zxid.
    /// An ACL that was set at or before that zxid may be left out, so callers check the ACL of that time too.
    /// </summary>
    public Permissions Since(string path, long zxid)
    {
        if (context.Access.Who.IsSuper) return HistoryAccess.Full;
        var granted = context.Access.Now(context.Now, path);
        if (granted == Permissions.None || ExistsSince(context.Now, path, zxid)) return granted;
        _scan ??= Scan().GetEnumerator();
        while (_reached >= zxid && _scan.MoveNext()) _reached = _scan.Current;
        // The last ACL of a znode that was deleted during a gap is unknown.
        if (_gaps.FindLast(gap => gap.After.LastZxid > zxid && !ExistsSince(gap.After, path, zxid)) is { } next
            && next.DeletedBefore.GetValueOrDefault(path, -1) < zxid)
        {
            return Permissions.None;
        }
        if (_withoutRead.GetValueOrDefault(path) > zxid) granted &= ~Permissions.Read;
        if (_withoutAdmin.GetValueOrDefault(path) > zxid) granted &= ~Permissions.Admin;
        return granted;
    }

    /// <summary>True if a deleted ancestor hides a deleted znode, as it would have while it existed.</summary>
    /// <param name="then">A past tree that has the znode.</param>
    /// <param name="path">The znode.</param>
    public bool IsHiddenByAncestor(ZnodeTree then, string path) =>
        ZnodePath.Ancestors(path).TakeWhile(above => !context.Now.TryGet(above, out _)).Any(above =>
            then.TryGet(above, out var znode)
            && !(context.Access.Granted(znode.Acl) & Since(above, then.LastZxid)).HasFlag(Permissions.Read));

    private static bool ExistsSince(ZnodeTree tree, string path, long zxid) =>
        tree.TryGet(path, out var znode) && znode.Stat.CreatedZxid <= zxid;

    /// <summary>Reads one batch or gap in each step, and returns the zxid after which everything is known.</summary>
    private IEnumerable<long> Scan()
    {
        var last = context.Now.LastZxid;
        foreach (var range in context.Points.Extent.Ranges.Reverse().Where(range => range.FirstZxid < last))
        {
            if (range.LastZxid < last)
            {
                CrossGap(last);
                yield return last = range.LastZxid;
            }
            foreach (var batch in context.Points.Backwards(last, range.FirstZxid))
            {
                if (Array.Exists(_scopes, one => one.MayBeIn(batch))) Read(batch);
                yield return batch.FirstZxid - 1;
            }
            yield return last = range.FirstZxid;
        }
    }

    private void Read(TxnBatch batch)
    {
        foreach (var (change, acl) in TxnCodec.Decode(batch).SelectMany(static txn => TxnChanges.Of(txn)).Reverse())
        {
            if (!scope.Includes(change.Path) && !ZnodePath.IsWithin(scope.Path, change.Path)) continue;
            if (change.IsDeletion && _gaps is [.., var gap]) gap.DeletedBefore.TryAdd(change.Path, change.Zxid);
            if (change.IsDeletion) _pending[change.Path] = change.Zxid;
            else if (acl is not null && _pending.Remove(change.Path, out var deleted)) Add(change.Path, deleted, acl);
        }
    }

    private void CrossGap(long end)
    {
        var tree = context.SubtreeAt(end, scope.Path, scope.IsRecursive ? int.MaxValue : 0);
        foreach (var (path, deleted) in _pending)
            if (tree.TryGet(path, out var znode)) Add(path, deleted, znode.Acl);
        _pending.Clear();
        _gaps.Add(new Gap(tree, []));
    }

    private void Add(string path, long deleted, IReadOnlyList<Acl>? acl)
    {
        var granted = context.Access.Granted(acl);
        if (!granted.HasFlag(Permissions.Read)) _withoutRead.TryAdd(path, deleted);
        if (!granted.HasFlag(Permissions.Admin)) _withoutAdmin.TryAdd(path, deleted);
    }

    /// <param name="After">The tree at the end of the gap.</param>
    /// <param name="DeletedBefore">By path, the newest deletion between the previous gap and this one.</param>
    private sealed record Gap(ZnodeTree After, Dictionary<string, long> DeletedBefore);
}
