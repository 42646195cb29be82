namespace Akka.Zab.Protocol;

/// <summary>Explains, for the log, an election that cannot end because servers without a history cannot vote.</summary>
internal static class StalledElection
{
    /// <summary>What the ensemble waits for, and the command that ends the wait; null if eligibility is not the cause.</summary>
    /// <param name="quorum">The current quorum.</param>
    /// <param name="heard">The servers that take part in the election, this one among them.</param>
    /// <param name="withVote">Those of them that are eligible to vote.</param>
    public static string? Explain(IQuorum quorum, in ServerSet heard, in ServerSet withVote)
    {
        var without = heard.Except(withVote);
        if (without.Count == 0 || quorum.IsReachedBy(withVote) || UnanimousRecovery.IsSafe(quorum, heard, withVote))
            return null;
        var missing = quorum.Voters.Except(heard);
        string waits;
        if (missing.Count == 0)
            waits = $"{List(without)} lost data, and the others are too few to know of every write. "
                + "Bring back one of them with its data";
        else if (withVote.Count == 0)
            waits = $"a new ensemble begins when all of its servers are up, and {List(missing)} not been heard from";
        else
            waits = $"{List(without)} no data, and cannot vote until {List(missing)} come back";
        return $"{waits}. If that is impossible, stop one of the servers that are up, run 'zab begin' with its settings, "
            + "which says what may be lost, and start it again";
    }

    private static string List(in ServerSet servers)
    {
        var ids = new List<int>();
        for (var server = 1; server <= ServerSet.Greatest; server++)
        {
            if (servers.Contains(server))
                ids.Add(server);
        }

        return ids.Count == 1
            ? $"server {ids[0]} has"
            : $"servers {string.Join(", ", ids.Take(ids.Count - 1))} and {ids[^1]} have";
    }
}
