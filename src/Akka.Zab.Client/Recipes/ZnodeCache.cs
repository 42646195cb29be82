using System.Collections.Immutable;
using System.Runtime.CompilerServices;

namespace Akka.Zab.Client.Recipes;

/// <summary>A znode in a <see cref="ZnodeCache"/>.</summary>
/// <param name="Data">Its data; do not change it.</param>
/// <param name="CreatedZxid">The transaction that created it.</param>
/// <param name="ModifiedZxid">The transaction that last set its data.</param>
/// <param name="Version">How often its data was set.</param>
public sealed record CachedZnode(byte[]? Data, long CreatedZxid, long ModifiedZxid, int Version)
{
    internal bool IsSame(CachedZnode? other) =>
        other is not null && CreatedZxid == other.CreatedZxid && ModifiedZxid == other.ModifiedZxid;
}

/// <summary>A difference between one state of a <see cref="ZnodeCache"/> and the next.</summary>
/// <param name="Path">The znode's absolute path.</param>
/// <param name="Before">The previous state; null if the znode was created.</param>
/// <param name="After">The new state; null if the znode was deleted.</param>
public sealed record ZnodeChange(string Path, CachedZnode? Before, CachedZnode? After);

/// <summary>
/// An up-to-date local copy of a subtree. Every state of the cache is one that the subtree really had: transactions
/// appear atomically, and the cache never goes back in time. It survives reconnects.
/// </summary>
/// <remarks>
/// After a change, only the affected znodes are read again, in one request; after a connection loss, the whole subtree
/// is. The whole subtree is kept in memory.
/// </remarks>
public sealed class ZnodeCache : IAsyncDisposable
{
    private readonly ZabClient _zab;
    private readonly string _path;
    private readonly WatchListener _listener;
    private readonly CancellationTokenSource _stop = new();
    private readonly WatchedState<ImmutableSortedDictionary<string, CachedZnode>> _states = new(Empty);
    private readonly Task _following;

    private static readonly ImmutableSortedDictionary<string, CachedZnode> Empty =
        ImmutableSortedDictionary.Create<string, CachedZnode>(StringComparer.Ordinal);

    private ZnodeCache(ZabClient zab, string path)
    {
        _zab = zab;
        _path = path;
        _listener = zab.Hub.Listen(path, recursive: true);
        _following = _states.FollowAsync(FollowAsync);
    }

    /// <summary>
    /// A consistent snapshot of the znodes by path, in ordinal order. Empty while the root does not exist.
    /// </summary>
    public IReadOnlyDictionary<string, CachedZnode> Current => _states.Current;

    /// <summary>The same, to compare other states with.</summary>
    internal ImmutableSortedDictionary<string, CachedZnode> State => _states.Current;

    /// <summary>The changes that lead from nothing to a state.</summary>
    internal static IReadOnlyList<ZnodeChange> FromNothing(ImmutableSortedDictionary<string, CachedZnode> state) =>
        Changes(Empty, state);

    /// <summary>Reads a subtree and starts watching it.</summary>
    /// <param name="zab">The client. Znodes that it may not read are omitted.</param>
    /// <param name="path">The root of the subtree; it need not exist.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    public static async Task<ZnodeCache> StartAsync(
        ZabClient zab, string path, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(zab);
        ArgumentNullException.ThrowIfNull(path);
        var cache = new ZnodeCache(zab, path);
        try
        {
            await cache._states.Loaded.WaitAsync(cancellation).ConfigureAwait(false);
            return cache;
        }
        catch
        {
            await cache.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Yields the changes from now on, one batch per state. A slow reader gets the net change since its last batch.
    /// </summary>
    /// <param name="cancellation">Ends the operation.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    public async IAsyncEnumerable<IReadOnlyList<ZnodeChange>> ReadChangesAsync(
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        await foreach (var changes in ReadChangesAsync(_states.Current, cancellation).ConfigureAwait(false)) yield return changes;
    }

    /// <summary>The changes from a state that was read before.</summary>
    internal async IAsyncEnumerable<IReadOnlyList<ZnodeChange>> ReadChangesAsync(
        ImmutableSortedDictionary<string, CachedZnode> last,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var next in _states.ReadAsync(cancellation).ConfigureAwait(false))
        {
            var changes = Changes(last, next);
            last = next;
            if (changes.Count > 0) yield return changes;
        }
    }

    /// <summary>Stops updating the cache, and removes its watch.</summary>
    /// <remarks>Throws nothing.</remarks>
    public async ValueTask DisposeAsync()
    {
        if (_stop.IsCancellationRequested) return;
        await _stop.CancelAsync().ConfigureAwait(false);
        await _following.ConfigureAwait(false);
        // Others of this client may watch the same subtree. Nobody waits for the answer: there may be no connection.
        _zab.Hub.Leave(
            _listener, () => _ = _zab.CallAsync(new RemoveWatches(_path, WatchType.PersistentRecursive), default));
        _stop.Dispose();
    }

    internal static IReadOnlyList<ZnodeChange> Changes(
        ImmutableSortedDictionary<string, CachedZnode> before, ImmutableSortedDictionary<string, CachedZnode> after)
    {
        var changes = new List<ZnodeChange>();
        foreach (var (path, was) in before)
            if (!was.IsSame(after.GetValueOrDefault(path))) changes.Add(new(path, was, after.GetValueOrDefault(path)));
        foreach (var (path, now) in after)
            if (!before.ContainsKey(path)) changes.Add(new(path, null, now));
        return changes;
    }

    private async Task FollowAsync()
    {
        while (true)
        {
            if (!await LoadAsync().ConfigureAwait(false)) continue;
            _states.MarkLoaded();
            await FollowUntilLostAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Reads everything, watch first, and then again what has changed meanwhile.</summary>
    /// <returns>False if the connection came or went meanwhile, so that something may have been missed.</returns>
    private async Task<bool> LoadAsync()
    {
        var watched = await _zab
            .CallAsync(new AddWatch(_path, AddWatchMode.PersistentRecursive), _stop.Token).ConfigureAwait(false);
        if (watched is ErrorReply refused) throw refused.ToException(_path);
        var tree = Empty.ToBuilder();
        HashSet<string> level = [_path];
        var dirty = new HashSet<string>(StringComparer.Ordinal);
        while (level.Count > 0)
        {
            var children = new HashSet<string>(StringComparer.Ordinal);
            await SubtreeReader.ReadAsync(_zab, level, tree, children, _stop.Token).ConfigureAwait(false);
            level = children;
        }
        return Drain(dirty) && await SettleAsync(tree, dirty).ConfigureAwait(false);
    }

    private async Task FollowUntilLostAsync()
    {
        var dirty = new HashSet<string>(StringComparer.Ordinal);
        while (true)
        {
            if (await _listener.NextAsync(_stop.Token).ConfigureAwait(false) is not { } fired)
            {
                // The connection has come or gone: what happened without it, no watch tells.
                if (_zab.Hub.State != ConnectionState.Disconnected) return;
                continue;
            }
            dirty.Add(fired.Path);
            if (!Drain(dirty) || !await SettleAsync(_states.Current.ToBuilder(), dirty).ConfigureAwait(false)) return;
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
            var together = await SubtreeReader.ReadAsync(_zab, dirty, tree, null, _stop.Token).ConfigureAwait(false);
            var since = new HashSet<string>(StringComparer.Ordinal);
            if (!Drain(since)) return false;
            if (since.Count == 0 || (together && since.IsSubsetOf(dirty)))
            {
                _states.Publish(tree.ToImmutable());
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
