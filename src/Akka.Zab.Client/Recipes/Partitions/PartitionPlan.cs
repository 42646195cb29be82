namespace Akka.Zab.Client.Recipes;

/// <summary>The state that the coordinator stores, and the decision about its next value.</summary>
/// <param name="Assignment">The shares of live workers, and of absent ones whose partitions wait.</param>
/// <param name="Absences">The workers within their grace period.</param>
internal sealed record PartitionPlan(PartitionAssignment Assignment, WorkerAbsences Absences)
{
    /// <summary>Returns the plan for the workers that are live at a time of the servers' clock.</summary>
    public PartitionPlan Next(IReadOnlySet<string> live, long now, PartitionSettings settings)
    {
        var previous = Absences.Lent.Where(loan => live.Contains(loan.Key))
            .Aggregate(Assignment, static (assignment, loan) => assignment.WithShare(loan.Key, loan.Value));
        var absences = Absences.Next(
            previous.Shares.Keys.Union(Absences.Lent.Keys).Except(live), now, settings.GracePeriod);
        var departed = absences.Since.Keys.Where(previous.Shares.ContainsKey).ToLookup(settings.LendsShareOf);
        var next = PartitionBalancer.Next(previous, live, departed[false]);

        var lent = absences.Lent.ToDictionary(StringComparer.Ordinal);
        // A borrowed partition stays promised to its first lender.
        var promised = lent.Values.SelectMany(static share => share).ToHashSet();
        foreach (var name in departed[true]) lent[name] = [.. previous.Shares[name].Where(promised.Add)];
        // A new worker may have inherited an absent one's share.
        var absent = next.Shares.Keys.Union(lent.Keys).Except(live);
        return new PartitionPlan(next, (absences with { Lent = lent }).Next(absent, now, settings.GracePeriod));
    }
}
