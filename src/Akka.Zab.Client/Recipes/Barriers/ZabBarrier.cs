using System.Runtime.CompilerServices;

namespace Akka.Zab.Client.Recipes;

/// <summary>A barrier that one client closes and opens; other clients wait while it is closed.</summary>
public sealed class ZabBarrier
{
    private readonly SessionSource _source;
    private readonly string _path;

    /// <summary>Creates a barrier that ends with one session.</summary>
    /// <param name="zab">The client.</param>
    /// <param name="path">The znode that exists while the barrier is closed.</param>
    /// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
    public ZabBarrier(ZabClient zab, string path)
        : this(new SessionSource(zab), path)
    {
    }

    /// <summary>Creates a barrier that outlasts sessions, as <see cref="ZabSessions"/> describes.</summary>
    /// <remarks>Pass a <see cref="ZabSessions"/>, or a host's <c>IZabClientProvider.GetAsync</c>.</remarks>
    /// <inheritdoc cref="ZabBarrier(ZabClient, string)"/>
    [OverloadResolutionPriority(-1)]
    public ZabBarrier(Func<CancellationToken, ValueTask<ZabClient>> clients, string path)
        : this(new SessionSource(clients), path)
    {
    }

    private ZabBarrier(SessionSource source, string path)
    {
        _source = source;
        _path = Paths.Check(path);
    }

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
    public async Task CloseAsync(CancellationToken cancellation = default)
    {
        var zab = await _source.GetAsync(cancellation).ConfigureAwait(false);
        await new LastingZnode(zab, _path).EnsureAsync(cancellation).ConfigureAwait(false);
    }

    /// <summary>Opens the barrier. Does nothing if it is already open.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <remarks>The operation is idempotent, and is retried after a connection loss.</remarks>
    /// <exception cref="SessionExpiredException">The session has ended; the barrier may have been opened.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to open the barrier.</exception>
    public async Task OpenAsync(CancellationToken cancellation = default)
    {
        var zab = await _source.GetAsync(cancellation).ConfigureAwait(false);
        await zab.DeleteTreeAsync(_path, cancellation).ConfigureAwait(false);
    }

    /// <summary>Waits until the barrier is open.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the barrier's znode.</exception>
    public Task WaitAsync(CancellationToken cancellation = default) =>
        _source.WaitAsync(zab => PassAsync(zab, cancellation), cancellation);

    private async Task<bool> PassAsync(ZabClient zab, CancellationToken cancellation)
    {
        // A new session's server may be behind the previous one's, and show the barrier before it was closed.
        if (_source.Renews) await zab.SyncAsync(cancellation).ConfigureAwait(false);
        using var listener = zab.Hub.Listen(_path);
        while (true)
        {
            var reply = await zab.Persistent.CallAsync(new GetData(_path, Watch: true), cancellation)
                .ConfigureAwait(false);
            if (reply is ErrorReply { Error: ZabError.NoNode }) return true;
            if (reply is ErrorReply error) throw error.ToException(_path);
            await listener.NextAsync(cancellation).ConfigureAwait(false);
        }
    }
}
