using System.Runtime.CompilerServices;

namespace Akka.Zab.Client.Recipes;

/// <summary>A value shared by all clients, updated by compare-and-set.</summary>
/// <remarks>
/// If the znode is a container, such as the parent of a lock, the first update adds the persistent child
/// <c>zab-keep</c>. Counters, configurations and barriers do the same. Groups, registries and configuration skip that
/// child, but caches and watches of znodes show it. Without the servers' history, or if the child is refused, an empty
/// value is deleted with the container. On Apache ZooKeeper, any value is.
/// </remarks>
public sealed class ZabValue
{
    private readonly SessionSource _source;
    private readonly string _path;

    /// <summary>Creates a value that ends with one session.</summary>
    /// <param name="zab">The client.</param>
    /// <param name="path">The znode that stores the value; created empty if missing, and never deleted.</param>
    /// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
    public ZabValue(ZabClient zab, string path)
        : this(new SessionSource(zab), path)
    {
    }

    /// <summary>Creates a value that outlasts sessions, as <see cref="ZabSessions"/> describes.</summary>
    /// <remarks>Pass a <see cref="ZabSessions"/>, or a host's <c>IZabClientProvider.GetAsync</c>.</remarks>
    /// <inheritdoc cref="ZabValue(ZabClient, string)"/>
    [OverloadResolutionPriority(-1)]
    public ZabValue(Func<CancellationToken, ValueTask<ZabClient>> clients, string path)
        : this(new SessionSource(clients), path)
    {
    }

    internal ZabValue(SessionSource source, string path)
    {
        _source = source;
        _path = Paths.Check(path);
    }

    /// <summary>Reads the value from the connected server; null if it was never set.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <remarks>Retried after a connection loss.</remarks>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the znode.</exception>
    public Task<ZnodeState> GetAsync(CancellationToken cancellation = default) =>
        _source.RunAsync(zab => ReadAsync(zab, _path, cancellation), cancellation);

    /// <summary>
    /// Updates the value atomically. On a conflict, the change is computed again from the newer value.
    /// </summary>
    /// <param name="change">
    /// Computes the new value from the current one. It may be called several times, so it must have no side effects.
    /// </param>
    /// <param name="cancellation">Cancels the wait; the change may still be applied.</param>
    /// <returns>The value that was set.</returns>
    /// <remarks>
    /// One session's updates of a path take turns. The next one begins early if <paramref name="change"/> still runs
    /// or is repeated a second after its first call, or starts an update itself.
    /// After a connection loss, checks whether the change was applied, and retries if not.
    /// </remarks>
    /// <exception cref="ConnectionLossException">
    /// The connection was lost and others have since changed the value, so the outcome is unknown. Read the value to
    /// decide whether to retry; storing change ids in it makes that possible.
    /// </exception>
    /// <exception cref="SessionExpiredException">
    /// The session has ended. If the request was in flight, the change may have been applied.
    /// </exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read or write the znode.</exception>
    /// <exception cref="QuotaExceededException">A hard quota would be exceeded; nothing was changed.</exception>
    public async Task<ZnodeState> UpdateAsync(Func<byte[]?, byte[]> change, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        var zab = await _source.GetAsync(cancellation).ConfigureAwait(false);
        using var turn = await UpdateTurn.TakeAsync(zab, _path, cancellation).ConfigureAwait(false);
        var attempts = new CompareAndSet(zab, _path, cancellation);
        while (true)
        {
            var present = await attempts.ReadOrCreateAsync().ConfigureAwait(false);
            var data = turn.RunCallback(change, present.Data);
            if (await attempts.TrySetAsync(data, present.Stat).ConfigureAwait(false) is { } stat)
                return new ZnodeState(data, stat);
        }
    }

    private static async Task<ZnodeState> ReadAsync(ZabClient zab, string path, CancellationToken cancellation)
    {
        var data = await zab.TryReadAsync<DataReply>(new GetData(path), cancellation).ConfigureAwait(false);
        return new ZnodeState(data?.Data, data?.Stat);
    }
}
