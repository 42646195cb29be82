using System.Collections.Immutable;

namespace Akka.Zab.Client.Recipes;

/// <summary>Publishes the states of a subtree for as long as one session lasts. Disposal removes its watch.</summary>
internal sealed class SubtreeFollower(
    ZabClient zab, string path, WatchedState<ImmutableSortedDictionary<string, CachedZnode>> states, CancellationToken stop)
    : IDisposable
{
    private readonly WatchListener _listener = zab.Hub.Listen(path, recursive: true);

    /// <summary>Runs until it is cancelled or fails, as it does when the session ends.</summary>
    public async Task FollowAsync()
    {
        while (true)
        {
            if (!await LoadAsync().ConfigureAwait(false)) continue;
            states.MarkLoaded();
            await FollowUntilLostAsync().ConfigureAwait(false);
        }
    }

    // Other users of this client may watch the same subtree. The reply is not awaited, because there may be no connection.
    public void Dispose() =>
        zab.Hub.Leave(_listener, () => zab.CallAsync(new RemoveWatches(path, WatchType.PersistentRecursive), default).Forget());

    /// <summary>Reads everything, watch first, and then again what has changed meanwhile.</summary>
    /// <returns>False if the connection came or went meanwhile, so that something may have been missed.</returns>
    private async Task<bool> LoadAsync()
    {
        var watched = await zab
            .CallAsync(new AddWatch(path, AddWatchMode.PersistentRecursive), stop).ConfigureAwait(false);
        if (watched is ErrorReply refused) throw refused.ToException(path);
        var tree = ZnodeCache.Empty.ToBuilder();
        HashSet<string> level = [path];
        var dirty = new HashSet<string>(StringComparer.Ordinal);
        while (level.Count > 0)
        {
            var children = new HashSet<string>(StringComparer.Ordinal);
            await SubtreeReader.ReadAsync(zab, level, tree, children, stop).ConfigureAwait(false);
            level = children;
        }
        return Drain(dirty) && await SettleAsync(tree, dirty).ConfigureAwait(false);
    }

    private async Task FollowUntilLostAsync()
    {
        var dirty = new HashSet<string>(StringComparer.Ordinal);
        while (true)
        {
            if (await _listener.NextAsync(stop).ConfigureAwait(false) is not { } fired)
            {
                // The connection has come or gone: what happened without it, no watch tells.
                if (zab.Hub.State != ConnectionState.Disconnected) return;
                continue;
            }
            dirty.Add(fired.Path);
            if (!Drain(dirty) || !await SettleAsync(states.Current.ToBuilder(), dirty).ConfigureAwait(false)) return;
        }
    }

    /// <summary>
    /// Reads what has changed, in one request, until nothing else has changed before its answer came: then the tree is
    /// that of the answer's time. What is read in that request may have changed again; that is the next state.
    /// </summary>
    /// <returns>False if the connection was lost meanwhile.</returns>
    private async Task<bool> SettleAsync(
        ImmutableSortedDictionary<string, CachedZnode>.Builder tree, HashSet<string> dirty)
    {
        while (true)
        {
            var together = await SubtreeReader.ReadAsync(zab, dirty, tree, null, stop).ConfigureAwait(false);
            var since = new HashSet<string>(StringComparer.Ordinal);
            if (!Drain(since)) return false;
            if (since.Count == 0 || (together && since.IsSubsetOf(dirty)))
            {
                states.Publish(tree.ToImmutable());
                if (since.Count == 0)
                {
                    dirty.Clear();
                    return true;
                }
            }
            if (together) dirty.UnionWith(since);
            else dirty = since;
        }
    }

    /// <summary>Takes what has been told so far.</summary>
    /// <returns>False if the connection was lost meanwhile.</returns>
    private bool Drain(HashSet<string> dirty)
    {
        while (_listener.TryNext(out var fired))
        {
            if (fired is null) return false;
            dirty.Add(fired.Path);
        }
        return true;
    }
}
