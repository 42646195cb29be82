using System.Runtime.CompilerServices;
using Akka.Zab.Client.Diagnostics;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// A fair distributed lock: one client holds it at a time, in request order. When the holder releases it or dies, only
/// the next waiter is notified.
/// </summary>
/// <remarks>
/// <para>
/// The lock is owned by the returned <see cref="Hold"/>, not by a thread or by this object, and is released by
/// disposing that hold. It is not re-entrant by default.
/// </para>
/// <para>
/// With re-entrancy, child tasks of the holder get the lock one at a time, but run concurrently with the holder.
/// Several calls from one flow count as nested, whichever tasks await them. A lost hold admits no nested one: such a
/// call waits for the lock like any other, and gets a higher fencing token. Without a timeout, it throws
/// <see cref="InvalidOperationException"/> if the lost hold is undisposed and its znode still exists in this session.
/// </para>
/// <para>
/// Each message of an actor starts a new flow. Some dispatchers run on a thread or task that another flow has started.
/// If that flow holds the lock, an actor's code outside its context, such as in <c>Task.Run</c>, counts as its child.
/// </para>
/// </remarks>
public sealed class ZabMutex
{
    private readonly SessionSource _source;
    private readonly string _path;
    private readonly TimeProvider _time;
    private readonly Reentry? _reentry;

    /// <summary>Creates a mutex that ends with one session.</summary>
    /// <param name="zab">The client whose session holds the lock.</param>
    /// <param name="path">
    /// A znode used only by this lock, such as <c>/locks/orders</c>; created if missing, and deleted some time after
    /// its last use.
    /// </param>
    /// <param name="reentrant">
    /// Whether an asynchronous flow that holds the lock can acquire it again immediately. The lock is released when all
    /// holds are disposed. A hold that an <c>async</c> method returns
    /// needs <see cref="Adopt"/>.
    /// </param>
    /// <param name="time">The clock; null for the system clock.</param>
    /// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
    public ZabMutex(ZabClient zab, string path, bool reentrant = false, TimeProvider? time = null)
        : this(new SessionSource(zab), path, reentrant, time)
    {
    }

    /// <summary>Creates a mutex that outlasts sessions, as <see cref="ZabSessions"/> describes.</summary>
    /// <remarks>Pass a <see cref="ZabSessions"/>, or a host's <c>IZabClientProvider.GetAsync</c>.</remarks>
    /// <inheritdoc cref="ZabMutex(ZabClient, string, bool, TimeProvider?)"/>
    [OverloadResolutionPriority(-1)]
    public ZabMutex(
        Func<CancellationToken, ValueTask<ZabClient>> clients, string path, bool reentrant = false,
        TimeProvider? time = null)
        : this(new SessionSource(clients), path, reentrant, time)
    {
    }

    private ZabMutex(SessionSource source, string path, bool reentrant, TimeProvider? time)
    {
        _source = source;
        _path = Paths.Check(path);
        _time = time ?? TimeProvider.System;
        _reentry = reentrant ? new Reentry() : null;
    }

    /// <summary>What errors call it.</summary>
    internal string Name => _path;

    /// <summary>Waits for the lock.</summary>
    /// <param name="cancellation">Cancels the wait and leaves the queue.</param>
    /// <remarks>
    /// Survives a connection loss: after reconnecting, the client checks whether its lock node exists.
    /// </remarks>
    /// <exception cref="SessionExpiredException">The session has ended, which deleted the lock node.</exception>
    /// <exception cref="NoNodeException">The lock node was deleted while waiting.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to create a lock node.</exception>
    /// <exception cref="InvalidOperationException">A nested call would wait behind its flow's lost hold.</exception>
    public Task<Hold> AcquireAsync(CancellationToken cancellation = default) =>
        TryAcquireAsync(Timeout.InfiniteTimeSpan, cancellation)!;

    /// <summary>Tries to acquire the lock within a timeout.</summary>
    /// <param name="patience">
    /// How long to wait for other holders: zero to not wait, <see cref="Timeout.InfiniteTimeSpan"/> or
    /// <see cref="TimeSpan.MaxValue"/> to wait indefinitely. A free lock is granted however short the timeout.
    /// </param>
    /// <param name="cancellation">Cancels the wait and leaves the queue.</param>
    /// <returns>The hold, or null if the lock is held by another.</returns>
    /// <remarks>
    /// Survives a connection loss: after reconnecting, the client checks whether its lock node exists. After the
    /// timeout, a call waits once for a reconnect: until 3 s after the disconnect, or half of the session timeout.
    /// </remarks>
    /// <exception cref="OperationTimeoutException">
    /// No server was reachable when the timeout ended, so the holder is unknown; nothing is held.
    /// </exception>
    /// <exception cref="SessionExpiredException">The session has ended; nothing is held.</exception>
    /// <exception cref="NoNodeException">The lock node was deleted while waiting.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to create a lock node.</exception>
    public Task<Hold?> TryAcquireAsync(TimeSpan patience, CancellationToken cancellation = default)
    {
        return _reentry?.Begin(TakeAsync, RunAsync) ?? RunAsync(TakeAsync);

        Task<Hold?> RunAsync(LockAttempt attempt) => _source.AcquireAsync(
            _path, patience, _time,
            (zab, left) => Deadline.RunAsync(zab, _path, left, _time, until => attempt(zab, until), cancellation),
            cancellation);
    }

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
    /// Asks the holder to release the lock, by cancelling its <see cref="Hold.ReleaseRequested"/>. The holder may
    /// ignore the request.
    /// </summary>
    /// <param name="cancellation">Cancels the wait; the request may still be delivered.</param>
    /// <returns>True if the lock was held.</returns>
    /// <exception cref="ConnectionLossException">
    /// The connection was lost; the request may have been delivered.
    /// </exception>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to request a release.</exception>
    public async Task<bool> RequestReleaseAsync(CancellationToken cancellation = default)
    {
        var zab = await _source.GetAsync(cancellation).ConfigureAwait(false);
        var line = new WaitingLine(zab, _path);
        var nodes = await line.ReadAsync(cancellation).ConfigureAwait(false);
        return await ReleaseRequest.WriteAsync(zab, line, nodes.Take(1), cancellation).ConfigureAwait(false);
    }

    /// <summary>Acquires the lock from the servers; null if another client holds it after the timeout.</summary>
    internal static Task<Hold?> TakeAsync(ZabClient zab, string path, Deadline deadline) =>
        MeasuredHold.WaitAsync(
            zab, "mutex", path, (Line: new WaitingLine(zab, path) { IsLock = true }, Deadline: deadline),
            static (attempt, _) => attempt.Line.HoldAsync(NodeTags.Writer, [], attempt.Deadline), deadline.Token);

    private Task<Hold?> TakeAsync(ZabClient zab, Deadline deadline) => TakeAsync(zab, _path, deadline);
}
