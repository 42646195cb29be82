using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Migration;

/// <summary>The history with which a new server enters its first election.</summary>
/// <param name="Basis">The copy that the plan continues.</param>
/// <param name="Committed">The tree with everything that is known to be committed.</param>
/// <param name="Tail">The transactions after it, from the logs.</param>
/// <param name="Taken">The logs with the latest history; null if there are none.</param>
/// <param name="Risks">Sentences about what may be lost; empty if the history is shown to be complete.</param>
internal sealed record CutOverPlan(
    TreeCopy Basis, ZnodeTree Committed, TxnBatch[] Tail, int CurrentEpoch, int AcceptedEpoch, LogTail? Taken, IReadOnlyList<string> Risks)
{
    /// <summary>Picks the latest history as ZooKeeper's election would, and decides whether it can lack an acknowledged write.</summary>
    /// <param name="copy">What the leader has sent.</param>
    /// <param name="tails">The logs that could be read.</param>
    /// <param name="coverage">Says whose logs are enough.</param>
    /// <param name="stopped">The ids of the ZooKeeper servers that were stopped before their logs were read.</param>
    public static CutOverPlan Of(TreeCopy copy, IReadOnlyList<LogTail> tails, LogCoverage coverage, IEnumerable<long> stopped)
    {
        var taken = tails.MaxBy(static tail => (tail.History.CurrentEpoch, tail.History.LastZxid));
        var current = Math.Max(copy.Epoch, (int)(taken?.History.CurrentEpoch ?? 0));
        List<LogRecord> records = [.. taken?.Records ?? []];
        var committed = new ZnodeTree(copy.Tree.State with { LastZxid = taken?.CopyZxid ?? copy.Tree.LastZxid });
        var last = records.LastOrDefault() ?? copy.Last;
        var lastZxid = last?.Zxid ?? committed.LastZxid;
        // Clients have seen the start of ZooKeeper's last epoch, and a server that is behind them refuses them. A standalone server
        // writes no transaction of its own when it starts.
        if (!Reconfiguration.HasAddresses(coverage.Next) && Zxid.Epoch(lastZxid) < current)
            records.Add(new LogRecord(0, Zxid.Of(current, 1), last?.Time ?? 0, [], null));
        var (final, batches) = copy.After(records, new BatchEncoder());

        var risks = new List<string>();
        var since = $"zxid {Zxid.Text(lastZxid)}" + (last is null ? "" : $" ({DateTimeOffset.FromUnixTimeMilliseconds(last.Time):u})");
        if (WhyIncomplete(tails, stopped, records, coverage) is { } reason)
            risks.Add($"Writes that ZooKeeper acknowledged after {since} may be lost, including those that took or released locks. {reason}");
        if (final.DigestsAgree == false)
        {
            risks.Add($"The tree at {since} does not match ZooKeeper's digest, so earlier changes may be lost. "
                + "'zab migrate check' shows whether ZooKeeper's files match it.");
        }

        var accepted = tails.Select(static tail => (int)tail.History.AcceptedEpoch).Append(current).Max();
        return new CutOverPlan(copy, committed, batches, current, accepted, taken, risks);
    }

    private static string? WhyIncomplete(IReadOnlyList<LogTail> read, IEnumerable<long> stopped, List<LogRecord> records, LogCoverage coverage)
    {
        if (records.Exists(static record => ZooKeeperEnsemble.SetBy(record) is not null))
            return "ZooKeeper was reconfigured at the last moment, so other servers may have voted.";
        LogTail[] tails = [.. read.Where(tail => tail.ServerId is { } id && stopped.Contains(id))];
        if (coverage.Shortfall([.. tails.Select(static tail => tail.ServerId!.Value)]) is { } shortfall)
        {
            long[] unproven = [.. read.Select(static tail => tail.ServerId).OfType<long>().Intersect(coverage.Old.Voters.Select(static voter => voter.Id)).Except(stopped)];
            return unproven is [var id, ..]
                ? $"The logs of server {id} do not count, because it may still run. If it is stopped, answer no and add --assume-stopped {id}."
                : shortfall;
        }

        // One server may lag behind the leader, but files that were copied before it stopped look the same.
        return tails.Length == 0 || Array.Exists(tails, static tail => tail.ReachesCopy) || tails is [{ History.Source.IsInPlace: true }]
            ? null
            : "The logs end before the last transaction that the leader sent, so they may have been copied before ZooKeeper stopped. "
                + "Copy them again, or give the zoo.cfg of a server on this machine.";
    }
}
