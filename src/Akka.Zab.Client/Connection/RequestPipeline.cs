using Akka.Zab.Client.Diagnostics;

namespace Akka.Zab.Client;

/// <summary>A request that was sent and not yet answered.</summary>
/// <param name="Xid">Its number.</param>
/// <param name="Request">The request as the server sees it, with the chroot.</param>
/// <param name="Call">The call that waits for it; null for a request of the session itself, such as a ping.</param>
/// <param name="SentAt">When it was sent, as a timestamp of the client's clock.</param>
/// <param name="Bytes">Its size; 0 if the connection does not measure it.</param>
internal readonly record struct InFlight(int Xid, Request Request, ClientCall? Call, long SentAt, long Bytes);

/// <summary>The calls of a session, in order: those that wait for a connection or for room, and those in flight.</summary>
internal sealed class RequestPipeline(
    ZabClientOptions options, Chroot? chroot, ClientTelemetry telemetry, WatchOwners watches)
{
    private readonly Queue<InFlight> _inFlight = new();
    private Queue<ClientCall> _waiting = new();
    private long _bytesInFlight;
    private int _xid;

    public void Enqueue(ClientCall call) => _waiting.Enqueue(call);

    /// <summary>Adds waiting calls to a connection as far as there is room. A call that cannot be sent fails alone.</summary>
    public void SendWaiting(IServerConnection connection)
    {
        while (HasRoom(connection) && _waiting.TryDequeue(out var call))
        {
            if (call.Task.IsCompleted) continue;
            if (TrySend(connection, chroot?.Into(call.Request) ?? call.Request, call) is { } refusal) call.Complete(refusal);
        }
    }

    /// <summary>Adds the removals of unused watches as far as there is room.</summary>
    public void SendRemovals(IServerConnection connection)
    {
        while (HasRoom(connection) && watches.NextRemoval() is { } removal) SendOwn(connection, removal);
    }

    /// <summary>Adds a request of the session itself, ahead of the calls that wait.</summary>
    public void SendOwn(IServerConnection connection, Request request) => TrySend(connection, request, null);

    /// <summary>Gets the oldest request in flight; false if there is none.</summary>
    public bool TryPeek(out InFlight oldest) => _inFlight.TryPeek(out oldest);

    /// <summary>Takes the request that a reply answers; false if the reply is out of order.</summary>
    public bool TryTake(int xid, out InFlight answered)
    {
        if (!_inFlight.TryPeek(out answered) || answered.Xid != xid) return false;
        _inFlight.Dequeue();
        _bytesInFlight -= answered.Bytes;
        return true;
    }

    /// <summary>
    /// Handles a connection loss. Reads in flight are retried first on the next connection. A write in flight may have
    /// been applied, so it fails, and so do the writes queued behind it, to preserve call order. For the same reason
    /// a read fails if a later write in flight may have changed its result.
    /// </summary>
    /// <param name="requestLimit">The limit that the server had announced, in bytes; null for none.</param>
    public void ConnectionLost(int? requestLimit)
    {
        var later = _waiting;
        var overtaken = FindOvertakenReads();
        var isWriteLost = false;
        _waiting = new Queue<ClientCall>();
        _bytesInFlight = 0;
        while (_inFlight.TryDequeue(out var lost))
        {
            if (lost.Call is not { } call) continue;
            if (overtaken.Contains(call))
            {
                call.Complete(ErrorDetails.ReadOvertaken);
                continue;
            }
            // A request that makes servers drop the connection must not be repeated forever.
            var oversize = requestLimit is null ? ErrorDetails.DroppedForSize(call.Request, lost.Bytes) : null;
            if (call.Request.IsRepeatable && oversize is null)
            {
                telemetry.Retried(call);
                _waiting.Enqueue(call);
                continue;
            }
            isWriteLost |= !call.Request.IsRepeatable;
            call.Complete(oversize ?? new ErrorReply(ZabError.ConnectionLoss));
        }
        foreach (var call in later)
        {
            if (isWriteLost && !call.Request.IsRepeatable) call.Complete(new ErrorReply(ZabError.ConnectionLoss));
            else _waiting.Enqueue(call);
        }
    }

    /// <summary>Fails all calls at the end of the session. The outcome of a write in flight is unknown.</summary>
    public void FailAll(ErrorReply reason)
    {
        while (_inFlight.TryDequeue(out var lost))
            lost.Call?.Complete(lost.Request.IsRepeatable ? reason : new ErrorReply(ZabError.ConnectionLoss));
        while (_waiting.TryDequeue(out var call)) call.Complete(reason);
    }

    /// <summary>Fails the waiting calls that are not persistent. Returns true if there was one.</summary>
    public bool FailWaiting(ErrorReply reason)
    {
        var pending = _waiting.Where(static call => !call.Task.IsCompleted).ToLookup(static call => call.IsPersistent);
        _waiting = new Queue<ClientCall>(pending[true]);
        foreach (var call in pending[false]) call.Complete(reason);
        return pending.Contains(false);
    }

    private bool HasRoom(IServerConnection connection) =>
        _inFlight.Count < options.MaxOutstandingRequests && !connection.IsFull(_bytesInFlight);

    private HashSet<ClientCall> FindOvertakenReads()
    {
        var overtaken = new HashSet<ClientCall>();
        var laterWrites = new LostWrites();
        foreach (var lost in _inFlight.Reverse())
        {
            if (!lost.Request.IsRepeatable) laterWrites.Add(lost.Request);
            else if (lost.Call is { IsUnordered: false } call && laterWrites.MayAffect(lost.Request))
                overtaken.Add(call);
        }
        return overtaken;
    }

    private ErrorReply? TrySend(IServerConnection connection, Request request, ClientCall? call)
    {
        var xid = _xid == int.MaxValue ? 1 : _xid + 1;
        if (connection.TryAdd(new NumberedRequest(xid, request), out var bytes) is { } refusal) return refusal;
        _xid = xid;
        watches.Sent(request);
        _bytesInFlight += bytes;
        _inFlight.Enqueue(new InFlight(xid, request, call, options.Time.GetTimestamp(), bytes));
        return null;
    }
}
