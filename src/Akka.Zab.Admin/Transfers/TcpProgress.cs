using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Akka.Zab.Admin.Transfers;

/// <summary>
/// Asks the kernel about a connection's progress. A write completes only when a large part of the buffers is free,
/// which takes a slow reader many seconds.
/// </summary>
internal static class TcpProgress
{
    /// <summary>Linux's <c>TCP_INFO</c>, and the offset of <c>tcpi_last_data_sent</c> in its result.</summary>
    private const int TcpInfo = 11, LastDataSentAt = 44;

    /// <summary>The offset of <c>tcpi_bytes_acked</c>, which is zero or absent where a sandbox emulates TCP.</summary>
    private const int BytesAckedAt = 120;

    /// <summary>Returns the time since the peer last had room for data; null if the platform does not tell.</summary>
    public static TimeSpan? TimeSinceLastSend(Socket? socket)
    {
        if (socket is null || !OperatingSystem.IsLinux()) return null;
        Span<byte> info = stackalloc byte[BytesAckedAt + sizeof(long)];
        try
        {
            if (socket.GetRawSocketOption((int)ProtocolType.Tcp, TcpInfo, info) < info.Length) return null;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return null;
        }
        return MemoryMarshal.Read<long>(info[BytesAckedAt..]) == 0
            ? null
            : TimeSpan.FromMilliseconds(MemoryMarshal.Read<uint>(info[LastDataSentAt..]));
    }
}
