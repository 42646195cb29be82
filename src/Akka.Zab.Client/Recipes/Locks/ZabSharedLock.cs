using System.Runtime.CompilerServices;
using Akka.Zab.Client.Diagnostics;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// A fair distributed reader-writer lock. A reader watches only the last writer ahead of it, and a writer only its
/// predecessor, so a release causes no herd effect.
/// </summary>
public sealed class ZabSharedLock
{
    private readonly SessionSource _source;
    private readonly string _path;
    private readonly TimeProvider _time;

    /// <summary>Creates a lock that ends with one session.</summary>
    /// <param name="zab">The client whose session holds the lock.</param>
    /// <param name="path">
    /// A znode used only by this lock; created if missing, and deleted some time after its last use.
    /// </param>
    /// <param name="time">The clock; null for the system clock.</param>
    /// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
    public ZabSharedLock(ZabClient zab, string path, TimeProvider? time = null)
        : this(new SessionSource(zab), path, time)
    {
    }

    /// <summary>Creates a lock that outlasts sessions, as <see cref="ZabSessions"/> describes.</summary>
    /// <remarks>Pass a <see cref="ZabSessions"/>, or a host's <c>IZabClientProvider.GetAsync</c>.</remarks>
    /// <inheritdoc cref="ZabSharedLock(ZabClient, string, TimeProvider?)"/>
    [OverloadResolutionPriority(-1)]
    public ZabSharedLock(Func<CancellationToken, ValueTask<ZabClient>> clients, string path, TimeProvider? time = null)
        : this(new SessionSource(clients), path, time)
    {
    }

    private ZabSharedLock(SessionSource source, string path, TimeProvider? time)
    {
        _source = source;
        _path = Paths.Check(path);
        _time = time ?? TimeProvider.System;
    }

    /// <summary>What errors call it.</summary>
    internal string Name => _path;

    /// <summary>Waits for a shared (read) lock.</summary>
    /// <param name="cancellation">Cancels the wait and leaves the queue.</param>
    /// <remarks>
    /// Survives a connection loss: after reconnecting, the client checks whether its lock node exists.
    /// </remarks>
    /// <exception cref="SessionExpiredException">The session has ended, which deleted the lock node.</exception>
    /// <exception cref="NoNodeException">The lock node was deleted while waiting.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to create a lock node.</exception>
    public Task<Hold> AcquireSharedAsync(CancellationToken cancellation = default) =>
        TryAcquireSharedAsync(Timeout.InfiniteTimeSpan, cancellation)!;

    /// <summary>Tries to acquire a shared (read) lock within a timeout.</summary>
    /// <param name="patience">
    /// How long to wait for other holders: zero to not wait, <see cref="Timeout.InfiniteTimeSpan"/> or
    /// <see cref="TimeSpan.MaxValue"/> to wait indefinitely. A free lock is granted however short the timeout.
    /// </param>
    /// <param name="cancellation">Cancels the wait and leaves the queue.</param>
    /// <returns>The hold, or null if the lock did not become available.</returns>
    /// <remarks>
    /// Survives a connection loss: after reconnecting, the client checks whether its lock node exists.
    /// </remarks>
    /// <exception cref="OperationTimeoutException">
    /// No server was reachable when the timeout ended, so the holder is unknown; nothing is held.
    /// </exception>
    /// <exception cref="SessionExpiredException">The session has ended; nothing is held.</exception>
    /// <exception cref="NoNodeException">The lock node was deleted while waiting.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to create a lock node.</exception>
    public Task<Hold?> TryAcquireSharedAsync(TimeSpan patience, CancellationToken cancellation = default) =>
        TryAcquireAsync("lock.shared", LockRules.Shared, NewHold, patience, cancellation);

    /// <summary>Waits for the exclusive (write) lock.</summary>
    /// <param name="cancellation">Cancels the wait and leaves the queue.</param>
    /// <remarks>
    /// Survives a connection loss: after reconnecting, the client checks whether its lock node exists.
    /// </remarks>
    /// <exception cref="SessionExpiredException">The session has ended, which deleted the lock node.</exception>
    /// <exception cref="NoNodeException">The lock node was deleted while waiting.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to create a lock node.</exception>
    public Task<Hold> AcquireExclusiveAsync(CancellationToken cancellation = default) =>
        TryAcquireExclusiveAsync(Timeout.InfiniteTimeSpan, cancellation)!;

    /// <summary>Tries to acquire the exclusive (write) lock within a timeout.</summary>
    /// <param name="patience">
    /// How long to wait for other holders: zero to not wait, <see cref="Timeout.InfiniteTimeSpan"/> or
    /// <see cref="TimeSpan.MaxValue"/> to wait indefinitely. A free lock is granted however short the timeout.
    /// </param>
    /// <param name="cancellation">Cancels the wait and leaves the queue.</param>
    /// <returns>The hold, or null if the lock did not become available.</returns>
    /// <remarks>
    /// Survives a connection loss: after reconnecting, the client checks whether its lock node exists.
    /// </remarks>
    /// <exception cref="OperationTimeoutException">
    /// No server was reachable when the timeout ended, so the holder is unknown; nothing is held.
    /// </exception>
    /// <exception cref="SessionExpiredException">The session has ended; nothing is held.</exception>
    /// <exception cref="NoNodeException">The lock node was deleted while waiting.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to create a lock node.</exception>
    public Task<Hold?> TryAcquireExclusiveAsync(TimeSpan patience, CancellationToken cancellation = default) =>
        TryAcquireAsync("lock.exclusive", LockRules.Exclusive, NewHold, patience, cancellation);

    /// <summary>
    /// Waits for a shared lock that can later be upgraded without releasing it. It coexists with other readers, but
    /// only one client holds an upgradeable lock at a time, so upgrades cannot deadlock.
    /// </summary>
    /// <param name="cancellation">Cancels the wait and leaves the queue.</param>
    /// <remarks>
    /// Survives a connection loss: after reconnecting, the client checks whether its lock node exists.
    /// </remarks>
    /// <exception cref="SessionExpiredException">The session has ended, which deleted the lock node.</exception>
    /// <exception cref="NoNodeException">The lock node was deleted while waiting.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to create a lock node.</exception>
    public Task<UpgradeableHold> AcquireUpgradeableAsync(CancellationToken cancellation = default) =>
        TryAcquireUpgradeableAsync(Timeout.InfiniteTimeSpan, cancellation)!;

    /// <summary>Tries to acquire the upgradeable lock within a timeout. Returns null if others are ahead.</summary>
    /// <param name="timeout">As for <see cref="TryAcquireSharedAsync"/>.</param>
    /// <param name="cancellationToken">Cancels the wait and leaves the queue.</param>
    /// <exception cref="ZabException">As for <see cref="TryAcquireSharedAsync"/>.</exception>
    public Task<UpgradeableHold?> TryAcquireUpgradeableAsync(
        TimeSpan timeout, CancellationToken cancellationToken = default) =>
        TryAcquireAsync(
            "lock.upgradeable", LockRules.Upgradeable,
            (zab, taken) => new UpgradeableHold(zab, new SharedLockLine(zab, _path), taken.Path, taken.Token), timeout,
            cancellationToken);

    /// <summary>
    /// Asks all holders, readers or writer, to release the lock, by cancelling their
    /// <see cref="Hold.ReleaseRequested"/>. They may ignore the request.
    /// </summary>
    /// <param name="cancellation">Cancels the wait; some holders may still get the request.</param>
    /// <returns>True if the lock was held.</returns>
    /// <exception cref="ConnectionLossException">
    /// The connection was lost; some holders may have received the request.
    /// </exception>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to request a release.</exception>
    public async Task<bool> RequestReleaseAsync(CancellationToken cancellation = default) =>
        await new SharedLockLine(await _source.GetAsync(cancellation).ConfigureAwait(false), _path)
            .RequestReleaseAsync(cancellation).ConfigureAwait(false);

    private static Hold NewHold(ZabClient zab, SharedLockLine.Taken taken) =>
        new(zab, taken.Path, taken.Token) { Cache = taken.Cache };

    private Task<T?> TryAcquireAsync<T>(
        string recipe, string kind, Func<ZabClient, SharedLockLine.Taken, T> newHold, TimeSpan timeout,
        CancellationToken cancellation) where T : Hold
    {
        return _source.AcquireAsync(_path, timeout, _time, AttemptAsync, cancellation);

        Task<T?> AttemptAsync(ZabClient zab, TimeSpan left) => MeasuredHold.WaitAsync(
            zab, recipe, _path, this,
            (_, token) => Deadline.RunAsync(zab, _path, left, _time, until => TakeAsync(zab, until), token),
            cancellation);

        async Task<T?> TakeAsync(ZabClient zab, Deadline deadline)
        {
            var taken = await new SharedLockLine(zab, _path).TakeAsync(kind, null, deadline).ConfigureAwait(false);
            return taken is null ? null : newHold(zab, taken);
        }
    }
}

/// <summary>A shared lock that <see cref="UpgradeAsync"/> can make exclusive.</summary>
public sealed class UpgradeableHold : Hold
{
    private readonly ZabClient _zab;
    private readonly SharedLockLine _line;
    private volatile Hold? _writing;

    internal UpgradeableHold(ZabClient zab, SharedLockLine line, string node, long token)
        : base(zab, node, token)
    {
        _zab = zab;
        _line = line;
    }

    /// <summary>
    /// Waits until the current readers have released the lock; new readers wait. Dispose the result to downgrade. It is
    /// also released or lost together with this hold.
    /// </summary>
    /// <param name="cancellation">Cancels the upgrade; the shared lock stays held.</param>
    /// <remarks>
    /// Writes the data of the lock's znode back unchanged, which raises its version and fires its watches.
    /// Survives a connection loss: after reconnecting, the client checks whether its lock node exists.
    /// </remarks>
    /// <exception cref="InvalidOperationException">The shared lock is no longer held.</exception>
    /// <exception cref="SessionExpiredException">The session has ended, and with it the hold.</exception>
    /// <exception cref="NoNodeException">The lock node was deleted while waiting.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to create a lock node.</exception>
    public Task<Hold> UpgradeAsync(CancellationToken cancellation = default) =>
        MeasuredHold.WaitAsync(
            _zab, "lock.upgrade", _line.Path, this, static (hold, cancelled) => hold.TakeAsync(cancelled),
            cancellation);

    private async Task<Hold> TakeAsync(CancellationToken cancellation)
    {
        if (!IsHeld) throw NotHeld();
        SharedLockLine.Taken taken;
        try
        {
            var deadline = new Deadline(cancellation);
            taken = (await _line.TakeAsync(LockRules.Upgrading, Path, deadline).ConfigureAwait(false))!;
        }
        catch (ZabMultiException e) when (e.Error == ZabError.NoNode && !IsHeld)
        {
            throw NotHeld(e);
        }
        var writing = new Hold(_zab, taken.Path, taken.Token, basis: Path);
        _writing = writing;
        if (IsHeld) return writing;
        await writing.DisposeAsync().ConfigureAwait(false);
        throw NotHeld();
    }

    private static InvalidOperationException NotHeld(Exception? cause = null) =>
        new("The lock cannot be upgraded, because it is not held.", cause);

    // Without the right to upgrade nobody waits for the one who writes.
    private protected override async Task ReleaseAsync()
    {
        if (_writing is { } writing) await writing.DisposeAsync().ConfigureAwait(false);
        await base.ReleaseAsync().ConfigureAwait(false);
    }
}
