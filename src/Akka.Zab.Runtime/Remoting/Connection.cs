using System.Net;
using System.Net.Sockets;

namespace Akka.Zab.Client.Remoting;

/// <summary>A socket that is connected, and what is said on it.</summary>
/// <param name="Socket">The socket.</param>
/// <param name="Stream">The same as plain text, if it is encrypted.</param>
internal readonly record struct Connection(Socket Socket, Stream Stream);

/// <summary>Makes the sockets of remoting as its settings want them.</summary>
internal static class Sockets
{
    /// <summary>Listens.</summary>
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

    /// <summary>Connects with the first of these addresses that answers.</summary>
    /// <exception cref="SocketException">None does.</exception>
    public static async Task<Socket> ConnectAsync(
        IReadOnlyList<IPAddress> addresses, int port, TransportSettings settings, CancellationToken cancellation)
    {
        for (var i = 0; ; i++)
        {
            var socket = New(addresses[i], settings);
            try
            {
                await socket.ConnectAsync(new IPEndPoint(addresses[i], port), cancellation).ConfigureAwait(false);
                return socket;
            }
            catch (Exception e)
            {
                socket.Dispose();
                if (e is not SocketException || i == addresses.Count - 1) throw;
            }
        }
    }

    /// <summary>What a connection keeps of its own: one that was accepted does not have it from the listener.</summary>
    public static void SetUp(Socket socket, TransportSettings settings)
    {
        socket.NoDelay = settings.NoDelay;
        if (settings.KeepAlive) socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
    }

    /// <summary>The addresses of a host by its name, or the one that it is named by.</summary>
    /// <exception cref="SocketException">It has none.</exception>
    public static async Task<IReadOnlyList<IPAddress>> ResolveAsync(
        string host, TransportSettings settings, CancellationToken cancellation)
    {
        var addresses = IPAddress.TryParse(host, out var literal)
            ? [literal]
            : await Dns.GetHostAddressesAsync(host, settings.Family, cancellation).ConfigureAwait(false);
        var usable = Usable(addresses, settings);
        return usable.Count > 0 ? usable : throw new SocketException((int)SocketError.AddressFamilyNotSupported);
    }

    /// <summary>
    /// Those of the right family. An address that a network card has given itself is the last resort: no other machine may
    /// reach it.
    /// </summary>
    internal static IReadOnlyList<IPAddress> Usable(IReadOnlyList<IPAddress> addresses, TransportSettings settings) =>
        [.. addresses
            .Where(address => !settings.EnforceFamily || address.AddressFamily == settings.Family)
            .OrderBy(static address => IsOwnInvention(address) ? 1 : 0)];

    private static bool IsOwnInvention(IPAddress address) =>
        address.IsIPv6LinkLocal
        || (address.AddressFamily == AddressFamily.InterNetwork && address.GetAddressBytes() is [169, 254, ..]);

    private static Socket New(IPAddress address, TransportSettings settings)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        // To listen on :: is to listen on all addresses, unless one family is enforced.
        if (address.AddressFamily == AddressFamily.InterNetworkV6) socket.DualMode = !settings.EnforceFamily;
        if (settings.SendBuffer is { } send) socket.SendBufferSize = send;
        if (settings.ReceiveBuffer is { } receive) socket.ReceiveBufferSize = receive;
        SetUp(socket, settings);
        return socket;
    }
}
