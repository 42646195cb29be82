using System.Net;
using System.Net.Sockets;

namespace Akka.Zab.Client.Remoting;

/// <summary>Windows repeats a refused SYN for two seconds, so a closed port first looks like a silent host.</summary>
internal static class RefusedConnections
{
    private const int SIO_TCP_INITIAL_RTO = unchecked((int)0x98000011);

    private static readonly TimeSpan WindowsDelay = TimeSpan.FromSeconds(2);

    /// <summary>Extends a connect timeout, so that a refusal is reported before it ends.</summary>
    public static TimeSpan Extend(TimeSpan timeout, bool isWindows) => isWindows ? timeout + WindowsDelay : timeout;

    /// <summary>Turns the repetition off for a loopback address, where no SYN is lost.</summary>
    public static void ReportAtOnceIfLocal(Socket socket, IPAddress address)
    {
        if (IPAddress.IsLoopback(address)) ReportAtOnce(socket);
    }

    /// <summary>Turns the repetition off, also for a lost SYN. For callers that retry by themselves.</summary>
    public static void ReportAtOnce(Socket socket)
    {
        if (!OperatingSystem.IsWindows()) return;
        try
        {
            // TCP_INITIAL_RTO_PARAMETERS: UNSPECIFIED_RTT in two bytes, NO_SYN_RETRANSMISSIONS, and padding.
            socket.IOControl(SIO_TCP_INITIAL_RTO, [0xFF, 0xFF, 0xFE, 0], null);
        }
        catch (SocketException)
        {
            // A system without the option keeps the delay.
        }
    }
}
