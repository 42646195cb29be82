using Akka.Zab.Client;

namespace Akka.Zab.Extensions;

/// <summary>
/// Provides the application's current client. A <see cref="ZabClient"/> is bound to one session, which can expire, so
/// get the client from here each time and keep it only as long as you hold something in its session.
/// </summary>
/// <remarks>Do not dispose the client: it is shared, and is closed when the host stops.</remarks>
public interface IZabClientProvider
{
    /// <summary>The current client; null before the first connection and between sessions.</summary>
    ZabClient? Current { get; }

    /// <summary>Returns a client with a live session, connecting first if necessary.</summary>
    /// <param name="cancellation">Cancels the wait; the connection attempt continues for other callers.</param>
    /// <exception cref="ObjectDisposedException">The host has stopped.</exception>
    /// <exception cref="OperationTimeoutException">
    /// No server was serving within <see cref="ZabOptions.ConnectTimeout"/>; the next call tries again.
    /// </exception>
    /// <exception cref="AuthFailedException">The credentials were refused.</exception>
    ValueTask<ZabClient> GetAsync(CancellationToken cancellation = default);
}
