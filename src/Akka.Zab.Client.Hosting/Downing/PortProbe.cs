using System.Net.Sockets;
using Akka.Actor;

namespace Akka.Zab.Hosting;

/// <summary>
/// Tells a crashed node from a paused one, whose kernel accepts connections. A firewall or a restarting proxy looks
/// like a crash, so the result never decides what is safe. Servers compile this file too.
/// </summary>
internal static class PortProbe
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns true if the node refuses a connection, or a proxy accepts and closes it.</summary>
    /// <param name="node">The node.</param>
    /// <param name="countsSilence">True if no answer counts too, as for a container that has lost its address.</param>
    public static async Task<bool> IsClosedAsync(Address node, bool countsSilence = false)
    {
        using var deadline = new CancellationTokenSource(Timeout);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        var isAccepted = false;
        try
        {
            await socket.ConnectAsync(node.Host!, node.Port!.Value, deadline.Token).ConfigureAwait(false);
            isAccepted = true;
            return await socket.ReceiveAsync(new byte[1], deadline.Token).ConfigureAwait(false) == 0;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            var error = (e as SocketException)?.SocketErrorCode;
            return error is SocketError.ConnectionRefused or SocketError.ConnectionReset
                || (countsSilence && !isAccepted);
        }
    }
}
