using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Replica;

/// <summary>
/// The versions of the tree that connections have pinned. A version shares its memory with the current tree, except
/// for what has changed since.
/// </summary>
internal sealed class PinnedTrees(TreeRules rules, TimeProvider time)
{
    public const int MaxPerConnection = 256;

    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(5);

    private static readonly ErrorReply Skipped = new(PinnedRead.Skipped);

    private readonly long _budget = Math.Clamp(rules.MaxBytes / 4, 16 << 20, 256 << 20);
    private readonly LinkedList<Pin> _byAge = [];
    private readonly Dictionary<int, Dictionary<long, LinkedListNode<Pin>>> _byConnection = [];
    private long _written;

    private sealed record Pin(int Connection, long Id, ZnodeTree Tree, long OpenedAt, long Written);

    public int Count => _byAge.Count;

    public Reply Read(PinnedRead read, int connection, Identities who, ZnodeTree current)
    {
        Trim(current);
        if (read.Step == PinStep.Continue)
        {
            return _byConnection.GetValueOrDefault(connection)?.GetValueOrDefault(read.Pin) is { } pin
                ? Answer(read.Reads.Operations, pin.Value.Tree, current, who)
                : new ErrorReply(ZabError.ChangesForgotten);
        }
        Remove(connection, read.Pin);
        if (read.Step == PinStep.Close) return new MultiReply(AllSkipped(read.Reads.Operations.Count));
        if (!_byConnection.TryGetValue(connection, out var pins)) _byConnection[connection] = pins = [];
        if (pins.Count < MaxPerConnection)
            pins[read.Pin] = _byAge.AddLast(new Pin(connection, read.Pin, current, time.GetTimestamp(), _written));
        return Answer(read.Reads.Operations, current, current, who);
    }

    /// <summary>Accounts for commits, and drops the pins that have become too old or too expensive.</summary>
    public void Committed(TxnBatch[] batches, ZnodeTree current)
    {
        if (_byAge.Count == 0) return;
        _written += Footprint.WrittenBy(batches);
        Trim(current);
    }

    /// <summary>Releases the pins of a connection.</summary>
    public void Remove(int connection)
    {
        if (!_byConnection.Remove(connection, out var pins)) return;
        foreach (var pin in pins.Values) _byAge.Remove(pin);
    }

    public void Clear()
    {
        _byAge.Clear();
        _byConnection.Clear();
    }

    private static Reply[] AllSkipped(int count) => [.. Enumerable.Repeat<Reply>(Skipped, count)];

    private MultiReply Answer(IReadOnlyList<ReadRequest> reads, ZnodeTree pinned, ZnodeTree current, Identities who)
    {
        var results = AllSkipped(reads.Count);
        var bytes = 0L;
        for (var i = 0; i < reads.Count && (bytes < PinnedRead.ReplyBytes || reads[i] is not GetData); i++)
        {
            // A pin must not outlast the revocation of a permission.
            var isRevoked = pinned != current && current.TryGet(reads[i].Path, out var znode)
                && !AclRules.Permits(znode.Acl, Permissions.Read, who, rules.DenyOpen);
            results[i] = isRevoked ? new ErrorReply(ZabError.NoAuth) : pinned.Read(reads[i], who, rules.DenyOpen);
            bytes += PinnedRead.SizeOf(results[i]);
        }
        return new MultiReply(results);
    }

    private void Trim(ZnodeTree current)
    {
        while (_byAge.First?.Value is { } oldest && time.GetElapsedTime(oldest.OpenedAt) >= Lifetime)
            Remove(oldest.Connection, oldest.Id);
        // The oldest pin is exempt, so that one reader finishes at any write rate. Like a snapshot that is being
        // written, it retains at most one tree. The others together retain only what was replaced since the second.
        while (_byAge.First?.Next?.Value is { } second
            && _written - second.Written + second.Tree.Footprint - current.Footprint > _budget)
        {
            Remove(second.Connection, second.Id);
        }
    }

    private void Remove(int connection, long id)
    {
        if (!_byConnection.TryGetValue(connection, out var pins) || !pins.Remove(id, out var pin)) return;
        _byAge.Remove(pin);
        if (pins.Count == 0) _byConnection.Remove(connection);
    }
}
