using System.Globalization;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Pages.Frame;

namespace Akka.Zab.Pages.Locks;

/// <summary>The partitions that one session holds.</summary>
internal sealed record PartitionOwner(string Name, long Session, int[] Partitions);

/// <summary>A partitioned workload, with its live workers by name.</summary>
internal sealed record PartitionSet(string Path, int Count, PartitionOwner[] Owners)
{
    public int[] Unowned { get; } =
        [.. Enumerable.Range(0, Count).Except(Owners.SelectMany(static owner => owner.Partitions))];
}

/// <summary>A scheduled job that has workers.</summary>
/// <param name="Path">The job's znode.</param>
/// <param name="Last">Its last run; null before the first.</param>
/// <param name="Workers">Its workers, the leader first.</param>
internal sealed record Job(string Path, JobRun? Last, Ephemeral[] Workers)
{
    /// <summary>Describes the last run's next attempt or earlier failures; null if it has neither.</summary>
    public string? Retries(DateTimeOffset now) => Last switch
    {
        { RetryAt: { } retryAt } => $"retry at {Display.Time(retryAt, now)}",
        { Failures: > 0 and var failures } => $"after {Display.Count(failures, "failed attempt")}",
        _ => null,
    };
}

/// <summary>The number of items of a <see cref="ZabQueue"/> that one session has taken and not acknowledged.</summary>
internal sealed record QueueClaims(string Path, long Session, int Count);

/// <summary>The partitioned workloads, scheduled jobs and claimed queue items that a user may see.</summary>
internal sealed record SharedWork(
    IReadOnlyList<PartitionSet> Partitions, IReadOnlyList<Job> Jobs, IReadOnlyList<QueueClaims> Claims)
{
    private const string Workers = "/workers", Claimed = "/claims";

    /// <summary>Takes their ephemeral znodes, so that these do not also show as elections and groups.</summary>
    public static SharedWork Take(VisibleTree tree, Dictionary<string, List<Ephemeral>> left)
    {
        List<Ephemeral> take(string parent) => left.Remove(parent, out var children) ? children : [];
        var (partitions, jobs) = (new List<PartitionSet>(), new List<Job>());
        var paths = left.Keys.Where(static parent => parent.EndsWith(Workers, StringComparison.Ordinal))
            .Select(static parent => parent[..^Workers.Length]).Order(StringComparer.Ordinal).ToList();
        foreach (var path in paths)
        {
            if (PartitionAssignment.Parse(tree.DataOf($"{path}/assignment")?.Data) is { } assignment)
            {
                left.Remove($"{path}/coordinator");
                partitions.Add(new(path, assignment.Count, OwnersOf(take(path + Workers), take($"{path}/owners"))));
            }
            else if (tree.DataOf($"{path}/{JobRecord.Znode}") is { } found && JobRecord.Parse(found.Data) is { } job)
            {
                jobs.Add(new(path, job.Last, [.. take(path + Workers).OrderBy(static one => one.Stat.CreatedZxid)]));
            }
        }
        return new SharedWork(partitions, jobs, TakeClaims(left));
    }

    /// <summary>Writes ascending numbers as ranges, such as "0–3, 7".</summary>
    public static string Ranges(int[] numbers) => string.Join(", ", PartitionAssignment.Ranges(numbers, '–'));

    /// <summary>Describes what happens to a session's work if it ends now.</summary>
    public IEnumerable<string> ExpiryEffects(long session) =>
    [
        .. Partitions.Where(set => set.Owners.Any(owner => owner.Session == session && owner.Partitions.Length > 0))
            .Select(static set => $"Its partitions of {set.Path} stop until they have an owner again."),
        .. Jobs.Where(job => job.Workers[0].Session == session && job.Last?.State == RunState.Running)
            .Select(static job => $"Its run of {job.Path} is interrupted."),
        .. Claims.Where(own => own.Session == session)
            .Select(static own => $"The queue {own.Path} delivers {Display.Count(own.Count, "claimed item")} again."),
    ];

    private static QueueClaims[] TakeClaims(Dictionary<string, List<Ephemeral>> left)
    {
        static bool isClaim(Ephemeral znode) => QueueOrder.IsItem(znode.Name);
        var claims = new List<QueueClaims>();
        foreach (var (parent, znodes) in left.Where(static one => one.Key.EndsWith(Claimed, StringComparison.Ordinal)))
        {
            foreach (var (session, count) in znodes.Where(isClaim).CountBy(static znode => znode.Session))
                claims.Add(new QueueClaims(ZnodePath.Parent(parent), session, count));
            znodes.RemoveAll(isClaim);
        }
        return [.. claims.OrderBy(static one => one.Path, StringComparer.Ordinal).ThenBy(static one => one.Session)];
    }

    private static PartitionOwner[] OwnersOf(List<Ephemeral> workers, List<Ephemeral> holds)
    {
        var held = holds.ToLookup(
            static hold => (Name: hold.Text, hold.Session),
            static hold => int.TryParse(hold.Name, CultureInfo.InvariantCulture, out var number) ? number : -1);
        return
        [
            .. workers.Select(static worker => (worker.Name, worker.Session)).Union(held.Select(static own => own.Key))
                .Select(one => new PartitionOwner(one.Name, one.Session, [.. held[one].Where(n => n >= 0).Order()]))
                .OrderBy(static owner => owner.Name, StringComparer.Ordinal),
        ];
    }
}
