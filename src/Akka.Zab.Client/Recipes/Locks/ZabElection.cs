using System.Runtime.CompilerServices;
using System.Text;

namespace Akka.Zab.Client.Recipes;

/// <summary>A candidate in an election.</summary>
/// <param name="Id">The id that the candidate chose.</param>
/// <param name="FencingToken">The fencing token that it has, or will have, as leader.</param>
public sealed record Candidate(string Id, long FencingToken);

/// <summary>
/// Leader election: the candidate that has waited longest leads. When the leader leaves, only its successor is
/// notified.
/// </summary>
/// <remarks>
/// An election that is created with <see cref="ZabSessions"/> continues in the next session instead of throwing
/// <see cref="SessionExpiredException"/>. Leadership never carries over: its hold is lost, and the next term has a higher
/// fencing token. Calls throw <see cref="ObjectDisposedException"/> once the sessions are disposed.
/// </remarks>
public sealed class ZabElection
{
    private readonly SessionSource _source;
    private readonly string _path;
    private readonly byte[] _id;
    private volatile Hold? _lead;

    /// <summary>Creates a candidate for one session.</summary>
    /// <param name="zab">The client whose session holds the leadership.</param>
    /// <param name="path">A znode used only by this election; created if missing, and deleted some time after its last use.</param>
    /// <param name="id">This candidate's id, visible to others.</param>
    /// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
    public ZabElection(ZabClient zab, string path, string id)
        : this(path, id, new SessionSource(zab))
    {
    }

    /// <summary>
    /// Creates a candidate that rejoins the election in each new session. <see cref="LeadAsync"/> and
    /// <see cref="RunWhileLeadingAsync"/> wait through an outage; reads throw <see cref="OperationTimeoutException"/>.
    /// </summary>
    /// <param name="clients">
    /// Returns a client with a live session: a <see cref="ZabSessions"/>, or in a .NET host <c>IZabClientProvider.GetAsync</c>.
    /// </param>
    /// <param name="path">A znode used only by this election; created if missing, and deleted some time after its last use.</param>
    /// <param name="id">This candidate's id, visible to others.</param>
    /// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
    [OverloadResolutionPriority(-1)]
    public ZabElection(Func<CancellationToken, ValueTask<ZabClient>> clients, string path, string id)
        : this(path, id, new SessionSource(clients))
    {
    }

    internal ZabElection(string path, string id, SessionSource source)
    {
        ArgumentNullException.ThrowIfNull(id);
        _source = source;
        _path = Paths.Check(path);
        _id = Encoding.UTF8.GetBytes(id);
    }

    /// <summary>
    /// True if this object's candidate certainly leads right now, as <see cref="Hold.IsHeld"/> says. It sends nothing.
    /// </summary>
    /// <remarks>The process can be paused right after the answer, so this does not replace the fencing token.</remarks>
    public bool HasLeadership => _lead?.IsHeld == true;

    internal string Path => _path;

    /// <summary>Joins the election and waits until this candidate leads. Dispose the result to step down.</summary>
    /// <param name="cancellation">Withdraws from the election.</param>
    /// <remarks>
    /// Survives a connection loss: after reconnecting, the client checks whether its lock node exists.
    /// </remarks>
    /// <exception cref="SessionExpiredException">The session has ended, which deleted the lock node.</exception>
    /// <exception cref="NoNodeException">The lock node was deleted while waiting.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to create a lock node.</exception>
    public Task<Hold> LeadAsync(CancellationToken cancellation = default) =>
        JoinAsync(new RetryPolicy(RetryScope.Transient), cancellation);

    private async Task<Hold> JoinAsync(RetryPolicy policy, CancellationToken cancellation) =>
        _lead = await _source.RetryAsync(
            zab => new ElectionQueue(zab.Persistent, _path).LeadAsync(_id, cancellation), policy, cancellation)
            .ConfigureAwait(false);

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
    /// Survives a connection loss, and an outage after which the servers still have the session. A candidate
    /// whose lock node or path is deleted rejoins.
    /// An exception from <paramref name="work"/> ends the call and is rethrown, unless leadership is lost and it is the
    /// resulting cancellation, a <see cref="SessionExpiredException"/> or, with <see cref="ZabSessions"/>, any
    /// connection error.
    /// </remarks>
    /// <exception cref="OperationCanceledException">The call was cancelled.</exception>
    /// <exception cref="SessionExpiredException">The session has ended; continue with a new client.</exception>
    /// <exception cref="NoNodeException">The client's chroot does not exist.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to create a lock node.</exception>
    public Task RunWhileLeadingAsync(
        Func<Hold, CancellationToken, Task> work, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        return RunTermsAsync(WorkAsync, new RetryPolicy(RetryScope.Deletion), cancellation);

        async Task WorkAsync(Hold lead, CancellationToken stop)
        {
            try
            {
                await work(lead, stop).ConfigureAwait(false);
            }
            catch (Exception e) when (e is OperationCanceledException
                ? lead.Lost.IsCancellationRequested && !cancellation.IsCancellationRequested
                : !lead.IsHeld && (_source.Renews ? RetryRules.IsTransient(e) : e is SessionExpiredException))
            {
                // The work has ended with the leadership or its session. If no session is left, rejoining fails too.
            }
        }
    }

    /// <summary>The loop of every candidate: it joins, works while it leads, steps down, and rejoins.</summary>
    /// <param name="work">Runs one term. The lock node is released only after it has ended.</param>
    /// <param name="policy">Decides about failures to join.</param>
    /// <param name="cancellation">Ends the operation.</param>
    /// <param name="rejoin">
    /// Runs after each term or failure, and is told whether a lock node is left. It may pause, and returns false to end
    /// the loop. Without it, the candidate rejoins at once, and a failure is thrown.
    /// </param>
    internal async Task RunTermsAsync(
        Func<Hold, CancellationToken, Task> work, RetryPolicy policy, CancellationToken cancellation,
        Func<Exception?, bool, Task<bool>>? rejoin = null)
    {
        using var use = _source.Use();
        for (OwnedZnode? unreleased = null; ;)
        {
            Exception? failure = null;
            try
            {
                // A lock node whose release was refused blocks every candidate, also this one.
                if (unreleased is not null) await unreleased.DeleteAsync().ConfigureAwait(false);
                unreleased = null;
                var lead = await JoinAsync(policy, cancellation).ConfigureAwait(false);
                unreleased = new OwnedZnode(lead.Client, lead.Path);
                await using (lead.ConfigureAwait(false))
                {
                    policy.Reset();
                    // The source is not disposed of, because the loss may cancel it at any time.
                    var stop = new CancellationTokenSource();
                    lead.CancelWhenLost(stop);
                    using var cancelled = cancellation.Register(stop.Cancel);
                    await work(lead, stop.Token).ConfigureAwait(false);
                }
                unreleased = null;
            }
            catch (Exception e) when (rejoin is not null)
            {
                failure = e;
            }
            if (rejoin is not null && !await rejoin(failure, unreleased is not null).ConfigureAwait(false)) return;
        }
    }

    /// <summary>Returns the leader, or null if there is no candidate.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the candidates.</exception>
    public Task<Candidate?> GetLeaderAsync(CancellationToken cancellation = default) =>
        _source.RunAsync(zab => new ElectionQueue(zab, _path).GetLeaderAsync(cancellation), cancellation);

    /// <summary>Returns all candidates, the leader first.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the candidates.</exception>
    public Task<IReadOnlyList<Candidate>> GetCandidatesAsync(CancellationToken cancellation = default) =>
        _source.RunAsync(zab => new ElectionQueue(zab, _path).GetCandidatesAsync(cancellation), cancellation);

    /// <summary>
    /// Yields the current leader, then every new one; null while there is no candidate. If leaders change faster than
    /// they are read, intermediate ones are skipped. The watch fires when the leader leaves, not when other candidates
    /// join or withdraw.
    /// </summary>
    /// <param name="cancellation">Ends the operation.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the candidates.</exception>
    public IAsyncEnumerable<Candidate?> WatchLeaderAsync(CancellationToken cancellation = default) =>
        _source.WatchDistinctAsync(
            ElectionQueue.Leaders(_path), static leader => leader,
            cancellation);
}
