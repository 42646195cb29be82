namespace Akka.Zab.Client.Recipes;

/// <summary>
/// One listing of a wait queue. Thousands of waiters may share it, so it answers them without walking the queue.
/// </summary>
/// <param name="line">The lock nodes, in order.</param>
/// <param name="stat">The stat of their parent.</param>
internal sealed class QueueListing(IReadOnlyList<WaitNode> line, Stat stat)
{
    private readonly NodesByKind _nodes = new(line);
    private readonly WaitNode[] _sortKeyReaders = [.. line.Where(static node => node.ReadsSortKeys)];

    public IReadOnlyList<WaitNode> Line => line;

    public Stat Stat => stat;

    public bool HasSortKeyReaders => _sortKeyReaders.Length > 0;

    public WaitNode? FirstUpgrade => _nodes.First(LockRules.Upgrading);

    public bool Has(WaitNode node) => _nodes.Has(node);

    /// <summary>Returns the node that a node waits for; null if its turn has come.</summary>
    public WaitNode? BlockerOf(WaitNode mine) =>
        mine.Kind == LockRules.Upgrading ? LockRules.BlockerOfUpgrade(line, mine) : _nodes.BlockerOf(mine);

    /// <inheritdoc cref="NodeTags.IsSortedRight"/>
    public bool IsSortedRight(WaitNode mine, int? sortKey) => NodeTags.IsSortedRight(_sortKeyReaders, mine, sortKey);
}
