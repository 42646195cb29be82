using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Queries;

/// <summary>
/// The permissions that one caller had on the znodes of a scope, between one base snapshot and a later zxid. Only restrictions are
/// stored, so the timeline of an open tree is empty.
/// </summary>
internal sealed class PermissionTimeline
{
    private readonly Dictionary<string, List<(long Zxid, Permissions Granted)>> _steps = new(StringComparer.Ordinal);
    private readonly long _after, _until;

    /// <summary>Reads the base snapshot before a transaction, and the transactions from there up to it.</summary>
    public PermissionTimeline(QueryContext context, PathScope scope, long zxid)
    {
        _after = context.Points.RangeWith(zxid).Bases.Last(snapshot => snapshot.Zxid < zxid).Zxid;
        (_until, Scope) = (zxid, scope);
        var depth = scope.IsRecursive ? int.MaxValue : 0;
        using (context.ReserveMemory(scope.Path, depth, copies: 1))
        {
            var tree = context.Archive.SubtreeAt(_after, scope.Path, depth, context.Cancellation);
            foreach (var pair in ZnodePair.Walk(scope.Path, tree, null, depth, static _ => true, context.Cancellation))
                Add(pair.Path, _after, context.Access.Granted(pair.First?.Acl));
        }
        foreach (var batch in context.Archive.Forwards(_after, context.Cancellation))
        {
            foreach (var (change, acl) in scope.MayBeIn(batch) ? TxnCodec.Decode(batch).SelectMany(static txn => TxnChanges.Of(txn)) : [])
            {
                if (change.Zxid > _after && (acl is not null || change.IsDeletion) && scope.Includes(change.Path))
                    Add(change.Path, change.Zxid, acl is null ? HistoryAccess.Full : context.Access.Granted(acl));
            }
            if (batch.LastZxid >= zxid) break;
        }
    }

    public PathScope Scope { get; }

    public bool Covers(long zxid) => zxid > _after && zxid <= _until;

    /// <summary>Returns what every ACL of the path granted before, during and after a transaction.</summary>
    public Permissions During(string path, long zxid)
    {
        var granted = HistoryAccess.Full;
        if (!_steps.TryGetValue(path, out var steps)) return granted;
        var (next, end) = (0, steps.Count);
        while (next < end)
        {
            var middle = (next + end) / 2;
            if (steps[middle].Zxid < zxid) next = middle + 1;
            else end = middle;
        }
        for (var i = Math.Max(0, next - 1); i < steps.Count && steps[i].Zxid <= zxid; i++) granted &= steps[i].Granted;
        return granted;
    }

    private void Add(string path, long zxid, Permissions granted)
    {
        if (_steps.TryGetValue(path, out var steps)) steps.Add((zxid, granted));
        else if (granted != HistoryAccess.Full) _steps.Add(path, [(zxid, granted)]);
    }
}
