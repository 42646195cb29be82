using System.Runtime.CompilerServices;

namespace Akka.Zab.Client.Recipes;

/// <summary>The state of a znode at one point in time.</summary>
/// <param name="Data">The data; also null if the znode does not exist.</param>
/// <param name="Stat">Its stat; null if it does not exist.</param>
public sealed record ZnodeState(byte[]? Data, Stat? Stat)
{
    /// <summary>Whether it exists.</summary>
    public bool Exists => Stat is not null;
}

/// <summary>
/// Watches as asynchronous streams. They survive reconnects, never repeat a state or go back in time, and always reach
/// the latest state. If states change faster than they are read, intermediate ones are skipped.
/// </summary>
/// <remarks>
/// Servers do not report a change while an ACL denies reading the znode. So streams, caches and configurations also
/// read their state again every 10 s, or less often if a session follows more than 50 znodes or kilobytes.
/// </remarks>
public static class WatchStreams
{
    /// <summary>Yields a znode's current state, then a new one whenever it is created, set or deleted.</summary>
    /// <param name="zab">The client.</param>
    /// <param name="path">The znode's absolute path; it need not exist.</param>
    /// <param name="cancellation">Ends the operation.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the znode.</exception>
    public static IAsyncEnumerable<ZnodeState> WatchDataAsync(
        this ZabClient zab, string path, CancellationToken cancellation = default) =>
        zab.WatchZnodeAsync(path, rechecks: true, cancellation);

    /// <summary>Yields the states of a znode. A recipe's own znode needs no <see cref="Recheck"/>.</summary>
    internal static async IAsyncEnumerable<ZnodeState> WatchZnodeAsync(
        this ZabClient zab, string path, bool rechecks, [EnumeratorCancellation] CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(zab);
        using var listener = zab.Hub.Listen(path);
        using var recheck = rechecks ? new Recheck(zab, listener.Wake) : null;
        (bool Told, (long, long)? Version) last = default;
        while (true)
        {
            var data = await zab.ReadWatchedAsync<DataReply>(new GetData(path, Watch: true), cancellation)
                .ConfigureAwait(false);
            recheck?.Schedule(data?.Data?.Length ?? 0);
            var state = new ZnodeState(data?.Data, data?.Stat);
            (long, long)? version = state.Stat is { } stat ? (stat.CreatedZxid, stat.ModifiedZxid) : null;
            if (!last.Told || last.Version != version)
            {
                last = (true, version);
                yield return state;
            }
            await listener.NextAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Yields a znode's current children, then a new list whenever a child is created or deleted.</summary>
    /// <param name="zab">The client.</param>
    /// <param name="path">The znode's absolute path. The stream yields null while it does not exist.</param>
    /// <param name="cancellation">Ends the operation.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the znode.</exception>
    public static async IAsyncEnumerable<ChildrenReply?> WatchChildrenAsync(
        this ZabClient zab, string path, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(zab);
        using var listener = zab.Hub.Listen(path);
        using var recheck = new Recheck(zab, listener.Wake);
        (bool Told, (long, long)? Version) last = default;
        while (true)
        {
            var children = await zab.ReadWatchedAsync<ChildrenReply>(new GetChildren(path, Watch: true), cancellation)
                .ConfigureAwait(false);
            recheck.Schedule(children?.Names.Sum(static name => name.Length) ?? 0);
            (long, long)? version = children is null ? null : (children.Stat.CreatedZxid, children.Stat.ChildrenZxid);
            if (!last.Told || last.Version != version)
            {
                last = (true, version);
                yield return children;
            }
            await listener.NextAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Yields a subtree's current znodes as creations (possibly none), then batches of changes. The changes of one
    /// transaction arrive together, and none is lost or repeated across reconnects: each batch leads from the previous
    /// state to a later state that the subtree really had. A slow reader gets the net change since its last batch.
    /// </summary>
    /// <param name="zab">The client. Znodes that it may not read are omitted.</param>
    /// <param name="path">The root of the subtree, which need not exist. All of it is kept in memory.</param>
    /// <param name="cancellation">Ends the operation.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs no longer allow this client to read the root.</exception>
    public static async IAsyncEnumerable<IReadOnlyList<ZnodeChange>> WatchSubtreeAsync(
        this ZabClient zab, string path, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        await foreach (var changes in new SessionSource(zab).WatchSubtreeAsync(path, cancellation).ConfigureAwait(false))
            yield return changes;
    }

    /// <summary>Reads with a watch that is left in any case: null with one on the creation of a missing znode.</summary>
    internal static async Task<T?> ReadWatchedAsync<T>(
        this ZabClient zab, ReadRequest read, CancellationToken cancellation) where T : Reply
    {
        zab = zab.Persistent;
        while (true)
        {
            if (await zab.TryReadAsync<T>(read, cancellation).ConfigureAwait(false) is { } there) return there;
            var exists = new Exists(read.Path, Watch: true);
            if (await zab.TryReadAsync<StatReply>(exists, cancellation).ConfigureAwait(false) is null) return null;
            // Created in between: read it.
        }
    }

    /// <summary>Reads a znode that may be missing: null then.</summary>
    internal static async Task<T?> TryReadAsync<T>(
        this ZabClient zab, ReadRequest read, CancellationToken cancellation) where T : Reply
    {
        var reply = await zab.Unordered.CallAsync(read, cancellation).ConfigureAwait(false);
        return reply is ErrorReply { Error: ZabError.NoNode } ? null : ZabClient.Expect<T>(reply, read.Path);
    }
}
