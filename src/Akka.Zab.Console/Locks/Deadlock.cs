using System.Collections.Immutable;

namespace Akka.Zab.Pages.Locks;

/// <summary>An edge of the wait-for graph: one client waits for another.</summary>
/// <param name="Waiting">The waiting client.</param>
/// <param name="For">The lock.</param>
/// <param name="Blocker">The client that holds the lock, or is ahead in its queue.</param>
internal sealed record WaitEdge(Contender Waiting, WaitQueue For, Contender Blocker)
{
    /// <summary>True if the blocker is a holder, and not just an earlier waiter.</summary>
    public bool IsHeld => For.Holders.Contains(Blocker);
}

/// <summary>A cycle in the wait-for graph.</summary>
/// <param name="Edges">The edges. Each client waits for the next, and the last for the first.</param>
internal sealed record Deadlock(ImmutableArray<WaitEdge> Edges)
{
    /// <summary>The most recent request, which closed the cycle.</summary>
    public WaitEdge Last => Edges.MaxBy(static edge => edge.Waiting.Order)!;

    /// <summary>The sessions in the cycle.</summary>
    public IEnumerable<long> Sessions => Edges.Select(static edge => edge.Waiting.Session).Distinct();

    /// <summary>Returns the edge on which a client blocks its predecessor in the cycle.</summary>
    /// <param name="index">The client's index in <see cref="Edges"/>.</param>
    public WaitEdge Into(int index) => Edges[(index + Edges.Length - 1) % Edges.Length];

    /// <summary>Lists the requests that formed the cycle, oldest first.</summary>
    public IEnumerable<(DateTimeOffset At, string Client, string Did)> History()
    {
        var first = Edges.MinBy(static edge => edge.Blocker.Order)!;
        yield return (first.Blocker.Since, first.Blocker.Client, $" {(first.IsHeld ? "acquired" : "requested")} {first.For.Name}");
        foreach (var index in Enumerable.Range(0, Edges.Length).OrderBy(index => Edges[index].Waiting.Order))
        {
            var edge = Edges[index];
            var closed = edge == Last ? ", which closed the cycle" : "";
            var holding = Into(index) is { IsHeld: true } held ? $", holding {held.For.Name}," : "";
            yield return (edge.Waiting.Since, edge.Waiting.Client, $"{holding} requested {edge.For.Name}{closed}");
        }
    }
}
