using System.Runtime.CompilerServices;

namespace Akka.Zab.Client.Recipes;

/// <summary>A counter shared by all clients.</summary>
/// <remarks>In a container, it is kept like a <see cref="ZabValue"/>.</remarks>
public sealed class ZabCounter
{
    private readonly SessionSource _source;
    private readonly ZabValue _value;
    private readonly string _path;

    /// <summary>Creates a counter that ends with one session.</summary>
    /// <param name="zab">The client.</param>
    /// <param name="path">
    /// The znode that stores the counter as decimal digits; created with 0 if missing, and never deleted.
    /// </param>
    /// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
    public ZabCounter(ZabClient zab, string path)
        : this(new SessionSource(zab), path)
    {
    }

    /// <summary>Creates a counter that outlasts sessions, as <see cref="ZabSessions"/> describes.</summary>
    /// <remarks>Pass a <see cref="ZabSessions"/>, or a host's <c>IZabClientProvider.GetAsync</c>.</remarks>
    /// <inheritdoc cref="ZabCounter(ZabClient, string)"/>
    [OverloadResolutionPriority(-1)]
    public ZabCounter(Func<CancellationToken, ValueTask<ZabClient>> clients, string path)
        : this(new SessionSource(clients), path)
    {
    }

    private ZabCounter(SessionSource source, string path) =>
        (_source, _value, _path) = (source, new ZabValue(source, path), path);

    /// <summary>Reads the counter from the connected server.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <remarks>Retried after a connection loss.</remarks>
    /// <exception cref="InvalidDataException">The znode does not contain a number.</exception>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the znode.</exception>
    public async Task<long> GetAsync(CancellationToken cancellation = default) =>
        AddBatch.Parse(_path, (await _value.GetAsync(cancellation).ConfigureAwait(false)).Data);

    /// <summary>Adds to the counter, exactly once.</summary>
    /// <param name="amount">What to add; negative to subtract.</param>
    /// <param name="cancellation">Cancels the wait; the amount may still be added.</param>
    /// <returns>The value after this add.</returns>
    /// <remarks>
    /// Concurrent adds of one session are sent as one write, so the znode does not store each value that they return.
    /// The leader adds, so sessions do not conflict. They use compare-and-set on Apache ZooKeeper, with
    /// <c>sessions.hold = off</c>, for numbers from 2^62 on, and for about ten seconds after another client's
    /// compare-and-set of the znode has failed.
    /// After a connection loss, checks whether the amount was added, and retries if not.
    /// </remarks>
    /// <exception cref="OverflowException">The sum does not fit in 64 bits; nothing was added.</exception>
    /// <exception cref="InvalidDataException">The znode does not contain a number.</exception>
    /// <exception cref="ConnectionLossException">
    /// The connection was lost and others have since changed the counter, so the outcome is unknown. A retry may add
    /// twice; if that matters, use a <see cref="ZabValue"/> that records who has added.
    /// </exception>
    /// <exception cref="SessionExpiredException">
    /// The session has ended. If the request was in flight, the amount may have been added.
    /// </exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read or write the znode.</exception>
    public async Task<long> AddAsync(long amount = 1, CancellationToken cancellation = default)
    {
        var zab = await _source.GetAsync(cancellation).ConfigureAwait(false);
        return await AddBatch.AddAsync(zab, _path, amount, cancellation).ConfigureAwait(false);
    }
}
