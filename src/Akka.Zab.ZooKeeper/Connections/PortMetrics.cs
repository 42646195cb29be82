using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Net;
using Akka.Zab.Metrics;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>The client port's metrics, published on the member's meter under ZooKeeper's names.</summary>
internal sealed class PortMetrics
{
    private readonly Meter _meter;
    private readonly Timing _reads;
    private readonly Timing _updates;
    private readonly Counter<long> _bytesSent;
    private readonly Counter<long> _handshakesExceeded;
    private readonly Counter<long> _handshakesFailed;
    private readonly Counter<long> _localWithoutCertificate;
    private readonly Counter<long> _remoteWithoutCertificate;
    private readonly ReplySizes _sizes = new();
    private int _handshakes;

    public PortMetrics(Meter meter)
    {
        _meter = meter;
        _reads = new Timing([meter.CreateHistogram<double>(
            "readlatency",
            description: "Milliseconds to answer a read on the client port. Requests sent together count once, as "
            + "the kind of the last one.")]);
        _updates = new Timing([meter.CreateHistogram<double>(
            "updatelatency",
            description: "Milliseconds to answer a write on the client port. Requests sent together count once, as "
            + "the kind of the last one.")]);
        _bytesSent = meter.CreateCounter<long>("response_bytes", description: "Bytes sent on the client port.");
        _handshakesExceeded = meter.CreateCounter<long>(
            "tls_handshake_exceeded",
            description: "TLS handshakes that timed out on the client port.");
        _handshakesFailed = meter.CreateCounter<long>(
            "unsuccessful_handshake",
            description: "TLS handshakes that failed on the client port.");
        _localWithoutCertificate = meter.CreateCounter<long>(
            "non_mtls_local_conn_count", description: "Loopback connections without a client certificate.");
        _remoteWithoutCertificate = meter.CreateCounter<long>(
            "non_mtls_remote_conn_count", description: "Remote connections without a client certificate.");
        BytesReceived = meter.CreateCounter<long>("bytes_received_count", description: "Bytes received on the client port.");
    }

    /// <summary>Metrics that nothing collects, for connections without a member.</summary>
    public static PortMetrics None { get; } = new(MemberMetrics.None.Meter);

    /// <summary>Bytes of requests.</summary>
    public Counter<long> BytesReceived { get; }

    /// <summary>Registers the gauges and counters that are read from the connection table.</summary>
    public void Watch(ConnectionTable connections, PortServices services)
    {
        if (ReferenceEquals(this, None)) return;
        _meter.CreateObservableGauge(
            "num_alive_connections", () => connections.Total().Connections, description: "Open connections on the client port.");
        _meter.CreateObservableGauge(
            "outstanding_requests", () => connections.Total().Traffic.Outstanding, description: "Requests in flight on the client port.");
        _meter.CreateObservableGauge(
            "packets_received", () => connections.Total().Traffic.Received,
            description: "Packets received on the client port since the statistics were reset.");
        _meter.CreateObservableGauge(
            "packets_sent", () => connections.Total().Traffic.Sent,
            description: "Packets sent on the client port since the statistics were reset.");
        _meter.CreateObservableGauge(
            "min_latency", () => connections.Total().Traffic.LatencyMinMs,
            description: "The lowest latency on the client port since the statistics were reset, in milliseconds.");
        _meter.CreateObservableGauge(
            "avg_latency", () => connections.Total().Traffic.LatencyAverageMs,
            description: "The mean latency on the client port since the statistics were reset, in milliseconds.");
        _meter.CreateObservableGauge(
            "max_latency", () => connections.Total().Traffic.LatencyMaxMs,
            description: "The highest latency on the client port since the statistics were reset, in milliseconds.");
        _meter.CreateObservableGauge(
            "outstanding_tls_handshake", () => Volatile.Read(ref _handshakes),
            description: "TLS handshakes in progress on the client port.");
        _meter.CreateObservableCounter(
            "connection_rejected", () => connections.Refused,
            description: "Connections refused at a limit on the client port.");
        _meter.CreateObservableCounter(
            "large_requests_rejected", () => Volatile.Read(ref services.LongRequests),
            description: "Requests refused for their size on the client port.");
        _meter.CreateObservableGauge(
            "last_client_response_size", () => _sizes.Last,
            description: "Bytes of the latest reply on the client port, averaged over replies sent together; -1 "
            + "before the first.");
        _meter.CreateObservableGauge(
            "min_client_response_size", () => _sizes.Min,
            description: "Bytes of the smallest reply on the client port, averaged over replies sent together; -1 "
            + "before the first.");
        _meter.CreateObservableGauge(
            "max_client_response_size", () => _sizes.Max,
            description: "Bytes of the largest reply on the client port, averaged over replies sent together; -1 "
            + "before the first.");
    }

    /// <summary>Records a batch's latency as a read or an update, according to its last request.</summary>
    /// <param name="operation">The last request's operation code.</param>
    /// <param name="latency">In stopwatch ticks.</param>
    public void Answered(int operation, long latency)
    {
        var timing = ((OpCode)operation).IsUpdate() ? _updates : _reads;
        if (timing.IsWanted) timing.Record(Stopwatch.GetElapsedTime(0, latency));
    }

    /// <summary>Records encoded output. The bytes include watch events.</summary>
    public void Sent(long bytes, int replies)
    {
        if (!_bytesSent.Enabled) return;
        _bytesSent.Add(bytes);
        if (replies > 0) _sizes.Add(bytes / replies);
    }

    /// <summary>Records the start of a TLS handshake, and returns the timestamp for <see cref="EndHandshake"/>.</summary>
    public long BeginHandshake()
    {
        Interlocked.Increment(ref _handshakes);
        return Stopwatch.GetTimestamp();
    }

    /// <summary>Records the result of a TLS handshake.</summary>
    public void EndHandshake(long began, TimeSpan timeout, bool isSecure)
    {
        Interlocked.Decrement(ref _handshakes);
        if (!isSecure) _handshakesFailed.Add(1);
        if (Stopwatch.GetElapsedTime(began) >= timeout) _handshakesExceeded.Add(1);
    }

    /// <summary>Counts a connection without a client certificate.</summary>
    public void ConnectedWithoutCertificate(IPAddress address) =>
        (IPAddress.IsLoopback(address) ? _localWithoutCertificate : _remoteWithoutCertificate).Add(1);

    /// <summary>Reply sizes in bytes, averaged over replies that were encoded together; -1 before the first.</summary>
    private sealed class ReplySizes
    {
        private long _last = -1, _min = -1, _max = -1;

        public long Last => Volatile.Read(ref _last);

        public long Min => Volatile.Read(ref _min);

        public long Max => Volatile.Read(ref _max);

        // Concurrent updates may lose a sample, which is harmless.
        public void Add(long bytes)
        {
            Volatile.Write(ref _last, bytes);
            if (Min < 0 || bytes < Min) Volatile.Write(ref _min, bytes);
            if (bytes > Max) Volatile.Write(ref _max, bytes);
        }
    }
}
