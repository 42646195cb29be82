using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Server.Configuration;

namespace Akka.Zab.Server.Host;

/// <summary>
/// Checks a server's own hosts and ports before anything starts. A failure during the start would fill the log with
/// Akka.NET's errors, and name no setting.
/// </summary>
internal static class ListenCheck
{
    private const string Tcp = TransportSettings.Path, ClientPort = $"{ZabSettings.Path}.client-port";

    /// <exception cref="ConfigurationException">A host does not resolve, or a port is taken.</exception>
    public static void Verify(ServerPlan plan, Config config)
    {
        if (plan.HasRemoting && config.GetString($"{Tcp}.hostname") is { Length: > 0 } own)
        {
            var isGiven = GivenFiles.Text(plan.Given.Settings, $"{Tcp}.hostname") is not null;
            RefuseUnresolved(own, isGiven ? $"{Tcp}.hostname" : $"{ZabSettings.Path}.members");
            if (IsTaken(own, config.GetInt($"{Tcp}.port"))) throw TakenRemotingPort(config);
        }
        if (plan.Settings is { ClientPortEnabled: true, ClientHost: var host, ClientPort: var port })
            VerifyClientPort(host, port, $"{ClientPort}.host");
        if (plan.Settings.TlsPort is { } tls) VerifyClientPort(tls.Host, tls.Port, $"{ClientPort}.tls.host");
    }

    public static ConfigurationException TakenRemotingPort(Config config) => new SettingProblem(
        $"The port {config.GetString($"{Tcp}.hostname")}:{config.GetInt($"{Tcp}.port")} of {Tcp} is taken.", Tcp)
        .ToException();

    private static void VerifyClientPort(string host, int port, string setting)
    {
        RefuseUnresolved(host, setting);
        if (IsTaken(host, port))
            throw new ConfigurationException($"The client port {host}:{port} cannot be opened: it is taken.");
    }

    private static void RefuseUnresolved(string host, string setting)
    {
        try
        {
            if (!IPAddress.TryParse(host, out _)) Dns.GetHostAddresses(host);
        }
        catch (SocketException e)
        {
            throw SettingProblem.Error(setting, $"names this server {host}, which does not resolve "
                + $"({e.SocketErrorCode}). Correct the name, or add it to DNS or the hosts file");
        }
    }

    private static bool IsTaken(string host, int port)
    {
        if (port <= 0 || !IPAddress.TryParse(host, out var address)) return false;
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(address, port));
            return false;
        }
        catch (SocketException e)
        {
            // Other errors are reported by the real bind.
            return e.SocketErrorCode == SocketError.AddressAlreadyInUse;
        }
    }
}
