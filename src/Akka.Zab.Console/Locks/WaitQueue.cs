using System.Collections.Immutable;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Pages.Locks;

/// <summary>A client that holds a lock or waits for it.</summary>
/// <param name="WaitNode">Its lock node's name, mode and sequence number.</param>
/// <param name="Session">Its session id.</param>
/// <param name="Client">Its display name.</param>
/// <param name="Since">The creation time of its lock node.</param>
internal sealed record Contender(WaitNode WaitNode, long Session, string Client, DateTimeOffset Since);

/// <summary>The holders and waiters of a lock, an election or a semaphore at one moment.</summary>
/// <param name="Path">The recipe's znode.</param>
/// <param name="Kind">The kind of recipe.</param>
/// <param name="Holders">The current holders.</param>
/// <param name="Waiting">The waiters, in order.</param>
internal sealed record WaitQueue(string Path, RecipeKind Kind, ImmutableArray<Contender> Holders, ImmutableArray<Contender> Waiting)
{
    /// <summary>The last path segment, or the last two if the last one is generic, such as "lock".</summary>
    public string Name
    {
        get
        {
            var parts = Path.Split('/');
            return parts.Length > 2 && parts[^1] is "lock" or "leader" or "election" or "mutex" ? $"{parts[^2]}/{parts[^1]}" : parts[^1];
        }
    }

    /// <summary>Splits contenders into holders and waiters by the recipes' own rules.</summary>
    /// <param name="path">The recipe's znode.</param>
    /// <param name="kind">The kind of recipe.</param>
    /// <param name="all">The contenders, in any order.</param>
    public static WaitQueue Of(string path, RecipeKind kind, IEnumerable<Contender> all)
    {
        var queue = InOrder(all);
        if (kind == RecipeKind.Semaphore) return new WaitQueue(path, kind, [.. queue], []);
        var waitNodes = queue.ConvertAll(static one => one.WaitNode);
        // If all contenders are exclusive, only the first can hold the lock. Checking each would be slow in a long queue.
        var isPlain = waitNodes.TrueForAll(static waitNode => waitNode.Kind == LockRules.Exclusive);
        var held = isPlain ? 1 : queue.Count;
        var holders = queue.Take(held).Where(one => LockRules.SharedOrExclusive(waitNodes, one.WaitNode) is null).ToImmutableArray();
        return new WaitQueue(path, kind, holders, [.. queue.Where(one => !holders.Contains(one))]);
    }

    /// <summary>Lists the contenders that block a waiter, nearest first.</summary>
    public IEnumerable<Contender> BlockersOf(Contender waiting)
    {
        var queue = InOrder(Holders.Concat(Waiting));
        while (LockRules.SharedOrExclusive(queue.ConvertAll(static one => one.WaitNode), waiting.WaitNode) is { } before)
        {
            var one = queue.Find(other => other.WaitNode == before)!;
            queue.Remove(one);
            yield return one;
        }
    }

    static List<Contender> InOrder(IEnumerable<Contender> all)
    {
        var queue = all.ToList();
        // Sequence numbers can wrap around, so their difference decides the order.
        queue.Sort(static (a, b) => unchecked(a.WaitNode.Sequence - b.WaitNode.Sequence));
        return queue;
    }
}
