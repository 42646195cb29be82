using Akka.Actor;

namespace Akka.Zab.Client;

/// <summary>The way of a call: it waits for a server, is under way there, and gets its answer or its failure.</summary>
internal sealed partial class ClientActor
{
    private void TakeCalls(bool areRefused)
    {
        _calls.Look();
        while (_calls.TryTake(out var call))
        {
            if (areRefused) Fail(call, ZabError.SessionExpired);
            else _waiting.Enqueue(call);
        }
        Send();
    }

    private void Send()
    {
        if (_session is null) return;
        while (_login is null && _underWay.Count < _options.MaxOutstandingRequests && !IsWindowFull
            && _waiting.TryDequeue(out var call))
        {
            if (call.Task.IsCompleted) continue;
            var request = _chroot?.Into(call.Request) ?? call.Request;
            if (IsTooLong(request)) Fail(call, ZabError.MarshallingError);
            else Number(request, call);
        }
        if (_link is not null)
        {
            SendOverLink(_session, _link);
            return;
        }
        if (_outgoing.Count == 0) return;
        _session.Tell(new ClientRequests(_outgoing.ToArray()), Self);
        _outgoing.Clear();
    }

    private void Number(Request request, ClientCall? call)
    {
        _xid = _xid == int.MaxValue ? 1 : _xid + 1;
        var bytes = _link?.Measure(request) ?? 0;
        _bytesUnderWay += bytes;
        _underWay.Enqueue(new UnderWay(_xid, request, call, _hub.Certainty.Now, bytes));
        _outgoing.Add(new NumberedRequest(_xid, request));
    }

    private void OnOutputs(ClientOutput[] outputs)
    {
        _heard = true;
        foreach (var output in outputs)
        {
            if (output.Zxid > _lastZxid) _hub.LastZxid = _lastZxid = output.Zxid;
            if (output.Content is WatchEvent fired)
            {
                _watches.Fired(fired);
                _transport.Telemetry.Fired(fired.Type);
                var seen = _chroot?.OutOf(fired) ?? fired;
                _hub.Fired(seen);
                Publish(seen);
                continue;
            }
            if (output.Content is not Reply reply) continue;
            if (!_underWay.TryDequeue(out var next) || next.Xid != output.Xid)
            {
                Lose("the server's replies are out of order");
                return;
            }
            _bytesUnderWay -= next.Bytes;
            if (next.Request is SaslLogin)
            {
                OnLogin(reply);
                return;
            }
            if (next.Request is SetWatches && --_watchPartsUnderWay == 0) _watchesSince = null;
            if (next.Call is not { } call) continue;
            _answeredCallSentAt = next.SentAt;
            if (next.Request is WriteRequest && reply is not (ErrorReply or MultiReply { Error: not ZabError.Ok }))
                _hub.Certainty.Confirmed(next.SentAt, reply is SyncReply);
            _watches.Answered(next.Request, reply);
            if (call.Request is AddAuth auth && reply is DoneReply && !_credentials.Exists(auth.IsSame))
                _credentials.Add(auth);
            call.TrySetResult(_chroot?.OutOf(reply) ?? reply);
        }
        if (_waiting.Count > 0 || _isToConfirm) Send();
    }

    /// <summary>
    /// What only reads goes first over the next connection, as to ask twice does no harm; the rest may have been done. So a
    /// write that waited behind it is not done either: requests take effect in the order of the calls.
    /// </summary>
    private void LoseUnderWay()
    {
        ClientCall[] later = [.. _waiting];
        var isWriteLost = false;
        _waiting.Clear();
        while (_underWay.TryDequeue(out var next))
        {
            if (next.Call is not { } call) continue;
            if (!call.Request.IsRepeatable)
            {
                Fail(call, ZabError.ConnectionLoss);
                isWriteLost = true;
                continue;
            }
            _transport.Telemetry.Retried(call);
            _waiting.Enqueue(call);
        }
        foreach (var call in later)
        {
            if (isWriteLost && !call.Request.IsRepeatable) Fail(call, ZabError.ConnectionLoss);
            else _waiting.Enqueue(call);
        }
    }

    /// <summary>Nothing more comes: of a write that is under way it is not known whether it was done.</summary>
    private void FailAll(ZabError error)
    {
        while (_underWay.TryDequeue(out var next))
            if (next.Call is { } call) Fail(call, call.Request.IsRepeatable ? error : ZabError.ConnectionLoss);
        while (_waiting.TryDequeue(out var call)) Fail(call, error);
    }

    private static void Fail(ClientCall call, ZabError error) => call.TrySetResult(new ErrorReply(error));
}
