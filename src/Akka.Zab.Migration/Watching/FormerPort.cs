using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Akka.Zab.Migration;

/// <summary>A client port or an election port that a ZooKeeper server had before a move.</summary>
internal sealed record FormerPort(string Host, int Port, bool IsElection)
{
    private const int AnswerBytes = 4096;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);

    // ZooKeeper waits for the caller to speak, whereas a port forwarder without a target closes the connection.
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(1);

    internal bool IsValid => Host.Length is > 0 and < 255 && Port is > 0 and <= IPEndPoint.MaxPort;

    /// <summary>Returns a sentence if ZooKeeper is at this port; null if nothing or something else is.</summary>
    public async Task<string?> ProbeAsync(CancellationToken cancellationToken)
    {
        var address = new DnsEndPoint(Host, Port);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            using var socket = await QuorumConnection.ConnectAsync(address, ConnectTimeout, cancellationToken)
                .ConfigureAwait(false);
            // TCP can connect a socket to itself, if a closed local port is in the ephemeral range.
            if (Equals(socket.LocalEndPoint, socket.RemoteEndPoint))
                return null;
            using var stream = new NetworkStream(socket);
            limit.CancelAfter(IsElection ? Silence : AnswerTimeout);
            // ZooKeeper answers srvr whatever its whitelist says.
            if (!IsElection)
                await stream.WriteAsync("srvr"u8.ToArray(), limit.Token).ConfigureAwait(false);
            var answer = new byte[IsElection ? 1 : AnswerBytes];
            var length = await stream.ReadAtLeastAsync(answer, answer.Length, throwOnEndOfStream: false, limit.Token)
                .ConfigureAwait(false);
            return IsZooKeeper(Encoding.ASCII.GetString(answer, 0, length))
                ? $"ZooKeeper serves clients at {ZooKeeperVoter.Text(address)}."
                : null;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return IsElection ? $"ZooKeeper's election port {ZooKeeperVoter.Text(address)} is open." : null;
        }
        catch (Exception e) when (e is SocketException or IOException or ArgumentException)
        {
            return null;
        }
    }

    private static bool IsZooKeeper(string answer) =>
        answer.StartsWith("Zookeeper version:", StringComparison.Ordinal)
        && !answer.Contains("akka.zab", StringComparison.Ordinal);
}
