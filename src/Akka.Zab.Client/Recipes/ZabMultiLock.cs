namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Several locks that are had together or not at all, such as those of the two accounts of a transfer. Whoever takes them
/// this way takes them in the same order, so that no two wait for each other.
/// </summary>
/// <remarks>
/// The locks are those of <see cref="ZabMutex"/>: who wants one of them only uses that. Who takes several of them one
/// after another by himself can still wait in a circle with others.
/// </remarks>
public sealed class ZabMultiLock
{
    private readonly ZabClient _zab;
    private readonly string _paths;
    private readonly List<ZabMutex> _locks;
    private readonly TimeProvider _time;

    /// <param name="zab">The client. Its session holds the locks.</param>
    /// <param name="paths">The znodes of the locks, at least one; one that is named twice is taken once.</param>
    /// <param name="time">The clock; null for the system's.</param>
    /// <exception cref="ArgumentException">There is no path, or one is not absolute, or the root.</exception>
    public ZabMultiLock(ZabClient zab, IEnumerable<string> paths, TimeProvider? time = null)
    {
        ArgumentNullException.ThrowIfNull(zab);
        ArgumentNullException.ThrowIfNull(paths);
        _time = time ?? TimeProvider.System;
        var ordered = paths.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).ToList();
        _zab = zab;
        _paths = string.Join(", ", ordered);
        _locks = ordered.ConvertAll(path => new ZabMutex(zab, path, time: _time));
        if (_locks.Count == 0) throw new ArgumentException("At least one lock is needed.", nameof(paths));
    }

    /// <summary>Waits for all of them.</summary>
    /// <param name="cancellation">Stops waiting, and lets go of those that it has.</param>
    /// <remarks>
    /// A lost connection is no failure: it finds out over the next one where it stands in the lines.
    /// </remarks>
    /// <exception cref="SessionExpiredException">The session is over; nothing is held.</exception>
    /// <exception cref="NoNodeException">Somebody has deleted a place in a line, or one of the locks was lost.</exception>
    /// <exception cref="NoAuthException">The ACLs do not let this client stand in a line.</exception>
    public Task<MultiHold> AcquireAsync(CancellationToken cancellation = default) =>
        TryAcquireAsync(Timeout.InfiniteTimeSpan, cancellation)!;

    /// <summary>Takes all of them if that is possible within a time.</summary>
    /// <param name="patience">
    /// How long to wait for other holders, in all: zero for not at all, <see cref="Timeout.InfiniteTimeSpan"/> or
    /// <see cref="TimeSpan.MaxValue"/> for ever. What is free is granted however short it is.
    /// </param>
    /// <param name="cancellation">Stops waiting, and lets go of those that it has.</param>
    /// <returns>All of them, or null if somebody else has one.</returns>
    /// <remarks>
    /// A lost connection is no failure: it finds out over the next one where it stands in the lines.
    /// </remarks>
    /// <exception cref="OperationTimeoutException">
    /// No server was reachable when the timeout ended, so the holder is unknown; nothing is held.
    /// </exception>
    /// <exception cref="SessionExpiredException">The session is over; nothing is held.</exception>
    /// <exception cref="NoNodeException">Somebody has deleted a place in a line, or one of the locks was lost.</exception>
    /// <exception cref="NoAuthException">The ACLs do not let this client stand in a line.</exception>
    public Task<MultiHold?> TryAcquireAsync(TimeSpan patience, CancellationToken cancellation = default) =>
        Deadline.RunAsync(_zab, _paths, patience, _time, TakeAsync, cancellation);

    private async Task<MultiHold?> TakeAsync(Deadline deadline)
    {
        var holds = new List<Hold>(_locks.Count);
        var isComplete = false;
        try
        {
            foreach (var one in _locks)
            {
                if (await one.TakeAsync(deadline).ConfigureAwait(false) is not { } hold) return null;
                holds.Add(hold);
            }
            // While it waited for the later ones it may have lost an earlier one.
            if (holds.Find(static hold => !hold.IsHeld) is { } lost)
                throw new NoNodeException(lost.Path).Because("The lock was lost while the others were acquired. Nothing is held; try again.");
            isComplete = true;
            return new MultiHold(holds);
        }
        finally
        {
            if (!isComplete) await deadline.FinishAsync(MultiHold.ReleaseAsync(holds)).ConfigureAwait(false);
        }
    }
}

/// <summary>Several locks that are held together.</summary>
public sealed class MultiHold : IAsyncDisposable
{
    internal MultiHold(IReadOnlyList<Hold> holds)
    {
        Holds = holds;
        var lost = new CancellationTokenSource();
        foreach (var hold in holds) hold.CancelWhenLost(lost);
        Lost = lost.Token;
    }

    /// <summary>The locks, in the order of their paths; each has its own fencing token.</summary>
    public IReadOnlyList<Hold> Holds { get; }

    /// <summary>Cancelled when the first of them is lost, as <see cref="Hold.Lost"/> is.</summary>
    public CancellationToken Lost { get; }

    /// <summary>Whether all of them are certainly held at this moment.</summary>
    public bool IsHeld => Holds.All(static hold => hold.IsHeld);

    /// <summary>Lets go of all of them, the last one first.</summary>
    /// <exception cref="NoAuthException">
    /// The ACLs do not let this client delete what stands for one of them: it is held until the session ends.
    /// </exception>
    public ValueTask DisposeAsync() => new(ReleaseAsync(Holds));

    /// <summary>Lets go of each, whatever becomes of the others.</summary>
    internal static Task ReleaseAsync(IEnumerable<Hold> holds) =>
        Task.WhenAll(holds.Reverse().Select(static hold => hold.DisposeAsync().AsTask()));
}
