using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Catalogue;
using Akka.Zab.Client.Transport;

namespace Akka.Zab.Client;

/// <summary>How a client finds a server, comes by its session, and goes on to another server.</summary>
internal sealed partial class ClientActor
{
    private void SeekServer(bool afterPause = false)
    {
        Become(Searching);
        // A process that was out of reach a moment ago gets nothing for a while: then the question is a dead letter.
        Context.System.EventStream.Subscribe(Self, typeof(DeadLetter));
        if (afterPause) TryNextSoon();
        else TryServer();
    }

    private void TryServer()
    {
        Timers.StartSingleTimer("attempt", new AttemptIsOver(), _options.AttemptTimeout);
        AskNextServer(new Connect(_sessionId, _secret, _timeoutMs, _lastZxid)
        {
            ReadOnlyAllowed = _options.AllowReadOnly,
        });
    }

    private void AskNextServer(Connect connect)
    {
        if (_asked is not null) _transport.GiveUp(Context, _asked);
        _asked = _transport.NextServer(Context);
        _asked.Tell(connect with { NewestVersion = ClientVersion.Newest, Frame = FrameSize.Of(Context.System) }, Self);
    }

    private bool IsAsked(Address address) => _asked is not null && _transport.LastServer is { } server
        && server.Host == address.Host && server.Port == address.Port;

    private void TryNextSoon()
    {
        Timers.Cancel("attempt");
        // So short that even a session that may last no longer is found again.
        var longest = TimeSpan.FromMilliseconds(Math.Min(_options.MaxRetryPause.TotalMilliseconds, _timeoutMs / 4.0));
        var pause = Backoff.Pause(
            ++_failed, _transport.ServerCount, _options.RetryPause, longest, _options.Random);
        Timers.StartSingleTimer("next", new TryNext(), pause);
    }

    /// <summary>
    /// Whether it is the late answer to an attempt that was given up: another session, or a server that is behind what
    /// the last one has shown, so that reads would go back in time.
    /// </summary>
    private bool IsOutdated(Connected connected) =>
        (_sessionId != 0 && connected.SessionId != _sessionId) || connected.LastZxidSeen < _lastZxid;

    /// <summary>
    /// Nobody wants the session that a server has opened, or has taken over. If it is this client's, the next attempt there
    /// takes it back.
    /// </summary>
    private void Decline(Connected connected) => connected.Session.Tell(
        connected.SessionId == _sessionId
            ? new Detach { Link = connected.Link }
            : new ClientRequests([new NumberedRequest(1, new CloseSession())]) { Link = connected.Link, Number = 1 },
        Self);

    private void Attach(Connected connected)
    {
        Become(Attached);
        _readOnly = connected.ReadOnly;
        _session = connected.Session;
        _link = LinkOf(connected);
        _asked = null;
        _sessionId = connected.SessionId;
        _secret = connected.Secret;
        _timeoutMs = connected.TimeoutMs;
        _hub.SessionId = _sessionId;
        _hub.Certainty.Agreed(TimeSpan.FromMilliseconds(_timeoutMs));
        // Who logs in, or says who it is, gets answers that may be of a later state than what the watches have told of,
        // and be the last ones before the connection breaks again.
        _watchesSince ??= _lastZxid;
        // A session in another process is not watched: a watch that times out makes the transport quarantine that
        // process for good, and after a partition it must be possible to come back to it. Its silence tells as much.
        if (_session.Path.Address.HasLocalScope) Context.Watch(_session);
        Timers.Cancel("attempt");
        Timers.Cancel("next");
        Context.System.EventStream.Unsubscribe(Self, typeof(DeadLetter));
        StartHeartbeat();
        if (_options.Sasl is { } sasl) LogIn(sasl);
        else GoOn();
    }

    /// <summary>The server knows who this is: everything else follows.</summary>
    private void GoOn()
    {
        _failed = 0;
        // Who we are first: it decides what the watches tell.
        foreach (var auth in _credentials) Number(auth, null);
        var setWatches = _watches.ToRequests(_watchesSince ?? _lastZxid);
        _watchPartsUnderWay = setWatches.Count;
        if (setWatches.Count == 0) _watchesSince = null;
        foreach (var part in setWatches) Number(part, null);
        if (_closing is not null) Number(new CloseSession(), null);
        Send();
        if (_readOnly) Timers.StartPeriodicTimer("leader", new SeekLeader(), _options.AttemptTimeout);
        _transport.Telemetry.ConnectedTo(_transport.LastServer);
        Enter(_readOnly ? ConnectionState.ConnectedReadOnly : ConnectionState.Connected);
        _firstConnection.TrySetResult(_sessionId);
        _wasConnected = true;
    }

    private void OnRefused(DisconnectReason reason)
    {
        if (reason == DisconnectReason.SessionExpired && _sessionId != 0)
        {
            Expire();
            return;
        }
        _transport.WasRefused();
        // It may be the answer to an earlier attempt; to try the next server too early does no harm.
        TryNextSoon();
    }

    private void OnDisconnected(DisconnectReason reason)
    {
        switch (reason)
        {
            case DisconnectReason.Closed:
                Enter(ConnectionState.Closed);
                Context.Stop(Self);
                break;
            case DisconnectReason.SessionExpired when !_readOnly:
                Expire();
                break;
            default:
                Lose($"the server has closed it: {reason}");
                break;
        }
    }
}
