using System.Runtime.CompilerServices;
using System.Text;
using Akka.Zab.Client.Diagnostics;

namespace Akka.Zab.Client.Recipes;

/// <summary>A candidate in an election.</summary>
/// <param name="Id">The id that the candidate chose.</param>
/// <param name="FencingToken">The fencing token that it has, or will have, as leader.</param>
public sealed record Candidate(string Id, long FencingToken);

/// <summary>
/// Leader election: the candidate that has waited longest leads. When the leader leaves, only its successor is
/// notified.
/// </summary>
/// <param name="zab">The client whose session holds the leadership.</param>
/// <param name="path">
/// A znode used only by this election; created if missing, and deleted some time after its last use.
/// </param>
/// <param name="id">This candidate's id, visible to others.</param>
/// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
public sealed class ZabElection(ZabClient zab, string path, string id)
{
    private readonly WaitingLine _line = new(zab, Paths.Check(path));
    private readonly byte[] _id = Encoding.UTF8.GetBytes(id ?? throw new ArgumentNullException(nameof(id)));

    /// <summary>Joins the election and waits until this candidate leads. Dispose the result to step down.</summary>
    /// <param name="cancellation">Withdraws from the election.</param>
    /// <remarks>
    /// Survives a connection loss: after reconnecting, the client checks whether its lock node exists.
    /// </remarks>
    /// <exception cref="SessionExpiredException">The session has ended, which deleted the lock node.</exception>
    /// <exception cref="NoNodeException">The lock node was deleted while waiting.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to create a lock node.</exception>
    public Task<Hold> LeadAsync(CancellationToken cancellation = default) =>
        MeasuredHold.WaitAsync(
            zab, "election", path, this, static (election, cancelled) => election.StandAsync(cancelled), cancellation);

    private Task<Hold> StandAsync(CancellationToken cancellation) => _line.HoldAsync(NodeTags.Latch, _id, new Deadline(cancellation))!;

    /// <summary>
    /// Runs <paramref name="work"/> every time this client leads, until cancelled. When leadership is lost, the work is
    /// cancelled and awaited before the client rejoins the election.
    /// </summary>
    /// <param name="work">
    /// The leader's work. It receives the hold, and a token that is cancelled when it must stop. When it returns, this
    /// client steps down and rejoins at the end of the queue.
    /// </param>
    /// <param name="cancellation">Ends the operation.</param>
    /// <remarks>
    /// Survives a connection loss. An exception from <paramref name="work"/> ends the call and is rethrown, unless it
    /// is the cancellation caused by losing leadership.
    /// </remarks>
    /// <exception cref="OperationCanceledException">The call was cancelled.</exception>
    /// <exception cref="SessionExpiredException">The session has ended; continue with a new client.</exception>
    /// <exception cref="NoNodeException">
    /// The lock node was deleted while waiting. If that happens while leading, the work is cancelled instead.
    /// </exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to create a lock node.</exception>
    public Task RunWhileLeadingAsync(
        Func<Hold, CancellationToken, Task> work, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        return StandAgainAsync(LeadAsync, work, cancellation);
    }

    /// <summary>The loop of every candidate: it stands, works while it leads, steps down, and stands again.</summary>
    /// <param name="stand">Stands until it leads.</param>
    /// <param name="work">What to do while leading.</param>
    /// <param name="cancellation">Ends the operation.</param>
    internal static async Task StandAgainAsync<T>(
        Func<CancellationToken, Task<T>> stand, Func<T, CancellationToken, Task> work, CancellationToken cancellation)
        where T : ILead
    {
        while (true)
        {
            await using var lead = await stand(cancellation).ConfigureAwait(false);
            // The source is not disposed of, because the loss may cancel it at any time.
            var stop = new CancellationTokenSource();
            (lead as Hold)?.CancelWhenLost(stop);
            using var lost = lead is Hold ? default : lead.Lost.Register(stop.Cancel);
            using var cancelled = cancellation.Register(stop.Cancel);
            try
            {
                await work(lead, stop.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
                when (lead.Lost.IsCancellationRequested && !cancellation.IsCancellationRequested)
            {
                // Not the caller's affair: it stands again.
            }
            cancellation.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Returns the leader, or null if there is no candidate.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the candidates.</exception>
    public async Task<Candidate?> GetLeaderAsync(CancellationToken cancellation = default)
    {
        foreach (var node in await _line.ReadAsync(cancellation).ConfigureAwait(false))
            if (await ReadAsync(node, watch: false, cancellation).ConfigureAwait(false) is { } leader) return leader;
        return null;
    }

    /// <summary>Returns all candidates, the leader first.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the candidates.</exception>
    public async Task<IReadOnlyList<Candidate>> GetCandidatesAsync(CancellationToken cancellation = default)
    {
        var candidates = new List<Candidate>();
        foreach (var node in await _line.ReadAsync(cancellation).ConfigureAwait(false))
            if (await ReadAsync(node, watch: false, cancellation).ConfigureAwait(false) is { } candidate)
                candidates.Add(candidate);
        return candidates;
    }

    /// <summary>
    /// Yields the current leader, then every new one; null while there is no candidate. If leaders change faster than
    /// they are read, intermediate ones are skipped. The watch fires when the leader leaves, not when other candidates
    /// join or withdraw.
    /// </summary>
    /// <param name="cancellation">Ends the operation.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the candidates.</exception>
    public async IAsyncEnumerable<Candidate?> WatchLeaderAsync(
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        (bool Told, Candidate? Leader) last = default;
        while (true)
        {
            var line = await _line.ReadAsync(cancellation).ConfigureAwait(false);
            // While somebody leads, a newcomer stands behind him: nobody but him has to be watched.
            using var listener = zab.Hub.Listen(line.Count > 0 ? _line.PathOf(line[0]) : path);
            Candidate? leader = null;
            if (line.Count > 0)
            {
                leader = await ReadAsync(line[0], watch: true, cancellation).ConfigureAwait(false);
                if (leader is null) continue; // gone in between
            }
            else if (await HasBegunAsync(cancellation).ConfigureAwait(false))
            {
                continue;
            }
            if (!last.Told || last.Leader != leader)
            {
                last = (true, leader);
                yield return leader;
            }
            await listener.NextAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Whether somebody stands by now; if not, a watch is left that tells of the first.</summary>
    private async Task<bool> HasBegunAsync(CancellationToken cancellation)
    {
        var children = await zab.ReadWatchedAsync<ChildrenReply>(new GetChildren(path, Watch: true), cancellation)
            .ConfigureAwait(false);
        return children is not null && WaitingLine.Order(children.Names).Count > 0;
    }

    /// <summary>A candidate; null if it is gone.</summary>
    private async Task<Candidate?> ReadAsync(WaitNode node, bool watch, CancellationToken cancellation)
    {
        var data = await zab.TryReadAsync<DataReply>(new GetData(_line.PathOf(node), watch), cancellation)
            .ConfigureAwait(false);
        return data is null ? null : new Candidate(Encoding.UTF8.GetString(data.Data ?? []), data.Stat.CreatedZxid);
    }
}
