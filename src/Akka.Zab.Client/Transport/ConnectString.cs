using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;

namespace Akka.Zab.Client.Transport;

/// <summary>
/// What ZooKeeper's clients are given to connect to: <c>host:port,host:port/chroot</c>. The port is 2181 where none is
/// given; an IPv6 address stands in brackets. Blanks and line ends around the servers and at the end mean nothing.
/// </summary>
/// <param name="Servers">The servers, as <c>host:port</c>; at least one.</param>
/// <param name="Chroot">The znode that is the root for this client; empty for the real one.</param>
internal sealed partial record ConnectString(IReadOnlyList<string> Servers, string Chroot)
{
    private const int DefaultPort = 2181;
    private const string Form = "host:port,host:port/chroot";

    /// <summary>Takes a connect string apart.</summary>
    /// <exception cref="ArgumentException">It is not one; the message says why.</exception>
    public static ConnectString Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        text = Trim(text);
        if (text.IndexOf("://", StringComparison.Ordinal) is var scheme and >= 0)
        {
            var name = text[..scheme];
            throw new ArgumentException(name.StartsWith("akka", StringComparison.Ordinal)
                ? $"{name}:// is the address of an actor system, not of a port for ZooKeeper's clients, such as {Form}."
                : $"A connect string has no scheme: leave {name}:// out, as in {Form}.");
        }
        var slash = text.IndexOf('/', StringComparison.Ordinal);
        var chroot = slash < 0 ? "" : text[slash..];
        if (chroot.Length > 0 && HasMore(chroot))
            throw new ArgumentException($"The chroot comes once, after the last server: {Form}. \"{text}\" has more after it.");
        var list = slash < 0 ? text : text[..slash];
        if (list.Contains(';', StringComparison.Ordinal))
            throw new ArgumentException($"Servers are separated by commas, not by semicolons: {Form}.");
        var servers = list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (servers.Length == 0) throw new ArgumentException($"\"{text}\" names no server; expected {Form}.");
        foreach (var server in servers) ParseServer(server);
        return new ConnectString(servers, Client.Chroot.Check(chroot.Length > 1 ? $"/{chroot[1..].TrimStart()}" : chroot));
    }

    /// <summary>True if a connect string ends in a slash, which <see cref="Parse"/> drops.</summary>
    public static bool EndsInSlash(string text) => Trim(text).EndsWith('/');

    /// <summary>A server of a connect string.</summary>
    /// <exception cref="ArgumentException">It is not one.</exception>
    public static DnsEndPoint ParseServer(string server)
    {
        var colon = server.LastIndexOf(':');
        if (colon <= server.LastIndexOf(']')) colon = server.Length;
        var host = server[..colon];
        if (host.Length == 0) throw new ArgumentException($"\"{server}\" names no host.");
        // Not shown: there may be a password before it.
        if (server.Contains('@', StringComparison.Ordinal))
            throw new ArgumentException($"A connect string has no @ and no password: {Form}. Credentials are settings of their own.");
        if (host.All(char.IsAsciiDigit))
            throw new ArgumentException($"\"{host}\" is a port without a host: {Form}.");
        if (!SettingsReader.IsHost(host))
        {
            // An IPv6 address without brackets, and without a port.
            if (IPAddress.TryParse(server, out var address) && address.AddressFamily == AddressFamily.InterNetworkV6)
                return new DnsEndPoint(server, DefaultPort);
            throw new ArgumentException(server.AsSpan().IndexOfAny(" \t\r\n") >= 0
                ? $"Servers are separated by commas: {Form}. \"{server}\" is not a single server."
                : $"\"{host}\" is not a valid host name; expected {Form}.");
        }
        var port = DefaultPort;
        if (colon < server.Length
            && (!int.TryParse(server.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out port)
                || port is 0 or > 65535))
        {
            throw new ArgumentException($"\"{server}\" has no port between 1 and 65535.");
        }
        return new DnsEndPoint(host.Trim('[', ']'), port);
    }

    // A method of its own, so that a client without a chroot starts without loading regular expressions.
    private static bool HasMore(string chroot) => More().IsMatch(chroot);

    // Something that only another server, or the end of a statement, can be.
    [GeneratedRegex(@",|;$|[;|\s]\s*[^/\s]+:\d")]
    private static partial Regex More();

    // A file that held it alone may have left its byte-order mark, too.
    private static string Trim(string text) => text.Trim().Trim('\ufeff').Trim();
}
