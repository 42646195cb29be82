using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Pages.Locks;

/// <summary>Finds deadlocks by graph reduction: requests that can be granted are removed until only the stuck ones remain.</summary>
/// <remarks>
/// A session is assumed to keep its lock nodes while it waits in another queue. Its several nodes in one queue are taken for
/// independent threads, which is how a shared client normally uses a lock. Election candidates are not blocked.
/// </remarks>
internal sealed class WaitForGraph
{
    readonly Dictionary<Contender, WaitQueue> _stuck = new(ReferenceEqualityComparer.Instance);
    readonly Dictionary<long, HashSet<Contender>> _requests = [];
    readonly ILookup<long, WaitQueue> _queuesOf;

    WaitForGraph(List<WaitQueue> queues)
    {
        _queuesOf = queues.SelectMany(static queue => queue.All.Select(static one => one.Session).Distinct().Select(session => (session, queue)))
            .ToLookup(static one => one.session, static one => one.queue);
        foreach (var session in _queuesOf) _requests[session.Key] = new(ReferenceEqualityComparer.Instance);
        foreach (var queue in queues)
        {
            foreach (var request in queue.Waiting)
            {
                _stuck.Add(request, queue);
                _requests[request.Session].Add(request);
            }
        }
        Reduce(queues);
    }

    /// <summary>
    /// Returns the sessions that can never proceed, and the cycles that cause it. Withdrawing the last request of each cycle frees them all.
    /// </summary>
    public static (IReadOnlyList<Deadlock> Deadlocks, IReadOnlySet<long> Stuck) Analyze(IEnumerable<WaitQueue> queues)
    {
        var graph = new WaitForGraph([.. queues.Where(static queue => queue is { Kind: not RecipeKind.Election, Waiting.Length: > 0 })]);
        var stuck = graph._stuck.Keys.Select(static request => request.Session).ToHashSet();
        var deadlocks = new List<Deadlock>();
        foreach (var request in graph._stuck.Keys.OrderByDescending(static request => request.Order).ToList())
        {
            if (graph.ShortestCycle(request) is not { } deadlock) continue;
            deadlocks.Add(deadlock);
            graph.Remove(request);
            graph.Reduce(graph._queuesOf[request.Session]);
        }
        deadlocks.Reverse();
        return (deadlocks, stuck);
    }

    void Remove(Contender request)
    {
        _stuck.Remove(request);
        _requests[request.Session].Remove(request);
    }

    void Reduce(IEnumerable<WaitQueue> queues)
    {
        var pending = queues.ToHashSet();
        while (pending.Count > 0)
        {
            var freed = new HashSet<long>();
            foreach (var queue in pending) Grant(queue, freed);
            pending = [.. freed.SelectMany(session => _queuesOf[session])];
        }
    }

    /// <summary>Removes the requests that are granted once every node that can be released is gone, and collects their sessions.</summary>
    void Grant(WaitQueue queue, HashSet<long> freed)
    {
        var staying = new List<Contender>();
        var needed = queue.Permits ?? 1;
        foreach (var one in queue.All)
        {
            if (_stuck.ContainsKey(one) && !staying.Where(other => other.Session != one.Session && queue.Blocks(other, one)).Skip(needed - 1).Any())
            {
                Remove(one);
                freed.Add(one.Session);
            }
            if (RequestsKeeping(one, queue).Any()) staying.Add(one);
        }
    }

    /// <summary>Lists the stuck requests that prevent a node's release.</summary>
    IEnumerable<Contender> RequestsKeeping(Contender node, WaitQueue queue)
    {
        if (_stuck.ContainsKey(node)) yield return node;
        var mayUpgrade = node.WaitNode.Kind == LockRules.Upgradeable;
        if (!mayUpgrade && !IsInSeveralQueues(node)) yield break;
        foreach (var request in _requests[node.Session])
            if (_stuck[request].Path != queue.Path || (mayUpgrade && request.WaitNode.Kind == LockRules.Upgrading)) yield return request;
    }

    bool IsInSeveralQueues(Contender one) => _queuesOf[one.Session].Skip(1).Any();

    Deadlock? ShortestCycle(Contender start)
    {
        // Every cycle has a session that is in two queues, so the mere waiters of a long queue need no search.
        if (!_stuck.ContainsKey(start) || !IsInSeveralQueues(start)) return null;
        var reachedBy = new Dictionary<Contender, WaitEdge>(ReferenceEqualityComparer.Instance);
        var next = new Queue<Contender>([start]);
        while (next.TryDequeue(out var waiter))
        {
            var queue = _stuck[waiter];
            foreach (var blocker in queue.BlockersOf(waiter).Where(other => other.Session != waiter.Session))
            {
                foreach (var request in RequestsKeeping(blocker, queue).Where(request => !reachedBy.ContainsKey(request)))
                {
                    reachedBy.Add(request, new WaitEdge(waiter, queue, blocker));
                    if (ReferenceEquals(request, start)) return TraceBack(start, reachedBy);
                    next.Enqueue(request);
                }
            }
        }
        return null;
    }

    static Deadlock TraceBack(Contender start, Dictionary<Contender, WaitEdge> reachedBy)
    {
        List<WaitEdge> edges = [reachedBy[start]];
        while (!ReferenceEquals(edges[^1].Waiting, start)) edges.Add(reachedBy[edges[^1].Waiting]);
        edges.Reverse();
        // The lowest session id comes first, so that the diagram does not depend on where the search began.
        var first = edges.Index().MinBy(static edge => edge.Item.Waiting.Session).Index;
        return new Deadlock([.. edges[first..], .. edges[..first]]);
    }
}
