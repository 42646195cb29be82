using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Pages.Locks;

/// <summary>The recipe that a wait queue belongs to.</summary>
internal enum RecipeKind
{
    /// <summary>A lock with one exclusive holder or several readers.</summary>
    Lock,

    /// <summary>A leader election.</summary>
    Election,

    /// <summary>A semaphore, whose holders have one permit each.</summary>
    Semaphore,

    /// <summary>An Akka.NET lease: one znode, with a holder and no waiters.</summary>
    Lease,
}

/// <summary>A lock node of our recipes, Curator's or kazoo's, parsed from its name.</summary>
/// <param name="WaitNode">Its mode and sequence number, in the terms of our own recipes.</param>
/// <param name="Kind">The recipe, as far as the name reveals it.</param>
internal sealed record LockNode(WaitNode WaitNode, RecipeKind Kind)
{
    /// <summary>Parses a znode name; returns null if it is not a lock node.</summary>
    public static LockNode? Parse(string name)
    {
        if (WaitNode.Parse(name) is { } waitNode)
            return new LockNode(waitNode, name.Contains(NodeTags.Latch, StringComparison.Ordinal) ? RecipeKind.Election : RecipeKind.Lock);
        return WaitNode.ParseLease(name) is { Kind: LockRules.Shared } lease ? new LockNode(lease, RecipeKind.Semaphore) : null;
    }
}
