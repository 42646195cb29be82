using Akka.Zab.Client.Diagnostics;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// A lock that one client of the ensemble holds at a time, in the order in which they asked. When a holder leaves or
/// dies, one waiting client is woken.
/// </summary>
/// <remarks>
/// It belongs to the <see cref="Hold"/> that it gives out, not to a thread or to this object: whoever has that, and
/// nobody else, lets go. Not re-entrant unless asked for.
/// </remarks>
public sealed class ZabMutex
{
    private readonly ZabClient _zab;
    private readonly WaitingLine _line;
    private readonly TimeProvider _time;
    private readonly Reentry? _reentry;

    /// <param name="zab">The client. Its session holds the lock.</param>
    /// <param name="path">
    /// A znode for this lock alone, such as <c>/locks/orders</c>; created when missing, gone some time after its last
    /// use.
    /// </param>
    /// <param name="reentrant">
    /// Whether an asynchronous flow that holds it gets it again at once; it is free when every hold is disposed of.
    /// Parallel child tasks of the holder take turns. A hold that an <c>async</c> method returns needs <see cref="Adopt"/>.
    /// </param>
    /// <param name="time">The clock; null for the system's.</param>
    /// <exception cref="ArgumentException">The path is not absolute, or the root.</exception>
    public ZabMutex(ZabClient zab, string path, bool reentrant = false, TimeProvider? time = null)
    {
        ArgumentNullException.ThrowIfNull(zab);
        _zab = zab;
        _line = new WaitingLine(zab, Paths.Check(path));
        _time = time ?? TimeProvider.System;
        _reentry = reentrant ? new Reentry(zab) : null;
    }

    /// <summary>Waits for the lock.</summary>
    /// <param name="cancellation">Leaves the line.</param>
    /// <remarks>
    /// A lost connection is no failure: it finds out over the next one whether it stands in the line.
    /// </remarks>
    /// <exception cref="SessionExpiredException">The session is over, and the place in the line with it.</exception>
    /// <exception cref="NoNodeException">Somebody has deleted the place in the line.</exception>
    /// <exception cref="NoAuthException">The ACLs do not let this client stand in the line.</exception>
    public Task<Hold> AcquireAsync(CancellationToken cancellation = default) =>
        TryAcquireAsync(Timeout.InfiniteTimeSpan, cancellation)!;

    /// <summary>Takes the lock if that is possible within a time.</summary>
    /// <param name="patience">
    /// How long to wait for other holders: zero for not at all, <see cref="Timeout.InfiniteTimeSpan"/> or
    /// <see cref="TimeSpan.MaxValue"/> for ever. What is free is granted however short it is.
    /// </param>
    /// <param name="cancellation">Leaves the line.</param>
    /// <returns>The hold, or null if somebody else has it.</returns>
    /// <remarks>
    /// A lost connection is no failure: it finds out over the next one whether it stands in the line.
    /// </remarks>
    /// <exception cref="OperationTimeoutException">
    /// No server was reachable when the timeout ended, so the holder is unknown; nothing is held.
    /// </exception>
    /// <exception cref="SessionExpiredException">The session is over; nothing is held.</exception>
    /// <exception cref="NoNodeException">Somebody has deleted the place in the line.</exception>
    /// <exception cref="NoAuthException">The ACLs do not let this client stand in the line.</exception>
    public Task<Hold?> TryAcquireAsync(TimeSpan patience, CancellationToken cancellation = default) =>
        Deadline.RunAsync(_zab, _line.Path, patience, _time, _reentry?.Begin(TakeAsync) ?? TakeAsync, cancellation);

    /// <summary>Makes the calling flow the owner of a hold of this re-entrant mutex, so that it can acquire it again.</summary>
    /// <param name="hold">A hold that was acquired elsewhere, such as in an <c>async</c> helper method.</param>
    /// <returns>The same hold.</returns>
    /// <remarks>
    /// .NET passes a flow's state down to the methods that it calls, but never up to its caller. Without this call, the
    /// caller of a helper cannot be told from an unrelated task, and waits for the helper's hold like one.
    /// </remarks>
    /// <exception cref="ArgumentException">This object did not return the hold, or is not re-entrant.</exception>
    public Hold Adopt(Hold hold)
    {
        ArgumentNullException.ThrowIfNull(hold);
        return _reentry?.TryAdopt(hold) == true
            ? hold
            : throw new ArgumentException(
                $"{hold.Path} cannot be adopted: acquire it from this ZabMutex object, created with reentrant: true.", nameof(hold));
    }

    /// <summary>
    /// Asks whoever has the lock to let go: his <see cref="Hold.ReleaseRequested"/> is cancelled, and he decides.
    /// </summary>
    /// <param name="cancellation">Stops the waiting; he may have been asked.</param>
    /// <returns>Whether somebody had it.</returns>
    /// <exception cref="ConnectionLossException">The connection broke; he may have been asked.</exception>
    /// <exception cref="SessionExpiredException">The session is over.</exception>
    /// <exception cref="NoAuthException">The ACLs do not let this client ask.</exception>
    public async Task<bool> RequestReleaseAsync(CancellationToken cancellation = default)
    {
        var line = await _line.ReadAsync(cancellation).ConfigureAwait(false);
        return await ReleaseRequest.WriteAsync(_zab, _line, line.Take(1), cancellation).ConfigureAwait(false);
    }

    /// <summary>Acquires the lock from the servers; null if another client holds it after the timeout.</summary>
    internal Task<Hold?> TakeAsync(Deadline deadline) =>
        MeasuredHold.WaitAsync(
            _zab, "mutex", _line.Path, (Line: _line, Deadline: deadline),
            static (attempt, _) => attempt.Line.HoldAsync(NodeTags.Writer, [], attempt.Deadline), deadline.Token);
}
