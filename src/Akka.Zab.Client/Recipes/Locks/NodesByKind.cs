namespace Akka.Zab.Client.Recipes;

/// <summary>Lock nodes in order, with a list for each kind, so that a search for a writer passes no readers.</summary>
internal sealed class NodesByKind
{
    private readonly Dictionary<string, List<WaitNode>> _lists = [];

    /// <param name="line">The nodes, in order.</param>
    public NodesByKind(IEnumerable<WaitNode> line)
    {
        foreach (var node in line) ListOf(node.Kind).Add(node);
    }

    public int Count => _lists.Values.Sum(static list => list.Count);

    public bool Has(WaitNode node) => _lists.GetValueOrDefault(node.Kind)?.BinarySearch(node, WaitNode.BySequence) >= 0;

    public void Add(WaitNode node)
    {
        if (!Has(node)) ListOf(node.Kind).Insert(CountBefore(node.Kind, node), node);
    }

    public void Remove(WaitNode node)
    {
        if (Has(node)) _lists[node.Kind].RemoveAt(CountBefore(node.Kind, node));
    }

    /// <summary>Returns the earliest node of a kind; null if there is none.</summary>
    public WaitNode? First(string kind) => _lists.GetValueOrDefault(kind)?.FirstOrDefault();

    /// <summary>Returns how many nodes of a kind precede a node.</summary>
    public int CountBefore(string kind, WaitNode node) =>
        _lists.GetValueOrDefault(kind)?.BinarySearch(node, WaitNode.BySequence) is { } at ? (at < 0 ? ~at : at) : 0;

    /// <summary>Returns the nearest earlier node that a node waits for. Does not apply to upgrades.</summary>
    public WaitNode? BlockerOf(WaitNode mine)
    {
        WaitNode? nearest = null;
        foreach (var (kind, list) in _lists)
        {
            if (!LockRules.Blocks(kind, mine.Kind) || CountBefore(kind, mine) is not (> 0 and var count)) continue;
            if (nearest is null || WaitNode.BySequence.Compare(nearest, list[count - 1]) < 0) nearest = list[count - 1];
        }
        return nearest;
    }

    /// <summary>Returns all earlier nodes that a node waits for; null if they are more than a limit.</summary>
    public List<WaitNode>? BlockersOf(WaitNode mine, int limit)
    {
        var kinds = _lists.Keys.Where(kind => LockRules.Blocks(kind, mine.Kind));
        return kinds.Sum(kind => CountBefore(kind, mine)) > limit
            ? null
            : [.. kinds.SelectMany(kind => _lists[kind].Take(CountBefore(kind, mine)))];
    }

    private List<WaitNode> ListOf(string kind) => _lists.GetValueOrDefault(kind) ?? (_lists[kind] = []);
}
