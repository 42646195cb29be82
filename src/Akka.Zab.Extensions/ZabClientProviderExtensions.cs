using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Extensions;

/// <summary>Watches that outlive the sessions of a host's client.</summary>
public static class ZabClientProviderExtensions
{
    /// <summary>
    /// Restarts a stream of states in each session, like <see cref="SessionStreams.WatchAsync"/>. Each session begins
    /// with the current state, even if it is unchanged.
    /// </summary>
    /// <typeparam name="T">The state.</typeparam>
    /// <param name="clients">The host's client.</param>
    /// <param name="watch">Starts the stream on a client; it must throw <see cref="SessionExpiredException"/> at an expiry.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    /// <exception cref="OperationTimeoutException">No session could be opened for the first item.</exception>
    /// <exception cref="ObjectDisposedException">The host has stopped.</exception>
    public static IAsyncEnumerable<T> WatchAsync<T>(
        this IZabClientProvider clients, Func<ZabClient, CancellationToken, IAsyncEnumerable<T>> watch,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(clients);
        ArgumentNullException.ThrowIfNull(watch);
        return new SessionSource(clients.GetAsync).WatchAsync(watch, cancellationToken);
    }
}
