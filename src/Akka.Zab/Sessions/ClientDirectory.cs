using System.Collections.Concurrent;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Sessions;

/// <summary>
/// Remembers the client of each session, so that an expiry can name it. A server knows its own clients in full. Of the
/// others it knows the address in the transaction log, which survives the loss of their server.
/// </summary>
/// <param name="serverId">This server's id.</param>
/// <param name="time">The clock of the sessions.</param>
/// <param name="expiries">Receives the expiries.</param>
/// <param name="hasAuthors">True if transactions have authors, which tell an operator's close from an expiry.</param>
internal sealed class ClientDirectory(int serverId, TimeProvider time, ExpiryLog expiries, bool hasAuthors)
    : ISessionObserver
{
    /// <summary>How long a record outlives its timeout, because no session expires without a leader.</summary>
    private const long GraceMs = 3_600_000;

    private readonly ConcurrentDictionary<long, ClientRecord> _own = new();
    private long _sweptMs = ClientRecord.NowMs(time);

    // Only the replica uses these fields.
    private readonly Dictionary<long, string> _addresses = [];
    private readonly Dictionary<long, int> _deletedEarly = [];
    private (long Zxid, TxnAuthor?[] Authors) _decoded;

    /// <summary>The sessions of the ensemble. It lags by one opened or closed session.</summary>
    public int SessionCount { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    public void Add(ClientRecord client) => _own[client.Session] = client;

    public void Remove(long session) => _own.TryRemove(session, out _);

    public KnownClients Snapshot() =>
        new([.. _own.Values.Where(static client => client.DisconnectedMs is null)], expiries.Latest());

    public void ExpireLocal(long session)
    {
        if (!_own.TryRemove(session, out var client)) return;
        var at = time.GetUtcNow().ToUnixTimeMilliseconds();
        var expired = new ExpiredSession(session, at, client.TimeoutMs, ExpiryCause.Timeout, 0, "") { IsLocal = true };
        expiries.Add(new Expiry(WithClient(expired, client), []), isLogged: true);
    }

    /// <summary>Completes the log, and forgets clients whose end this server has missed.</summary>
    public void Tick()
    {
        expiries.Summarize();
        var now = ClientRecord.NowMs(time);
        if (now - _sweptMs < GraceMs) return;
        _sweptMs = now;
        foreach (var entry in _own)
            if (now - entry.Value.DisconnectedMs > entry.Value.TimeoutMs + GraceMs) _own.TryRemove(entry);
    }

    public void Reset(ZnodeTree tree)
    {
        SessionCount = tree.SessionCount;
        _decoded = default;
        _deletedEarly.Clear();
        foreach (var session in _addresses.Keys)
            if (!tree.TryGetSession(session, out _)) _addresses.Remove(session);
    }

    public void Applying(in LoggedTxn txn, TxnBatch batch, ZnodeTree tree, bool isServing)
    {
        SessionCount = tree.SessionCount;
        var (header, session) = (txn.Header, txn.Header.SessionId);
        switch (txn.Body)
        {
            case OpenSessionTxn:
                if (AuthorOf(header, batch)?.Address is { } address) _addresses[session] = address;
                // A client that has reconnected must not be described by its previous connection.
                if (header.RequestId != 0 && _own.TryGetValue(session, out var previous)
                    && previous.Connection != RequestIds.ConnectionOf(header.RequestId))
                {
                    _own.TryRemove(new(session, previous));
                }
                break;
            case MultiTxn deletes when tree.TryGetSession(session, out _):
                // The leader first deletes the ephemeral znodes that do not fit into the closing transaction.
                _deletedEarly[session] = _deletedEarly.GetValueOrDefault(session) + deletes.Parts.Length;
                break;
            case CloseSessionTxn close:
                Close(header, close.Ephemerals, batch, tree, isServing);
                break;
        }
    }

    private void Close(TxnHeader header, string[] paths, TxnBatch batch, ZnodeTree tree, bool isServing)
    {
        _own.TryRemove(header.SessionId, out var client);
        _addresses.Remove(header.SessionId, out var address);
        _deletedEarly.Remove(header.SessionId, out var deleted);
        if (header.RequestId != 0 || !tree.TryGetSession(header.SessionId, out var session)) return;
        var cause = AuthorOf(header, batch) is not null ? ExpiryCause.Operator
            : hasAuthors ? ExpiryCause.Timeout
            : ExpiryCause.Unknown;
        var expired = new ExpiredSession(
            header.SessionId, header.Time, session.TimeoutMs, cause, deleted + paths.Length,
            ClientText.Clean(address ?? ""));
        // A server that catches up learns of the expiry late.
        var lateMs = isServing ? 0 : Math.Max(0, time.GetUtcNow().ToUnixTimeMilliseconds() - header.Time);
        if (client is not null) expired = WithClient(expired, client, lateMs);
        HeldZnode[] held = [.. paths.Take(Expiry.MaxPaths).Select(path => HeldZnode.Of(tree, path))];
        expiries.Add(new Expiry(expired, held), isLogged: isServing || client is not null);
    }

    private ExpiredSession WithClient(ExpiredSession expired, ClientRecord client, long lateMs = 0)
    {
        var at = ClientRecord.NowMs(time) - lateMs;
        return expired with
        {
            Server = serverId,
            Address = client.Address,
            Logins = client.Logins,
            SilentMs = Math.Max(0, at - client.HeardMs),
            DisconnectedMs = (at - client.DisconnectedMs) ?? -1,
        };
    }

    private TxnAuthor? AuthorOf(TxnHeader header, TxnBatch batch)
    {
        if (batch.Authors is null) return null;
        if (_decoded.Zxid != batch.LastZxid)
        {
            // A diagnostic must not stop the replica.
            if (!AuthorCodec.IsValid(batch.Authors, batch.Count)) return null;
            _decoded = (batch.LastZxid, AuthorCodec.Decode(batch));
        }
        return _decoded.Authors[header.Zxid - batch.FirstZxid];
    }
}
