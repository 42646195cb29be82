using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Dispatch;
using Akka.Zab.Replica;
using Akka.Zab.Sessions;
using Akka.Zab.ZooKeeper.Jute;
using Akka.Zab.ZooKeeper.Words;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>
/// Links one ZooKeeper client's TCP connection to its session. The read loop sends all complete requests of each read to the
/// session as one message, and the session's actor delivers replies through <see cref="IClientSink"/>.
/// </summary>
internal sealed class ClientConnection : IClientSink
{
    // The transport calls the read loop inline for as long as data arrives. Yielding frees its thread for other sockets.
    internal const int ReadsPerYield = 128;
    const int SentBytesPerYield = ReadsPerYield * ReplyCost.Short;

    readonly DateTimeOffset _openedAt = DateTimeOffset.UtcNow;
    readonly PipeReader _input;
    readonly IActorRef _registry;
    readonly string? _certificate;

    readonly ConnectionState _state;
    readonly ConnectionHandshake _handshake;
    readonly RequestReader _requests;
    readonly LargeRequestGate _largeRequests;
    readonly FlowControl _flow;
    readonly ReplyWriter _replies;
    readonly DirectReader _direct;
    readonly SlowLane _lane;

    // These two are guarded by the state's lock.
    Connected? _session;
    bool _sessionDisconnected;

    /// <param name="transport">The pipes to the client.</param>
    /// <param name="remote">The client's address and port.</param>
    /// <param name="registry">The actor that opens sessions.</param>
    /// <param name="limits">The limits of one connection.</param>
    /// <param name="services">What all connections share.</param>
    /// <param name="words">Answers four-letter words.</param>
    /// <param name="onFault">Receives an internal error, after which the connection closes.</param>
    /// <param name="certificate">The subject of the client's certificate, if it presented one.</param>
    public ClientConnection(
        IDuplexPipe transport,
        string remote,
        IActorRef registry,
        ConnectionLimits limits,
        PortServices services,
        AnswerWord words,
        Action<ClientConnection, Exception> onFault,
        string? certificate = null)
    {
        (_input, Remote, _registry, _certificate) = (transport.Input, remote, registry, certificate);
        _state = new ConnectionState(OnClosed, fault => onFault(this, fault));
        _handshake = new ConnectionHandshake(transport, limits, services, words, why => OnRefused?.Invoke(why));
        _requests = new RequestReader(limits, services);
        _largeRequests = new LargeRequestGate(_state, services.Requests, limits.StallTimeout);
        _flow = new FlowControl(limits, services, last => services.Slow?.Answered(last, SessionId, Remote));
        _replies = new ReplyWriter(transport.Output, _state, _flow, limits, services, why => OnRefused?.Invoke(why));
        _direct = new DirectReader(_state, _requests, _flow, _replies, limits);
        _lane = services.RequestLane;
    }

    /// <summary>The client's address and port.</summary>
    public string Remote { get; }

    /// <summary>Whether the connection uses TLS.</summary>
    public bool IsSecure { get; init; }

    /// <summary>Receives why the client was refused or limited, as the predicate of a sentence.</summary>
    public Action<string>? OnRefused { get; init; }

    /// <summary>The session's id; 0 until the session is attached.</summary>
    public long SessionId => _session?.SessionId ?? 0;

    /// <summary>What the connection adds to the server's statistics.</summary>
    public ConnectionStatistics ServerStatistics
    {
        get { lock (_state.Lock) return _flow.InFlight.ServerStatistics; }
    }

    bool IClientSink.HoldsBack => true;

    bool IClientSink.CountsRequests => true;

    /// <summary>The connection's current state and statistics.</summary>
    public ConnectionSnapshot Snapshot()
    {
        lock (_state.Lock)
        {
            return new ConnectionSnapshot(
                Remote, !_flow.IsPaused, _flow.InFlight.Statistics, SessionId, _session?.TimeoutMs ?? 0, _openedAt,
                _flow.InFlight.Last)
            {
                IsSecure = IsSecure,
            };
        }
    }

    /// <summary>Resets the connection's own statistics, for <c>crst</c>.</summary>
    public void ResetStatistics()
    {
        lock (_state.Lock) _flow.InFlight.ResetStatistics();
    }

    /// <summary>Resets what the connection adds to the server's statistics, for <c>srst</c>.</summary>
    public void ResetServerStatistics()
    {
        lock (_state.Lock) _flow.InFlight.ResetServerStatistics();
    }

    /// <summary>Closes the connection. The session stays open until its timeout.</summary>
    public void Abort() => _state.Close();

    /// <summary>Serves the connection until it closes and no thread uses its pipes any more.</summary>
    /// <param name="transportClosed">Cancelled when the client disconnects.</param>
    public async Task RunAsync(CancellationToken transportClosed)
    {
        using var registration = transportClosed.UnsafeRegister(
            static state => ((ConnectionState)state!).ClientDisconnected(), _state);
        try
        {
            if (await AttachAsync().ConfigureAwait(false) is { } session) await ReadAsync(session).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            // The client disconnected, or the network failed.
        }
        catch (Exception e)
        {
            _state.Fail(e);
        }
        finally
        {
            CloseAndDetach();
            _largeRequests.Release();
            await _replies.WhenStoppedAsync().ConfigureAwait(false);
            _requests.Dispose();
        }
    }

    void IClientSink.Offer(DirectReads reads) => _direct.Enable(reads);

    void IClientSink.Connected(Connected connected)
    {
        bool isAttached;
        lock (_state.Lock)
        {
            isAttached = !_state.IsClosed;
            if (isAttached)
            {
                _handshake.Accept(connected);
                _replies.BeginWrite();
                _session = connected;
                _state.Signal();
            }
        }
        if (isAttached) _replies.Flush();
        else connected.Session.Tell(new Detach(), ActorRefs.NoSender);
    }

    void IClientSink.Refused(DisconnectReason reason)
    {
        lock (_state.Lock)
        {
            // Only an expired session gets a response. For any other reason the client should try another server.
            if (reason != DisconnectReason.SessionExpired) _state.Close();
            if (_state.IsClosed) return;
            _handshake.RejectExpired();
            _replies.BeginWrite(isLast: true);
        }
        _replies.Flush();
    }

    void IClientSink.Deliver(ClientOutput[] outputs) => _replies.Send(outputs);

    void IClientSink.Disconnected(DisconnectReason reason)
    {
        lock (_state.Lock) _sessionDisconnected = true;
        _replies.CloseWhenSent();
    }

    /// <summary>Performs the handshake and returns the session's actor; null if the connection gets no session.</summary>
    async Task<IActorRef?> AttachAsync()
    {
        if (await _handshake.ReadAsync(_state).ConfigureAwait(false) is not { } connect) return null;
        _registry.Tell(new AttachClient(connect, this, Remote) { Certificate = _certificate }, ActorRefs.NoSender);

        // Requests that arrived with the handshake stay in the pipe until the session is attached.
        await _state.WaitAsync(() => _session is not null).ConfigureAwait(false);
        return _state.IsClosed ? null : _session!.Session;
    }

    async Task ReadAsync(IActorRef session)
    {
        var (nextLength, sentAtYield) = (0, 0L);
        for (var reads = 1; ; reads++)
        {
            if (reads % ReadsPerYield == 0 || _flow.SentBytes - sentAtYield >= SentBytesPerYield)
            {
                sentAtYield = _flow.SentBytes;
                await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            }
            // A request that holds a reservation is always read to its end, or it would block other connections.
            if (!_largeRequests.IsReserved)
            {
                if (!MayRead()) await _state.WaitAsync(MayRead).ConfigureAwait(false);
                if (nextLength > LargeRequestGate.Threshold) await _largeRequests.ReserveAsync(nextLength).ConfigureAwait(false);
            }
            if (_state.IsClosed) return;

            var result = await _input.ReadAsync().ConfigureAwait(false);
            var rest = result.Buffer;
            var isInTurn = _requests.IsExpensive(rest);
            if (isInTurn) await _lane.Enter();
            if (_requests.LargeWriteLength(rest) is > 0 and var bytes)
                await AwaitRoomAsync(bytes).ConfigureAwait(false);
            if (_state.IsClosed) return;
            _direct.Answer(ref rest, isInTurn);
            var end = Dispatch(ref rest, session, isInTurn);
            if (rest.Length < result.Buffer.Length) _largeRequests.Release();
            nextLength = end == BatchEnd.Incomplete ? _requests.NextLength(rest) : 0;
            _input.AdvanceTo(rest.Start, end == BatchEnd.Incomplete ? result.Buffer.End : rest.Start);
            switch (end)
            {
                case BatchEnd.BadFrame:
                    OnRefused?.Invoke(
                        "is disconnected: a request's length is invalid or far above akka.zab.client-port.max-request");
                    return;
                case BatchEnd.Incomplete when result.IsCompleted:
                    return;
                case BatchEnd.LastRequest:
                    await _state.WhenClosedAsync().ConfigureAwait(false);
                    return;
            }
        }
    }

    Task AwaitRoomAsync(int bytes)
    {
        lock (_state.Lock)
            return _state.IsClosed ? Task.CompletedTask : _largeRequests.WaitAsync(_flow.ReserveWrite(bytes));
    }

    bool MayRead()
    {
        lock (_state.Lock) return _flow.MayRead(_replies.IsBlocked);
    }

    /// <summary>Takes a batch of requests off <paramref name="received"/> and sends it to the session.</summary>
    BatchEnd Dispatch(ref ReadOnlySequence<byte> received, IActorRef session, bool isInTurn)
    {
        var end = _requests.Read(ref received, out var batch);
        if (batch.Requests.Length == 0) return end;
        lock (_state.Lock)
        {
            if (_state.IsClosed) return end;
            _flow.Add(batch.Summary, batch.Shapes);
            _replies.AllowEvents(batch.RestoredWatches);
        }

        // Inline dispatch runs the session and the replica on this thread. After a large batch or a partial frame more requests
        // are about to arrive, so the session runs on the thread pool and handles them together.
        // Expensive requests stay on their lane.
        var requests = new ClientRequests(batch.Requests);
        if (isInTurn || (received.IsEmpty && batch.Summary.Bytes < LargeRequestGate.Threshold))
            InlineDispatch.Tell(session, requests, InlineDispatch.Usual);
        else
            session.Tell(requests, ActorRefs.NoSender);
        return end;
    }

    // Runs under the state's lock.
    void OnClosed()
    {
        // Cancelling may continue the read loop inline, which must not happen under the lock.
        ThreadPool.UnsafeQueueUserWorkItem(_ => _state.Guard(_input.CancelPendingRead), null);
        _flow.Close();
        _replies.DropQueued();
    }

    void CloseAndDetach()
    {
        IActorRef? session;
        lock (_state.Lock)
        {
            _state.Close();
            session = _sessionDisconnected || _replies.HasClosedSession ? null : _session?.Session;
        }
        session?.Tell(new Detach(), ActorRefs.NoSender);
    }
}
