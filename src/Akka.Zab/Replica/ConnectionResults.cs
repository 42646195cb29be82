using Akka.Zab.Client;

namespace Akka.Zab.Replica;

/// <summary>The results of one connection that its client may not have received, in order.</summary>
internal sealed class ConnectionResults(int connection)
{
    private const int EntryBytes = 64;
    private const int StatBytes = 96;
    private const int SmallCapacity = 256;

    private readonly Queue<(WriteResult Result, long Bytes)> _results = new();
    private int _lastXid;
    private int _lastMark;

    public int Connection => connection;

    /// <summary>The estimated heap memory of the results, in bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>Adds a result, and drops those that it acknowledges and the oldest beyond a limit.</summary>
    public void Add(WriteResult result, long maxBytes)
    {
        var acknowledged = 0;
        if (WriteXids.IsMark(result.Xid)) (acknowledged, _lastMark) = (_lastMark, result.Xid);
        var bytes = EntryBytes + SizeOf(result.Reply);
        _results.Enqueue((result, bytes));
        (_lastXid, Bytes) = (result.Xid, Bytes + bytes);
        while (_results.TryPeek(out var oldest) && (oldest.Result.Xid <= acknowledged || Bytes > maxBytes))
            Bytes -= _results.Dequeue().Bytes;
        if (_results.Capacity > Math.Max(SmallCapacity, _results.Count * 8)) _results.TrimExcess();
    }

    /// <summary>Drops all results. The last xid stays, so that they are not mistaken for unapplied writes.</summary>
    public void Clear()
    {
        _results.Clear();
        _results.TrimExcess();
        Bytes = 0;
    }

    /// <summary>Returns the results from an xid on; at least one, even if it exceeds the size.</summary>
    public ResultPage Read(int firstXid, long maxBytes)
    {
        var page = new List<WriteResult>();
        foreach (var (result, bytes) in _results)
        {
            if (result.Xid < firstXid) continue;
            if ((maxBytes -= bytes) < 0 && page.Count > 0) return new ResultPage(_lastXid, page, More: true);
            page.Add(result);
        }
        return new ResultPage(_lastXid, page);
    }

    private static long SizeOf(Reply reply) => reply switch
    {
        StatReply => StatBytes,
        CreatedReply created => StatBytes + (2L * created.Path.Length),
        DataReply data => StatBytes + (data.Data?.Length ?? 0),
        MultiReply multi => multi.Results.Sum(static part => sizeof(long) + SizeOf(part)),
        _ => 0,
    };
}
