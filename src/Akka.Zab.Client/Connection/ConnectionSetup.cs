namespace Akka.Zab.Client;

/// <summary>The per-connection state that must be restored after each reconnect: credentials and watches.</summary>
/// <param name="credentials">Those for the first connection.</param>
internal sealed class ConnectionSetup(params IEnumerable<AddAuth> credentials)
{
    // Elections can interrupt a few restores in a row.
    private const int MaxFailedRestores = 10;

    private readonly List<AddAuth> _credentials = [.. credentials];
    private readonly ClientWatches _watches = new();
    private long? _watchesSince;
    private int _watchPartsInFlight;
    private int _failedRestores;
    private long _failingSince;

    public IReadOnlyList<AddAuth> Credentials => _credentials;

    public ClientWatches Watches => _watches;

    /// <summary>
    /// Records the zxid from which watches are restored. Replies to a login or to credentials can carry a later zxid
    /// than the watches have reported, and the connection may be lost again right after them.
    /// </summary>
    public void Attached(long lastZxid) => _watchesSince ??= lastZxid;

    /// <summary>The first requests of a connection. Credentials come first, because they decide what the watches report.</summary>
    public List<Request> Requests(long lastZxid, IEnumerable<ResumeWatch> resumed)
    {
        var setWatches = _watches.ToRequests(_watchesSince ?? lastZxid);
        _watchPartsInFlight = setWatches.Count;
        if (setWatches.Count == 0) Restored();
        return [.. _credentials, .. resumed, .. setWatches];
    }

    /// <summary>
    /// Records a lost connection. Returns true if restoring the watches has failed on many connections in a row, for a
    /// whole session timeout. Each of them renews the session, which would otherwise keep its locks forever.
    /// </summary>
    public bool GivesUpAfterLoss(TimeProvider time, TimeSpan sessionTimeout)
    {
        if (_watchPartsInFlight == 0) return false;
        _watchPartsInFlight = 0;
        if (_failedRestores++ == 0) _failingSince = time.GetTimestamp();
        return _failedRestores >= MaxFailedRestores && time.GetElapsedTime(_failingSince) >= sessionTimeout;
    }

    public void Fired(WatchEvent fired) => _watches.Fired(fired);

    public void Answered(Request request, Reply reply)
    {
        if (request is SetWatches && _watchPartsInFlight > 0 && --_watchPartsInFlight == 0) Restored();
        else if (request is AddAuth auth && reply is DoneReply && !_credentials.Contains(auth)) _credentials.Add(auth);
        else _watches.Answered(request, reply);
    }

    private void Restored() => (_watchesSince, _failedRestores) = (null, 0);
}
