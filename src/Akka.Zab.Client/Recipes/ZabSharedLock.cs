using Akka.Zab.Client.Diagnostics;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// A lock that many readers or one writer hold, in the order in which they asked. A reader waits for the writer before
/// him, a writer for the one before him: nobody is woken in vain.
/// </summary>
/// <param name="zab">The client. Its session holds the lock.</param>
/// <param name="path">A znode for this lock alone; created when missing, gone some time after its last use.</param>
/// <param name="time">The clock; null for the system's.</param>
/// <exception cref="ArgumentException">The path is not absolute, or the root.</exception>
public sealed class ZabSharedLock(ZabClient zab, string path, TimeProvider? time = null)
{
    private readonly SharedLockLine _line = new(zab, Paths.Check(path));
    private readonly TimeProvider _time = time ?? TimeProvider.System;

    /// <summary>Waits to read, along with others.</summary>
    /// <param name="cancellation">Leaves the line.</param>
    /// <remarks>
    /// A lost connection is no failure: it finds out over the next one whether it stands in the line.
    /// </remarks>
    /// <exception cref="SessionExpiredException">The session is over, and the place in the line with it.</exception>
    /// <exception cref="NoNodeException">Somebody has deleted the place in the line.</exception>
    /// <exception cref="NoAuthException">The ACLs do not let this client stand in the line.</exception>
    public Task<Hold> AcquireSharedAsync(CancellationToken cancellation = default) =>
        TryAcquireSharedAsync(Timeout.InfiniteTimeSpan, cancellation)!;

    /// <summary>Reads, along with others, if that is possible within a time.</summary>
    /// <param name="patience">
    /// How long to wait for other holders: zero for not at all, <see cref="Timeout.InfiniteTimeSpan"/> or
    /// <see cref="TimeSpan.MaxValue"/> for ever. What is free is granted however short it is.
    /// </param>
    /// <param name="cancellation">Leaves the line.</param>
    /// <returns>The hold, or null if others are in the way.</returns>
    /// <remarks>
    /// A lost connection is no failure: it finds out over the next one whether it stands in the line.
    /// </remarks>
    /// <exception cref="OperationTimeoutException">
    /// No server was reachable when the timeout ended, so the holder is unknown; nothing is held.
    /// </exception>
    /// <exception cref="SessionExpiredException">The session is over; nothing is held.</exception>
    /// <exception cref="NoNodeException">Somebody has deleted the place in the line.</exception>
    /// <exception cref="NoAuthException">The ACLs do not let this client stand in the line.</exception>
    public Task<Hold?> TryAcquireSharedAsync(TimeSpan patience, CancellationToken cancellation = default) =>
        TryAcquireAsync("lock.shared", LockRules.Shared, patience, cancellation);

    /// <summary>Waits to write, alone.</summary>
    /// <param name="cancellation">Leaves the line.</param>
    /// <remarks>
    /// A lost connection is no failure: it finds out over the next one whether it stands in the line.
    /// </remarks>
    /// <exception cref="SessionExpiredException">The session is over, and the place in the line with it.</exception>
    /// <exception cref="NoNodeException">Somebody has deleted the place in the line.</exception>
    /// <exception cref="NoAuthException">The ACLs do not let this client stand in the line.</exception>
    public Task<Hold> AcquireExclusiveAsync(CancellationToken cancellation = default) =>
        TryAcquireExclusiveAsync(Timeout.InfiniteTimeSpan, cancellation)!;

    /// <summary>Writes, alone, if that is possible within a time.</summary>
    /// <param name="patience">
    /// How long to wait for other holders: zero for not at all, <see cref="Timeout.InfiniteTimeSpan"/> or
    /// <see cref="TimeSpan.MaxValue"/> for ever. What is free is granted however short it is.
    /// </param>
    /// <param name="cancellation">Leaves the line.</param>
    /// <returns>The hold, or null if others are in the way.</returns>
    /// <remarks>
    /// A lost connection is no failure: it finds out over the next one whether it stands in the line.
    /// </remarks>
    /// <exception cref="OperationTimeoutException">
    /// No server was reachable when the timeout ended, so the holder is unknown; nothing is held.
    /// </exception>
    /// <exception cref="SessionExpiredException">The session is over; nothing is held.</exception>
    /// <exception cref="NoNodeException">Somebody has deleted the place in the line.</exception>
    /// <exception cref="NoAuthException">The ACLs do not let this client stand in the line.</exception>
    public Task<Hold?> TryAcquireExclusiveAsync(TimeSpan patience, CancellationToken cancellation = default) =>
        TryAcquireAsync("lock.exclusive", LockRules.Exclusive, patience, cancellation);

    /// <summary>
    /// Waits to read with the right to write later without letting go. Readers may hold it at the same time, but only
    /// one has that right, so two can never wait for each other.
    /// </summary>
    /// <param name="cancellation">Leaves the line.</param>
    /// <remarks>
    /// A lost connection is no failure: it finds out over the next one whether it stands in the line.
    /// </remarks>
    /// <exception cref="SessionExpiredException">The session is over, and the place in the line with it.</exception>
    /// <exception cref="NoNodeException">Somebody has deleted the place in the line.</exception>
    /// <exception cref="NoAuthException">The ACLs do not let this client stand in the line.</exception>
    public Task<UpgradeableHold> AcquireUpgradeableAsync(CancellationToken cancellation = default) =>
        MeasuredHold.WaitAsync(
            zab, "lock.upgradeable", path, this, static (self, cancelled) => self.HoldUpgradeableAsync(cancelled),
            cancellation);

    /// <summary>
    /// Asks whoever has the lock, readers or a writer, to let go: their <see cref="Hold.ReleaseRequested"/> is cancelled,
    /// and they decide.
    /// </summary>
    /// <param name="cancellation">Stops the waiting; some may have been asked.</param>
    /// <returns>Whether somebody had it.</returns>
    /// <exception cref="ConnectionLossException">The connection broke; some may have been asked.</exception>
    /// <exception cref="SessionExpiredException">The session is over.</exception>
    /// <exception cref="NoAuthException">The ACLs do not let this client ask.</exception>
    public Task<bool> RequestReleaseAsync(CancellationToken cancellation = default) =>
        _line.RequestReleaseAsync(cancellation);

    private Task<Hold?> TryAcquireAsync(string recipe, string kind, TimeSpan timeout, CancellationToken cancellation) =>
        MeasuredHold.WaitAsync(
            zab, recipe, path, this,
            (self, cancelled) => Deadline.RunAsync(zab, path, timeout, _time, deadline => self.HoldAsync(kind, deadline), cancelled),
            cancellation);

    private async Task<Hold?> HoldAsync(string kind, Deadline deadline) =>
        await _line.TakeAsync(kind, null, deadline).ConfigureAwait(false) is var (ticket, token) ? new Hold(zab, ticket, token) : null;

    private async Task<UpgradeableHold> HoldUpgradeableAsync(CancellationToken cancellation)
    {
        var (ticket, token) = (await _line.TakeAsync(LockRules.Upgradeable, null, new Deadline(cancellation)).ConfigureAwait(false))!.Value;
        return new UpgradeableHold(zab, _line, ticket, token);
    }
}

/// <summary>The right to read, and to write after <see cref="UpgradeAsync"/>.</summary>
public sealed class UpgradeableHold : Hold
{
    private readonly ZabClient _zab;
    private readonly SharedLockLine _line;
    private volatile Hold? _writing;

    internal UpgradeableHold(ZabClient zab, SharedLockLine line, string ticket, long token)
        : base(zab, ticket, token)
    {
        _zab = zab;
        _line = line;
    }

    /// <summary>
    /// Waits until the readers of the moment have left; new ones wait. Dispose of the result to read on; it ends with
    /// this hold at the latest.
    /// </summary>
    /// <param name="cancellation">Gives up writing; reading goes on.</param>
    /// <remarks>
    /// A lost connection is no failure: it finds out over the next one whether it stands in the line.
    /// </remarks>
    /// <exception cref="InvalidOperationException">It is not held any more.</exception>
    /// <exception cref="SessionExpiredException">The session is over, and with it what was held.</exception>
    /// <exception cref="NoNodeException">Somebody has deleted the place in the line.</exception>
    /// <exception cref="NoAuthException">The ACLs do not let this client stand in the line.</exception>
    public Task<Hold> UpgradeAsync(CancellationToken cancellation = default) =>
        MeasuredHold.WaitAsync(
            _zab, "lock.upgrade", _line.Path, this, static (hold, cancelled) => hold.TakeAsync(cancelled),
            cancellation);

    private async Task<Hold> TakeAsync(CancellationToken cancellation)
    {
        if (!IsHeld) throw new InvalidOperationException("The lock cannot be upgraded, because it is not held.");
        var (ticket, token) = (await _line.TakeAsync(LockRules.Upgrading, Path, new Deadline(cancellation)).ConfigureAwait(false))!.Value;
        var writing = new Hold(_zab, ticket, token);
        _writing = writing;
        if (IsHeld) return writing;
        await writing.DisposeAsync().ConfigureAwait(false);
        throw new InvalidOperationException("The lock cannot be upgraded, because it is not held.");
    }

    // Without the right to upgrade nobody waits for the one who writes.
    private protected override async Task ReleaseAsync()
    {
        if (_writing is { } writing) await writing.DisposeAsync().ConfigureAwait(false);
        await base.ReleaseAsync().ConfigureAwait(false);
    }
}
