using System.Net;
using System.Net.Sockets;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>Resolves the configured host to the addresses that a port listens on.</summary>
internal static class ListenAddresses
{
    /// <summary>
    /// Returns an IP literal as it is, and all addresses of a name. Clients often resolve <c>localhost</c> to IPv6, so
    /// <c>0.0.0.0</c> includes IPv6, as in ZooKeeper, and a loopback name yields both loopback addresses.
    /// </summary>
    /// <exception cref="SocketException">The name cannot be resolved.</exception>
    public static async Task<IPAddress[]> OfAsync(string host)
    {
        if (IPAddress.TryParse(host, out var address))
            return [address.Equals(IPAddress.Any) && Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : address];
        var addresses = await Dns.GetHostAddressesAsync(host).ConfigureAwait(false);
        return Array.TrueForAll(addresses, IPAddress.IsLoopback)
            ? [IPAddress.Loopback, IPAddress.IPv6Loopback]
            : [.. addresses.Distinct()];
    }

    /// <summary>Converts an IPv4-mapped address to IPv4, so that ACLs and limits do not depend on the kind of socket.</summary>
    public static IPEndPoint Plain(IPEndPoint remote)
        => remote.Address.IsIPv4MappedToIPv6 ? new IPEndPoint(remote.Address.MapToIPv4(), remote.Port) : remote;
}
