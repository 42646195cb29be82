using Akka.Actor;

namespace Akka.Zab.Hosting;

/// <summary>
/// Finds servers whose votes arrive while nothing reaches them. After a partition they have a new connection, but
/// Akka.Remote keeps writing to the old one until TCP's next retransmission, which can be a minute away.
/// </summary>
internal sealed class UnansweredProbes(TimeProvider time)
{
    /// <summary>How long a server that keeps voting may leave a probe unanswered, at first.</summary>
    public static readonly TimeSpan FirstTimeout = TimeSpan.FromMilliseconds(600);

    // A probe from before such a gap between two votes belongs to an earlier election.
    private static readonly TimeSpan LongestGap = TimeSpan.FromSeconds(3);

    private const int MaxDoublings = 3;

    private readonly Dictionary<Address, (long ProbedAt, long VotedAt)> _unanswered = [];
    private readonly Dictionary<Address, int> _resets = [];

    /// <summary>Records a vote. True if the connections must be reset; otherwise the caller sends a probe.</summary>
    public bool IsOverdueAtVote(Address server)
    {
        var now = time.GetTimestamp();
        if (!_unanswered.TryGetValue(server, out var earlier) || time.GetElapsedTime(earlier.VotedAt) > LongestGap)
            earlier = (now, now);
        _unanswered[server] = (earlier.ProbedAt, now);
        // The timeout doubles, so that a slow handshake is not interrupted for ever.
        var resets = _resets.GetValueOrDefault(server);
        if (time.GetElapsedTime(earlier.ProbedAt) < FirstTimeout * (1 << resets)) return false;
        _unanswered.Remove(server);
        _resets[server] = Math.Min(resets + 1, MaxDoublings);
        return true;
    }

    /// <summary>Records the reply to a probe.</summary>
    public void Answered(Address server)
    {
        _unanswered.Remove(server);
        _resets.Remove(server);
    }
}
