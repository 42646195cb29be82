using Akka.Zab.Simulation.Scripts;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Invariants;

/// <summary>
/// The transactions that a script gives up on purpose, and that the invariants therefore skip: those on which the
/// initial disks contradict each other, and those that a server lacks when an operator forces a recovery from it.
/// </summary>
internal sealed class AcceptedLoss
{
    private readonly List<(string[] History, int Committed)> disks = [];
    private readonly HashSet<long> given = [];
    private readonly HashSet<long> lost = [];
    private bool isForced;

    /// <summary>True once the script has started a server without its list of members.</summary>
    public bool HasStray { get; set; }

    /// <summary>True if a server is right to stop for this reason, to keep data that the others may lack.</summary>
    public bool Explains(string failure) =>
        (lost.Count > 0 && failure.Contains("contradicts that of the leader", StringComparison.Ordinal))
        || (isForced && failure.Contains("belongs to another ensemble", StringComparison.Ordinal))
        || ((isForced || HasStray) && failure.Contains("is unchanged. ", StringComparison.Ordinal));

    public bool Includes(long zxid) => lost.Contains(zxid);

    /// <summary>True if the script put this transaction on a disk.</summary>
    public bool IsGiven(long zxid) => given.Contains(zxid);

    /// <summary>True if a forced recovery may start from a tree with this zxid.</summary>
    public bool IsRestart(long zxid) => isForced && zxid != 0 && Zxid.Counter(zxid) == 0;

    public void Given(string[] history, long committed)
    {
        given.UnionWith(history.Select(ZxidOf));
        var count = history.Count(txn => ZxidOf(txn) <= committed);
        foreach (var other in disks)
        {
            var common = history.AsSpan().CommonPrefixLength(other.History);
            if (common < Math.Min(count, other.Committed))
                lost.UnionWith(history.Skip(common).Concat(other.History.Skip(common)).Select(ZxidOf));
        }

        disks.Add((history, count));
    }

    public void ForcesRecovery(IEnumerable<long> committed, Func<long, bool> isKept)
    {
        isForced = true;
        lost.UnionWith(committed.Concat(given).Where(zxid => !isKept(zxid)));
    }

    private static long ZxidOf(string txn) => ScriptText.Zxid(txn.TrimEnd('\''));
}
