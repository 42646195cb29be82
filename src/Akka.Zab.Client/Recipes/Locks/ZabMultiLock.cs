using System.Runtime.CompilerServices;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Acquires several locks together or not at all, such as those of both accounts of a transfer. All clients acquire
/// them in the same order, which prevents deadlock.
/// </summary>
/// <remarks>
/// The locks are <see cref="ZabMutex"/> locks, so use that class to acquire just one. A client that acquires several of
/// them individually can still cause a deadlock. With <see cref="ZabSessions"/>, a wait starts again from the first
/// lock if one that it has acquired is lost.
/// </remarks>
public sealed class ZabMultiLock
{
    private readonly SessionSource _source;
    private readonly string[] _paths;
    private readonly string _name;
    private readonly TimeProvider _time;

    /// <summary>Creates a multi-lock that ends with one session.</summary>
    /// <param name="zab">The client whose session holds the locks.</param>
    /// <param name="paths">The znodes of the locks, at least one; duplicates are ignored.</param>
    /// <param name="time">The clock; null for the system clock.</param>
    /// <exception cref="ArgumentException">No path is given, or a path is not absolute or is the root.</exception>
    public ZabMultiLock(ZabClient zab, IEnumerable<string> paths, TimeProvider? time = null)
        : this(new SessionSource(zab), paths, time)
    {
    }

    /// <summary>Creates a multi-lock that outlasts sessions, as <see cref="ZabSessions"/> describes.</summary>
    /// <remarks>Pass a <see cref="ZabSessions"/>, or a host's <c>IZabClientProvider.GetAsync</c>.</remarks>
    /// <inheritdoc cref="ZabMultiLock(ZabClient, IEnumerable{string}, TimeProvider?)"/>
    [OverloadResolutionPriority(-1)]
    public ZabMultiLock(
        Func<CancellationToken, ValueTask<ZabClient>> clients, IEnumerable<string> paths, TimeProvider? time = null)
        : this(new SessionSource(clients), paths, time)
    {
    }

    private ZabMultiLock(SessionSource source, IEnumerable<string> paths, TimeProvider? time)
    {
        _source = source;
        ArgumentNullException.ThrowIfNull(paths);
        _paths = [.. paths.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).Select(Paths.Check)];
        if (_paths.Length == 0) throw new ArgumentException("At least one lock is needed.", nameof(paths));
        _name = string.Join(", ", _paths);
        _time = time ?? TimeProvider.System;
    }

    /// <summary>What errors call it.</summary>
    internal string Name => _name;

    /// <summary>Waits for all the locks.</summary>
    /// <param name="cancellation">Cancels the wait, and releases the locks acquired so far.</param>
    /// <remarks>
    /// Survives a connection loss: after reconnecting, the client checks whether its lock nodes exist.
    /// </remarks>
    /// <exception cref="SessionExpiredException">The session has ended; nothing is held.</exception>
    /// <exception cref="NoNodeException">
    /// A lock node was deleted while waiting, or one of the locks was lost.
    /// </exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to create a lock node.</exception>
    public Task<MultiHold> AcquireAsync(CancellationToken cancellation = default) =>
        TryAcquireAsync(Timeout.InfiniteTimeSpan, cancellation)!;

    /// <summary>Tries to acquire all the locks within a timeout.</summary>
    /// <param name="patience">
    /// The total time to wait for other holders: zero to not wait, <see cref="Timeout.InfiniteTimeSpan"/> or
    /// <see cref="TimeSpan.MaxValue"/> to wait indefinitely. Free locks are granted however short the timeout.
    /// </param>
    /// <param name="cancellation">Cancels the wait, and releases the locks acquired so far.</param>
    /// <returns>The holds, or null if another client holds one of the locks.</returns>
    /// <remarks>
    /// Survives a connection loss: after reconnecting, the client checks whether its lock nodes exist.
    /// </remarks>
    /// <exception cref="OperationTimeoutException">
    /// No server was reachable when the timeout ended, so the holder is unknown; nothing is held.
    /// </exception>
    /// <exception cref="SessionExpiredException">The session has ended; nothing is held.</exception>
    /// <exception cref="NoNodeException">
    /// A lock node was deleted while waiting, or one of the locks was lost.
    /// </exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to create a lock node.</exception>
    public Task<MultiHold?> TryAcquireAsync(TimeSpan patience, CancellationToken cancellation = default) =>
        _source.AcquireAsync(
            _name, patience, _time,
            (zab, left) => Deadline.RunAsync(zab, _name, left, _time, until => TakeAsync(zab, until), cancellation),
            cancellation);

    private async Task<MultiHold?> TakeAsync(ZabClient zab, Deadline deadline)
    {
        while (true)
        {
            var holds = new List<Hold>(_paths.Length);
            MultiHold? all = null;
            try
            {
                foreach (var path in _paths)
                {
                    var hold = await ZabMutex.TakeAsync(zab, path, deadline).ConfigureAwait(false);
                    if (hold is null) return null;
                    holds.Add(hold);
                }
                // An earlier lock may have been lost while waiting for the later ones.
                if (holds.Find(static hold => !hold.IsHeld) is not { } lost) return all = new MultiHold(holds);
                if (_source.Renews) continue;
                throw new NoNodeException(lost.Path).Because(
                    "The lock was lost while the others were acquired. Nothing is held; try again.");
            }
            finally
            {
                if (all is null) await deadline.FinishAsync(MultiHold.ReleaseAsync(holds)).ConfigureAwait(false);
            }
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

    /// <summary>Cancelled as soon as any of the locks is lost; see <see cref="Hold.Lost"/>.</summary>
    public CancellationToken Lost { get; }

    /// <summary>True if all the locks are certainly held right now.</summary>
    public bool IsHeld => Holds.All(static hold => hold.IsHeld);

    /// <summary>Releases all the locks, in reverse order.</summary>
    /// <exception cref="NoAuthException">
    /// The ACLs do not allow this client to delete one of the lock nodes; that lock stays held until the session ends.
    /// </exception>
    public ValueTask DisposeAsync() => new(ReleaseAsync(Holds));

    /// <summary>Releases every hold, even if releasing another fails.</summary>
    internal static Task ReleaseAsync(IEnumerable<Hold> holds) =>
        Task.WhenAll(holds.Reverse().Select(static hold => hold.DisposeAsync().AsTask()));
}
