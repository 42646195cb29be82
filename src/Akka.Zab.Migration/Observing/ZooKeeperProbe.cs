using System.Net;
using System.Net.Sockets;

namespace Akka.Zab.Migration;

/// <summary>Asks what runs at an address that was given as a quorum port.</summary>
internal static class ZooKeeperProbe
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>Returns the address at which a ZooKeeper leads; null if there is none. No data is requested.</summary>
    public static DnsEndPoint? FindLeader(ObserverSettings settings, CancellationToken cancellationToken) =>
        settings.Servers.FirstOrDefault(server => Holds(() =>
        {
            using var connection = QuorumConnection.Open(
                server, settings with { Timeout = Timeout }, cancellationToken);
            ObserverSession.Introduce(connection, ZooKeeperObserver.FirstId + settings.ServerId);
            return true;
        }));

    /// <summary>True if the address is the client port of a standalone server.</summary>
    public static bool IsStandalone(DnsEndPoint server, CancellationToken cancellationToken) => Holds(() =>
    {
        using var socket = QuorumConnection.ConnectAsync(server, Timeout, cancellationToken).GetAwaiter().GetResult();
        using var stream = new NetworkStream(socket) { ReadTimeout = (int)Timeout.TotalMilliseconds };
        stream.Write("srvr"u8);
        var answer = new byte[4096];
        var length = stream.ReadAtLeast(answer, answer.Length, throwOnEndOfStream: false);
        return answer.AsSpan(0, length).IndexOf("Mode: standalone"u8) >= 0;
    });

    private static bool Holds(Func<bool> probe)
    {
        try
        {
            return probe();
        }
        catch (Exception e) when (ZooKeeperObserver.IsConnectionError(e))
        {
            return false;
        }
    }
}
