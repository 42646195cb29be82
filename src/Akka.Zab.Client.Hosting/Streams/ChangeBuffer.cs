using System.Threading.Channels;
using Akka.Zab.Client;

namespace Akka.Zab.Hosting;

/// <summary>A point in a subtree's events, which may lie inside a transaction.</summary>
/// <param name="CompleteZxid">All events up to this zxid have been taken.</param>
/// <param name="Further">The number of later events that have been taken, all of the transaction <c>CompleteZxid + 1</c>.</param>
internal readonly record struct ChangePosition(long CompleteZxid, int Further);

/// <summary>The events of one connection. The buffer ends for good when it is full or the connection is lost, so it has no gap.</summary>
/// <param name="start">The position from which the server replays.</param>
internal sealed class ChangeBuffer(ChangePosition start)
{
    private const int Capacity = 4096;

    private readonly Lock _lock = new();
    private readonly Channel<WatchEvent> _events = Channel.CreateBounded<WatchEvent>(Capacity);
    private int _toSkip = start.Further;
    private bool _hasEnded;

    public ChannelReader<WatchEvent> Events => _events.Reader;

    /// <summary>The position after the last event; final once <see cref="Events"/> has completed.</summary>
    public ChangePosition Position { get; private set; } = start;

    /// <param name="change">The next event; null if the connection's state has changed.</param>
    public void Add(WatchEvent? change)
    {
        lock (_lock)
        {
            if (_hasEnded || change?.Zxid <= Position.CompleteZxid) return;
            var isSameTransaction = change?.Zxid == Position.CompleteZxid + 1;
            if (isSameTransaction && _toSkip > 0)
            {
                _toSkip--;
            }
            else if (change is not null && _events.Writer.TryWrite(change))
            {
                (Position, _toSkip) = (new ChangePosition(change.Zxid - 1, isSameTransaction ? Position.Further + 1 : 1), 0);
            }
            else
            {
                _hasEnded = true;
                _events.Writer.Complete();
            }
        }
    }

    /// <summary>Records that the server has sent all events up to a zxid.</summary>
    public void Checkpoint(long zxid)
    {
        lock (_lock)
            if (!_hasEnded && zxid > Position.CompleteZxid) (Position, _toSkip) = (new ChangePosition(zxid, 0), 0);
    }
}
