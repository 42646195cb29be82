using Akka.Actor;

namespace Akka.Zab.Hosting;

/// <summary>
/// Finds servers whose votes arrive while nothing reaches them. After a partition they have a new connection, but
/// Akka.Remote keeps writing to the old one until TCP's next retransmission, which can be a minute away.
/// </summary>
internal sealed class OneWayLinkDetector(TimeProvider time)
{
    /// <summary>How long a server that keeps voting may leave a probe unanswered.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(600);

    // A probe from before such a gap between two votes belongs to an earlier election.
    private static readonly TimeSpan LongestGap = TimeSpan.FromSeconds(3);

    private readonly Dictionary<Address, (long ProbedAt, long VotedAt)> _unanswered = [];

    /// <summary>Records a vote. True if the server has left the probes of its earlier votes unanswered.</summary>
    public bool IsOverdueAtVote(Address server)
    {
        var now = time.GetTimestamp();
        if (!_unanswered.TryGetValue(server, out var earlier) || time.GetElapsedTime(earlier.VotedAt) > LongestGap)
            earlier = (now, now);
        _unanswered[server] = (earlier.ProbedAt, now);
        if (time.GetElapsedTime(earlier.ProbedAt) < Timeout) return false;
        _unanswered.Remove(server);
        return true;
    }

    /// <summary>Records the reply to a probe.</summary>
    public void Answered(Address server) => _unanswered.Remove(server);
}
