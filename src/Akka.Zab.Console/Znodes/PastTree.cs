using Akka.Zab.Client;

namespace Akka.Zab.Pages.Znodes;

/// <summary>The znodes of a past tree that the user has expanded or found so far. It keeps their stats, but no data.</summary>
internal sealed class PastTree : ITreeListing
{
    /// <summary>The maximum number of children that are listed of one znode.</summary>
    public const int MaxChildren = 10_000;

    private readonly Dictionary<string, Stat?> _stats = new(StringComparer.Ordinal);
    private readonly Dictionary<string, IReadOnlyList<string>> _names = new(StringComparer.Ordinal);

    /// <summary>True if a listed znode has more than <see cref="MaxChildren"/> children.</summary>
    public bool IsCut { get; private set; }

    public Stat? StatOf(string path) => _stats.GetValueOrDefault(path);

    public int? ChildCountOf(string path) => StatOf(path)?.ChildCount;

    public IReadOnlyList<string> NamesIn(string path) => _names.GetValueOrDefault(path) ?? [];

    /// <summary>True if the children of the znode must still be read. It is false for a znode that is not known to have any.</summary>
    public bool Lacks(string path) => !_names.ContainsKey(path) && (path == "/" || StatOf(path) is { ChildCount: > 0 });

    /// <summary>Reads the children of a znode. The root comes with its own, because no other listing has it.</summary>
    public static async Task<List<PastZnode>> ListAsync(ZabClient zab, string path, HistoryPoint at, CancellationToken cancellationToken)
    {
        var znodes = await CollectAsync(
            zab.ReadChildrenAtAsync(path, at, cancellationToken), MaxChildren, cancellationToken).ConfigureAwait(false);
        if (path == "/") znodes.Add(await zab.GetDataAtAsync(path, at, cancellationToken).ConfigureAwait(false));
        return znodes;
    }

    /// <summary>Finds znodes as <see cref="TreeRow.Find"/> does in the present tree.</summary>
    public static Task<List<PastZnode>> FindAsync(
        ZabClient zab, string text, int limit, HistoryPoint at, CancellationToken cancellationToken) =>
        CollectAsync(
            zab.ReadTreeAtAsync("/", at, cancellationToken).Where(znode => znode.Path != "/" && TreeRow.Of(znode.Path).Matches(text)),
            limit, cancellationToken);

    /// <summary>Adds the result of <see cref="ListAsync"/>.</summary>
    public void AddChildren(string path, List<PastZnode> znodes)
    {
        Add(znodes);
        _names[path] = [.. znodes.Where(znode => znode.Path != path).Select(static znode => TreeRow.Of(znode.Path).Name)];
        IsCut |= StatOf(path) is { ChildCount: > MaxChildren };
    }

    /// <summary>Adds the stats of znodes.</summary>
    public void Add(List<PastZnode> znodes)
    {
        foreach (var znode in znodes) _stats[znode.Path] = znode.IsHidden ? null : znode.Stat;
    }

    private static Task<List<PastZnode>> CollectAsync(
        IAsyncEnumerable<PastZnode> znodes, int limit, CancellationToken cancellationToken) =>
        znodes.Take(limit).Select(static znode => znode with { Data = null }).ToListAsync(cancellationToken).AsTask();
}
