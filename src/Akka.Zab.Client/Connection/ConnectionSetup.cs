namespace Akka.Zab.Client;

/// <summary>The per-connection state that must be restored after each reconnect: credentials and watches.</summary>
internal sealed class ConnectionSetup
{
    private readonly List<AddAuth> _credentials = [];
    private readonly ClientWatches _watches = new();
    private long? _watchesSince;
    private int _watchPartsInFlight;

    public IReadOnlyList<AddAuth> Credentials => _credentials;

    public ClientWatches Watches => _watches;

    /// <summary>
    /// Records the zxid from which watches are restored. Replies to a login or to credentials can carry a later zxid
    /// than the watches have reported, and the connection may be lost again right after them.
    /// </summary>
    public void Attached(long lastZxid) => _watchesSince ??= lastZxid;

    /// <summary>The first requests of a connection. Credentials come first, because they decide what the watches report.</summary>
    public List<Request> Requests(long lastZxid)
    {
        var setWatches = _watches.ToRequests(_watchesSince ?? lastZxid);
        _watchPartsInFlight = setWatches.Count;
        if (setWatches.Count == 0) _watchesSince = null;
        return [.. _credentials, .. setWatches];
    }

    public void Fired(WatchEvent fired) => _watches.Fired(fired);

    public void Answered(Request request, Reply reply)
    {
        if (request is SetWatches && --_watchPartsInFlight == 0) _watchesSince = null;
        else if (request is AddAuth auth && reply is DoneReply && !_credentials.Exists(auth.IsSame)) _credentials.Add(auth);
        else _watches.Answered(request, reply);
    }
}
