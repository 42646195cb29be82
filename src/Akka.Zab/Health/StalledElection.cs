using Akka.Zab.Protocol;

namespace Akka.Zab.Health;

/// <summary>Explains an election that cannot end because servers without a history cannot vote.</summary>
internal static class StalledElection
{
    /// <summary>What the ensemble waits for, and what to do; null if eligibility is not the cause.</summary>
    /// <param name="quorum">The current quorum.</param>
    /// <param name="heard">The servers that take part in the election.</param>
    /// <param name="withVote">Those of them that are eligible to vote.</param>
    public static Finding? Explain(IQuorum quorum, in ServerSet heard, in ServerSet withVote)
    {
        var without = heard.Except(withVote);
        if (without.Count == 0 || quorum.IsReachedBy(withVote) || UnanimousRecovery.IsSafe(quorum, heard, withVote))
            return null;
        var missing = quorum.Voters.Except(heard);
        var waits = missing.Count == 0 ? $"{List(without)} lost data, and the others are too few to know of every write"
            : withVote.Count == 0
                ? $"a new ensemble begins when all of its servers are up, and {List(missing)} not been heard from"
                : $"{List(without)} no data, and cannot vote until {List(missing)} come back";
        var awaited = (missing.Count == 0 ? without : missing).ToArray();
        return new Finding(
            FindingKind.StalledElection, awaited, $"The election is stalled, and there can be no leader yet: {waits}",
            (missing.Count == 0 ? "Bring back one of them with its data" : $"Start {Display.Servers(awaited)}")
            + ". If that is impossible, stop one of the servers that are up, run 'zab begin' with its settings, "
            + "which says what may be lost, and start it again.");
    }

    private static string List(in ServerSet servers) =>
        $"{Display.Servers(servers.ToArray())} {(servers.Count == 1 ? "has" : "have")}";
}
