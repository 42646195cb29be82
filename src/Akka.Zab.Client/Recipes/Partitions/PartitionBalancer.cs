namespace Akka.Zab.Client.Recipes;

/// <summary>Computes assignments in which live workers' shares differ by at most one, with the fewest moves.</summary>
internal static class PartitionBalancer
{
    /// <summary>Returns the next assignment.</summary>
    /// <param name="previous">The current assignment.</param>
    /// <param name="live">The live workers.</param>
    /// <param name="absent">
    /// Workers of <paramref name="previous"/> within their grace period. Each keeps its share unchanged, unless a new
    /// worker inherits it, which interrupts no running partition.
    /// </param>
    public static PartitionAssignment Next(
        PartitionAssignment previous, IEnumerable<string> live, IEnumerable<string> absent)
    {
        var reserved = new Queue<string>(absent
            .OrderByDescending(name => previous.Shares[name].Length).ThenBy(name => name, StringComparer.Ordinal));
        var workers = new List<(string Name, int[] Share)>();
        foreach (var name in live.Order(StringComparer.Ordinal))
        {
            workers.Add((name, previous.Shares.GetValueOrDefault(name)
                ?? (reserved.TryDequeue(out var replaced) ? previous.Shares[replaced] : [])));
        }

        var shares = reserved.ToDictionary(name => name, name => previous.Shares[name], StringComparer.Ordinal);
        var available = previous.Count - shares.Values.Sum(static share => share.Length);
        // The remainder goes to the workers that have the most, which saves a move each.
        workers = [.. workers.OrderByDescending(static worker => worker.Share.Length)];
        foreach (var (rank, (name, share)) in workers.Index()) shares[name] = [.. share.Take(Quota(rank))];

        int[] free = [.. Enumerable.Range(0, previous.Count).Except(shares.Values.SelectMany(static share => share))];
        var given = 0;
        foreach (var (rank, (name, _)) in workers.Index())
        {
            var missing = Quota(rank) - shares[name].Length;
            shares[name] = [.. shares[name].Concat(free[given..(given + missing)]).Order()];
            given += missing;
        }
        return previous with { Shares = shares };

        int Quota(int rank) => (available / workers.Count) + (rank < available % workers.Count ? 1 : 0);
    }
}
