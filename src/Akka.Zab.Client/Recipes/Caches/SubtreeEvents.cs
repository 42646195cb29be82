using System.Threading.Channels;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// The watch events that a cache has yet to apply, numbered from 1 as they arrive. A reply shows exactly the events
/// that arrived before it, so their count, its position, dates it even on servers whose events have no zxid.
/// </summary>
internal sealed class SubtreeEvents
{
    private readonly Lock _lock = new();
    private readonly Queue<(long Position, WatchEvent Event)> _pending = new();
    private readonly Channel<bool> _signal = Channel.CreateBounded<bool>(1);
    private long _position;
    private volatile bool _hasGap;

    /// <summary>The number of the last event.</summary>
    public long Position => Interlocked.Read(ref _position);

    /// <summary>True if events may be missing, because the connection has changed or a recheck is due.</summary>
    public bool HasGap => _hasGap;

    /// <summary>Adds an event, on the session's thread, or null for a gap.</summary>
    public void Add(WatchEvent? fired)
    {
        // Such events come from other watches of the client, and the child has its own.
        if (fired is { Type: WatchEventType.NodeChildrenChanged }) return;
        lock (_lock)
        {
            if (fired is null) _hasGap = true;
            else _pending.Enqueue((Interlocked.Increment(ref _position), fired));
        }
        _signal.Writer.TryWrite(true);
    }

    /// <summary>Forgets all events and gaps, before the whole subtree is read.</summary>
    public void Reset()
    {
        lock (_lock)
        {
            _pending.Clear();
            _hasGap = false;
        }
    }

    public (long Position, WatchEvent Event)[] Pending()
    {
        lock (_lock) return [.. _pending];
    }

    public void RemoveThrough(long position)
    {
        lock (_lock)
        {
            while (_pending.TryPeek(out var first) && first.Position <= position) _pending.Dequeue();
        }
    }

    /// <summary>Waits until an event is pending or there is a gap.</summary>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        while (IsIdle()) await _signal.Reader.ReadAsync(cancellationToken).ConfigureAwait(false);
    }

    private bool IsIdle()
    {
        lock (_lock) return _pending.Count == 0 && !_hasGap;
    }
}
