using System.Collections.Immutable;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// One immutable state of a <see cref="ZnodeCache"/>. It remembers the paths that changed last, so that a comparison
/// with an earlier state costs as much as the changes between them.
/// </summary>
internal sealed class SubtreeState
{
    private readonly ImmutableList<string> _recent;
    // Identifies the cache, because only the counts of one cache can be compared.
    private readonly object? _origin;

    private SubtreeState(
        ImmutableSortedDictionary<string, CachedZnode> znodes, ImmutableList<string> recent, long changeCount,
        object? origin) =>
        (Znodes, _recent, ChangeCount, _origin) = (znodes, recent, changeCount, origin);

    public static SubtreeState Empty { get; } =
        new(ImmutableSortedDictionary.Create<string, CachedZnode>(StringComparer.Ordinal), [], 0, null);

    public ImmutableSortedDictionary<string, CachedZnode> Znodes { get; }

    /// <summary>The number of changes that have led to this state.</summary>
    public long ChangeCount { get; }

    /// <summary>The znodes that exist, but are left out because the client may not read them.</summary>
    public ImmutableHashSet<string> Unreadable { get; private init; } = [];

    /// <summary>The bytes of each read that a reload takes.</summary>
    public IEnumerable<int> Sizes =>
        Znodes.Values.Select(static znode => znode.Data?.Length ?? 0).Concat(Unreadable.Select(static _ => 0));

    /// <summary>Returns the next state; a null znode is removed, and an unchanged one stays shared.</summary>
    public SubtreeState With(
        IEnumerable<(string Path, CachedZnode? Znode)> updates, ImmutableHashSet<string>? unreadable = null)
    {
        var (znodes, recent) = (Znodes.ToBuilder(), _recent.ToBuilder());
        foreach (var (path, znode) in updates)
        {
            if (IsSame(znodes.GetValueOrDefault(path), znode)) continue;
            recent.Add(path);
            if (znode is null) znodes.Remove(path);
            else znodes[path] = znode;
        }
        var changeCount = ChangeCount + recent.Count - _recent.Count;
        // Beyond this many changes, comparing all znodes is no more expensive.
        recent.RemoveRange(0, Math.Max(0, recent.Count - znodes.Count));
        return new SubtreeState(znodes.ToImmutable(), recent.ToImmutable(), changeCount, _origin ?? new object())
        {
            Unreadable = unreadable ?? [],
        };
    }

    /// <summary>The net changes since an earlier state: sets and deletions, then creations, each by path.</summary>
    public IReadOnlyList<ZnodeChange> ChangesSince(SubtreeState earlier)
    {
        var missed = ChangeCount - earlier.ChangeCount;
        var paths = earlier._origin == _origin && missed >= 0 && missed <= _recent.Count
            ? _recent.GetRange(_recent.Count - (int)missed, (int)missed)
            : earlier.Znodes.Keys.Concat(Znodes.Keys);
        return [.. paths.Distinct(StringComparer.Ordinal)
            .Select(path => new ZnodeChange(path, earlier.Find(path), Find(path)))
            .Where(static change => !IsSame(change.Before, change.After))
            .OrderBy(static change => change.Before is null)
            .ThenBy(static change => change.Path, StringComparer.Ordinal)];
    }

    public CachedZnode? Find(string path) => Znodes.GetValueOrDefault(path);

    private static bool IsSame(CachedZnode? one, CachedZnode? other) => one?.IsSame(other) ?? other is null;
}
