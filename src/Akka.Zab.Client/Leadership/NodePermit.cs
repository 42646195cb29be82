using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Leadership;

/// <summary>
/// Lets a cluster node's fenced actors take messages only while its permit, an ephemeral znode in a short session,
/// certainly exists. Others may therefore free the holds of an evicted node that has no permit. Thread-safe.
/// </summary>
internal sealed class NodePermit(ActorSystem system) : IExtension
{
    // A fence can close while its actors wait.
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(1);

    private readonly CoordinatedShutdown _shutdown = CoordinatedShutdown.Get(system);
    private readonly ILoggingAdapter _log = Logging.GetLogger(system, typeof(NodePermit));
    private readonly Lock _lock = new();
    private ImmutableHashSet<ZabSessions> _covered = [];
    private volatile Hold? _hold;
    private volatile bool _isRevoked;
    private TaskCompletionSource? _delay;
    private long? _waitingSince;

    /// <summary>Deletes a hold's znode once its node has forfeited it, unless the token is cancelled first.</summary>
    public Func<ZabClient, string, Stat, CancellationToken, Task>? FreeAsync { get; set; }

    /// <summary>Always true before the first grant, because nobody frees this node's holds until then.</summary>
    public bool IsValid => _hold?.IsExclusive != false;

    public static NodePermit Of(ActorSystem system) => system.WithExtension<NodePermit, Provider>();

    /// <summary>Makes the fenced holds in these sessions depend on the permit; false if they do already.</summary>
    public bool Cover(ZabSessions sessions) => ImmutableInterlocked.Update(ref _covered, all => all.Add(sessions));

    public bool Covers(ZabSessions sessions) => Volatile.Read(ref _covered).Contains(sessions);

    /// <summary>Grants the permit, and returns when its znode is gone or its session needs a new holder.</summary>
    /// <param name="zab">The session of the znode. It has read that this node has no eviction record.</param>
    /// <param name="path">The znode.</param>
    public Task HoldAsync(ZabClient zab, string path)
    {
        // As for a lock, the client renews the session without the thread pool, and leaves a silent server early.
        var hold = new PermitHold(zab, path).KeepThroughOutages();
        Hold? previous;
        lock (_lock)
        {
            (previous, _hold) = (_hold, hold);
            if (_waitingSince is { } since)
            {
                var waited = zab.Session.Time.GetElapsedTime(since).TotalSeconds;
                _log.Info("This node has its permit again. Its singletons and shards have waited {0:0.0} s.", waited);
            }
            _waitingSince = null;
            _delay?.TrySetResult();
        }
        previous?.DisposeAsync().AsTask().Forget();
        return hold.UntilEndedAsync(static () => { }, CancellationToken.None);
    }

    /// <summary>Notes that no grant will follow.</summary>
    public void Revoke() => _isRevoked = true;

    /// <summary>Ends the holds of the covered sessions, which also stops the actors that have no message.</summary>
    public void LoseHolds()
    {
        foreach (var sessions in Volatile.Read(ref _covered)) sessions.Last?.Session.Lease.LoseHolds();
    }

    /// <summary>Returns what the work in a session must wait for before it asks again; null if nothing.</summary>
    public Task? FindDelay(ZabClient zab)
    {
        if (IsValid || !Covers(zab)) return null;
        lock (_lock)
        {
            if (IsValid) return null;
            if (_waitingSince is null && !_isRevoked && _shutdown.ShutdownReason is null)
            {
                _log.Warning(
                    "This node's permit has expired, as after a pause or without a quorum of servers. Its singletons "
                    + "and shards take no message until it has a new one.");
            }
            _waitingSince ??= zab.Session.Time.GetTimestamp();
            if (_delay is { Task.IsCompleted: false }) return _delay.Task;
            var delay = _delay = new(TaskCreationOptions.RunContinuationsAsynchronously);
            Task.Delay(RecheckInterval, zab.Session.Time).ConfigureAwait(false).GetAwaiter()
                .UnsafeOnCompleted(() => delay.TrySetResult());
            return delay.Task;
        }
    }

    /// <summary>
    /// False if the actors below a hold must stop instead of waiting. A lost hold's termination message would wait
    /// beside a successor, and servers that refuse the permit would keep the hold from every other node.
    /// </summary>
    public bool MayWait(Hold hold)
    {
        if (_isRevoked || _shutdown.ShutdownReason is not null || !hold.IsHeld) return false;
        var (time, limit) = (hold.Client.Session.Time, hold.Client.Session.Lease.SessionTimeout / 2);
        lock (_lock) return _waitingSince is not { } since || time.GetElapsedTime(since) < limit;
    }

    /// <summary>Waits until a hold's znode is gone, and deletes it if its node forfeits it meanwhile.</summary>
    /// <param name="zab">A session that the permit covers.</param>
    /// <param name="path">The znode.</param>
    /// <param name="isFenced">Tells from the znode's data whether its holder works only below a fence.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task WhenFreeAsync(
        ZabClient zab, string path, Func<byte[]?, bool> isFenced, CancellationToken cancellationToken)
    {
        CancellationTokenSource? freeing = null;
        try
        {
            var states = zab.Persistent.WatchZnodeAsync(path, rechecks: false, cancellationToken);
            await foreach (var (data, stat) in states.ConfigureAwait(false))
            {
                if (stat is null) return;
                // After a change, another node may have the znode.
                freeing?.CancelAsync().Forget();
                if (isFenced(data)) FreeAsync!(zab.Persistent, path, stat.Value, (freeing = new()).Token).Forget();
            }
        }
        finally
        {
            freeing?.CancelAsync().Forget();
        }
    }

    // An earlier session has ended, and so has no hold.
    private bool Covers(ZabClient zab) =>
        Volatile.Read(ref _covered).Any(sessions => sessions.Last?.Session == zab.Session);

    /// <summary>A hold whose znode stays for the next one.</summary>
    private sealed class PermitHold(ZabClient zab, string path) : Hold(zab, path, fencingToken: 0)
    {
        private protected override Task ReleaseAsync() => Task.CompletedTask;
    }

    private sealed class Provider : ExtensionIdProvider<NodePermit>
    {
        public override NodePermit CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
