namespace Akka.Zab.Client.Recipes;

/// <summary>A barrier that one client closes and opens; other clients wait while it is closed.</summary>
/// <param name="zab">The client.</param>
/// <param name="path">The znode that exists while the barrier is closed.</param>
/// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
public sealed class ZabBarrier(ZabClient zab, string path)
{
    private readonly string _path = Paths.Check(zab, path);

    /// <summary>
    /// Closes the barrier. It stays closed after this client's session ends. Does nothing if it is already closed.
    /// </summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <remarks>
    /// The operation is idempotent, and is retried after a connection loss. A container is kept like that of a
    /// <see cref="ZabValue"/>.
    /// </remarks>
    /// <exception cref="SessionExpiredException">The session has ended; the barrier may have been closed.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to close the barrier.</exception>
    public Task CloseAsync(CancellationToken cancellation = default) =>
        new LastingZnode(zab, _path).EnsureAsync(cancellation);

    /// <summary>Opens the barrier. Does nothing if it is already open.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <remarks>The operation is idempotent, and is retried after a connection loss.</remarks>
    /// <exception cref="SessionExpiredException">The session has ended; the barrier may have been opened.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to open the barrier.</exception>
    public Task OpenAsync(CancellationToken cancellation = default) => zab.DeleteTreeAsync(_path, cancellation);

    /// <summary>Waits until the barrier is open.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the barrier's znode.</exception>
    public async Task WaitAsync(CancellationToken cancellation = default)
    {
        using var listener = zab.Hub.Listen(_path);
        while (true)
        {
            var reply = await zab.Persistent.CallAsync(new GetData(_path, Watch: true), cancellation)
                .ConfigureAwait(false);
            if (reply is ErrorReply { Error: ZabError.NoNode }) return;
            if (reply is ErrorReply error) throw error.ToException(_path);
            await listener.NextAsync(cancellation).ConfigureAwait(false);
        }
    }
}
