using System.Net;
using System.Net.Sockets;

namespace Akka.Zab.Client.Remoting;

/// <summary>A connected socket and its stream.</summary>
/// <param name="Socket">The socket.</param>
/// <param name="Stream">The plaintext stream: an SslStream if TLS is on.</param>
/// <param name="Certificate">The peer's certificate; null for none.</param>
internal readonly record struct Connection(Socket Socket, Stream Stream, PeerCertificate? Certificate = null);

/// <summary>Creates sockets with the transport's settings.</summary>
internal static class Sockets
{
    private static readonly TimeSpan RedialInterval = TimeSpan.FromMilliseconds(300);

    /// <summary>Opens a listening socket.</summary>
    /// <exception cref="SocketException">The port is taken, or the address is not this machine's.</exception>
    public static Socket Listen(IPAddress address, TransportSettings settings)
    {
        var socket = New(address, settings);
        try
        {
            if (settings.ReuseAddress)
                socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            socket.Bind(new IPEndPoint(address, settings.Port));
            socket.Listen(settings.Backlog);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Connects to the first address that accepts the connection. While that is pending, brief attempts go to each
    /// address in turn: TCP's own backoff would notice a repaired network only seconds later.
    /// </summary>
    /// <exception cref="SocketException">No address accepts it.</exception>
    public static async Task<Socket> ConnectAsync(
        IReadOnlyList<IPAddress> addresses, int port, TransportSettings? settings, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var first = ConnectInOrderAsync(addresses, port, settings, stop.Token);
        await Task.WhenAny(first, Task.Delay(RedialInterval, CancellationToken.None)).ConfigureAwait(false);
        for (var attempt = 1; !first.IsCompleted; attempt++)
        {
            using var brief = CancellationTokenSource.CreateLinkedTokenSource(stop.Token);
            var interval = Task.Delay(RedialInterval, CancellationToken.None);
            var again = ConnectInOrderAsync([addresses[attempt % addresses.Count]], port, settings, brief.Token);
            await Task.WhenAny(first, again, interval).ConfigureAwait(false);
            if (again.IsCompletedSuccessfully)
            {
                await DiscardAsync(first, stop).ConfigureAwait(false);
                return again.Result;
            }

            await DiscardAsync(again, brief).ConfigureAwait(false);
            await Task.WhenAny(first, interval).ConfigureAwait(false);
        }

        return await first.ConfigureAwait(false);
    }

    private static async Task DiscardAsync(Task<Socket> attempt, CancellationTokenSource cancellation)
    {
        await cancellation.CancelAsync().ConfigureAwait(false);
        await ((Task)attempt).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (attempt.IsCompletedSuccessfully) attempt.Result.Dispose();
    }

    private static async Task<Socket> ConnectInOrderAsync(
        IReadOnlyList<IPAddress> addresses, int port, TransportSettings? settings, CancellationToken cancellationToken)
    {
        for (var i = 0; ; i++)
        {
            var socket = New(addresses[i], settings);
            try
            {
                RefusedConnections.ReportAtOnceIfLocal(socket, addresses[i]);
                await socket.ConnectAsync(new IPEndPoint(addresses[i], port), cancellationToken).ConfigureAwait(false);
                return socket;
            }
            catch (Exception e)
            {
                socket.Dispose();
                if (e is not SocketException || i == addresses.Count - 1) throw;
            }
        }
    }

    /// <summary>Sets the options that an accepted socket does not inherit from the listener.</summary>
    public static void SetUp(Socket socket, TransportSettings settings)
    {
        socket.NoDelay = settings.NoDelay;
        if (settings.KeepAlive) socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
    }

    /// <summary>Resolves a host name or parses an IP literal.</summary>
    /// <exception cref="SocketException">The host has no usable address.</exception>
    public static async Task<IReadOnlyList<IPAddress>> ResolveAsync(
        string host, TransportSettings settings, CancellationToken cancellationToken)
    {
        var addresses = IPAddress.TryParse(host, out var literal)
            ? [literal]
            : await LookUpAsync(family => Dns.GetHostAddressesAsync(host, family, cancellationToken), settings)
                .ConfigureAwait(false);
        var usable = Usable(addresses, settings);
        return usable.Count > 0 ? usable : throw new SocketException((int)SocketError.AddressFamilyNotSupported);
    }

    /// <summary>Looks a name up in the preferred family, and in the other one if it has no address there.</summary>
    internal static async Task<IPAddress[]> LookUpAsync(
        Func<AddressFamily, Task<IPAddress[]>> lookUp, TransportSettings settings)
    {
        try
        {
            var preferred = await lookUp(settings.Family).ConfigureAwait(false);
            if (preferred.Length > 0 || settings.EnforceFamily) return preferred;
        }
        catch (SocketException) when (!settings.EnforceFamily)
        {
            // Resolvers differ in their error for a name that has only addresses of the other family.
        }
        var isIPv4 = settings.Family == AddressFamily.InterNetwork;
        return await lookUp(isIPv4 ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork).ConfigureAwait(false);
    }

    /// <summary>Filters addresses by family. Link-local addresses come last, because other machines may not reach them.</summary>
    internal static IReadOnlyList<IPAddress> Usable(IReadOnlyList<IPAddress> addresses, TransportSettings settings) =>
        [.. addresses
            .Where(address => !settings.EnforceFamily || address.AddressFamily == settings.Family)
            .OrderBy(static address => IsLinkLocal(address) ? 1 : 0)];

    private static bool IsLinkLocal(IPAddress address) =>
        address.IsIPv6LinkLocal
        || (address.AddressFamily == AddressFamily.InterNetwork && address.GetAddressBytes() is [169, 254, ..]);

    private static Socket New(IPAddress address, TransportSettings? settings)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        if (settings is null) return socket;
        // Listening on :: includes IPv4, unless one family is enforced.
        if (address.AddressFamily == AddressFamily.InterNetworkV6) socket.DualMode = !settings.EnforceFamily;
        if (settings.SendBuffer is { } send) socket.SendBufferSize = send;
        if (settings.ReceiveBuffer is { } receive) socket.ReceiveBufferSize = receive;
        SetUp(socket, settings);
        return socket;
    }
}
