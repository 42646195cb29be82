using Akka.Zab.Client;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Hosting;

/// <summary>Follows one node's ephemeral znode and its eviction record. Thread-safe.</summary>
internal sealed class NodeWatch : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private volatile ZnodeState? _presence;
    private volatile ZnodeState? _record;

    /// <param name="sessions">The sessions that read the znodes.</param>
    /// <param name="presencePath">The path of the ephemeral znode.</param>
    /// <param name="recordPath">The path of the record.</param>
    /// <param name="onFailure">Receives each failure of a read, which is then repeated.</param>
    public NodeWatch(ZabSessions sessions, string presencePath, string recordPath, Action<Exception> onFailure)
    {
        var policy = new FollowPolicy(FollowScope.Copy, FollowScope.Copy) { Observe = onFailure };
        var stop = _stop.Token;
        Task.Run(() => FollowAsync(presencePath, state => _presence = state), stop).Forget();
        Task.Run(() => FollowAsync(recordPath, state => _record = state), stop).Forget();

        async Task FollowAsync(string path, Action<ZnodeState> publish)
        {
            var states = new SessionSource(sessions).FollowAsync(
                (zab, token) => zab.WatchZnodeAsync(path, rechecks: false, token), policy, stop);
            await foreach (var state in states.ConfigureAwait(false)) publish(state);
        }
    }

    /// <summary>True once both znodes have been read.</summary>
    public bool IsLoaded => _presence is not null && _record is not null;

    /// <summary>True if the node's ephemeral znode exists.</summary>
    public bool HasZnode => _presence is { Exists: true };

    /// <summary>True if the node has an eviction record.</summary>
    public bool IsEvicted => _record is { Exists: true };

    /// <summary>The content of the eviction record; null if there is none, or it is malformed.</summary>
    public EvictionRecord? Record => _record is { Exists: true, Data: var data } ? EvictionRecord.Parse(data) : null;

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
    }
}
