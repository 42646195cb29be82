using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Queries;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Sessions;

/// <summary>
/// Handles a connection's requests. Reads go to the replica and writes to the peer as they arrive, in batches. The
/// client gets the replies in request order, interleaved with watch events.
/// </summary>
internal sealed partial class SessionActor
{
    private readonly RequestQueue _queue;
    private readonly List<NumberedRead> _reads = [];
    private readonly List<NumberedWrite> _writes = [];
    private readonly int _maxInFlight;
    private readonly WriteBudget.Account? _writesInFlight;
    private readonly Dictionary<long, WriteRequest>? _audited;
    private readonly SlowWrites? _slowWrites;
    private HashSet<long>? _treeDeletes;
    private long _lastWrite;
    private BackupCursor? _backup;
    private ConnectionQueries? _queries;

    /// <summary>Accepts requests. Returns a reason if one of them ends the connection, otherwise null.</summary>
    private DisconnectReason? Submit(NumberedRequest[]? requests)
    {
        if (requests is null) return null;
        DisconnectReason? last = null;
        foreach (ref readonly var request in requests.AsSpan())
        {
            last = Take(request);
            if (last is not null) break;
        }
        DecideOnDirectReads(staysOpen: last is null);
        ForwardRequests();
        Deliver();
        return last;
    }

    /// <summary>
    /// Must run before any reply is sent, because the next read may follow immediately and must see a new login.
    /// </summary>
    private void DecideOnDirectReads(bool staysOpen)
    {
        if (_direct is null) return;
        _queue.HasSeen(_direct.LastZxid);
        if (staysOpen && _identity.IsKnownAsRequired()) _direct.Allow(_identity.Who, _settings.Time, _touchedMs + _settings.TouchEveryMs);
        else _direct.Forbid();
    }

    private DisconnectReason? Take(in NumberedRequest request)
    {
        // A client that keeps sending without waiting for its throttling errors is disconnected.
        var isWithinLimit = _queue.Count < (long)_maxInFlight * 2;
        if (request.Operation is OversizedWatches || (!isWithinLimit && request.Operation is SetWatches))
            return FailRestore();
        var isTracked = _isTracked && request.Operation is WriteRequest;
        if (isTracked && request.Xid <= _queue.LastTrackedXid) return DisconnectReason.ProtocolError;
        var requestId = isTracked ? _queue.AddTracked(request.Xid) : _queue.Add(request.Xid);
        var verdict = Validate(request.Operation);
        var reply = verdict == ZabError.Ok ? CheckSize(request.Operation) ?? Dispatch(requestId, request.Operation) : new ErrorReply(verdict);
        // A failed SASL login has its own line, and clients ask for a history to find out whether there is one.
        if (reply is ErrorReply && request.Operation is not (SaslLogin or ReadHistory)) NoteRefusal(reply);
        // The client may lose this refusal, and could then not tell it from an evicted result.
        if (isTracked && reply is ErrorReply { Error: not ZabError.SessionClosedRequireAuth and var error })
            AddWrite(requestId, new RefusedWrite(error));
        else if (reply is not null)
            _queue.Complete(requestId, 0, reply);
        if (reply is ErrorReply { Error: ZabError.AuthFailed or ZabError.SessionClosedRequireAuth })
            return DisconnectReason.ProtocolError;
        if (request.Operation is CloseSession) return DisconnectReason.Closed;
        return isWithinLimit ? null : DisconnectReason.ProtocolError;
    }

    /// <summary>Reports watches that cannot be restored. They get no error, because clients would ignore it.</summary>
    private DisconnectReason FailRestore()
    {
        Context.Parent.Tell(new RestoreFailed(_sessionId, _timeoutMs));
        return DisconnectReason.NotServing;
    }

    private ZabError Validate(Request operation)
    {
        if (!_identity.IsKnownAsRequired() && operation is not (AddAuth or SaslLogin))
            return ZabError.SessionClosedRequireAuth;
        var verdict = RequestCheck.Verdict(operation);
        return verdict == ZabError.Ok && _queue.Count > _maxInFlight && operation is not (CloseSession or SetWatches)
            ? ZabError.ThrottledOp
            : verdict;
    }

    private ErrorReply? CheckSize(Request operation)
    {
        // The client port has already checked the length of the frame.
        if (_sink.HoldsBack) return null;
        if (_settings.LargeWrites is null) return RequestCheck.Oversized(operation, _settings.MaxRequestBytes);
        _settings.LargeWrites.Check(operation, _settings.MaxRequestBytes, _sessionId, Context);
        return null;
    }

    /// <summary>Forwards a request, or returns its reply if the session can answer it itself.</summary>
    private Reply? Dispatch(long requestId, Request operation)
    {
        // A write that is sent again must not gain a later login. Other clients' logins overtake, as in ZooKeeper.
        if (_isTracked && operation is AddAuth or SaslLogin) ForwardRequests();
        switch (operation)
        {
            case ReadRequest read:
                _reads.Add(new NumberedRead(requestId, _lastWrite, read));
                return null;
            case WriteRequest write:
                if (_local && AnswerLocally(write) is { } reply) return reply;
                if (_writesInFlight?.TryTake(requestId, write) == false) return new ErrorReply(ZabError.ThrottledOp);
                AddWrite(requestId, write);
                if (write is DeleteTree) (_treeDeletes ??= []).Add(requestId);
                _audited?.Add(requestId, write);
                return null;
            case Ping when _isTracked:
                return Dispatch(requestId, ReadZxid.Instance);
            case AddAuth auth:
                return AfterLogin(_identity.Authenticate(auth));
            case SaslLogin login:
                return AfterLogin(_identity.Authenticate(login));
            case WhoAmI:
                return new WhoAmIReply(DigestId.WithoutSecrets(_identity.Who, hideSuper: _settings.SkipAcl));
            case ReadBackup backup:
                (_backup ??= new BackupCursor(_neighbours, _settings)).Read(requestId, backup, _identity.Who, Self);
                return null;
            case ReadHistory history:
                if (_settings.Queries is not { } server) return new ErrorReply(ZabError.Unimplemented);
                _queries ??= new ConnectionQueries(server, _sessionId, _settings.Time);
                _ = _queries.ReadAsync(history, _identity.Who).PipeTo(Self, success: piece => new PieceRead(requestId, piece));
                return null;
            default:
                return DoneReply.Instance;
        }
    }

    private void NoteRefusal(Reply reply) => _settings.Refusals.Note(reply, _opening, static () => Context.GetLogger());

    private Reply AfterLogin(Reply reply)
    {
        _record?.Logins = _identity.Logins;
        return reply;
    }

    private void AddWrite(long requestId, WriteRequest write)
    {
        _writes.Add(new NumberedWrite(requestId, write));
        _lastWrite = requestId;
    }

    private void ForwardRequests()
    {
        // Reads first: the replica must know of a read before the write that it follows is answered.
        if (_reads.Count > 0)
        {
            _neighbours.Replica.Tell(new SubmitReads(_connection, _reads.ToArray()));
            _reads.Clear();
        }
        if (_writes.Count > 0)
        {
            _slowWrites?.Submitted(_lastWrite);
            _channel.Submit(new SubmitWrites(_sessionId, _writes.ToArray(), _identity.Who, _local) { Period = _channel.Period });
            _writes.Clear();
        }
    }

    /// <summary>Passes results to the client. Returns a reason if they end the connection, otherwise null.</summary>
    private DisconnectReason? Answer(SessionResult[] results)
    {
        DisconnectReason? end = null;
        foreach (ref readonly var result in results.AsSpan())
        {
            if (result.RequestId == 0)
            {
                _queue.Event(result.Zxid, (WatchEvent)result.Content);
                continue;
            }
            // Request ids wrap around, so a stale one could be mistaken for a future write's.
            if (result.RequestId == _lastWrite) _lastWrite = 0;
            _writesInFlight?.Release(result.RequestId);
            // The client port logs its slow replies itself.
            if (_sink.HoldsBack) _slowWrites?.Forget(result.RequestId);
            else _slowWrites?.Answered(result.RequestId, result.Zxid, _sessionId);
            var reply = (Reply)result.Content;
            if (reply is ErrorReply or MultiReply) NoteRefusal(reply);
            // The replica knows a subtree delete only as a multi of deletes.
            if (_treeDeletes?.Remove(result.RequestId) == true && reply is MultiReply) reply = DoneReply.Instance;
            if (reply is ErrorReply { Error: ZabError.SessionMoved })
            {
                end = DisconnectReason.SessionMoved;
                break;
            }
            if (_audited?.Remove(result.RequestId, out var write) == true)
                _settings.Audit!.LogWrite(write, reply, _sessionId, _identity.Who, _opening.Remote);
            if (_queue.Complete(result.RequestId, result.Zxid, reply)
                && reply is ErrorReply { Error: ZabError.SessionExpired })
            {
                end = DisconnectReason.SessionExpired;
            }
        }
        _channel.Trim();
        Deliver();
        return end;
    }

    private void Answer(PieceRead piece)
    {
        _queue.Complete(piece.RequestId, 0, piece.Reply);
        Deliver();
    }

    private void Deliver()
    {
        if (_channel.IsSuspended) return;
        var outputs = _queue.Take();
        if (outputs.Length > 0) _sink.Deliver(outputs);
    }

    /// <summary>Audits the writes in flight when the connection ends, because they may still be applied.</summary>
    private void AuditUnanswered()
    {
        foreach (var write in _audited?.Values ?? Enumerable.Empty<WriteRequest>())
            _settings.Audit!.LogWrite(write, null, _sessionId, _identity.Who, _opening.Remote);
    }
}
