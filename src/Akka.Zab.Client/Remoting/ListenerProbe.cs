using Akka.Actor;
using Akka.Event;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// Tries a connection outside Akka.Remote, which logs a stack trace for each failed connect, and on DotNetty shuts the
/// actor system down after a failed TLS handshake.
/// </summary>
internal static class ListenerProbe
{
    /// <summary>True if the peer accepts a connection in time, or uses a transport that cannot be probed.</summary>
    public static async Task<bool> ListensAsync(ActorSystem system, Address peer, TimeSpan timeout)
    {
        if (!peer.Protocol.EndsWith(".tcp", StringComparison.Ordinal)) return true;
        using var limit = new CancellationTokenSource(timeout);
        try
        {
            if (TlsProbe.For(system) is { } tls)
                return await tls.RunAsync(peer, NoLogger.Instance, limit.Token).ConfigureAwait(false) is null;
            if (SocketTransport.Of(system) is { } transport)
            {
                var connection = await transport.ConnectAsync(peer, limit.Token).ConfigureAwait(false);
                await connection.Stream.DisposeAsync().ConfigureAwait(false);
                return true;
            }
            var settings = TransportSettings.Read(system.Settings.Config.GetConfig(TransportSettings.Path));
            var addresses = await Sockets.ResolveAsync(peer.Host, settings, limit.Token).ConfigureAwait(false);
            (await Sockets.ConnectAsync(addresses, peer.Port ?? 0, settings, limit.Token).ConfigureAwait(false))
                .Dispose();
            return true;
        }
        // A client chooses its own address, which can be invalid in any way.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return false;
        }
    }
}
