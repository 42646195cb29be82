using Akka.Zab.Protocol;

namespace Akka.Zab.Migration;

/// <summary>Decides whose logs a new server needs, so that the first election finds every acknowledged write.</summary>
/// <param name="Old">ZooKeeper's voters.</param>
/// <param name="Next">The new ensemble.</param>
/// <param name="Server">The id of the new server.</param>
internal sealed record LogCoverage(ZooKeeperEnsemble Old, Ensemble Next, int Server)
{
    /// <summary>Returns a sentence about the logs that are missing; null if those of these servers are enough.</summary>
    public string? Shortfall(IReadOnlyCollection<long> ids)
    {
        var replaced = Old.ReplacedBy(Server, Next);
        if (!Next.Votes(Server) || Old.IsBlockedBy(ids) || (replaced is not null && ids.Contains(replaced.Id)))
            return null;
        return $"This server needs the logs of {(replaced is null ? "" : $"ZooKeeper's server {replaced.Id}, which it replaces, or of ")}"
            + $"a majority of ZooKeeper's {Old.Voters.Count} voters, but has "
            + (ids.Count == 0 ? "none" : $"only those of server {string.Join(", ", ids.Distinct().Order())}")
            + ". Give each zoo.cfg, or data folder with its myid, as SOURCE.";
    }
}
