namespace Akka.Zab.Client.Recipes;

/// <summary>Lets the leader add to a counter, so that the adds of several clients do not conflict.</summary>
internal sealed class LeaderAdd(ZabClient zab, string path, AddRouting routing, CompareAndSet attempts)
{
    /// <summary>Returns the sum; null if nothing was written, and the next attempt may read.</summary>
    /// <param name="amount">What to add.</param>
    /// <param name="version">The znode's last known version.</param>
    /// <param name="isConditional">True if the znode must still have that version.</param>
    /// <exception cref="ConnectionLossException">The outcome is unknown.</exception>
    public async Task<long?> TryAsync(long amount, int version, bool isConditional)
    {
        var (add, zxidSeen) = (new AddToNumber(path, amount, isConditional ? version : -1), zab.Session.LastZxid);
        var reply = await zab.CallAsync(add, CancellationToken.None).ConfigureAwait(false);
        switch (reply)
        {
            case ErrorReply { Error: ZabError.Unimplemented or ZabError.BadArguments }:
                routing.NoteRefusal();
                return null;
            case ErrorReply { Error: ZabError.BadVersion or ZabError.NoNode } refusal:
                if (!isConditional && refusal.Error == ZabError.BadVersion) routing.NoteContention(path);
                await attempts.PauseAfterConflictAsync().ConfigureAwait(false);
                return null;
            case ErrorReply { Error: ZabError.ConnectionLoss } loss:
                await zab.SyncAsync().ConfigureAwait(false);
                var now = await attempts.ReadAsync().ConfigureAwait(false);
                return now?.Stat.ModifiedZxid <= zxidSeen ? null : throw loss.ToException(path);
            case ErrorReply error:
                throw await zab.ExplainAsync(add, error, path, CancellationToken.None).ConfigureAwait(false);
            default:
                var sum = ZabClient.Expect<DataReply>(reply, path);
                if (!isConditional) routing.NoteSum(path, version, sum.Stat.Version);
                return AddBatch.Parse(path, sum.Data);
        }
    }
}
