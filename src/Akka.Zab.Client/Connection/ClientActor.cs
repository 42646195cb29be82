using Akka.Actor;
using Akka.Dispatch.SysMsg;
using Akka.Event;
using Akka.Remote;
using Akka.Zab.Client.Transport;

namespace Akka.Zab.Client;

/// <summary>
/// Does the work of a <see cref="ZabClient"/>: finds a server, opens the session and reattaches it when the server is
/// lost, passes on what was called while it is connected, and keeps what is called meanwhile.
/// </summary>
/// <remarks>
/// Its life has three behaviours, each a table of messages: <see cref="Searching"/>, <see cref="Attached"/> and
/// <see cref="Expired"/>. A client that is closed searches on until a server has closed its session.
/// </remarks>
internal sealed partial class ClientActor : UntypedActor, IWithTimers
{
    private sealed record AttemptIsOver;

    private sealed record TryNext;

    private sealed record SeekLeader;

    private readonly record struct UnderWay(int Xid, Request Request, ClientCall? Call, long SentAt, long Bytes);

    private readonly ZabClientOptions _options;
    private readonly ClientTransport _transport;
    private readonly Chroot? _chroot;
    private readonly CallQueue _calls;
    private readonly TaskCompletionSource<long> _firstConnection;
    private readonly WatchHub _hub;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Queue<ClientCall> _waiting = new();
    private readonly Queue<UnderWay> _underWay = new();
    private readonly HashSet<IActorRef> _subscribers = [];
    private readonly ClientWatches _watches = new();
    private readonly List<AddAuth> _credentials = [];
    private readonly List<NumberedRequest> _outgoing = [];
    private ConnectionState _state = ConnectionState.Disconnected;
    private IActorRef? _session;
    private IActorRef? _asked;
    private TaskCompletionSource? _closing;
    private long _sessionId;
    private byte[] _secret = [];
    private long _lastZxid;
    private int _timeoutMs;
    private int _failed;
    private int _xid;
    private bool _readOnly;
    private long? _watchesSince;
    private int _watchPartsUnderWay;

    public ClientActor(
        ClientTransport transport, ZabClientOptions options, CallQueue calls,
        TaskCompletionSource<long> firstConnection, WatchHub hub)
    {
        _options = options;
        _calls = calls;
        _transport = transport;
        _chroot = Chroot.At(options.Chroot);
        _firstConnection = firstConnection;
        _hub = hub;
        _timeoutMs = (int)Math.Clamp(options.SessionTimeout.TotalMilliseconds, 1, int.MaxValue);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        ((ExtendedActorSystem)Context.System).SystemGuardian.Tell(RegisterTerminationHook.Instance, Self);
        _transport.Telemetry.Entered(_state);
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(AssociationErrorEvent));
        SeekServer();
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        if (_state is not (ConnectionState.Expired or ConnectionState.Closed)) _state = ConnectionState.Closed;
        // First: whoever learns by a failed call that the session is over finds nothing held by it any more.
        _hub.Changed(_state);
        FailAll(ZabError.SessionExpired);
        _calls.Close();
        _firstConnection.TrySetException(ZabException.For(ZabError.ConnectionLoss));
        _closing?.TrySetResult();
        _transport.Telemetry.Entered(_state);
        _hub.Complete();
    }

    /// <summary>There is no server: one after the other is asked for the session.</summary>
    private void Searching(object message)
    {
        switch (message)
        {
            case Connected connected when IsOutdated(connected):
                Decline(connected);
                break;
            case Connected connected:
                Attach(connected);
                break;
            case ConnectRefused refused:
                OnRefused(refused.Reason);
                break;
            case DeadLetter { Message: Connect } dead when dead.Sender.Equals(Self):
                _transport.WasInVain("its process cannot be reached");
                TryNextSoon();
                break;
            case AssociationErrorEvent error when IsAsked(error.RemoteAddress):
                _transport.WasInVain(error.Cause.GetBaseException().Message);
                TryNextSoon();
                break;
            case AttemptIsOver:
                _transport.WasInVain($"no answer within {_options.AttemptTimeout.TotalSeconds:0.###} s");
                TryServer();
                break;
            case TryNext:
                TryServer();
                break;
            default:
                OnReceive(message);
                break;
        }
    }

    /// <summary>A server has the session. It may still want to know who this is.</summary>
    private void Attached(object message)
    {
        switch (Arrived(message))
        {
            case null:
                break;
            case ClientOutputs outputs when Sender.Equals(_session):
                OnOutputs(outputs.Outputs);
                break;
            case Disconnected disconnected when Sender.Equals(_session):
                OnDisconnected(disconnected.Reason);
                break;
            case Terminated terminated when terminated.ActorRef.Equals(_session):
                Lose("the server has ended it");
                break;
            case DisassociatedEvent broken when _session!.Path.Address.Equals(broken.RemoteAddress):
                Lose("the server's process cannot be reached");
                break;
            case Heartbeat:
                OnHeartbeat();
                break;
            case SeekLeader:
                AskNextServer(new Connect(0, [], _timeoutMs, _lastZxid));
                break;
            case Connected connected when _readOnly && !connected.ReadOnly && connected.LastZxidSeen >= _lastZxid:
                // Better than the one that only reads, which goes on to nobody.
                LetGo();
                LoseUnderWay();
                Attach(connected);
                break;
            case Connected connected:
                Decline(connected);
                break;
            case var other:
                OnReceive(other);
                break;
        }
    }

    /// <summary>The session has expired. Nobody is asked for another one, and every call fails.</summary>
    private void Expired(object message)
    {
        switch (message)
        {
            case CallsWaiting:
                TakeCalls(areRefused: true);
                break;
            case Connected connected:
                Decline(connected);
                break;
            case CloseClient close:
                OnClose(close.Done);
                Context.Stop(Self);
                break;
            default:
                OnReceive(message);
                break;
        }
    }

    /// <summary>What is the same whether there is a server or not. Everything else is too late, and is ignored.</summary>
    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case CallsWaiting:
                TakeCalls(areRefused: _closing is not null);
                break;
            case Subscribe subscribe:
                _subscribers.Add(subscribe.Subscriber);
                Context.Watch(subscribe.Subscriber);
                subscribe.Subscriber.Tell(new ConnectionStateChanged(_state), Self);
                break;
            case Terminated terminated:
                _subscribers.Remove(terminated.ActorRef);
                break;
            case CloseClient close:
                OnClose(close.Done);
                break;
            case AbandonClient:
            case TerminationHook:
                Context.Stop(Self);
                break;
        }
    }

    /// <summary>The connection is gone, the session perhaps not: what was under way has an unknown fate.</summary>
    private void Lose(string why)
    {
        _log.Info("The connection of session 0x{0:x} is lost: {1}.", _sessionId, why);
        var inLogin = _login is not null;
        LetGo();
        LoseUnderWay();
        Enter(ConnectionState.Disconnected);
        SeekServer(afterPause: inLogin);
    }

    private void Expire()
    {
        LetGo();
        Become(Expired);
        Enter(ConnectionState.Expired);
        FailAll(ZabError.SessionExpired);
        _firstConnection.TrySetException(ZabException.For(ZabError.SessionExpired));
        if (_closing is not null) Context.Stop(Self);
    }

    private void LetGo()
    {
        Timers.Cancel("heartbeat");
        Timers.Cancel("leader");
        _outgoing.Clear();
        _login = null;
        if (_session is null) return;
        if (_session.Path.Address.HasLocalScope) Context.Unwatch(_session);
        _session.Tell(new Detach { Link = _link?.Id ?? 0 }, Self);
        _session = null;
        _link = null;
        (_bytesUnderWay, _isToConfirm) = (0, false);
        if (!_readOnly) return;
        // The session of a server without a leader is of no use anywhere else; it owns nothing.
        _sessionId = 0;
        _secret = [];
    }

    private void OnClose(TaskCompletionSource done)
    {
        if (_closing is not null)
        {
            _closing.Task.ContinueWith(
                static (_, state) => ((TaskCompletionSource)state!).TrySetResult(), done, TaskScheduler.Default);
            return;
        }
        TakeCalls(areRefused: false);
        _closing = done;
        _hub.Certainty.Over();
        if (_session is null || _login is not null) return;
        // After what was called before it.
        _waiting.Enqueue(new ClientCall(new CloseSession()));
        Send();
    }

    private void Enter(ConnectionState state)
    {
        if (_state == state) return;
        _state = state;
        _transport.Telemetry.Entered(state);
        _hub.Changed(state);
        Publish(new ConnectionStateChanged(state));
    }

    private void Publish(object message)
    {
        foreach (var subscriber in _subscribers) subscriber.Tell(message, Self);
    }
}
