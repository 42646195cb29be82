using Akka.Zab.Protocol;

namespace Akka.Zab.Health;

/// <summary>Computes how far an ensemble is from losing its quorum, or from regaining it.</summary>
internal static class Quorums
{
    /// <summary>
    /// True if writes continue with only these servers: they must include a quorum that can write and communicate.
    /// Both the diagnosis and <c>zab status --can-stop</c> decide with this.
    /// </summary>
    /// <param name="quorum">The current quorum.</param>
    /// <param name="leader">The current leader.</param>
    /// <param name="servers">Servers that serve.</param>
    /// <param name="survey">What is known of their storage and links.</param>
    public static bool CanWrite(IQuorum quorum, int leader, int[] servers, Survey survey)
    {
        var fit = Array.FindAll(servers, server => survey[server] is not { IsUnreliable: true });
        // Replication needs only the leader's links. In an election, any server may win.
        return fit.Contains(leader)
            ? quorum.IsReachedBy(new(Array.FindAll(fit, server => !survey.AreApart(server, leader))))
            : CanElect(fit);

        bool CanElect(int[] voters)
        {
            if (!quorum.IsReachedBy(new(voters))) return false;
            var apart = voters.SelectMany(one => voters.Select(other => (int[])[one, other]))
                .FirstOrDefault(pair => survey.AreApart(pair[0], pair[1]));
            return apart?.Any(server => CanElect([.. voters.Except([server])])) ?? true;
        }
    }

    /// <summary>Returns how many of these servers may fail in the worst case.</summary>
    public static int Spare(Survey survey, int[] up)
    {
        var spare = 0;
        // Every subset is tried, because of weights and groups. That is affordable, as ensembles are small.
        while (spare < up.Length && spare < 4 && Subsets(up, up.Length - spare - 1)
            .All(left => CanWrite(survey.Ensemble.Quorum, survey.Leader, left, survey)))
        {
            spare++;
        }
        return spare;
    }

    /// <summary>Returns the fewest servers that must return to form a quorum; 0 if there is one.</summary>
    public static int Missing(IQuorum quorum, int[] up, int[] down)
    {
        for (var back = 0; back <= down.Length; back++)
            if (Subsets(down, back).Any(returned => quorum.IsReachedBy(new([.. up, .. returned])))) return back;
        return down.Length;
    }

    public static IEnumerable<int[]> Subsets(int[] of, int size)
    {
        if (size == 0) return [[]];
        if (size < 0 || size > of.Length) return [];
        return Subsets(of[1..], size - 1).Select(rest => (int[])[of[0], .. rest]).Concat(Subsets(of[1..], size));
    }
}
