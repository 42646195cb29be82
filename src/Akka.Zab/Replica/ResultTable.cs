using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Replica;

/// <summary>
/// The recent results of the tracked connections of all servers, for clients that lose theirs. The argument is in
/// <c>docs/internals/protocol.md</c>.
/// </summary>
/// <param name="maxBytes">The heap memory that results may take.</param>
internal sealed class ResultTable(long maxBytes)
{
    public const long MaxBytes = 64 << 20;

    private const int PageBytes = 256 << 10;

    private readonly Dictionary<long, LinkedListNode<ConnectionResults>> _bySession = [];

    // The connections that have results, starting with the one that wrote least recently.
    private readonly LinkedList<ConnectionResults> _byAge = new();
    private long _completeAfter;

    /// <summary>The estimated heap memory of the results, in bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>Starts again from a tree whose transactions the table has not seen.</summary>
    public void Reset(long zxid)
    {
        _bySession.Clear();
        _byAge.Clear();
        (_completeAfter, Bytes) = (zxid, 0);
    }

    /// <summary>Records a transaction. The reply is required for a tracked write.</summary>
    public void Applied(in LoggedTxn txn, Reply? reply)
    {
        if (txn.Body is CloseSessionTxn)
            Remove(txn.Header.SessionId);
        else if (RequestIds.IsTracked(txn.Header.RequestId) && txn.Body is not OpenSessionTxn)
            Add(txn.Header, reply!);
    }

    /// <summary>Answers a client whose reattachment has been applied.</summary>
    public ResultPage Read(long sessionId, GetResults query)
    {
        if (_bySession.TryGetValue(sessionId, out var node) && node.Value.Connection == query.Connection)
            return node.Value.Read(query.FirstXid, PageBytes);
        return query.Connection > 0 && query.AfterZxid >= _completeAfter ? ResultPage.None : ResultPage.Unknown;
    }

    private void Add(in TxnHeader header, Reply reply)
    {
        var connection = RequestIds.ConnectionOf(header.RequestId);
        if (!_bySession.TryGetValue(header.SessionId, out var node) || node.Value.Connection != connection)
        {
            // A client writes on a new connection only when it has settled the previous one.
            Remove(header.SessionId);
            _bySession[header.SessionId] = node = new(new ConnectionResults(connection));
        }
        if (_byAge.Last != node)
        {
            node.List?.Remove(node);
            _byAge.AddLast(node);
        }
        Bytes -= node.Value.Bytes;
        node.Value.Add(new WriteResult((int)header.RequestId, reply), maxBytes / 4);
        Bytes += node.Value.Bytes;
        while (Bytes > maxBytes) Evict(_byAge.First!);
    }

    private void Remove(long sessionId)
    {
        if (_bySession.Remove(sessionId, out var node)) Evict(node);
    }

    private void Evict(LinkedListNode<ConnectionResults> node)
    {
        Bytes -= node.Value.Bytes;
        node.Value.Clear();
        node.List?.Remove(node);
    }
}
