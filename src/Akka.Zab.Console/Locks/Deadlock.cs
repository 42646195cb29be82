using System.Collections.Immutable;

namespace Akka.Zab.Pages.Locks;

/// <summary>An edge of the wait-for graph: one client waits for another.</summary>
/// <param name="Waiting">The waiting client.</param>
/// <param name="For">The lock.</param>
/// <param name="Blocker">The client that holds the lock, or is ahead in its queue.</param>
internal sealed record WaitEdge(Contender Waiting, WaitQueue For, Contender Blocker);

/// <summary>A cycle in the wait-for graph.</summary>
/// <param name="Edges">The edges. Each client waits for the next, and the last for the first.</param>
internal sealed record Deadlock(ImmutableArray<WaitEdge> Edges)
{
    /// <summary>The most recent request, which closed the cycle.</summary>
    public WaitEdge Last => Edges.MaxBy(static edge => edge.Waiting.Since)!;

    /// <summary>Returns the lock that a client holds and its predecessor in the cycle waits for.</summary>
    /// <param name="index">The client's index in <see cref="Edges"/>.</param>
    public WaitQueue HeldBy(int index) => Edges[(index + Edges.Length - 1) % Edges.Length].For;

    /// <summary>Lists the requests that formed the cycle, oldest first.</summary>
    public IEnumerable<(DateTimeOffset At, string Client, string Did)> History()
    {
        var first = Edges.MinBy(static edge => edge.Blocker.Since)!;
        yield return (first.Blocker.Since, first.Blocker.Client, $" acquired {first.For.Name}");
        foreach (var index in Enumerable.Range(0, Edges.Length).OrderBy(index => Edges[index].Waiting.Since))
        {
            var edge = Edges[index];
            var closed = edge == Last ? ", which closed the cycle" : "";
            yield return (edge.Waiting.Since, edge.Waiting.Client, $", holding {HeldBy(index).Name}, requested {edge.For.Name}{closed}");
        }
    }

    /// <summary>Finds the cycles among these queues. Semaphores are ignored, because any released permit unblocks a waiter.</summary>
    public static IReadOnlyList<Deadlock> Find(IEnumerable<WaitQueue> queues)
    {
        var all = queues.Where(static queue => queue is { Kind: not RecipeKind.Semaphore, Waiting.Length: > 0 }).ToList();
        // Only a session that is in at least two queues can be part of a cycle.
        var inSeveral = all.SelectMany(static queue => queue.Holders.Concat(queue.Waiting).Select(static one => one.Session).Distinct())
            .CountBy(static session => session).Where(static counted => counted.Value > 1).Select(static counted => counted.Key).ToHashSet();
        if (inSeveral.Count == 0) return [];
        var edges = all.SelectMany(queue => queue.Waiting.Where(one => inSeveral.Contains(one.Session)).SelectMany(
            // Holders come first, so that the cycle names a holder rather than another waiter.
            one => queue.BlockersOf(one).Where(before => before.Session != one.Session && inSeveral.Contains(before.Session))
                .OrderByDescending(before => queue.Holders.Contains(before)).Select(before => new WaitEdge(one, queue, before))))
            .ToLookup(static edge => edge.Waiting.Session);
        var deadlocks = new List<Deadlock>();
        var known = new HashSet<long>();
        foreach (var session in inSeveral.Order())
        {
            if (known.Contains(session) || Shortest(session, edges) is not { } deadlock) continue;
            if (!deadlock.Edges.Any(edge => known.Contains(edge.Waiting.Session))) deadlocks.Add(deadlock);
            known.UnionWith(deadlock.Edges.Select(static edge => edge.Waiting.Session));
        }
        return deadlocks;
    }

    static Deadlock? Shortest(long from, ILookup<long, WaitEdge> edges)
    {
        var reachedBy = new Dictionary<long, WaitEdge>();
        var next = new Queue<long>([from]);
        while (next.TryDequeue(out var session))
        {
            foreach (var edge in edges[session])
            {
                if (!reachedBy.TryAdd(edge.Blocker.Session, edge)) continue;
                if (edge.Blocker.Session == from) return TraceBack(from, reachedBy);
                next.Enqueue(edge.Blocker.Session);
            }
        }
        return null;
    }

    static Deadlock TraceBack(long from, Dictionary<long, WaitEdge> reachedBy)
    {
        var edges = new List<WaitEdge>();
        var at = from;
        do
        {
            edges.Add(reachedBy[at]);
            at = reachedBy[at].Waiting.Session;
        }
        while (at != from);
        edges.Reverse();
        return new Deadlock([.. edges]);
    }
}
