using System.Runtime.CompilerServices;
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
public sealed class ZabSemaphore
{
    private readonly SessionSource _source;
    private readonly string _path;
    private readonly int _permits;
    private readonly TimeProvider _time;

    /// <summary>Creates a semaphore that ends with one session.</summary>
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
    public ZabSemaphore(ZabClient zab, string path, int permits, TimeProvider? time = null)
        : this(new SessionSource(zab), path, permits, time)
    {
    }

    /// <summary>Creates a semaphore that outlasts sessions, as <see cref="ZabSessions"/> describes.</summary>
    /// <remarks>Pass a <see cref="ZabSessions"/>, or a host's <c>IZabClientProvider.GetAsync</c>.</remarks>
    /// <inheritdoc cref="ZabSemaphore(ZabClient, string, int, TimeProvider?)"/>
    [OverloadResolutionPriority(-1)]
    public ZabSemaphore(
        Func<CancellationToken, ValueTask<ZabClient>> clients, string path, int permits, TimeProvider? time = null)
        : this(new SessionSource(clients), path, permits, time)
    {
    }

    private ZabSemaphore(SessionSource source, string path, int permits, TimeProvider? time)
    {
        _source = source;
        _path = Paths.Check(path);
        _permits = permits > 0
            ? permits
            : throw new ArgumentOutOfRangeException(nameof(permits), permits, "There must be at least one permit.");
        _time = time ?? TimeProvider.System;
    }

    /// <summary>What errors call it.</summary>
    internal string Name => _path;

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
        _source.AcquireAsync(
            _path, patience, _time,
            (zab, left) => MeasuredHold.WaitAsync(
                zab, "semaphore", _path, new SemaphoreQueue(zab, _path, _permits),
                (queue, token) => Deadline.RunAsync(zab, _path, left, _time, queue.TakeAsync, token), cancellation),
            cancellation);

    /// <summary>Counts the permits that are held, plus the one requested by the first waiter.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the znode.</exception>
    public Task<int> CountAsync(CancellationToken cancellation = default) =>
        _source.RunAsync(zab => new SemaphoreQueue(zab, _path, _permits).CountAsync(cancellation), cancellation);
}
