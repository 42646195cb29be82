using System.Runtime.CompilerServices;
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
/// decision. After a restart it learns the decision by voting again. All participants get the same decision. A call
/// throws when its session ends, also with <see cref="ZabSessions"/>. The transaction stays open, so repeat the call.
/// </remarks>
public sealed class ZabTwoPhaseCommit
{
    private readonly SessionSource _source;
    private readonly string _path;
    private readonly TimeProvider _time;

    /// <summary>Creates the recipe for one session.</summary>
    /// <param name="zab">The client.</param>
    /// <param name="path">A znode used only by these transactions; created if missing.</param>
    /// <param name="time">The clock for timeouts; null for the system clock.</param>
    /// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
    public ZabTwoPhaseCommit(ZabClient zab, string path, TimeProvider? time = null)
        : this(new SessionSource(zab), path, time)
    {
    }

    /// <summary>Creates a recipe that outlasts sessions, as <see cref="ZabSessions"/> describes.</summary>
    /// <remarks>Pass a <see cref="ZabSessions"/>, or a host's <c>IZabClientProvider.GetAsync</c>.</remarks>
    /// <inheritdoc cref="ZabTwoPhaseCommit(ZabClient, string, TimeProvider?)"/>
    [OverloadResolutionPriority(-1)]
    public ZabTwoPhaseCommit(
        Func<CancellationToken, ValueTask<ZabClient>> clients, string path, TimeProvider? time = null)
        : this(new SessionSource(clients), path, time)
    {
    }

    private ZabTwoPhaseCommit(SessionSource source, string path, TimeProvider? time)
    {
        _source = source;
        _path = Paths.Check(path);
        _time = time ?? TimeProvider.System;
    }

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
        var zab = await _source.GetAsync(cancellation).ConfigureAwait(false);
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
        var read = new GetData(At(id));
        var reply = await _source.RunAsync(zab => zab.TryReadAsync<DataReply>(read, cancellation), cancellation)
            .ConfigureAwait(false);
        return reply?.Data;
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
        var transaction = await OpenAsync(id, cancellation).ConfigureAwait(false);
        var participants = await transaction.ParticipantsAsync(cancellation).ConfigureAwait(false);
        var me = Array.IndexOf(participants, participant);
        if (me < 0)
            throw new ArgumentException($"Transaction {id} has no participant {participant}.", nameof(participant));
        var vote = yes ? "yes"u8.ToArray() : "no"u8.ToArray();
        await transaction.CreateOnceAsync($"{At(id)}/votes/{me}", vote, cancellation).ConfigureAwait(false);
        return await transaction.DecideAsync(participants.Length, patience, cancellation).ConfigureAwait(false);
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
        var transaction = await OpenAsync(id, cancellation).ConfigureAwait(false);
        var participants = await transaction.ParticipantsAsync(cancellation).ConfigureAwait(false);
        return await transaction.DecideAsync(participants.Length, patience, cancellation).ConfigureAwait(false);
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
    public async Task<Decision> AbortAsync(string id, CancellationToken cancellation = default)
    {
        var transaction = await OpenAsync(id, cancellation).ConfigureAwait(false);
        return await transaction.SettleAsync(Decision.Abort, cancellation).ConfigureAwait(false);
    }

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
        var zab = await _source.GetAsync(cancellation).ConfigureAwait(false);
        if (await zab.Unordered.ExistsAsync(At(id), false, cancellation).ConfigureAwait(false) is null) return;
        var transaction = new CommitTransaction(zab, At(id), _time);
        if (await transaction.ReadDecisionAsync(cancellation).ConfigureAwait(false) is null)
            throw new InvalidOperationException($"Transaction {id} is not decided yet.");
        await zab.DeleteTreeAsync(At(id), cancellation).ConfigureAwait(false);
    }

    private async Task<CommitTransaction> OpenAsync(string id, CancellationToken cancellation)
    {
        var at = At(id);
        return new CommitTransaction(await _source.GetAsync(cancellation).ConfigureAwait(false), at, _time);
    }

    private string At(string id) => Paths.Child(_path, Paths.CheckName(id));
}
