using System.Net.Sockets;
using Akka.Actor;

namespace Akka.Zab.Hosting;

/// <summary>
/// Decides when a node sends to a seed node. Akka.Remote logs several warnings for each failed connection, so a silent
/// one is dialled only if its port is open, and less often each time. Times are counts of the node's checks.
/// </summary>
internal sealed class SeedContact
{
    private const int LongestPause = 150;

    private long _answeredAt = long.MinValue;
    private long _nextDial;
    private int _pause = 1;

    public static async Task<bool> IsOpenAsync(Address seed, TimeSpan timeout)
    {
        using var deadline = new CancellationTokenSource(timeout);
        try
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(seed.Host!, seed.Port!.Value, deadline.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>True if it has answered, or connected, since the previous check.</summary>
    public bool Answers(long check) => _answeredAt >= check - 1;

    public bool IsDue(long check) => check >= _nextDial;

    public void OnAnswered(long check) => (_answeredAt, _nextDial, _pause) = (check, 0, 1);

    public void OnPortTried(bool isOpen, long check)
    {
        _pause = isOpen ? Math.Min(2 * _pause, LongestPause) : 1;
        _nextDial = check + _pause;
    }
}
