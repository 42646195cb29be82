using Akka.Zab.Client.Diagnostics;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// A fair distributed semaphore: permits are granted in request order. Only the first waiter watches the permits.
/// </summary>
/// <remarks>
/// A client waits, even past its timeout, for earlier clients that are taking their permits. If one of them has
/// crashed, the wait lasts until its session expires. Each acquisition lists the held permits. Curator's permits are
/// counted, but its configured number of permits is not checked.
/// </remarks>
/// <param name="zab">The client whose session holds the permits.</param>
/// <param name="path">
/// A znode used only by this semaphore; created if missing, and deleted some time after its last use.
/// </param>
/// <param name="permits">
/// The number of permits; at least 1, and the same for all clients. It can change only while no permit is held.
/// </param>
/// <param name="time">The clock; null for the system clock.</param>
/// <exception cref="ArgumentException">
/// The path is not absolute, or is the root; or the number of permits is below 1.
/// </exception>
public sealed class ZabSemaphore(ZabClient zab, string path, int permits, TimeProvider? time = null)
{
    private readonly WaitingLine _waiting = new(zab, Paths.Check(path) + "/waiting", WaitNode.ParseOwn);
    private readonly PermitSet _given = new(zab, path + "/given", permits, WaitNode.ParseOwn);
    private readonly CuratorLeases _leases = new(zab, path, permits);
    private readonly int _permits = permits > 0
        ? permits
        : throw new ArgumentOutOfRangeException(nameof(permits), permits, "There must be at least one permit.");
    private readonly TimeProvider _time = time ?? TimeProvider.System;

    /// <summary>Waits for a permit.</summary>
    /// <param name="cancellation">Cancels the wait and leaves the queue.</param>
    /// <remarks>
    /// Survives a connection loss: after reconnecting, the client checks whether its lock node exists.
    /// </remarks>
    /// <exception cref="SessionExpiredException">The session has ended, which deleted the lock node.</exception>
    /// <exception cref="NoNodeException">The lock node was deleted while waiting.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to create a lock node.</exception>
    /// <exception cref="InvalidOperationException">The current holders use a different number of permits.</exception>
    public Task<Hold> AcquireAsync(CancellationToken cancellation = default) =>
        TryAcquireAsync(Timeout.InfiniteTimeSpan, cancellation)!;

    /// <summary>Tries to acquire a permit within a timeout.</summary>
    /// <param name="patience">
    /// How long to wait for other holders: zero to not wait, <see cref="Timeout.InfiniteTimeSpan"/> or
    /// <see cref="TimeSpan.MaxValue"/> to wait indefinitely. A free lock is granted however short the timeout.
    /// </param>
    /// <param name="cancellation">Cancels the wait and leaves the queue.</param>
    /// <returns>The hold, or null if no permit became available.</returns>
    /// <remarks>
    /// Survives a connection loss: after reconnecting, the client checks whether its lock node exists.
    /// </remarks>
    /// <exception cref="OperationTimeoutException">
    /// No server was reachable when the timeout ended, so the holder is unknown; nothing is held.
    /// </exception>
    /// <exception cref="SessionExpiredException">The session has ended; nothing is held.</exception>
    /// <exception cref="NoNodeException">The lock node was deleted while waiting.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to create a lock node.</exception>
    /// <exception cref="InvalidOperationException">The current holders use a different number of permits.</exception>
    public Task<Hold?> TryAcquireAsync(TimeSpan patience, CancellationToken cancellation = default) =>
        MeasuredHold.WaitAsync(
            zab, "semaphore", path, this,
            (semaphore, cancelled) => Deadline.RunAsync(zab, path, patience, _time, semaphore.TakeAsync, cancelled), cancellation);

    /// <summary>Counts the permits that are held, plus the one requested by the first waiter.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the znode.</exception>
    public async Task<int> CountAsync(CancellationToken cancellation = default) =>
        (await _given.Nodes.ReadAsync(cancellation).ConfigureAwait(false)).Count;

    private async Task<Hold?> TakeAsync(Deadline deadline)
    {
        if (await TakePermitAsync(deadline).ConfigureAwait(false) is not { } permit) return null;
        string? lease = null;
        try
        {
            lease = await _leases.TakeAsync(permit.WaitNode.Id, deadline).ConfigureAwait(false);
            if (lease is not null)
            {
                await Hold.EnsureAliveAsync(zab, deadline.Token).ConfigureAwait(false);
                return new Permit(zab, _given.Nodes.PathOf(permit.WaitNode), lease, permit.Zxid);
            }
        }
        catch
        {
            Permit.DeleteAsync(zab, _given.Nodes.PathOf(permit.WaitNode), lease).Forget();
            throw;
        }
        await deadline.FinishAsync(_given.Nodes.LeaveAsync(permit.WaitNode)).ConfigureAwait(false);
        return null;
    }

    private async Task<Turn?> TakePermitAsync(Deadline deadline)
    {
        // A wrong permit count fails before the wait.
        await _given.ReadAsync(deadline.Token).ConfigureAwait(false);
        var turn = await _waiting.JoinAsync(LockRules.Exclusive, "", [], deadline.Token).ConfigureAwait(false);
        Turn? permit = null;
        try
        {
            if (await WaitForTurnAsync(turn, deadline).ConfigureAwait(false))
                permit = await _given.TakeAsync(turn.WaitNode.Id, deadline).ConfigureAwait(false);
        }
        catch
        {
            _waiting.LeaveAsync(turn.WaitNode).Forget();
            throw;
        }
        var leaving = _waiting.LeaveAsync(turn.WaitNode);
        if (permit is null) await deadline.FinishAsync(leaving).ConfigureAwait(false);
        else leaving.Forget();
        return permit;
    }

    /// <summary>Waits until a node is the first in the queue. Returns false if no permit is left for it after the timeout.</summary>
    private async Task<bool> WaitForTurnAsync(Turn turn, Deadline deadline)
    {
        if (await _waiting.WaitAsync(turn, deadline).ConfigureAwait(false) is not null) return true;
        if ((await _given.ReadAsync(deadline.Token).ConfigureAwait(false)).Count >= _permits) return false;
        // Earlier waiters may be just passing through. Each has the same id in both queues, and so is counted once.
        var waiters = await _waiting.ReadAsync(deadline.Token).ConfigureAwait(false);
        var permits = await _given.ReadAsync(deadline.Token).ConfigureAwait(false);
        var taken = waiters.TakeWhile(waiter => waiter != turn.WaitNode).Concat(permits).DistinctBy(static node => node.Id).Count();
        return taken < _permits && await _waiting.WaitAsync(turn, new Deadline(deadline.Token)).ConfigureAwait(false) is not null;
    }

    private sealed class Permit(ZabClient zab, string path, string lease, long zxid)
        : Hold(zab, path, zxid, basis: lease.Length == 0 ? null : lease)
    {
        private readonly ZabClient _zab = zab;

        // The lease goes first, so that the next holder of the permit finds one free.
        public static Task DeleteAsync(ZabClient zab, string path, string? lease) =>
            Task.WhenAll(
                string.IsNullOrEmpty(lease) ? Task.CompletedTask : new OwnedZnode(zab, lease).DeleteAsync(),
                new OwnedZnode(zab, path).DeleteAsync());

        private protected override Task ReleaseAsync() => DeleteAsync(_zab, Path, lease);
    }
}
