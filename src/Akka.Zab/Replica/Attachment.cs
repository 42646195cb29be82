using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Replica;

/// <param name="Read">The read.</param>
/// <param name="AfterZxid">The proposal that it waits for; 0 for none.</param>
/// <param name="Who">The connection's identities when it arrived, so that a later login does not apply to it.</param>
internal readonly record struct WaitingRead(NumberedRead Read, long AfterZxid, Identities Who);

/// <summary>
/// What the replica keeps of one connection: what is to be told to its session at the end of the batch in hand, and the
/// reads that wait for an earlier write of the session, for a proposal, or for their turn.
/// </summary>
internal sealed class Attachment(int connection, long sessionId, IActorRef session, Identities who, DirectReads direct)
{
    private Queue<WaitingRead>? _waiting;
    private SessionResult[] _results = [];
    private int _count;
    private uint _answered;
    private bool _isTracked;

    public int Connection => connection;

    public long SessionId => sessionId;

    public IActorRef Session => session;

    public DirectReads Direct => direct;

    /// <summary>Whether something was added that is not taken yet.</summary>
    public bool HasResults => _count > 0;

    /// <summary>The number of results and events that are not taken yet.</summary>
    public int ResultCount => _count;

    /// <summary>What <see cref="BuiltReplies"/> has counted for them.</summary>
    public long BuiltBytes { get; set; }

    /// <summary>What the connection is known by: decides what it may read and what it is told.</summary>
    public Identities Who { get; set; } = who;

    /// <summary>Another connection of the same session.</summary>
    public Attachment? Next { get; set; }

    /// <summary>Whether it is among those to be told something at the end of the batch.</summary>
    public bool Noted { get; set; }

    /// <summary>Whether its session was closed in the batch in hand.</summary>
    public bool Ended { get; set; }

    /// <summary>Whether another connection has reattached the session since this one did.</summary>
    public bool IsSuperseded { get; set; }

    /// <summary>True if this connection's opening is in the transaction log, where it fences earlier ones.</summary>
    public bool IsLogged { get; set; }

    /// <summary>Whether the connection is held until the server serves again.</summary>
    public bool IsSuspended { get; set; }

    /// <summary>Whether the replica has closed the connection, and answers it no more.</summary>
    public bool IsDropped { get; set; }

    /// <summary>True while it is queued in <see cref="DeferredReads"/>.</summary>
    public bool IsDeferred { get; set; }

    /// <summary>Makes room for results to come.</summary>
    public void Reserve(int count)
    {
        if (_results.Length - _count < count) Array.Resize(ref _results, _count + count);
    }

    /// <summary>Adds a result, or an event with request id 0.</summary>
    public void Add(long requestId, long zxid, IZabMessage content)
    {
        if (_count == _results.Length) Array.Resize(ref _results, Math.Max(4, _count * 2));
        _results[_count++] = new SessionResult(requestId, zxid, content);
    }

    /// <summary>
    /// Adds the answer to a request: reads that wait for it may be made. Those to reads count, too, so that the last one is
    /// never far behind the next write.
    /// </summary>
    public void AddAnswer(long requestId, long zxid, Reply reply)
    {
        Add(requestId, zxid, reply);
        // The writes of a tracked connection, starting with its opening, are numbered apart from its reads.
        _isTracked |= RequestIds.IsTracked(requestId);
        if (_isTracked == RequestIds.IsTracked(requestId)) SetAnswered((uint)requestId);
    }

    /// <summary>Releases the reads that wait for any request up to this number.</summary>
    public void SetAnswered(uint number)
    {
        if ((int)(number - _answered) > 0) _answered = number;
    }

    /// <summary>
    /// Whether a read that follows this write must wait. Numbers wrap around, so only their distance counts.
    /// </summary>
    public bool MustWait(long afterWrite) =>
        _waiting is { Count: > 0 } || (afterWrite != 0 && (int)(_answered - (uint)afterWrite) < 0);

    /// <summary>Keeps a read until the write that it follows is answered, and its turn has come.</summary>
    public void Wait(in NumberedRead read, long afterZxid) => (_waiting ??= new()).Enqueue(new(read, afterZxid, Who));

    /// <summary>Returns the first waiting read, unless its write is still unanswered.</summary>
    public bool TryPeekReady(out WaitingRead first)
    {
        first = default;
        return _waiting is not null && _waiting.TryPeek(out first)
            && (first.Read.AfterWrite == 0 || (int)(_answered - (uint)first.Read.AfterWrite) >= 0);
    }

    /// <summary>Removes the first waiting read. The queue of a burst is released, because sessions are many.</summary>
    public void TakeReady()
    {
        _waiting!.Dequeue();
        if (_waiting is { Count: 0, Capacity: > 1024 }) _waiting = null;
    }

    /// <summary>What was added since the last time, in an array that is the caller's; empty if nothing was.</summary>
    public SessionResult[] TakeResults()
    {
        var results = _results.Length == _count ? _results : _results.AsSpan(0, _count).ToArray();
        // A full buffer is given away; one with room left is kept, for a session that gets single results often.
        if (_results.Length == _count) _results = [];
        else Array.Clear(_results, 0, _count);
        (_count, BuiltBytes) = (0, 0);
        return results;
    }
}
