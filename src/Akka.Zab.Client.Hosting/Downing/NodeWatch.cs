using System.Diagnostics;
using Akka.Cluster;
using Akka.Zab.Client;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Hosting;

/// <summary>Follows one node's ephemeral znode, its permit and its eviction record. Thread-safe.</summary>
internal sealed class NodeWatch : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private volatile ZnodeState? _presence;
    private volatile ZnodeState? _permit;
    private volatile ZnodeState? _record;
    private long _evictedAt;

    /// <param name="sessions">The sessions that read the znodes.</param>
    /// <param name="paths">Their paths.</param>
    /// <param name="node">The node.</param>
    /// <param name="onFailure">Receives each failure of a read, which is then repeated.</param>
    /// <param name="onFault">Called after a change, if the node lacks its permit or is evicted.</param>
    public NodeWatch(
        ZabSessions sessions, NodePaths paths, UniqueAddress node, Action<Exception> onFailure, Action? onFault)
    {
        var policy = new FollowPolicy(FollowScope.Copy, FollowScope.Copy) { Observe = onFailure };
        var stop = _stop.Token;
        Task.Run(() => FollowAsync(paths.PresenceOf(node), state => _presence = state), stop).Forget();
        Task.Run(() => FollowAsync(paths.PermitOf(node), state => _permit = state), stop).Forget();
        Task.Run(() => FollowAsync(paths.RecordOf(node), state => _record = state), stop).Forget();

        async Task FollowAsync(string path, Action<ZnodeState> publish)
        {
            var states = new SessionSource(sessions).FollowAsync(
                (zab, token) => zab.WatchZnodeAsync(path, rechecks: false, token), policy, stop);
            await foreach (var state in states.ConfigureAwait(false))
            {
                publish(state);
                if (IsEvicted) Interlocked.CompareExchange(ref _evictedAt, Stopwatch.GetTimestamp(), 0);
                if (IsLoaded && (LacksPermit || IsEvicted)) onFault?.Invoke();
            }
        }
    }

    /// <summary>The data of a node's ephemeral znode from its first permit on.</summary>
    public static ReadOnlySpan<byte> UsesPermit => "permit"u8;

    /// <summary>True once all znodes have been read.</summary>
    public bool IsLoaded => _presence is not null && _permit is not null && _record is not null;

    /// <summary>True if the node's ephemeral znode exists.</summary>
    public bool HasZnode => _presence is { Exists: true };

    /// <summary>True if the node's permit is gone. For a node that never had one, its other znode counts.</summary>
    public bool LacksPermit => _permit is { Exists: false }
        && (_presence is not { Exists: true } there || UsesPermit.SequenceEqual(there.Data));

    /// <summary>True if the node has an eviction record.</summary>
    public bool IsEvicted => _record is { Exists: true };

    /// <summary>The time since its first record was read, which may have been deleted since; null before.</summary>
    public TimeSpan? EvictedFor =>
        Volatile.Read(ref _evictedAt) is not 0 and var at ? Stopwatch.GetElapsedTime(at) : null;

    /// <summary>The content of the eviction record; null if there is none, or it is malformed.</summary>
    public EvictionRecord? Record => _record is { Exists: true, Data: var data } ? EvictionRecord.Parse(data) : null;

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
    }
}
