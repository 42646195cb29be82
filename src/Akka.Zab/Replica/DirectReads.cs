using Akka.Zab.Metrics;
using Akka.Zab.Tree;

namespace Akka.Zab.Replica;

/// <summary>The replica shows its tree here to connections that read it themselves.</summary>
/// <param name="denyOpen">As in <see cref="TreeRules.DenyOpen"/>.</param>
/// <param name="bytesRead">Counts what is read.</param>
internal sealed class ShownTree(bool denyOpen, BytesByNamespace bytesRead)
{
    /// <summary>Null while a commit is applied, and for good when the replica has let its connections go.</summary>
    public volatile ZnodeTree? Tree;

    public bool DenyOpen => denyOpen;

    public BytesByNamespace BytesRead => bytesRead;
}

/// <summary>
/// A connection with no request under way may read the committed tree itself, without a mailbox. This decides when. The
/// replica has to show a tree, the connection must have every event up to that tree, and the session has to allow it.
/// </summary>
/// <param name="shown">The replica's tree.</param>
internal sealed class DirectReads(ShownTree shown)
{
    private volatile Permit? _permit;
    private int _onTheirWay;
    private BytesByNamespace.Tally? _tally;

    private sealed record Permit(Identities Who, TimeProvider Time, long UntilMs);

    /// <summary>The zxid of the last tree that the connection was given. No later reply may name an earlier one.</summary>
    public long LastZxid { get; private set; }

    /// <summary>The replica has a message for the session. It says so before it shows the tree that the message is about.</summary>
    public void Announce() => Interlocked.Increment(ref _onTheirWay);

    /// <summary>The session has passed on to the connection what one of those messages held.</summary>
    public void Delivered() => Interlocked.Decrement(ref _onTheirWay);

    /// <summary>The session allows it for a while. After that a request passes the session, which so hears of its client.</summary>
    /// <param name="who">What the connection is known by.</param>
    /// <param name="time">The clock.</param>
    /// <param name="untilMs">Milliseconds since that clock's timestamp 0.</param>
    public void Allow(Identities who, TimeProvider time, long untilMs)
    {
        if (_permit is not { } permit || permit.UntilMs != untilMs || !ReferenceEquals(permit.Who, who))
            _permit = new Permit(who, time, untilMs);
    }

    /// <summary>The session takes no more requests.</summary>
    public void Forbid() => _permit = null;

    /// <summary>
    /// The connection asks for the tree; false if its reads have to pass the session now. It takes nothing from the session
    /// until it has answered them.
    /// </summary>
    public bool TryBegin(out TreeView view)
    {
        view = default;
        // The tree first: whatever was announced before it was shown is counted then.
        if (shown.Tree is not { } tree || Volatile.Read(ref _onTheirWay) != 0) return false;
        if (_permit is not { } permit || permit.Time.GetElapsedTime(0).TotalMilliseconds >= permit.UntilMs) return false;
        LastZxid = tree.LastZxid;
        view = new TreeView(tree, permit.Who, shown.DenyOpen);
        return true;
    }

    /// <summary>The connection has read so many bytes of data at a path, which is in UTF-8.</summary>
    public void Count(ReadOnlySpan<byte> path, int bytes)
    {
        if (shown.BytesRead.IsWanted) shown.BytesRead.Add(path, bytes, ref _tally);
    }
}
