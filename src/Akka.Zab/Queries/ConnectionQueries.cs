using System.Collections.Concurrent;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Queries;

/// <summary>The open history queries of one connection. They end with it.</summary>
/// <param name="server">Runs the queries.</param>
/// <param name="sessionId">The connection's session.</param>
/// <param name="time">The clock for idle queries.</param>
internal sealed class ConnectionQueries(HistoryQueries server, long sessionId, TimeProvider time) : IDisposable
{
    public const int MaxOpen = 64;

    /// <summary>Less than the server's limit, so that one client cannot keep the others waiting.</summary>
    private const int MaxRunning = 4;

    private const int MaxArgumentBytes = 64 * 1024;

    private static readonly Reply Invalid = new ErrorReply(ZabError.BadArguments);

    private readonly ConcurrentDictionary<long, QueryCursor> _cursors = new();
    private readonly SemaphoreSlim _running = new(MaxRunning);

    public void Dispose()
    {
        foreach (var cursor in _cursors.Values) cursor.Dispose();
    }

    /// <summary>Answers a request within a fraction of a second, and throws nothing. Only the session's actor calls it.</summary>
    public async Task<Reply> ReadAsync(ReadHistory request, Identities who)
    {
        if (!_cursors.TryGetValue(request.Query, out var cursor) && request.Piece == 0)
        {
            if (request.Arguments.Length > MaxArgumentBytes || HistoryCodec.DecodeQuery(request.Arguments) is not { } query) return Invalid;
            if (_cursors.Count >= MaxOpen || !server.Open.Wait(0)) return new ErrorReply(ZabError.ThrottledOp);
            _cursors[request.Query] = cursor = new QueryCursor(time);
            _ = Task.Run(() => RunAsync(request.Query, query, who, cursor));
        }
        if (request.Piece != ReadHistory.Release)
            return cursor is null ? Invalid : await cursor.ReadAsync(request.Piece).ConfigureAwait(false) ?? Invalid;
        cursor?.Dispose();
        return new PieceReply([], More: false);
    }

    private async Task RunAsync(long id, HistoryQuery query, Identities who, QueryCursor cursor)
    {
        var (hasOwnTurn, hasTurn) = (false, false);
        try
        {
            hasOwnTurn = await _running.WaitAsync(HistoryQueries.QueueTimeout, cursor.Ended).ConfigureAwait(false);
            hasTurn = hasOwnTurn && await server.Running.WaitAsync(HistoryQueries.QueueTimeout, cursor.Ended).ConfigureAwait(false);
            if (hasTurn) await server.RunAsync(query, who, sessionId, cursor.Write, cursor.Ended).ConfigureAwait(false);
            else cursor.Write(HistoryFailure.Of(HistoryQueries.Busy()));
            cursor.Complete();
            // The turn lasts until the result has been read, which bounds the memory of the buffers.
            await Task.Delay(Timeout.Infinite, cursor.Ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        catch (Exception) when (cursor.Ended.IsCancellationRequested)
        {
            // Nobody reads the result any more.
        }
        finally
        {
            cursor.Dispose();
            _cursors.TryRemove(id, out _);
            server.Open.Release();
            if (hasTurn) server.Running.Release();
            if (hasOwnTurn) _running.Release();
        }
    }
}
