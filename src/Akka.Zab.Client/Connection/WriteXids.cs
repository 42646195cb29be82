namespace Akka.Zab.Client;

/// <summary>
/// Numbers the writes and syncs of a tracked connection. An odd xid is a mark: it tells every replica that the previous
/// mark and all before it were answered, so that their results can go.
/// </summary>
/// <param name="last">The xid before the first. The default keeps clear of a new client's other xids.</param>
internal sealed class WriteXids(int last = 1 << 24)
{
    private int _last = last;
    private int _markInFlight;

    /// <summary>True if further calls need a new connection, because xids must increase.</summary>
    public bool IsExhausted => _last > int.MaxValue - 16;

    public static bool IsMark(int xid) => (xid & 1) == 1;

    /// <summary>Returns the xid for the next request. A sync is not logged, so it cannot be a mark.</summary>
    public int Next(Request write) => (_last | 1) + (_markInFlight == 0 && write is not Sync ? 2 : 1);

    public void Sent(int xid) => (_last, _markInFlight) = (xid, IsMark(xid) ? xid : _markInFlight);

    public void Answered(int xid)
    {
        if (xid == _markInFlight) _markInFlight = 0;
    }
}
