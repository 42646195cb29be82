using Akka.Zab.Protocol;

namespace Akka.Zab.Health;

/// <summary>Computes how far an ensemble is from losing its quorum, or from regaining it.</summary>
internal static class Quorums
{
    /// <summary>Returns how many of these servers may fail in the worst case; -1 if they are not a quorum.</summary>
    public static int Spare(IQuorum quorum, int[] up)
    {
        var spare = -1;
        // Every subset is tried, because of weights and groups. That is affordable, as ensembles are small.
        while (spare < up.Length && spare < 4
            && Subsets(up, up.Length - spare - 1).All(left => quorum.IsReachedBy(new(left))))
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

    static IEnumerable<int[]> Subsets(int[] of, int size)
    {
        if (size == 0) return [[]];
        if (size < 0 || size > of.Length) return [];
        return Subsets(of[1..], size - 1).Select(rest => (int[])[of[0], .. rest]).Concat(Subsets(of[1..], size));
    }
}
