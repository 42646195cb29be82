using Akka.Zab.ZooKeeper.Jute;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>The last request that a connection answered, as <c>cons</c> shows it.</summary>
/// <param name="Operation">Its operation code; 0 if there is none yet.</param>
/// <param name="Xid">Its xid.</param>
/// <param name="Zxid">The zxid in its reply.</param>
/// <param name="AnsweredAt">When it was answered, in stopwatch ticks.</param>
/// <param name="Latency">How long it took, in stopwatch ticks.</param>
internal readonly record struct LastAnswer(int Operation, int Xid, long Zxid, long AnsweredAt, long Latency)
{
    /// <summary>Nothing was answered yet.</summary>
    public static LastAnswer None => new(0, -1, -1, 0, 0);
}

/// <summary>Describes requests that were read together. Latency is measured per batch.</summary>
/// <param name="Requests">The number of requests.</param>
/// <param name="Bytes">Their total length.</param>
/// <param name="ReadAt">When they were read, in stopwatch ticks.</param>
/// <param name="LastXid">The last request's xid.</param>
/// <param name="LastOperation">The last request's operation code.</param>
/// <param name="Overhead">The bytes that they take in memory beyond their length.</param>
internal readonly record struct BatchSummary(
    int Requests, int Bytes, long ReadAt, int LastXid, int LastOperation, int Overhead = 0)
{
    /// <summary>The bytes that count towards the limits.</summary>
    public int Memory => Bytes + Overhead;
}

/// <summary>
/// Tracks the requests of one connection that have no reply yet, and keeps the connection's statistics. The caller holds the
/// connection's lock.
/// </summary>
internal sealed class InFlightRequests(PortMetrics metrics)
{
    private readonly Queue<BatchSummary> _batches = new();
    private int _answeredOfFirst;

    // Counted twice because crst and srst reset them separately.
    private Traffic _own = new();
    private Traffic _server = new();

    /// <summary>The layouts of the replies to come.</summary>
    public PendingShapes Shapes { get; } = new();

    /// <summary>The number of requests in flight.</summary>
    public int Requests { get; private set; }

    /// <summary>The memory of the batches that have requests in flight.</summary>
    public int Bytes { get; private set; }

    /// <summary>The last request of the last fully answered batch.</summary>
    public LastAnswer Last { get; private set; } = LastAnswer.None;

    /// <summary>The connection's own statistics.</summary>
    public ConnectionStatistics Statistics => _own.With(Requests);

    /// <summary>What the connection adds to the server's statistics.</summary>
    public ConnectionStatistics ServerStatistics => _server.With(Requests);

    /// <inheritdoc cref="FlowControl.Add"/>
    public void Add(in BatchSummary batch, PendingShapes? shapes)
    {
        if (shapes is not null) Shapes.Append(shapes);
        _batches.Enqueue(batch);
        Requests += batch.Requests;
        Bytes += batch.Memory;
        _own.Receive(batch.Requests);
        _server.Receive(batch.Requests);
    }

    /// <summary>Records encoded replies and events. Returns true if they complete a batch.</summary>
    public bool Answered(in EncodedOutput output, long now)
    {
        _own.Send(output.Replies + output.Events);
        _server.Send(output.Replies + output.Events);
        Requests -= output.Replies;
        _answeredOfFirst += output.Replies;
        var batches = _batches.Count;
        while (_batches.TryPeek(out var first) && _answeredOfFirst >= first.Requests)
        {
            _batches.Dequeue();
            _answeredOfFirst -= first.Requests;
            Bytes -= first.Memory;
            var latency = now - first.ReadAt;
            _own.Answer(first.Requests, latency);
            _server.Answer(first.Requests, latency);
            metrics.Answered(first.LastOperation, latency);
            Last = new LastAnswer(first.LastOperation, first.LastXid, output.LastZxid, now, latency);
        }
        return _batches.Count < batches;
    }

    /// <summary>Resets the connection's own statistics.</summary>
    public void ResetStatistics()
    {
        _own = new Traffic();
        Last = LastAnswer.None;
    }

    /// <summary>Resets what the connection adds to the server's statistics.</summary>
    public void ResetServerStatistics() => _server = new Traffic();
}
