namespace Akka.Zab.Pages.Locks;

/// <summary>A table of the locks page.</summary>
/// <param name="Id">The id of its element.</param>
/// <param name="Title">Its heading.</param>
/// <param name="Columns">The headings of the path, the holders, their age, and the waiters if there can be any.</param>
/// <param name="Queues">Its recipes, deadlocked ones first.</param>
/// <param name="Stuck">The paths of the deadlocked recipes.</param>
internal sealed record QueueTable(string Id, string Title, string[] Columns, WaitQueue[] Queues, HashSet<string> Stuck)
{
    /// <summary>Returns the first recipes, and those that a link has expanded.</summary>
    public IEnumerable<WaitQueue> Rows(string[]? expanded = null) =>
        Queues.Where((queue, index) => index < LocksPage.MaxRows || expanded?.Contains(queue.Path) == true);

    public string Remark => Queues.Length > LocksPage.MaxRows
        ? $"{LocksPage.MaxRows} of {Display.Number(Queues.Length)} shown; zab locks lists all"
        : Queues.Length > 1 && !Queues[0].Waiting.IsEmpty ? "longest queue first" : "";

    /// <summary>Returns the tables that have rows.</summary>
    public static IEnumerable<QueueTable> Of(LockBoard board)
    {
        var stuck = board.Deadlocks.SelectMany(static one => one.Edges).Select(static edge => edge.For.Path)
            .ToHashSet(StringComparer.Ordinal);
        var rows = board.Queues.OrderByDescending(queue => stuck.Contains(queue.Path))
            .ToLookup(static queue => queue.Kind == RecipeKind.Semaphore ? RecipeKind.Lock : queue.Kind);
        QueueTable[] tables =
        [
            new("locks", "Locks", ["Lock", "Held by", "Requested", "Wait queue"], [.. rows[RecipeKind.Lock]], stuck),
            new("elections", "Elections", ["Election", "Leader", "Joined", "Next"], [.. rows[RecipeKind.Election]], []),
            new("leases", "Leases", ["Lease", "Held by", "Acquired"], [.. rows[RecipeKind.Lease]], []),
        ];
        return tables.Where(static table => table.Queues.Length > 0);
    }
}
