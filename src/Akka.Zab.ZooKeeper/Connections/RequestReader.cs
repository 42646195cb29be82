using System.Buffers;
using System.Diagnostics;
using Akka.Zab.Client;
using Akka.Zab.Client.Jute;
using Akka.Zab.ZooKeeper.Jute;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>Why a batch of requests ends.</summary>
internal enum BatchEnd
{
    /// <summary>The batch has its maximum size. More requests may follow in the received bytes.</summary>
    Full,

    /// <summary>The next frame has not arrived completely.</summary>
    Incomplete,

    /// <summary>The next frame has an impossible length, so the connection must close.</summary>
    BadFrame,

    /// <summary>The connection closes after the reply to the batch's last request.</summary>
    LastRequest,
}

/// <summary>Requests that were read together.</summary>
/// <param name="Requests">The requests in order; may be empty.</param>
/// <param name="Shapes">The layouts of their replies. The caller must take them before the next read.</param>
/// <param name="Summary">What flow control and statistics need to know.</param>
/// <param name="RestoredWatches">An upper bound on the watches that setWatches requests restore.</param>
internal readonly record struct RequestBatch(
    NumberedRequest[] Requests, PendingShapes Shapes, BatchSummary Summary, int RestoredWatches);

/// <summary>Decodes received bytes into batches of requests. Only the read loop uses it.</summary>
internal sealed class RequestReader(ConnectionLimits limits, PortServices services) : IDisposable
{
    private const int MaxBatch = 1024;

    // Flow control acts between batches, so one must not cost much more than its length.
    private const int MaxOverhead = 1 << 20;

    // A frame longer than this many times the request limit is not ZooKeeper's protocol, so it is not worth skipping.
    private const int MaxSkipFactor = 16;

    // Holds a read request with a path of ordinary length.
    private const int JoinedLength = 512;

    // One read of the transport returns up to this many bytes.
    private const int TransportBuffer = 4096;

    // A longer SASL token is a Kerberos ticket, which takes about as long as a step of a TLS handshake.
    private const int ShortToken = 512;

    private readonly FrameReader _frames = new(limits.MaxFrame, LongSetWatches.MaxLength);
    private readonly List<NumberedRequest> _batch = [];
    private readonly PendingShapes _shapes = new();
    private readonly RequestOverhead _overhead = new();
    private LongSetWatches? _setWatches;
    private byte[]? _joined;
    private int _lastOperation;
    private int _restoredWatches;
    private bool _isInBurst;

    /// <summary>
    /// True if the bytes belong on a slow lane: a burst of reads or a long one, or a Kerberos login. Writes never do,
    /// because the leader paces them. Call it once for each read of the transport.
    /// </summary>
    public bool IsExpensive(in ReadOnlySequence<byte> received)
    {
        var length = received.Length;
        var isLong = length > TransportBuffer || (_isInBurst && length >= TransportBuffer / 2);
        _isInBurst = length >= TransportBuffer;
        if (length <= ShortToken) return false;
        if (_setWatches is not null) return true;
        var operation = FirstOperation(received);
        return operation == OpCode.Sasl || (isLong && !operation.IsUpdate());
    }

    /// <summary>The length of the first request, if it is a large write that has arrived completely; else 0.</summary>
    public int LargeWriteLength(in ReadOnlySequence<byte> received) =>
        received.Length > LargeRequestGate.Threshold
        && NextLength(received) is > LargeRequestGate.Threshold and var next
        && received.Length >= sizeof(int) + next && FirstOperation(received).IsUpdate() ? next : 0;

    /// <summary>Takes one batch of complete requests off <paramref name="received"/>.</summary>
    public BatchEnd Read(ref ReadOnlySequence<byte> received, out RequestBatch batch)
    {
        var length = received.Length;
        BatchEnd? end = null;
        for (var counted = 0; end is null && _batch.Count < MaxBatch && _overhead.Bytes < MaxOverhead;)
        {
            end = _setWatches is null ? ReadFrame(ref received) : ReadSetWatches(_setWatches, ref received);
            while (counted < _batch.Count) _overhead.Add(_batch[counted++].Operation);
        }
        _frames.ReleaseIfLarge();

        batch = new RequestBatch([], _shapes, default, 0);
        if (_batch.Count > 0)
        {
            var summary = new BatchSummary(
                _batch.Count, (int)(length - received.Length), Stopwatch.GetTimestamp(), _batch[^1].Xid,
                _lastOperation, _overhead.Bytes);
            batch = new RequestBatch([.. _batch], _shapes, summary, _restoredWatches);
            _batch.Clear();
            _overhead.Reset();
            (_lastOperation, _restoredWatches) = (0, 0);
        }
        return end ?? BatchEnd.Full;
    }

    /// <summary>Returns the request at the start of <paramref name="bytes"/>, if it is complete. Consumes nothing.</summary>
    public bool TryPeek(ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> frame) =>
        _frames.TryPeek(bytes, out frame) && _setWatches is null;

    /// <summary>
    /// Returns the start of <paramref name="received"/> as one span, which is valid until the next call. A short frame that
    /// straddles two of the transport's buffers is copied.
    /// </summary>
    public ReadOnlySpan<byte> Contiguous(scoped in ReadOnlySequence<byte> received)
    {
        if (received.IsSingleSegment || received.FirstSpan.Length >= JoinedLength) return received.FirstSpan;
        var joined = (_joined ??= new byte[JoinedLength]).AsSpan(0, (int)Math.Min(JoinedLength, received.Length));
        received.Slice(0, joined.Length).CopyTo(joined);
        return joined;
    }

    /// <summary>The length of the incomplete request that will be buffered whole; 0 if it is unknown or will not be buffered.</summary>
    public int NextLength(in ReadOnlySequence<byte> received) => _setWatches is null ? _frames.NextLength(received) : 0;

    public void Dispose() => _frames.Dispose();

    private OpCode FirstOperation(in ReadOnlySequence<byte> received) =>
        (OpCode)RequestDecoder.OperationOf(Contiguous(received)[sizeof(int)..]);

    /// <summary>Reads one frame. Returns null if the batch may continue.</summary>
    private BatchEnd? ReadFrame(ref ReadOnlySequence<byte> received)
    {
        switch (_frames.TryRead(ref received, out var frame))
        {
            case FrameReader.Found.Incomplete:
                return BatchEnd.Incomplete;
            case FrameReader.Found.BadLength:
            case FrameReader.Found.Frame or FrameReader.Found.TooLong when frame.Length < RequestDecoder.HeaderSize:
                return BatchEnd.BadFrame;
            case FrameReader.Found.TooLong when LongSetWatches.Is(RequestDecoder.OperationOf(frame), out _):
                _setWatches = new LongSetWatches(frame, _frames.ToPassOver, limits.MaxFrame);
                _frames.LeaveRest();
                return null;
            case FrameReader.Found.TooLong when _frames.ToPassOver > (long)limits.MaxFrame * MaxSkipFactor:
                return BatchEnd.BadFrame;
            case FrameReader.Found.TooLong:
                _batch.Add(RequestDecoder.TooLong(frame, _shapes));
                Interlocked.Increment(ref services.LongRequests);
                return null;
            default:
                var request = RequestDecoder.Decode(frame, _shapes);
                _batch.Add(request);
                _lastOperation = RequestDecoder.OperationOf(frame);
                // Each path takes at least the four bytes of its length.
                if (LongSetWatches.Is(_lastOperation, out _)) _restoredWatches += frame.Length / sizeof(int);
                return RequestDecoder.IsLast(request.Operation) ? BatchEnd.LastRequest : null;
        }
    }

    /// <summary>Continues an oversized setWatches. Returns null once it is complete.</summary>
    private BatchEnd? ReadSetWatches(LongSetWatches setWatches, ref ReadOnlySequence<byte> received)
    {
        var before = setWatches.Paths;
        var isComplete = setWatches.Read(ref received, _batch, _shapes);
        _restoredWatches += setWatches.Paths - before;
        _lastOperation = (int)OpCode.SetWatches;
        if (!isComplete) return BatchEnd.Incomplete;
        _setWatches = null;
        return null;
    }
}
