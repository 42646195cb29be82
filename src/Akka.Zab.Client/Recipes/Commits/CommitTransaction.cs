using System.Text;

namespace Akka.Zab.Client.Recipes;

/// <summary>The znodes of one transaction of a <see cref="ZabTwoPhaseCommit"/>, as one session sees them.</summary>
internal sealed class CommitTransaction(ZabClient zab, string path, TimeProvider time)
{
    public async Task<Decision> DecideAsync(
        int participants, TimeSpan patience, CancellationToken cancellation)
    {
        // Only the servers can decide, so an outage is waited out for as long as the session lives.
        using var deadline = new Deadline(patience, time, session: null, cancellation);
        using var decided = zab.Hub.Listen(path + "/decision");
        using var votes = new ChildWatch(zab, path + "/votes");
        var awaited = Enumerable.Range(0, participants).Select(static voter => $"{voter}").ToHashSet();
        while (true)
        {
            var isLast = deadline.IsExpired;
            if (await ReadDecisionAsync(cancellation).ConfigureAwait(false) is { } decision) return decision;
            var due = await CountAsync(votes, awaited, cancellation).ConfigureAwait(false);
            if (due is not null || isLast)
                return await SettleAsync(due ?? Decision.Abort, cancellation).ConfigureAwait(false);
            await deadline.WithinAsync(WatchListener.EitherAsync(decided, votes.Listener, deadline.WaitToken))
                .ConfigureAwait(false);
        }
    }

    /// <summary>Reads the new votes, and removes them from those awaited. Null while the outcome is open.</summary>
    private async Task<Decision?> CountAsync(
        ChildWatch votes, HashSet<string> awaited, CancellationToken cancellation)
    {
        var changed = await votes.ReadAsync(cancellation).ConfigureAwait(false);
        if (votes.IsMissing) throw new NoNodeException(path);
        foreach (var vote in changed)
        {
            if (!votes.Names.Contains(vote) || !awaited.Remove(vote)) continue;
            var data = await zab.Unordered.GetDataAsync($"{path}/votes/{vote}", false, cancellation)
                .ConfigureAwait(false);
            if (!data.Data.AsSpan().SequenceEqual("yes"u8)) return Decision.Abort;
        }
        return awaited.Count == 0 ? Decision.Commit : null;
    }

    /// <summary>Stores a decision unless there is one, and returns the stored one.</summary>
    public async Task<Decision> SettleAsync(Decision decision, CancellationToken cancellation)
    {
        var word = decision == Decision.Commit ? "commit"u8.ToArray() : "abort"u8.ToArray();
        await CreateOnceAsync(path + "/decision", word, cancellation).ConfigureAwait(false);
        await zab.SyncAsync(cancellation).ConfigureAwait(false);
        return await ReadDecisionAsync(cancellation).ConfigureAwait(false)
            ?? throw ZabException.For(ZabError.NoNode, path + "/decision");
    }

    public async Task<Decision?> ReadDecisionAsync(CancellationToken cancellation)
    {
        var at = path + "/decision";
        var reply = await zab.Unordered.CallAsync(new Exists(at, Watch: true), cancellation).ConfigureAwait(false);
        if (reply is ErrorReply { Error: ZabError.NoNode }) return null;
        if (reply is ErrorReply error) throw error.ToException(at);
        var data = await zab.Unordered.GetDataAsync(at, false, cancellation).ConfigureAwait(false);
        return data.Data.AsSpan().SequenceEqual("commit"u8) ? Decision.Commit : Decision.Abort;
    }

    public async Task<string[]> ParticipantsAsync(CancellationToken cancellation)
    {
        await zab.SyncAsync(cancellation).ConfigureAwait(false);
        var data = await zab.Unordered.GetDataAsync(path + "/participants", false, cancellation)
            .ConfigureAwait(false);
        return Encoding.UTF8.GetString(data.Data!).Split('\n');
    }

    public async Task CreateOnceAsync(string at, byte[] data, CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                await zab.CreateAsync(at, data, CreateMode.Persistent, null, cancellation).ConfigureAwait(false);
                return;
            }
            catch (ZabException e) when (e.Error == ZabError.NodeExists)
            {
                return;
            }
            catch (ZabException e) when (e.Error == ZabError.ConnectionLoss)
            {
                // The next attempt shows whether this one succeeded.
            }
        }
    }
}
