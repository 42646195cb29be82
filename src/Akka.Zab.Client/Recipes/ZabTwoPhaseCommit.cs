using System.Text;

namespace Akka.Zab.Client.Recipes;

/// <summary>The outcome of a two-phase commit.</summary>
public enum Decision
{
    /// <summary>Every participant commits.</summary>
    Commit,

    /// <summary>Every participant rolls back.</summary>
    Abort,
}

/// <summary>
/// Non-blocking two-phase commit among participants that may crash at any time. The decision is a znode, created once
/// by the first client that sees it is due, so the initiator is not needed after the start.
/// </summary>
/// <remarks>
/// A participant that has voted yes must durably keep what it needs to commit or roll back until it learns the
/// decision. After a restart it learns the decision by voting again. All participants get the same decision.
/// </remarks>
/// <param name="zab">The client.</param>
/// <param name="path">A znode used only by these transactions; created if missing.</param>
/// <param name="time">The clock for timeouts; null for the system clock.</param>
/// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
public sealed class ZabTwoPhaseCommit(ZabClient zab, string path, TimeProvider? time = null)
{
    private readonly string _path = Paths.Check(zab, path);
    private readonly TimeProvider _time = time ?? TimeProvider.System;

    /// <summary>Begins a transaction: from now on its participants may vote.</summary>
    /// <param name="id">The transaction id, which must never be reused; one path component.</param>
    /// <param name="participants">The participants' names: at least one, all distinct, without line breaks.</param>
    /// <param name="data">A payload for the participants to read.</param>
    /// <param name="cancellation">Cancels the wait; the transaction may still begin.</param>
    /// <exception cref="ArgumentException">The list of participants is invalid.</exception>
    /// <exception cref="ZabMultiException">
    /// The transaction has not begun: the id exists (<see cref="ZabError.NodeExists"/>), or the ACLs do not permit it
    /// (<see cref="ZabError.NoAuth"/>).
    /// </exception>
    /// <exception cref="ConnectionLossException">
    /// The transaction may have begun; call <see cref="AbortAsync"/> to resolve it.
    /// </exception>
    /// <exception cref="SessionExpiredException">The session has ended; the transaction has not begun.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to create the recipe's znode.</exception>
    public async Task BeginAsync(
        string id, IReadOnlyCollection<string> participants, byte[] data, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(participants);
        if (participants.Count == 0 || participants.Distinct(StringComparer.Ordinal).Count() != participants.Count
            || participants.Any(static name => string.IsNullOrEmpty(name) || name.Contains('\n', StringComparison.Ordinal)))
        {
            throw new ArgumentException("A transaction needs participants with different names.", nameof(participants));
        }
        await zab.CreatePathAsync(_path, CreateMode.Persistent, cancellation).ConfigureAwait(false);
        var names = Encoding.UTF8.GetBytes(string.Join('\n', participants));
        await zab.MultiAsync([
            new Create(At(id), data, zab.DefaultAcl),
            new Create(At(id) + "/participants", names, zab.DefaultAcl),
            new Create(At(id) + "/votes", [], zab.DefaultAcl),
        ], cancellation).ConfigureAwait(false);
    }

    /// <summary>Returns a transaction's payload, or null if the transaction does not exist.</summary>
    /// <param name="id">The transaction id.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the znode.</exception>
    public async Task<byte[]?> GetDataAsync(string id, CancellationToken cancellation = default)
    {
        var reply = await zab.Unordered.CallAsync(new GetData(At(id)), cancellation).ConfigureAwait(false);
        return reply is ErrorReply { Error: not ZabError.NoNode } error
            ? throw error.ToException(At(id))
            : (reply as DataReply)?.Data;
    }

    /// <summary>
    /// Votes, and waits for the decision. Voting again, such as after a restart, is allowed; the first vote counts.
    /// </summary>
    /// <param name="id">The transaction id.</param>
    /// <param name="participant">The name of the voting participant.</param>
    /// <param name="yes">True if this participant is prepared to commit.</param>
    /// <param name="patience">How long to wait for the others' votes before the transaction is aborted.</param>
    /// <param name="cancellation">Cancels the wait; the vote remains cast.</param>
    /// <remarks>Continues after a connection loss.</remarks>
    /// <exception cref="ArgumentException">The transaction has no such participant.</exception>
    /// <exception cref="NoNodeException">There is no such transaction.</exception>
    /// <exception cref="SessionExpiredException">
    /// The session has ended; the vote may have been cast. A new client can vote again.
    /// </exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to vote.</exception>
    public async Task<Decision> VoteAsync(
        string id, string participant, bool yes, TimeSpan patience, CancellationToken cancellation = default)
    {
        var participants = await ParticipantsAsync(id, cancellation).ConfigureAwait(false);
        var me = Array.IndexOf(participants, participant);
        if (me < 0)
            throw new ArgumentException($"Transaction {id} has no participant {participant}.", nameof(participant));
        var vote = yes ? "yes"u8.ToArray() : "no"u8.ToArray();
        await CreateOnceAsync($"{At(id)}/votes/{me}", vote, cancellation).ConfigureAwait(false);
        return await DecideAsync(id, participants.Length, patience, cancellation).ConfigureAwait(false);
    }

    /// <summary>Waits for the decision without voting, typically as the initiator.</summary>
    /// <param name="id">The transaction id.</param>
    /// <param name="patience">How long to wait for votes before the transaction is aborted.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <remarks>Continues after a connection loss.</remarks>
    /// <exception cref="NoNodeException">There is no such transaction.</exception>
    /// <exception cref="SessionExpiredException">The session has ended; wait with a new client.</exception>
    /// <exception cref="NoAuthException">
    /// The ACLs do not allow this client to read or decide the transaction.
    /// </exception>
    public async Task<Decision> WaitAsync(string id, TimeSpan patience, CancellationToken cancellation = default)
    {
        var participants = await ParticipantsAsync(id, cancellation).ConfigureAwait(false);
        return await DecideAsync(id, participants.Length, patience, cancellation).ConfigureAwait(false);
    }

    /// <summary>Aborts a transaction, unless it is already decided.</summary>
    /// <param name="id">The transaction id.</param>
    /// <param name="cancellation">Cancels the wait; the transaction may still be aborted.</param>
    /// <returns>The decision.</returns>
    /// <remarks>Continues after a connection loss.</remarks>
    /// <exception cref="NoNodeException">There is no such transaction.</exception>
    /// <exception cref="SessionExpiredException">
    /// The session has ended; the transaction may have been aborted. Retry with a new client.
    /// </exception>
    /// <exception cref="NoAuthException">
    /// The ACLs do not allow this client to read or decide the transaction.
    /// </exception>
    public Task<Decision> AbortAsync(string id, CancellationToken cancellation = default) =>
        SettleAsync(id, Decision.Abort, cancellation);

    /// <summary>
    /// Deletes a transaction. Call it only when every participant has committed or rolled back, because the decision
    /// can no longer be read afterwards.
    /// </summary>
    /// <param name="id">The transaction id.</param>
    /// <param name="cancellation">Cancels the operation, which may leave it partly done.</param>
    /// <remarks>Continues after a connection loss; znodes that are already deleted are skipped.</remarks>
    /// <exception cref="InvalidOperationException">The transaction is not decided yet.</exception>
    /// <exception cref="SessionExpiredException">
    /// The session has ended; the transaction may be partly deleted. Retry with a new client.
    /// </exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to delete the transaction.</exception>
    public async Task ForgetAsync(string id, CancellationToken cancellation = default)
    {
        if (await zab.Unordered.ExistsAsync(At(id), false, cancellation).ConfigureAwait(false) is null) return;
        if (await ReadDecisionAsync(id, cancellation).ConfigureAwait(false) is null)
            throw new InvalidOperationException($"Transaction {id} is not decided yet.");
        await zab.DeleteTreeAsync(At(id), cancellation).ConfigureAwait(false);
    }

    private async Task<Decision> DecideAsync(
        string id, int participants, TimeSpan patience, CancellationToken cancellation)
    {
        // Only the servers can decide, so an outage is waited out for as long as the session lives.
        using var deadline = new Deadline(patience, _time, hub: null, cancellation);
        using var decided = zab.Hub.Listen(At(id) + "/decision");
        using var votes = new ChildWatch(zab, At(id) + "/votes");
        var awaited = Enumerable.Range(0, participants).Select(static voter => $"{voter}").ToHashSet();
        while (true)
        {
            var isLast = deadline.IsExpired;
            if (await ReadDecisionAsync(id, cancellation).ConfigureAwait(false) is { } decision) return decision;
            var due = await CountAsync(id, votes, awaited, cancellation).ConfigureAwait(false);
            if (due is not null || isLast) return await SettleAsync(id, due ?? Decision.Abort, cancellation).ConfigureAwait(false);
            await deadline.WithinAsync(WatchListener.EitherAsync(decided, votes.Listener, deadline.WaitToken))
                .ConfigureAwait(false);
        }
    }

    /// <summary>Reads the new votes, and removes them from those awaited. Null while the outcome is open.</summary>
    private async Task<Decision?> CountAsync(
        string id, ChildWatch votes, HashSet<string> awaited, CancellationToken cancellation)
    {
        var changed = await votes.ReadAsync(cancellation).ConfigureAwait(false);
        if (votes.IsMissing) throw new NoNodeException(At(id));
        foreach (var vote in changed)
        {
            if (!votes.Names.Contains(vote) || !awaited.Remove(vote)) continue;
            var data = await zab.Unordered.GetDataAsync($"{At(id)}/votes/{vote}", false, cancellation)
                .ConfigureAwait(false);
            if (!data.Data.AsSpan().SequenceEqual("yes"u8)) return Decision.Abort;
        }
        return awaited.Count == 0 ? Decision.Commit : null;
    }

    // Whoever comes first decides; for a commit all votes are there and cannot be taken back, so the order of the two
    // does not matter.
    private async Task<Decision> SettleAsync(string id, Decision decision, CancellationToken cancellation)
    {
        var word = decision == Decision.Commit ? "commit"u8.ToArray() : "abort"u8.ToArray();
        await CreateOnceAsync(At(id) + "/decision", word, cancellation).ConfigureAwait(false);
        await zab.SyncAsync(cancellation).ConfigureAwait(false);
        return await ReadDecisionAsync(id, cancellation).ConfigureAwait(false)
            ?? throw ZabException.For(ZabError.NoNode, At(id) + "/decision");
    }

    private async Task<Decision?> ReadDecisionAsync(string id, CancellationToken cancellation)
    {
        var at = At(id) + "/decision";
        var reply = await zab.Unordered.CallAsync(new Exists(at, Watch: true), cancellation).ConfigureAwait(false);
        if (reply is ErrorReply { Error: ZabError.NoNode }) return null;
        if (reply is ErrorReply error) throw error.ToException(at);
        var data = await zab.Unordered.GetDataAsync(at, false, cancellation).ConfigureAwait(false);
        return data.Data.AsSpan().SequenceEqual("commit"u8) ? Decision.Commit : Decision.Abort;
    }

    private async Task<string[]> ParticipantsAsync(string id, CancellationToken cancellation)
    {
        await zab.SyncAsync(cancellation).ConfigureAwait(false);
        var data = await zab.Unordered.GetDataAsync(At(id) + "/participants", false, cancellation)
            .ConfigureAwait(false);
        return Encoding.UTF8.GetString(data.Data!).Split('\n');
    }

    private async Task CreateOnceAsync(string at, byte[] data, CancellationToken cancellation)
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
                // Created or not: to try again tells.
            }
        }
    }

    private string At(string id) => Paths.Child(_path, Paths.CheckName(id));
}
