using System.Runtime.CompilerServices;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Generates unique ids. Each is larger than every id issued before it was requested; ids are not consecutive.
/// </summary>
/// <remarks>
/// The numbers also keep growing after <c>zab restore</c> and <c>zab begin</c>, which skip ahead. They then exceed 2^53, so
/// keep them as 64-bit integers.
/// </remarks>
public sealed class ZabIds
{
    private readonly SessionSource _source;
    private readonly string _path;

    /// <summary>Creates a generator that ends with one session.</summary>
    /// <param name="zab">The client.</param>
    /// <param name="path">
    /// A znode used only by this generator; created if missing. The ids are the zxids of its changes.
    /// </param>
    /// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
    public ZabIds(ZabClient zab, string path)
        : this(new SessionSource(zab), path)
    {
    }

    /// <summary>Creates a generator that outlasts sessions, as <see cref="ZabSessions"/> describes.</summary>
    /// <remarks>Pass a <see cref="ZabSessions"/>, or a host's <c>IZabClientProvider.GetAsync</c>.</remarks>
    /// <inheritdoc cref="ZabIds(ZabClient, string)"/>
    [OverloadResolutionPriority(-1)]
    public ZabIds(Func<CancellationToken, ValueTask<ZabClient>> clients, string path)
        : this(new SessionSource(clients), path)
    {
    }

    private ZabIds(SessionSource source, string path)
    {
        _source = source;
        _path = Paths.Check(path);
    }

    /// <summary>Returns the next id. A connection loss or a new session can only skip an id.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to generate ids.</exception>
    public Task<long> NextAsync(CancellationToken cancellation = default) =>
        _source.RunAsync(zab => DrawAsync(zab, cancellation), cancellation);

    private async Task<long> DrawAsync(ZabClient zab, CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                return (await zab.SetDataAsync(_path, [], -1, cancellation).ConfigureAwait(false)).ModifiedZxid;
            }
            catch (ZabException e) when (e.Error == ZabError.NoNode)
            {
                await zab.CreatePathAsync(_path, CreateMode.Persistent, cancellation).ConfigureAwait(false);
            }
            catch (ZabException e) when (e.Error == ZabError.ConnectionLoss)
            {
                // The number that may have been taken is not used.
            }
        }
    }
}
