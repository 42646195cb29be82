using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Akka.Zab.Protocol;

namespace Akka.Zab.Server.Configuration.ZooCfg;

/// <summary>A machine's host name, and its IP addresses with their subnets.</summary>
internal sealed record Machine(string Name, IReadOnlyList<(IPAddress Address, IPNetwork Subnet)> Addresses)
{
    public static Machine Local()
    {
        try
        {
            return new Machine(Dns.GetHostName(), [.. NetworkInterface.GetAllNetworkInterfaces()
                .SelectMany(card => card.GetIPProperties().UnicastAddresses)
                .Where(own => !own.Address.IsIPv6LinkLocal)
                .Select(own => (own.Address, new IPNetwork(own.Address, own.PrefixLength)))]);
        }
        catch (NetworkInformationException)
        {
            // A sandbox may hide the network interfaces.
            return new Machine(Dns.GetHostName(), []);
        }
    }

    /// <summary>True if the host resolves to an address of this machine.</summary>
    public static bool CanListenOn(string host)
    {
        try
        {
            return Array.Exists(Dns.GetHostAddresses(host), CanBind);
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return false;
        }
    }

    public bool Has(string host) => IPAddress.TryParse(host, out var address)
        ? IPAddress.IsLoopback(address) || Addresses.Any(own => own.Address.Equals(address))
        : host == "localhost" || host.Split('.')[0].Equals(Name.Split('.')[0], StringComparison.OrdinalIgnoreCase);

    private static bool CanBind(IPAddress address)
    {
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(address, 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}

/// <summary>
/// Infers what the other servers call a server whose own line says 0.0.0.0. ZooKeeper needs no such name, but Akka.Remote delivers only
/// messages that carry it. DNS is not asked, because a container's name often does not resolve yet when it starts.
/// </summary>
internal static partial class OwnHost
{
    public static string Infer(Member own, IReadOnlyList<Member> others, Machine machine)
    {
        if (others.Count == 0) return "127.0.0.1";
        var host = others[0].Host;
        if (others.All(other => other.Host == host && other.Port != own.Port) && (others.Count > 1 || machine.Has(host))) return host;

        var next = InSeries(own.Id, others);
        IPAddress[] addresses =
        [
            .. others.Select(other => IPAddress.TryParse(other.Host, out var address) ? address : null)
                .OfType<IPAddress>(),
        ];
        if (addresses.Length == others.Count)
        {
            if (next is not null && machine.Has(next)) return next;
            var inSubnet = machine.Addresses.FirstOrDefault(mine => addresses.Any(mine.Subnet.Contains)).Address;
            // Behind NAT, the address that the others use is not one of this machine's.
            return inSubnet?.ToString() ?? next ?? Nearest(addresses[0], machine) ?? machine.Name;
        }

        var named = others.First(other => !IPAddress.TryParse(other.Host, out _)).Host;
        var name = machine.Name.Split('.')[0].ToLowerInvariant() + (named.IndexOf('.') is > 0 and var dot ? named[dot..] : "");
        var isAlike = Shape(name) == Shape(named) && others.All(other => other.Host != name);
        return next is not null && (machine.Has(next) || !isAlike) ? next : name;
    }

    /// <summary>Continues hosts whose numbers follow the ids, such as zoo1 and zoo3; null if they form no series.</summary>
    private static string? InSeries(int id, IReadOnlyList<Member> others)
    {
        var first = others[0];
        if (others.Any(other => Shape(other.Host) != Shape(first.Host))) return null;
        var numbers = Number().Matches(first.Host);
        var varying = others.Count == 1
            ? [IPAddress.TryParse(first.Host, out _) ? numbers.Count - 1 : Number().Count(first.Host.Split('.')[0]) - 1]
            : Enumerable.Range(0, numbers.Count).Where(i => Number().Matches(others[1].Host)[i].Value != numbers[i].Value).ToArray();
        var host = HostOf(id);
        return host != first.Host && Shape(host) == Shape(first.Host) && others.All(other => HostOf(other.Id) == other.Host) ? host : null;

        string HostOf(int server)
        {
            var index = 0;
            return Number().Replace(first.Host, number => varying.Contains(index++)
                ? (int.Parse(number.Value, CultureInfo.InvariantCulture) + server - first.Id)
                    .ToString(number.Value[0] == '0' ? $"D{number.Length}" : "D", CultureInfo.InvariantCulture)
                : number.Value);
        }
    }

    private static string? Nearest(IPAddress peer, Machine machine) => machine.Addresses.Select(mine => mine.Address)
        .Where(address => address.AddressFamily == peer.AddressFamily && !IPAddress.IsLoopback(address))
        .MaxBy(address => address.GetAddressBytes().AsSpan().CommonPrefixLength(peer.GetAddressBytes()))?.ToString();

    private static string Shape(string host) => Number().Replace(host, "#");

    [GeneratedRegex("[0-9]{1,9}")]
    private static partial Regex Number();
}
