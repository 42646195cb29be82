using System.Collections.Immutable;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Pages.Locks;

/// <summary>A client that holds a lock or waits for it.</summary>
/// <param name="WaitNode">Its lock node's name, mode and sequence number.</param>
/// <param name="Session">Its session id.</param>
/// <param name="Name">The name in its lock node; null if there is none.</param>
/// <param name="Since">The creation time of its lock node.</param>
/// <param name="Zxid">The transaction that created its lock node.</param>
internal sealed record Contender(WaitNode WaitNode, long Session, string? Name, DateTimeOffset Since, long Zxid = 0)
{
    /// <summary>The path of its lock node.</summary>
    public string Znode { get; init; } = "";

    /// <summary>Its machine and process id, which are then part of its name; null if its lock node has none.</summary>
    public string? Process { get; init; }

    /// <summary>Sorts the requests of different queues, oldest first.</summary>
    public (long, DateTimeOffset) Order => (Zxid, Since);

    /// <summary>Its display name.</summary>
    public string Client => NameOf(Name, Session);

    public static string NameOf(string? name, long session) => name ?? $"session 0x{session:x}";
}

/// <summary>The holders and waiters of a lock, an election or a semaphore at one moment.</summary>
/// <param name="Path">The recipe's znode.</param>
/// <param name="Kind">The kind of recipe.</param>
/// <param name="Holders">The current holders.</param>
/// <param name="Waiting">The waiters, in order.</param>
internal sealed record WaitQueue(string Path, RecipeKind Kind, ImmutableArray<Contender> Holders, ImmutableArray<Contender> Waiting)
{
    /// <summary>A semaphore's number of permits; null for other recipes, and if it is unknown.</summary>
    public int? Permits { get; private init; }

    /// <summary>The holders and waiters, in queue order.</summary>
    public ImmutableArray<Contender> All { get; private init; }

    /// <summary>The nodes that block a later upgrade; null if no node is an upgrade.</summary>
    private HashSet<Contender>? UpgradeBlockers { get; init; }

    /// <summary>The decoded path, which tells apart the recipes of different applications.</summary>
    public string Title => RecipeName.OfPath(Path);

    /// <summary>The kind of recipe, as a noun.</summary>
    public string Noun => Kind switch
    {
        RecipeKind.Election => "election",
        RecipeKind.Semaphore => "semaphore",
        RecipeKind.Lease => "lease",
        _ => "lock",
    };

    /// <summary>The last path segment, or the last two if the last one is generic, such as "lock".</summary>
    public string Name
    {
        get
        {
            var parts = Path.Split('/');
            var isGeneric = parts.Length > 2 && parts[^1] is "lock" or "leader" or "election" or "mutex";
            return RecipeName.Of(isGeneric ? $"{parts[^2]}/{parts[^1]}" : parts[^1]);
        }
    }

    /// <summary>Splits contenders into holders and waiters by the recipes' own rules.</summary>
    /// <param name="path">The recipe's znode.</param>
    /// <param name="kind">The kind of recipe.</param>
    /// <param name="all">The contenders, in any order.</param>
    public static WaitQueue Of(string path, RecipeKind kind, IEnumerable<Contender> all)
    {
        var queue = InOrder(all);
        var unsplit = new WaitQueue(path, kind, [], [])
        {
            All = [.. queue],
            UpgradeBlockers = FindUpgradeBlockers(queue),
        };
        // One node of each mode stands for all earlier ones, which keeps a long queue linear.
        var earlier = new Dictionary<string, Contender>(StringComparer.Ordinal);
        var (holders, waiting) = (new List<Contender>(), new List<Contender>());
        foreach (var one in queue)
        {
            var waits = one.WaitNode.Kind == LockRules.Upgrading
                ? unsplit.BlockersOf(one).Any()
                : earlier.Values.Any(other => unsplit.Blocks(other, one));
            (waits ? waiting : holders).Add(one);
            earlier.TryAdd(one.WaitNode.Kind, one);
        }
        return unsplit with { Holders = [.. holders], Waiting = [.. waiting] };
    }

    /// <summary>Builds a semaphore's queue. If it does not state its number of permits, a waiter shows that all are taken.</summary>
    public static WaitQueue OfSemaphore(string path, List<Contender> holders, List<Contender> waiters, int? permits)
    {
        permits ??= waiters.Count > 0 ? Math.Max(1, holders.Count) : null;
        ImmutableArray<Contender> all = [.. holders, .. waiters];
        var held = Math.Clamp(permits ?? 0, holders.Count, all.Length);
        return new WaitQueue(path, RecipeKind.Semaphore, all[..held], all[held..]) { All = all, Permits = permits };
    }

    /// <summary>Lists the contenders that block a waiter, in queue order.</summary>
    public IEnumerable<Contender> BlockersOf(Contender waiting) => Before(waiting).Where(other => Blocks(other, waiting));

    /// <summary>True if a contender is in the way of a later one.</summary>
    public bool Blocks(Contender earlier, Contender later) => later.WaitNode switch
    {
        _ when Kind == RecipeKind.Semaphore => true,
        { Kind: LockRules.Upgrading } => UpgradeBlockers!.Contains(earlier),
        { IsForeignReader: true } when earlier.WaitNode.Kind == LockRules.Upgradeable => true,
        var node => LockRules.Blocks(earlier.WaitNode.Kind, node.Kind),
    };

    private IEnumerable<Contender> Before(Contender one) => All.TakeWhile(other => !ReferenceEquals(other, one));

    // An upgrade passes the waiters, so its rule needs the earlier nodes. One of each mode stands for them all.
    private static HashSet<Contender>? FindUpgradeBlockers(List<Contender> queue)
    {
        if (!queue.Exists(static one => one.WaitNode.Kind == LockRules.Upgrading)) return null;
        var upgrade = new WaitNode("", LockRules.Upgrading, 0);
        var earlier = new OrderedDictionary<string, WaitNode>(StringComparer.Ordinal);
        var blockers = new HashSet<Contender>(ReferenceEqualityComparer.Instance);
        foreach (var one in queue)
        {
            if (LockRules.BlockerOfUpgrade([.. earlier.Values, one.WaitNode], upgrade) == one.WaitNode)
                blockers.Add(one);
            earlier.TryAdd(one.WaitNode.Kind, one.WaitNode);
        }
        return blockers;
    }

    private static List<Contender> InOrder(IEnumerable<Contender> all)
    {
        var queue = all.ToList();
        // Sequence numbers can wrap around, so their difference decides the order.
        queue.Sort(static (a, b) => unchecked(a.WaitNode.Sequence - b.WaitNode.Sequence));
        return queue;
    }
}
