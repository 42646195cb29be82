namespace Akka.Zab.Client;

/// <summary>
/// Fetches the events that the application's persistent watches have missed between two connections. Restoring such a
/// watch reports none of them, so each is first resumed from the last zxid that the application has seen completely.
/// </summary>
/// <remarks>
/// Each watch is replayed by itself, so the events are held back until the last one has answered, and then merged.
/// Runs on the session's thread. Paths include the chroot.
/// </remarks>
internal sealed class MissedEvents
{
    // The delivered events of the transaction after _completeZxid, which may have more.
    private readonly HashSet<WatchEvent> _partial = [];
    private readonly List<WatchEvent> _held = [];
    private readonly List<string> _gaps = [];
    private long _completeZxid;
    private int _unanswered;
    private bool _isBehind;

    /// <summary>Records a lost connection. The position stays until a later one has caught up.</summary>
    public void Interrupted()
    {
        _isBehind = true;
        _unanswered = 0;
        _held.Clear();
        _gaps.Clear();
    }

    /// <summary>Returns the requests that must precede all other watches of a new connection.</summary>
    public ResumeWatch[] Requests(IEnumerable<(string Path, AddWatchMode Mode)> watches)
    {
        ResumeWatch[] requests = [.. watches.Select(watch => new ResumeWatch(watch.Path, watch.Mode, _completeZxid))];
        _unanswered = requests.Length;
        _isBehind = requests.Length > 0;
        return requests;
    }

    /// <summary>Keeps an event while requests are unanswered; false if it is to be delivered now.</summary>
    public bool TryHold(WatchEvent fired)
    {
        if (_unanswered > 0) _held.Add(fired);
        return _unanswered > 0;
    }

    /// <summary>Records the outcome of one of the <see cref="Requests"/>.</summary>
    /// <returns>After the last, the paths that could not be resumed, and the new events in order; else null.</returns>
    public (string[] Gaps, WatchEvent[] Events)? Answered(ResumeWatch request, bool isResumed)
    {
        if (!isResumed) _gaps.Add(request.Path);
        if (--_unanswered > 0) return null;
        // Overlapping watches repeat events. The last copy stays, in case a transaction has created a znode twice.
        var events = Enumerable.Reverse(_held).Except(_partial).Reverse().OrderBy(static fired => fired.Zxid);
        (string[], WatchEvent[]) outcome = ([.. _gaps.Distinct()], [.. events]);
        _isBehind = false;
        _held.Clear();
        _gaps.Clear();
        return outcome;
    }

    /// <summary>Records an event that the application has got.</summary>
    public void Delivered(WatchEvent fired)
    {
        Reached(fired.Zxid - 1);
        if (fired.Zxid > _completeZxid) _partial.Add(fired);
    }

    /// <summary>Records the zxid of a reply, which follows all events up to it.</summary>
    public void Reached(long zxid)
    {
        if (_isBehind || zxid <= _completeZxid) return;
        _completeZxid = zxid;
        _partial.Clear();
    }
}
