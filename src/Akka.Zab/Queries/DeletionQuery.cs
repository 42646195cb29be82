using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Queries;

/// <summary>Lists the znodes that were deleted in a scope, in their last state, as a caller may see them.</summary>
internal sealed class DeletionQuery(QueryContext context, PathScope scope, bool withData)
{
    private readonly LastAcls _lastAcls = new(context, scope);
    private readonly HashSet<string> _closed = [];

    // A stat counts the children, so they are needed too.
    private int Depth => scope.IsRecursive ? int.MaxValue : 1;

    /// <summary>Returns the deletions after a point, oldest first, without ephemeral znodes and gaps.</summary>
    /// <param name="since">The point; null for the start of the history.</param>
    public IEnumerable<PastZnode> After(HistoryPoint? since)
    {
        context.RequireReadNow(scope.Path);
        var after = since is null ? 0 : context.Points.Resolve(since).Zxid;
        using var memory = context.ReserveMemory(scope.Path, Depth, copies: 1);
        foreach (var range in context.Points.Extent.Ranges)
        {
            var (first, last) = (Math.Max(after, range.FirstZxid), Math.Min(context.Now.LastZxid, range.LastZxid));
            foreach (var znode in first < last ? Between(first, last) : []) yield return znode;
        }
    }

    private static bool CanRead(Permissions granted) => granted.HasFlag(Permissions.Read);

    private IEnumerable<PastZnode> Between(long after, long last)
    {
        var (filter, subtree) = (new SubtreeFilter(scope.Path, Depth), new PathScope(scope.Path, isRecursive: true));
        TreeEdit? edit = null;
        foreach (var batch in context.Archive.Forwards(after, context.Cancellation))
        {
            foreach (var (header, body) in edit is not null || subtree.MayBeIn(batch) ? TxnCodec.Decode(batch) : [])
            {
                if (header.Zxid <= after || header.Zxid > last) continue;
                var parts = body is MultiTxn multi ? multi.Parts : [body];
                // A snapshot is read only once something was deleted.
                if (edit is null && parts.OfType<DeleteTxn>().Any(delete => scope.Includes(delete.Path)))
                    edit = context.SubtreeAt(after, scope.Path, Depth).Edit();
                foreach (var part in edit is null ? [] : parts)
                {
                    if (part is DeleteTxn delete && Show(edit!, delete.Path, header) is { } shown) yield return shown;
                    if (part is not CreateTxn create || filter.Includes(create.Path)) edit!.ApplyPart(header, part);
                }
                after = header.Zxid;
            }
            if ((after = batch.LastZxid) >= last) yield break;
        }
    }

    private PastZnode? Show(TreeEdit edit, string path, TxnHeader header)
    {
        if (!scope.Includes(path) || !edit.TryGet(path, out var znode) || znode.Head.IsEphemeral) return null;
        var above = ZnodePath.Ancestors(path).TakeWhile(one => scope.Includes(one) || !context.Now.TryGet(one, out _));
        if (!context.Access.Who.IsSuper && above.LastOrDefault(one => !CanRead(Granted(one))) is { } closed)
        {
            // The caller learns that the list is incomplete, but not below a znode that it still cannot read.
            return scope.Includes(closed) && CanRead(context.Access.Now(context.Now, closed)) && _closed.Add(closed)
                ? new PastZnode(closed, default) { IsHidden = true }
                : null;
        }
        var at = new HistoryPosition(header.Zxid, HistoryCodec.TimeOf(header.Time));
        var shown = HistoryAccess.Show(path, znode, at, Granted(path));
        return withData ? shown : shown with { Data = null };

        Permissions Granted(string one) => edit.TryGet(one, out var found)
            ? context.Access.Granted(found.Acl) & _lastAcls.Since(one, header.Zxid - 1)
            : Permissions.None;
    }
}
