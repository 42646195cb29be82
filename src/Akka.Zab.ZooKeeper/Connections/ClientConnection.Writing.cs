using System.Diagnostics;
using System.IO.Pipelines;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Sessions;
using Akka.Zab.ZooKeeper.Jute;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>
/// The writing side of a connection: what the session's actor delivers is encoded together and flushed once. While a
/// flush waits for a slow client, further outputs wait as they are, not encoded, so that they cost no more than their
/// references.
/// </summary>
internal sealed partial class ClientConnection
{
    readonly Action _afterFlush;
    readonly Queue<ClientOutput[]> _waiting = new();
    int _nextOfFirst;
    int _waitingOutputs;
    ValueTask<FlushResult> _flush;
    bool _writing; // someone encodes or flushes, and will see to what is waiting
    bool _flushPending;
    int _flushes; // that had to wait
    bool _sessionLetGo;
    bool _last; // nothing follows what is waiting
    bool _over;

    int FlushAt => _limits.ReplyBuffer;

    bool IClientSink.HoldsBack => true;

    void IClientSink.Connected(Connected connected)
    {
        bool tooLate;
        lock (_lock)
        {
            tooLate = _over;
            if (!tooLate)
            {
                ConnectResponse.Accept(_output, connected, _knowsReadOnly, _knowsExtensions, _limits.MaxFrame);
                _session = connected.Session;
                _timeoutMs = connected.TimeoutMs;
                SessionId = connected.SessionId;
                _writing = true;
                Wake();
            }
        }
        if (tooLate) connected.Session.Tell(new Detach(), ActorRefs.NoSender);
        else Flush();
    }

    void IClientSink.Refused(DisconnectReason reason)
    {
        lock (_lock)
        {
            _last = true;
            if (_over || reason != DisconnectReason.SessionExpired)
            {
                Over();
                return;
            }
            ConnectResponse.Invalid(_output, _knowsReadOnly);
            _writing = true;
        }
        Flush();
    }

    void IClientSink.Deliver(ClientOutput[] outputs)
    {
        lock (_lock)
        {
            if (_over || _last) return;
            _waiting.Enqueue(outputs);
            _waitingOutputs += outputs.Length;
            if (_waitingOutputs > _limits.MaxWaitingOutputs + _restoredWatches && _flushPending)
            {
                Over();
                return;
            }
            ReleaseBudgetIfStalled();
            if (_writing) return;
            _writing = true;
        }
        WriteWaiting();
    }

    /// <summary>Requests whose replies only wait for a slow client are done, and must not hold up other clients.</summary>
    void ReleaseBudgetIfStalled()
    {
        if (_flushPending && _waitingOutputs >= _underWay.Requests) ChargeAtMost(0);
    }

    void IClientSink.Disconnected(DisconnectReason reason)
    {
        lock (_lock)
        {
            _sessionLetGo = true;
            _last = true;
            if (!_writing) Over();
            if (_over) return;
        }
        _ = EndIfStuckAsync();
    }

    /// <summary>
    /// The session has ended, and something is still to be sent. A client that takes none of it is not waited for: it may be
    /// stopped for days while its system keeps the connection.
    /// </summary>
    async Task EndIfStuckAsync()
    {
        while (true)
        {
            int flushes;
            lock (_lock) flushes = _flushes;
            await Task.Delay(_limits.TimeWithoutSession).ConfigureAwait(false);
            lock (_lock)
            {
                if (_flushPending && _flushes == flushes) Over();
                if (_over) return;
            }
        }
    }

    /// <summary>
    /// Encodes and flushes by turns until nothing waits, or until a flush has to wait for the client.
    /// </summary>
    void WriteWaiting()
    {
        do
        {
            lock (_lock)
            {
                if (_over || !TryEncode())
                {
                    _writing = false;
                    if (_last) Over();
                    if (_readingPaused || _over) Wake();
                    return;
                }
            }
        }
        while (TryFlush());
    }

    void Flush()
    {
        if (TryFlush()) WriteWaiting();
    }

    /// <summary>Encodes what waits, up to a limit. False if nothing did.</summary>
    bool TryEncode()
    {
        if (_waitingOutputs == 0 && !_encoder.IsInReply) return false;
        var writer = new JuteWriter(_output);
        int replies = 0, events = 0;
        var zxid = 0L;
        try
        {
            while (writer.Written < FlushAt)
            {
                if (_encoder.IsInReply)
                {
                    _encoder.GoOn(ref writer, FlushAt);
                    continue;
                }
                if (_waitingOutputs == 0) break;
                var outputs = _waiting.Peek();
                ref readonly var output = ref outputs[_nextOfFirst];
                if (output.Content is WatchEvent)
                {
                    events++;
                }
                else
                {
                    replies++;
                    zxid = output.Zxid;
                }
                var after = _encoder.Encode(ref writer, output, _underWay.Shapes);

                _waitingOutputs--;
                if (++_nextOfFirst == outputs.Length)
                {
                    _waiting.Dequeue();
                    _nextOfFirst = 0;
                }
                if (after == AfterReply.GoOn) continue;
                _sessionLetGo |= after == AfterReply.CloseWithSession;
                _last = true;
                DropWaiting();
            }
        }
        catch (Exception e)
        {
            // A reply that does not fit its request: a fault of the server's, for which the client can do nothing.
            Over();
            _onFault(this, e);
            return false;
        }
        EndReplies(ref writer, replies, events, zxid);
        return true;
    }

    /// <summary>Gives what was encoded to the output, and counts it.</summary>
    void EndReplies(ref JuteWriter writer, int replies, int events, long zxid)
    {
        _limits.Metrics.Sent(writer.Written, replies);
        writer.Flush();
        var now = Stopwatch.GetTimestamp();
        _underWay.Answered(replies, events, zxid, now);
        ChargeAtMost(_underWay.Bytes);
        if (_underWay.Last.AnsweredAt == now) _limits.Slow?.Answered(_underWay.Last, SessionId, Remote);
    }

    /// <summary>Flushes. False if the client has to take something first, or is gone.</summary>
    bool TryFlush()
    {
        try
        {
            var flush = _output.FlushAsync();
            if (flush.IsCompleted) return Flushed(flush);
            lock (_lock)
            {
                _flush = flush;
                _flushPending = true;
                _flushes++;
                ReleaseBudgetIfStalled();
                if (_over) Wake();
            }
            flush.GetAwaiter().UnsafeOnCompleted(_afterFlush);
            return false;
        }
        catch (InvalidOperationException)
        {
            // The connection was completed meanwhile.
            return Flushed(new ValueTask<FlushResult>(new FlushResult(false, isCompleted: true)));
        }
    }

    void AfterFlush()
    {
        ValueTask<FlushResult> flush;
        lock (_lock)
        {
            flush = _flush;
            _flush = default;
            _flushPending = false;
        }
        if (Flushed(flush)) WriteWaiting();
    }

    bool Flushed(ValueTask<FlushResult> flush)
    {
        try
        {
            if (!flush.GetAwaiter().GetResult().IsCompleted) return true;
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException or InvalidOperationException)
        {
            // As good as completed. Nobody above could do anything about it, and it would end the process.
        }
        lock (_lock)
        {
            _writing = false;
            Over();
            Wake();
        }
        return false;
    }

    /// <summary>
    /// The connection is over: the reader returns, and what was flushed is sent before the socket closes.
    /// </summary>
    void Over()
    {
        if (_over) return;
        _over = true;
        ChargeAtMost(0);
        DropWaiting();
        Wake();
        // Elsewhere, because the reader may go on right there, and here the lock is held.
        ThreadPool.UnsafeQueueUserWorkItem(static input => input.CancelPendingRead(), _input, preferLocal: false);
    }

    void DropWaiting()
    {
        _waiting.Clear();
        _waitingOutputs = 0;
        _nextOfFirst = 0;
    }
}
