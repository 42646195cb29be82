using System.Collections.Immutable;
using Akka.Zab.Client.Diagnostics;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// A lock, permit or leadership that this client holds. It is held until it is disposed, or until its session may have
/// expired.
/// </summary>
/// <remarks>
/// No distributed lock can guarantee exclusion by itself: a process may be paused between checking <see cref="Lost"/>
/// and writing to the protected resource. Pass <see cref="FencingToken"/> to that resource, which must reject a token
/// lower than the highest it has seen.
/// </remarks>
public class Hold : IAsyncDisposable
{
    private readonly ZabClient _zab;
    private readonly CancellationTokenSource _lost = new();
    private readonly CancellationTokenSource _asked = new();
    private readonly IDisposable _held;
    private readonly WatchListener _own;
    private readonly WatchListener? _basis;
    private readonly CancellationTokenRegistration _failedCall;
    private readonly Lazy<Task> _release;
    private MeasuredHold? _measured;
    private ImmutableList<CancellationTokenSource> _derived = [];
    private int _isLost;
    private int _disposed;
    private volatile bool _isGone;

    /// <param name="zab">The client.</param>
    /// <param name="path">The znode of the hold.</param>
    /// <param name="fencingToken">The fencing token.</param>
    /// <param name="basis">Another znode without which the hold does not exclude all others; null for none.</param>
    internal Hold(ZabClient zab, string path, long fencingToken, string? basis = null)
    {
        _zab = zab;
        Path = path;
        FencingToken = fencingToken;
        _held = zab.Session.Lease.Hold(Lose, done => zab.Send(InlineCall.LeaseSync(done)));
        _own = zab.Hub.Listen(path, handle: fired => OnEvent(path, fired));
        _basis = basis is null ? null : zab.Hub.Listen(basis, handle: fired => OnEvent(basis, fired));
        _release = new Lazy<Task>(ReleaseAsync);
        _failedCall = zab.Session.Outage.OnFailedCall(ReleaseIfLost);
        Guard(path);
        if (basis is not null) Guard(basis);
        if (IsLost) zab.Session.Lease.WaitForLosses();
    }

    /// <summary>The path of the ephemeral znode that represents the hold.</summary>
    public string Path { get; }

    /// <summary>A zxid that increases with every new holder. Only readers that hold together may share one.</summary>
    public long FencingToken { get; }

    /// <summary>
    /// Cancelled when the hold is lost: the session has ended, the znode has been deleted, or the leader has answered
    /// no request sent within the last half of the session timeout (a holder sends ten heartbeats per timeout). Unless
    /// this process is paused, that happens before another client can acquire it. Disposal does not cancel it.
    /// Callbacks run on a few shared threads, so they do not depend on the thread pool.
    /// </summary>
    /// <remarks>
    /// Callbacks should not block. One that does delays this token's other callbacks and linked tokens, and makes the
    /// client add threads for other holds.
    /// An upgraded hold is also lost with the znode of its upgradeable hold, and a permit with its copy for Curator.
    /// </remarks>
    public CancellationToken Lost => _lost.Token;

    /// <summary>
    /// Cancelled when another client asks the holder to release, with <see cref="ZabMutex.RequestReleaseAsync"/> or
    /// Curator's <c>Revoker</c>. The hold remains valid; the holder decides whether and when to release it.
    /// </summary>
    public CancellationToken ReleaseRequested => _asked.Token;

    /// <summary>
    /// True if the hold is certainly valid right now. A process that resumes from a long pause sees false immediately,
    /// even before <see cref="Lost"/> is cancelled. It stays false after a loss, even if the session survives.
    /// </summary>
    public bool IsHeld => _disposed == 0 && _zab.Session.Lease.IsCertain && !IsLost;

    /// <summary>
    /// True while no other client can have the hold. After a loss by the clock, this lasts until 95% of the session
    /// timeout have passed, which is the holder's time to stop.
    /// </summary>
    internal bool IsExclusive => _zab.Session.Lease.IsUnexpired && !_isGone && Volatile.Read(ref _disposed) == 0;

    // The token follows a moment later. A renewal marks the loss first, so IsHeld must read this after the lease.
    private bool IsLost => Volatile.Read(ref _isLost) != 0;

    /// <summary>The client of the session to which the hold belongs.</summary>
    internal ZabClient Client => _zab;

    /// <summary>The <see cref="QueueCache"/> that this hold keeps until its disposal; null for none.</summary>
    internal IDisposable? Cache { private get; init; }

    /// <summary>
    /// Releases the hold. While disconnected, waits for at most the session timeout, unless
    /// <see cref="ZabClientOptions.ExpireSessionLocally"/> is off. The znode is then deleted after the reconnect, or
    /// with the session.
    /// </summary>
    /// <exception cref="NoAuthException">
    /// The ACLs do not allow this client to delete the znode; it stays held until the session ends.
    /// </exception>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        // The listener outlasts the deletion, which ends its watch without another request.
        using var own = _own;
        using var basis = _basis;
        _failedCall.Unregister();
        _held.Dispose();
        Cache?.Dispose();
        _measured?.Ended(isLoss: false);
        await _zab.Session.Outage.FinishAsync(_release.Value).ConfigureAwait(false);
        GC.SuppressFinalize(this);
    }

    /// <summary>Deletes what stands for it.</summary>
    private protected virtual Task ReleaseAsync() => new OwnedZnode(_zab, Path).DeleteAsync();

    /// <summary>Calls <paramref name="ended"/> as soon as the hold is lost or the token is cancelled.</summary>
    internal async Task UntilEndedAsync(Action ended, CancellationToken stop)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var isEnded = 0;
        // Callbacks report the end, because a continuation would need a pool thread.
        using var lost = Lost.UnsafeRegister(End, null);
        using var stopped = stop.UnsafeRegister(End, null);
        await done.Task.ConfigureAwait(false);

        void End(object? state)
        {
            if (Interlocked.Exchange(ref isEnded, 1) != 0) return;
            ended();
            done.SetResult();
        }
    }

    /// <summary>
    /// Before something is held that was waited for: the server that shows that it is free may have been cut off from
    /// the others, who may have ended the session. What is certain for a moment only would be lost at once.
    /// </summary>
    internal static async Task EnsureAliveAsync(ZabClient zab, CancellationToken cancellation)
    {
        if (!zab.Session.Lease.IsCertainToLast) await zab.SyncAsync(cancellation).ConfigureAwait(false);
        for (var pause = TimeSpan.Zero; !zab.Session.Lease.IsCertain; pause = zab.Session.Lease.SessionTimeout / 50)
        {
            // After a gap, Apache ZooKeeper renews the session only with the follower's next report.
            await Task.Delay(pause, zab.Session.Time, cancellation).ConfigureAwait(false);
            await zab.SyncAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Watches the znode from the session's thread. Unlike Exists, GetData leaves no watch on a missing znode.</summary>
    private void Guard(string path) => _zab.Send(new InlineCall(new GetData(path, Watch: true), reply =>
    {
        if (reply is not DataReply there) LoseZnode();
        else if (_disposed == 0 && path == Path && ReleaseRequest.Is(there.Data))
            ClientThreads.BeginCancel(_asked, _zab.Session.Time);
    })
    { IsUnordered = true, IsPersistent = true });

    private void OnEvent(string path, WatchEvent? fired)
    {
        if (fired is null or { Type: WatchEventType.NodeDeleted }) LoseZnode();
        else if (_disposed == 0) Guard(path);
    }

    /// <summary>Reports this hold's release or loss to the metrics.</summary>
    internal void Measure(MeasuredHold measured)
    {
        Interlocked.Exchange(ref _measured, measured);
        if (_isLost != 0) measured.Ended(isLoss: true);
    }

    /// <summary>
    /// Cancels a source together with <see cref="Lost"/>. A linked source would follow later, and only after the application's
    /// callbacks, which may block.
    /// </summary>
    /// <param name="source">Must never be disposed of.</param>
    internal void CancelWhenLost(CancellationTokenSource source)
    {
        ImmutableInterlocked.Update(ref _derived, derived => derived.Add(source));
        if (!IsLost) return;
        CancelTokens();
        _zab.Session.Lease.WaitForLosses();
    }

    /// <summary>Keeps the znode until disposal, even after a call has failed in an outage.</summary>
    internal Hold KeepThroughOutages()
    {
        _failedCall.Unregister();
        return this;
    }

    private void ReleaseIfLost()
    {
        if (IsHeld) return;
        LoseZnode();
        _zab.Session.Lease.WaitForLosses();
        _zab.Session.Outage.Defer(_release.Value);
    }

    private void LoseZnode()
    {
        _isGone = true;
        Lose();
    }

    /// <summary>Treats the hold as lost. Its znode stays until disposal.</summary>
    internal void Lose()
    {
        if (_disposed != 0) return;
        var isFirst = Interlocked.Exchange(ref _isLost, 1) == 0;
        CancelTokens();
        if (isFirst) _measured?.Ended(isLoss: true);
    }

    private void CancelTokens()
    {
        var losses = _zab.Session.Lease.Losses;
        losses.Add(_lost);
        // Work that a derived token has stopped reads Lost to learn why.
        foreach (var source in Volatile.Read(ref _derived)) losses.Add(source, after: _lost);
    }
}
