using System.Diagnostics;
using Akka.Zab.ZooKeeper.Jute;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>
/// Decides when a connection may read more requests, and charges its requests in flight to the budget that all connections
/// share. The caller holds the connection's lock.
/// </summary>
/// <param name="limits">The limits of one connection.</param>
/// <param name="services">The budgets and metrics that all connections share.</param>
/// <param name="onBatchAnswered">Called with the last request of a batch when its reply is encoded.</param>
internal sealed class FlowControl(ConnectionLimits limits, PortServices services, Action<LastAnswer> onBatchAnswered)
{
    private int _chargedBytes;
    private int _writeCredit;
    private long _receivedBytes;
    private Queue<(long Start, OutstandingBudget.Reservation Room)>? _largeWrites;

    /// <summary>The requests that have no reply yet.</summary>
    public InFlightRequests InFlight { get; } = new(services.Metrics);

    /// <summary>The bytes of all output so far.</summary>
    public long SentBytes { get; private set; }

    /// <summary>True if <see cref="MayRead"/> last returned false.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>Pauses reading at a limit and resumes at half of it, so that it does not pause again after every reply.</summary>
    /// <param name="isOutputBlocked">Whether a flush is waiting for the client to read.</param>
    public bool MayRead(bool isOutputBlocked)
    {
        var divisor = IsPaused ? 2 : 1;
        IsPaused = isOutputBlocked
            || InFlight.Requests >= limits.MaxRequests / divisor
            || InFlight.Bytes >= limits.MaxRequestBytes / divisor
            || (services.Requests.IsExhausted && InFlight.Requests > 0);
        return !IsPaused;
    }

    /// <summary>Asks for room for the large write that starts the next batch, until that batch is answered.</summary>
    public OutstandingBudget.Reservation ReserveWrite(int bytes)
    {
        var room = services.LargeWrites.Reserve(bytes, ref _writeCredit);
        (_largeWrites ??= new()).Enqueue((_receivedBytes, room));
        return room;
    }

    /// <summary>Records a batch that was read.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="shapes">The layouts of its replies, which are moved out; null if the replies are already encoded.</param>
    public void Add(in BatchSummary batch, PendingShapes? shapes)
    {
        InFlight.Add(batch, shapes);
        services.Requests.Take(batch.Memory);
        _chargedBytes += batch.Memory;
        _receivedBytes += batch.Memory;
        services.Metrics.BytesReceived.Add(batch.Bytes);
    }

    /// <summary>Records output that was encoded, and returns the bytes of fully answered batches to the budget.</summary>
    public void Answered(in EncodedOutput output)
    {
        SentBytes += output.Bytes;
        services.Metrics.Sent(output.Bytes, output.Replies);
        var isBatchAnswered = InFlight.Answered(output, Stopwatch.GetTimestamp());
        ChargeAtMost(InFlight.Bytes);
        if (isBatchAnswered) onBatchAnswered(InFlight.Last);
    }

    /// <summary>Returns all of this connection's bytes to the budget.</summary>
    public void ReleaseBudget() => ChargeAtMost(0);

    /// <summary>Returns everything that a closed connection has, or waits for.</summary>
    public void Close()
    {
        ReleaseBudget();
        ReleaseWritesBefore(long.MaxValue);
    }

    private void ReleaseWritesBefore(long position)
    {
        while (_largeWrites is { Count: > 0 } && _largeWrites.Peek().Start < position)
            _largeWrites.Dequeue().Room.Dispose();
    }

    private void ChargeAtMost(int bytes)
    {
        ReleaseWritesBefore(_receivedBytes - bytes);
        if (_chargedBytes <= bytes) return;
        services.Requests.Return(_chargedBytes - bytes);
        _chargedBytes = bytes;
    }
}
