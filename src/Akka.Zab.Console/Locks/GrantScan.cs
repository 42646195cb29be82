namespace Akka.Zab.Pages.Locks;

/// <summary>
/// Finds the requests of one mode that a queue grants as its nodes are released. Its cursors only move forward, so
/// releasing a whole queue takes linear time.
/// </summary>
/// <remarks>
/// A cursor grants the requests that it passes, and stops behind as many blockers as there are permits. A session's own
/// nodes do not block it, so each session among those blockers has a second cursor, which does not count them.
/// </remarks>
internal sealed class GrantScan
{
    private readonly WaitQueue _queue;
    private readonly Action<Contender> _grant;
    private readonly HashSet<Contender> _requests;
    private readonly Dictionary<long, int> _lastRequestOf = [];
    private readonly Dictionary<long, Cursor> _cursorOf = [];
    private readonly Cursor _front = new();

    // By position in the queue: true for a node that blocks this mode and is not released.
    private readonly bool[] _blocks;
    private int _firstBlocker;

    /// <param name="queue">The queue.</param>
    /// <param name="requests">Its waiters of one mode.</param>
    /// <param name="grant">Takes each granted request, possibly twice. It must not call this scan.</param>
    public GrantScan(WaitQueue queue, IReadOnlyList<Contender> requests, Action<Contender> grant)
    {
        (_queue, _grant, _requests) = (queue, grant, new(requests, ReferenceEqualityComparer.Instance));
        _blocks = [.. queue.All.Select(one => queue.Blocks(one, requests[0]))];
        foreach (var (position, one) in queue.All.Index())
            if (_requests.Contains(one)) _lastRequestOf[one.Session] = position;
        Advance();
    }

    /// <summary>Releases the node at a position of the queue. Releasing it again has no effect.</summary>
    public void Release(int position)
    {
        if (!_blocks[position]) return;
        _blocks[position] = false;
        var owner = _queue.All[position].Session;
        var isPassed = position < _front.Next;
        if (isPassed) _front.Blockers--;
        foreach (var (session, cursor) in _cursorOf)
        {
            if (session == owner) cursor.Own -= isPassed ? 1 : 0;
            else if (position < cursor.Next) cursor.Blockers--;
        }
        Advance();
    }

    /// <summary>Returns the first node that blocks a request that has not been granted.</summary>
    public Contender FirstBlockerOf(Contender request)
    {
        var position = _firstBlocker = Array.IndexOf(_blocks, true, _firstBlocker);
        while (!_blocks[position] || _queue.All[position].Session == request.Session) position++;
        return _queue.All[position];
    }

    private void Advance()
    {
        while (TryPass(_front, out var position))
        {
            var one = _queue.All[position];
            if (_requests.Contains(one)) _grant(one);
            if (!_blocks[position]) continue;
            if (_cursorOf.TryGetValue(one.Session, out var cursor)) cursor.Own++;
            else if (_lastRequestOf.GetValueOrDefault(one.Session) > position)
                _cursorOf.Add(one.Session, new Cursor { Next = _front.Next, Blockers = _front.Blockers, Own = 1 });
            _front.Blockers++;
        }
        foreach (var (session, cursor) in _cursorOf)
        {
            if (cursor.Own == 0) _cursorOf.Remove(session);
            else Advance(session, cursor);
        }
    }

    private void Advance(long session, Cursor cursor)
    {
        while (TryPass(cursor, out var position))
        {
            var one = _queue.All[position];
            if (one.Session != session) cursor.Blockers += _blocks[position] ? 1 : 0;
            else if (_requests.Contains(one)) _grant(one);
        }
    }

    private bool TryPass(Cursor cursor, out int position)
    {
        position = cursor.Next;
        if (position == _blocks.Length || cursor.Blockers >= (_queue.Permits ?? 1)) return false;
        cursor.Next++;
        return true;
    }

    private sealed class Cursor
    {
        /// <summary>The first position that it has not passed.</summary>
        public int Next { get; set; }

        /// <summary>The number of blockers that it has passed.</summary>
        public int Blockers { get; set; }

        /// <summary>The number of its session's blockers that the front cursor has passed.</summary>
        public int Own { get; set; }
    }
}
