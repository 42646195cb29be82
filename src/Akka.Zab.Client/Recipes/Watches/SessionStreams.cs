using System.Runtime.CompilerServices;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// The <see cref="WatchStreams"/> across sessions. After its first item, a stream waits through outages,
/// expiries and watches that a full server refuses, and then reports what has changed meanwhile.
/// </summary>
public static class SessionStreams
{
    /// <summary>Yields a znode's current state, then a new one whenever it is created, set or deleted.</summary>
    /// <param name="sessions">The sessions.</param>
    /// <param name="path">The znode's absolute path; it need not exist.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    /// <exception cref="OperationTimeoutException">No session could be opened for the first item.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow the client to read the znode.</exception>
    /// <exception cref="ObjectDisposedException">The sessions have been disposed.</exception>
    public static IAsyncEnumerable<ZnodeState> WatchDataAsync(
        this ZabSessions sessions, string path, CancellationToken cancellationToken = default) =>
        new SessionSource(sessions).WatchDataAsync(path, cancellationToken);

    /// <summary>Yields a znode's current children, then a new list whenever a child is created or deleted.</summary>
    /// <param name="sessions">The sessions.</param>
    /// <param name="path">The znode's absolute path. The stream yields null while it does not exist.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    /// <exception cref="OperationTimeoutException">No session could be opened for the first item.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow the client to read the znode.</exception>
    /// <exception cref="ObjectDisposedException">The sessions have been disposed.</exception>
    public static IAsyncEnumerable<ChildrenReply?> WatchChildrenAsync(
        this ZabSessions sessions, string path, CancellationToken cancellationToken = default) =>
        new SessionSource(sessions).WatchDistinctAsync(
            (zab, token) => zab.WatchChildrenAsync(path, token),
            static children => (children?.Stat.CreatedZxid, children?.Stat.ChildrenZxid), cancellationToken);

    /// <summary>
    /// Yields a subtree's current znodes as creations (possibly none), then batches of changes. The changes between two
    /// sessions arrive as one batch.
    /// </summary>
    /// <param name="sessions">The sessions. Znodes that the client may not read are omitted.</param>
    /// <param name="path">The root of the subtree, which need not exist. All of it is kept in memory.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    /// <exception cref="OperationTimeoutException">No session could be opened for the first item.</exception>
    /// <exception cref="NoAuthException">The ACLs no longer allow the client to read the root.</exception>
    /// <exception cref="ObjectDisposedException">The sessions have been disposed.</exception>
    public static IAsyncEnumerable<IReadOnlyList<ZnodeChange>> WatchSubtreeAsync(
        this ZabSessions sessions, string path, CancellationToken cancellationToken = default) =>
        new SessionSource(sessions).WatchSubtreeAsync(path, cancellationToken);

    /// <summary>
    /// Restarts a stream of states in each session, such as that of <see cref="ZabGroup.WatchAsync"/> or
    /// <see cref="ZabServiceRegistry.WatchAsync"/>. Each session begins with the current state, even if it is unchanged.
    /// </summary>
    /// <typeparam name="T">The state.</typeparam>
    /// <param name="sessions">The sessions.</param>
    /// <param name="watch">Starts the stream on a client; it must throw <see cref="SessionExpiredException"/> at an expiry.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    /// <exception cref="OperationTimeoutException">No session could be opened for the first item.</exception>
    /// <exception cref="ObjectDisposedException">The sessions have been disposed.</exception>
    public static IAsyncEnumerable<T> WatchAsync<T>(
        this ZabSessions sessions, Func<ZabClient, CancellationToken, IAsyncEnumerable<T>> watch,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(watch);
        return new SessionSource(sessions).WatchAsync(watch, cancellationToken);
    }

    internal static IAsyncEnumerable<ZnodeState> WatchDataAsync(
        this SessionSource source, string path, CancellationToken cancellationToken, FollowPolicy? policy = null) =>
        source.WatchDistinctAsync(
            (zab, token) => zab.WatchDataAsync(path, token),
            static state => (state.Stat?.CreatedZxid, state.Stat?.ModifiedZxid), cancellationToken, policy);

    internal static async IAsyncEnumerable<IReadOnlyList<ZnodeChange>> WatchSubtreeAsync(
        this SessionSource source, string path, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var cache = await ZnodeCache.LoadAsync(source, path, cancellationToken, FollowPolicy.Stream)
            .ConfigureAwait(false);
        await using var _ = cache.ConfigureAwait(false);
        var first = cache.State;
        yield return first.ChangesSince(SubtreeState.Empty);
        await foreach (var changes in cache.ReadChangesAsync(first, cancellationToken).ConfigureAwait(false))
            yield return changes;
    }
}
