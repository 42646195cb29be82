namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Generates unique ids. Each is larger than every id issued before it was requested; ids are not consecutive.
/// </summary>
/// <remarks>
/// The numbers also keep growing after <c>zab restore</c> and <c>zab begin</c>, which skip ahead. They then exceed 2^53, so
/// keep them as 64-bit integers.
/// </remarks>
/// <param name="zab">The client.</param>
/// <param name="path">
/// A znode used only by this generator; created if missing. The ids are the zxids of its changes.
/// </param>
/// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
public sealed class ZabIds(ZabClient zab, string path)
{
    private readonly string _path = Paths.Check(zab, path);

    /// <summary>Returns the next id. A connection loss can only skip an id.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to generate ids.</exception>
    public async Task<long> NextAsync(CancellationToken cancellation = default)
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
