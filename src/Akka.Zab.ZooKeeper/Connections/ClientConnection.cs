using System.Buffers;
using System.Diagnostics;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Text;
using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Dispatch;
using Akka.Zab.Sessions;
using Akka.Zab.ZooKeeper.Jute;
using Akka.Zab.ZooKeeper.Words;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>
/// One ZooKeeper client's TCP connection. Here its reading side: the handshake, and then every complete frame of a read
/// to the session in one message. The connection is read no further while too much is under way, or while the client
/// does not take its replies.
/// </summary>
internal sealed partial class ClientConnection : IClientSink
{
    const int MaxBatch = 1024;

    // The transport calls the read loop inline for as long as data arrives. Yielding frees its thread for other sockets.
    const int ReadsPerYield = 128;

    // More than a client's usual run of small writes.
    const int Much = 16 << 10;

    // What is longer than so many of the longest requests is none, but something else than ZooKeeper's protocol.
    const int LongestPassedOver = 16;

    readonly PipeReader _input;
    readonly PipeWriter _output;
    readonly IActorRef _registry;
    readonly ConnectionLimits _limits;
    readonly AnswerWord _words;
    readonly Action<ClientConnection, Exception> _onFault;
    readonly OutstandingBudget _budget;
    readonly ReplyEncoder _encoder;
    readonly string? _certificate;

    readonly FrameReader _frames;
    readonly List<NumberedRequest> _batch = [];
    readonly PendingShapes _batchShapes = new();
    LongSetWatches? _setWatches;

    // Room for the large request that is being read, and the timer that ends the connection if the request does not come.
    OutstandingBudget.Reservation? _reservation;
    Timer? _stallTimer;

    // Everything below is guarded by the lock.
    readonly Lock _lock = new();
    readonly RequestsUnderWay _underWay;
    TaskCompletionSource? _wake;
    IActorRef? _session;
    bool _knowsReadOnly;
    bool _knowsExtensions;
    bool _transportClosed;
    bool _readingPaused;
    int _charged; // bytes that count in the budget
    long _restoredWatches; // each may have an event to tell at once

    public ClientConnection(
        IDuplexPipe transport,
        string remote,
        IActorRef registry,
        ConnectionLimits limits,
        AnswerWord words,
        Action<ClientConnection, Exception> onFault,
        OutstandingBudget? budget = null,
        string? certificate = null)
    {
        _input = transport.Input;
        _output = transport.Output;
        _registry = registry;
        _limits = limits;
        _underWay = new RequestsUnderWay(limits.Metrics);
        _words = words;
        _onFault = onFault;
        _certificate = certificate;
        _encoder = new ReplyEncoder(limits.MaxReply, limits.Refusals);
        _budget = budget ?? new OutstandingBudget(long.MaxValue);
        _frames = new FrameReader(limits.MaxFrame, LongSetWatches.Longest);
        _afterFlush = AfterFlush;
        Remote = remote;
    }

    enum Stop
    {
        No,
        Incomplete,
        BadFrame,
        LastRequest,
    }

    /// <summary>Serves the connection until it ends.</summary>
    /// <param name="transportClosed">Cancelled when the client has gone.</param>
    public async Task RunAsync(CancellationToken transportClosed)
    {
        using var registration = transportClosed.UnsafeRegister(
            static connection => ((ClientConnection)connection!).TransportClosed(), this);
        try
        {
            if (await OpenAsync().ConfigureAwait(false)) await ServeAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            // The client went away in the middle of something.
        }
        catch (Exception e)
        {
            _onFault(this, e);
        }
        finally
        {
            End();
            EndReservation();
            await WhenWrittenAsync().ConfigureAwait(false);
            _frames.Dispose();
        }
    }

    /// <summary>Ends the connection as soon as the reader notices. The session lives on.</summary>
    public void Abort()
    {
        lock (_lock) Over();
    }

    async Task<bool> OpenAsync()
    {
        using (new Timer(static input => ((PipeReader)input!).CancelPendingRead(), _input, _limits.TimeWithoutSession, Timeout.InfiniteTimeSpan))
        {
            while (true)
            {
                var result = await _input.ReadAsync().ConfigureAwait(false);
                if (result.IsCanceled) return false;
                if (FourLetterWords.TryParse(result.Buffer, out var word))
                {
                    if (_words(new WordCommand(word, FourLetterWords.ReadArgument(word, result.Buffer))) is { } answer)
                    {
                        await SendAsync(Encoding.UTF8.GetBytes(await answer.ConfigureAwait(false))).ConfigureAwait(false);
                        return false;
                    }
                    if (result.IsCompleted) return false;
                    _input.AdvanceTo(result.Buffer.Start, result.Buffer.End);
                    continue;
                }

                var stop = ReadHandshake(result.Buffer, out var rest, out var request);
                // No handshake is so long, and a connection without a session has no share of the budget.
                if (stop == Stop.Incomplete && rest.Length > Much) return false;
                _input.AdvanceTo(rest.Start, stop == Stop.Incomplete ? result.Buffer.End : rest.Start);
                if (stop == Stop.BadFrame || (stop == Stop.Incomplete && result.IsCompleted)) return false;
                if (request is null) continue;

                _knowsReadOnly = request.KnowsReadOnly;
                _knowsExtensions = request.KnowsExtensions;
                _registry.Tell(
                    new AttachClient(request.ToConnect(), this, Remote) { Certificate = _certificate },
                    ActorRefs.NoSender);
                break;
            }
        }

        // Requests that came with the handshake wait in the pipe until the session is there.
        await WaitAsync(static connection => connection._session is not null || connection._over).ConfigureAwait(false);
        lock (_lock) return _session is not null && !_over;
    }

    /// <summary>Sends the answer to a word, as long as the client takes a piece of it each time.</summary>
    async Task SendAsync(ReadOnlyMemory<byte> answer)
    {
        while (!answer.IsEmpty)
        {
            var length = Math.Min(FlushAt, answer.Length);
            using var patience = new CancellationTokenSource(_limits.TimeWithoutSession);
            await _output.WriteAsync(answer[..length], patience.Token).ConfigureAwait(false);
            answer = answer[length..];
        }
    }

    Stop ReadHandshake(in ReadOnlySequence<byte> received, out ReadOnlySequence<byte> rest, out ConnectRequest? request)
    {
        rest = received;
        request = null;
        switch (_frames.TryRead(ref rest, out var frame))
        {
            case FrameReader.Found.Incomplete:
                return Stop.Incomplete;
            case FrameReader.Found.BadLength or FrameReader.Found.TooLong:
                return Stop.BadFrame;
            default:
                request = ConnectRequest.Decode(frame);
                return request is null ? Stop.BadFrame : Stop.No;
        }
    }

    async Task ServeAsync()
    {
        var nextLength = 0;
        for (var reads = 1; ; reads++)
        {
            if (reads % ReadsPerYield == 0) await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            if (_reservation is null)
            {
                if (!MayRead())
                    await WaitAsync(static connection => connection.MayRead() || connection._over).ConfigureAwait(false);
                if (nextLength > Much) await ReserveAsync(nextLength).ConfigureAwait(false);
            }
            if (IsOver()) return;

            var result = await _input.ReadAsync().ConfigureAwait(false);
            if (IsOver()) return;
            var stop = Dispatch(AnswerDirectly(result.Buffer), out var rest);
            if (rest.Length < result.Buffer.Length) EndReservation();
            nextLength = stop == Stop.Incomplete && _setWatches is null ? _frames.NextLength(rest) : 0;
            _frames.ReleaseIfLarge();
            _input.AdvanceTo(rest.Start, stop == Stop.Incomplete ? result.Buffer.End : rest.Start);
            switch (stop)
            {
                case Stop.BadFrame:
                case Stop.Incomplete when result.IsCompleted:
                    return;
                case Stop.LastRequest:
                    await WaitAsync(static connection => connection._over).ConfigureAwait(false);
                    return;
            }
        }
    }

    /// <summary>
    /// Waits until the budget has room for a large request. Until then the request stays in the kernel's buffers and with
    /// the client. A client that then does not send it in time, while others wait, loses its connection.
    /// </summary>
    async Task ReserveAsync(int bytes)
    {
        var granted = (_reservation = _budget.Reserve(bytes)).Granted;
        if (!granted.IsCompleted)
        {
            granted.GetAwaiter().UnsafeOnCompleted(() =>
            {
                lock (_lock) Wake();
            });
            await WaitAsync(connection => granted.IsCompleted || connection._over).ConfigureAwait(false);
        }
        _stallTimer = new Timer(
            _ =>
            {
                if (_budget.HasWaiting) Abort();
            },
            null, _limits.TimeWithoutSession, _limits.TimeWithoutSession);
    }

    void EndReservation()
    {
        _stallTimer?.Dispose();
        _reservation?.Dispose();
        (_stallTimer, _reservation) = (null, null);
    }

    /// <summary>Hands the session every complete frame, up to a limit, in one message.</summary>
    Stop Dispatch(in ReadOnlySequence<byte> received, out ReadOnlySequence<byte> rest)
    {
        var stop = Stop.No;
        var lastOperation = 0;
        var restored = 0;
        rest = received;
        while (stop == Stop.No && _batch.Count < MaxBatch)
        {
            if (_setWatches is not null)
            {
                lastOperation = (int)OpCode.SetWatches;
                restored -= _setWatches.Paths;
                stop = _setWatches.Read(ref rest, _batch, _batchShapes) ? Stop.No : Stop.Incomplete;
                restored += _setWatches.Paths;
                if (stop == Stop.No) _setWatches = null;
                continue;
            }
            switch (_frames.TryRead(ref rest, out var frame))
            {
                case FrameReader.Found.Incomplete:
                    stop = Stop.Incomplete;
                    break;
                case FrameReader.Found.BadLength:
                case FrameReader.Found.Frame or FrameReader.Found.TooLong when frame.Length < RequestDecoder.HeaderSize:
                    stop = Stop.BadFrame;
                    break;
                case FrameReader.Found.TooLong when LongSetWatches.Is(RequestDecoder.OperationOf(frame), out _):
                    _setWatches = new LongSetWatches(frame, _frames.ToPassOver, _limits.MaxFrame);
                    _frames.LeaveRest();
                    break;
                case FrameReader.Found.TooLong when _frames.ToPassOver > (long)_limits.MaxFrame * LongestPassedOver:
                    stop = Stop.BadFrame;
                    break;
                case FrameReader.Found.TooLong:
                    _batch.Add(RequestDecoder.TooLong(frame, _batchShapes));
                    Interlocked.Increment(ref _limits.Refusals.LongRequests);
                    break;
                default:
                    var request = RequestDecoder.Decode(frame, _batchShapes);
                    _batch.Add(request);
                    lastOperation = RequestDecoder.OperationOf(frame);
                    // No path takes less than the length before it.
                    if (LongSetWatches.Is(lastOperation, out _)) restored += frame.Length / sizeof(int);
                    if (RequestDecoder.IsLast(request.Operation)) stop = Stop.LastRequest;
                    break;
            }
        }
        if (_batch.Count == 0) return stop;

        var requests = new ClientRequests(_batch.ToArray());
        _batch.Clear();
        IActorRef session;
        lock (_lock)
        {
            if (_over) return stop;
            _restoredWatches += restored;
            var bytes = (int)(received.Length - rest.Length);
            CountRequests(requests.Requests.Length, bytes, Stopwatch.GetTimestamp(), requests.Requests[^1].Xid, lastOperation);
            session = _session!;
        }
        // The session runs on this thread, then the replica with its reads, and then the session with the replies. After
        // much, or half a frame, more is coming; the session runs elsewhere then, and finds all of it.
        var isOpen = received.Length < Much && rest.IsEmpty && HandOver.Open(HandOver.Usual);
        session.Tell(requests, ActorRefs.NoSender);
        if (isOpen) HandOver.Close();
        return stop;
    }

    void CountRequests(int requests, int bytes, long readAt, int lastXid, int lastOperation)
    {
        _underWay.Add(_batchShapes, requests, bytes, readAt, lastXid, lastOperation);
        _budget.Take(bytes);
        _charged += bytes;
        _limits.Metrics.BytesReceived.Add(bytes);
    }

    /// <summary>Returns to the budget what this connection has there beyond so many bytes.</summary>
    void ChargeAtMost(int bytes)
    {
        if (_charged <= bytes) return;
        _budget.Return(_charged - bytes);
        _charged = bytes;
    }

    bool IsOver()
    {
        lock (_lock) return _over;
    }

    /// <summary>Reading pauses at a limit and goes on at half of it, so that it is not paused at every turn.</summary>
    bool MayRead()
    {
        lock (_lock)
        {
            var share = _readingPaused ? 2 : 1;
            _readingPaused = _flushPending
                || _underWay.Requests >= _limits.MaxRequests / share
                || _underWay.Bytes >= _limits.MaxRequestBytes / share
                || (_budget.IsExhausted && _underWay.Requests > 0);
            return !_readingPaused;
        }
    }

    /// <summary>
    /// Waits until the condition, which is asked under the lock at every change, holds or the client has gone.
    /// </summary>
    async Task WaitAsync(Func<ClientConnection, bool> condition)
    {
        while (true)
        {
            Task change;
            lock (_lock)
            {
                if (condition(this)) return;
                if (_transportClosed)
                {
                    Over();
                    return;
                }
                _wake ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                change = _wake.Task;
            }
            await change.ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Waits until nobody writes any more, because then the pipes are given back. A client that takes nothing is not waited
    /// for.
    /// </summary>
    async Task WhenWrittenAsync()
    {
        while (true)
        {
            Task change;
            bool isStuck;
            lock (_lock)
            {
                if (!_writing) return;
                isStuck = _flushPending;
                _wake ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                change = _wake.Task;
            }
            if (isStuck) _output.CancelPendingFlush();
            await change.ConfigureAwait(false);
        }
    }

    void Wake()
    {
        _wake?.TrySetResult();
        _wake = null;
    }

    void TransportClosed()
    {
        lock (_lock)
        {
            _transportClosed = true;
            Wake();
        }
    }

    void End()
    {
        IActorRef? session;
        lock (_lock)
        {
            Over();
            session = _sessionLetGo ? null : _session;
        }
        session?.Tell(new Detach(), ActorRefs.NoSender);
    }
}
