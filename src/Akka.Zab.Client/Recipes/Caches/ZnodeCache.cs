using System.Runtime.CompilerServices;

namespace Akka.Zab.Client.Recipes;

/// <summary>A znode in a <see cref="ZnodeCache"/>.</summary>
/// <param name="Data">Its data; do not change it.</param>
/// <param name="CreatedZxid">The transaction that created it.</param>
/// <param name="ModifiedZxid">The transaction that last set its data.</param>
/// <param name="Version">How often its data was set.</param>
public sealed record CachedZnode(byte[]? Data, long CreatedZxid, long ModifiedZxid, int Version)
{
    // The znodes that tests make up have no zxids.
    internal bool IsSame(CachedZnode? other) =>
        other is not null && CreatedZxid == other.CreatedZxid && ModifiedZxid == other.ModifiedZxid
        && (ModifiedZxid != 0 || Data.AsSpan().SequenceEqual(other.Data));
}

/// <summary>A difference between one state of a <see cref="ZnodeCache"/> and the next.</summary>
/// <param name="Path">The znode's absolute path.</param>
/// <param name="Before">The previous state; null if the znode was created.</param>
/// <param name="After">The new state; null if the znode was deleted.</param>
public sealed record ZnodeChange(string Path, CachedZnode? Before, CachedZnode? After);

/// <summary>
/// An up-to-date local copy of a subtree. Every state of the cache is one that the subtree really had: transactions
/// appear atomically, and the cache never goes back in time. It survives reconnects, and also session
/// expiry if it is started with <see cref="ZabSessions"/>.
/// </summary>
/// <remarks>
/// <para>
/// After a change, only the affected znodes are read again; after a connection loss, the whole subtree is. The whole
/// subtree is kept in memory. On Apache ZooKeeper, a subtree that keeps changing faster than it
/// can be read may be shown with znodes from slightly different times.
/// </para>
/// <para>
/// Once it is loaded, the cache outlasts every failure but the end of its last session: it keeps its state, logs a
/// warning and retries. That includes a root that it may no longer read, and a znode whose data and list of children
/// exceed <c>MaxFrame</c>. <see cref="WatchStreams"/> says how it finds a change that an ACL has hidden.
/// </para>
/// </remarks>
public sealed class ZnodeCache : IAsyncDisposable
{
    private readonly WatchedState<SubtreeState> _states = new(SubtreeState.Empty);

    private ZnodeCache()
    {
    }

    /// <summary>
    /// A consistent snapshot of the znodes by path, in ordinal order. Empty while the root does not exist.
    /// </summary>
    public IReadOnlyDictionary<string, CachedZnode> Current => _states.Current.Znodes;

    /// <summary>The same, to compare other states with.</summary>
    internal SubtreeState State => _states.Current;

    /// <summary>Reads a subtree and starts watching it.</summary>
    /// <param name="zab">The client. Znodes that it may not read are omitted.</param>
    /// <param name="path">The root of the subtree; it need not exist.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    public static async Task<ZnodeCache> StartAsync(
        ZabClient zab, string path, CancellationToken cancellation = default) =>
        await LoadAsync(new SessionSource(zab), path, cancellation).ConfigureAwait(false);

    /// <summary>
    /// Reads a subtree and watches it across sessions. The cache keeps its content through an outage or expiry, reloads
    /// it in the next session, and reports the differences as one batch.
    /// </summary>
    /// <param name="clients">
    /// Returns a client with a live session: a <see cref="ZabSessions"/>, or in a .NET host <c>IZabClientProvider.GetAsync</c>.
    /// </param>
    /// <param name="path">The root of the subtree; it need not exist. Znodes that the client may not read are omitted.</param>
    /// <param name="cancellationToken">Cancels the first load.</param>
    /// <exception cref="OperationTimeoutException">No session could be opened for the first load.</exception>
    /// <exception cref="ObjectDisposedException">The sessions have been disposed.</exception>
    [OverloadResolutionPriority(-1)]
    public static Task<ZnodeCache> StartAsync(
        Func<CancellationToken, ValueTask<ZabClient>> clients, string path, CancellationToken cancellationToken = default) =>
        LoadAsync(new SessionSource(clients), path, cancellationToken);

    internal static async Task<ZnodeCache> LoadAsync(
        SessionSource source, string path, CancellationToken cancellation, FollowPolicy? policy = null)
    {
        ArgumentNullException.ThrowIfNull(path);
        var cache = new ZnodeCache();
        policy ??= FollowPolicy.CopyOf(source, path);
        await cache._states.LoadAsync(source, path, policy, new SubtreeFollower(path).FollowAsync, cancellation)
            .ConfigureAwait(false);
        return cache;
    }

    /// <summary>
    /// Yields the changes since this call, one batch per state. A slow reader gets the net change since its last batch.
    /// </summary>
    /// <param name="cancellation">Ends the operation.</param>
    /// <exception cref="SessionExpiredException">The cache was started with one client, whose session has ended.</exception>
    /// <exception cref="ObjectDisposedException">The cache was started with sessions, which have been disposed.</exception>
    public IAsyncEnumerable<IReadOnlyList<ZnodeChange>> ReadChangesAsync(CancellationToken cancellation = default) =>
        ReadChangesAsync(_states.Current, cancellation);

    /// <summary>The changes from a state that was read before.</summary>
    internal async IAsyncEnumerable<IReadOnlyList<ZnodeChange>> ReadChangesAsync(
        SubtreeState last, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var next in _states.ReadAsync(cancellation).ConfigureAwait(false))
        {
            var changes = next.ChangesSince(last);
            last = next;
            if (changes.Count > 0) yield return changes;
        }
    }

    /// <summary>Stops updating the cache, and removes its watch.</summary>
    /// <remarks>Throws nothing.</remarks>
    public ValueTask DisposeAsync() => _states.StopAsync();
}
