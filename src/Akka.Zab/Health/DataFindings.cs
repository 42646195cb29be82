using static Akka.Zab.Display;

namespace Akka.Zab.Health;

/// <summary>Explains what is wrong with the tree, although the servers serve.</summary>
internal static class DataFindings
{
    /// <summary>A limit is reported before it is reached, because large requests are refused first.</summary>
    public const int NearlyFullPercent = 90;

    public static IEnumerable<Finding> Of(Survey survey)
    {
        var leader = survey[survey.Leader];
        if (OfSize(leader?.TreePercent ?? 0, [survey.Leader], leader?.TreeRefuses == true) is { } full)
            yield return full;
        if (OfDigests(survey) is { } mismatch) yield return mismatch;
    }

    /// <summary>Reports a tree that takes this percentage of the leader's limit; null if it has room.</summary>
    public static Finding? OfSize(int percent, int[] leader, bool refuses = false) =>
        percent < NearlyFullPercent && !refuses ? null : new(
            FindingKind.TreeFull, leader,
            $"The tree is {(percent < 99 ? "nearly " : "")}full: it takes {percent}% of its memory limit",
            "Writes that do not fit are refused. Delete znodes, or give the servers more memory. The lowest "
            + "akka.zab.memory.max-tree of all members applies, and the leader's log says whose that is.");

    private static Finding? OfDigests(Survey survey)
    {
        var leader = survey.Leader;
        int[] differing =
        [
            .. survey.States.Where(state => state.Diverged.Contains(leader)).Select(static state => state.Id)
                .Union(survey[leader]?.Diverged.ToArray() ?? []).Order(),
        ];
        if (differing.Length == 0) return null;
        // Followers compare only with the leader, so it takes a third server to tell which side is wrong.
        var agreeing = survey.Serving.Except([leader, .. differing]).Count();
        int[] wrong = agreeing >= differing.Length ? differing : agreeing == 0 && differing.Length > 1 ? [leader] : [];
        return new(
            FindingKind.DigestMismatch, wrong.Length > 0 ? wrong : [leader, .. differing],
            $"Digest mismatch: the tree of {Servers(differing)} differs from that of the leader, server {leader}",
            (wrong.Length > 0
                ? $"Stop {Servers(wrong)}, move the data folder aside, and start again to copy the tree. "
                : "Too few servers agree to tell which tree is wrong. ")
            + "Delete no data folder: it may hold the only copy of acknowledged writes.");
    }
}
