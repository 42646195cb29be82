using System.Collections.Immutable;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// One immutable state of a <see cref="ZnodeCache"/>. It remembers the paths that changed last, so that a comparison
/// with an earlier state costs as much as the changes between them.
/// </summary>
internal sealed class SubtreeState
{
    private readonly ImmutableList<string> _recent;
    private readonly long _changeCount;

    private SubtreeState(
        ImmutableSortedDictionary<string, CachedZnode> znodes, ImmutableList<string> recent, long changeCount) =>
        (Znodes, _recent, _changeCount) = (znodes, recent, changeCount);

    public static SubtreeState Empty { get; } =
        new(ImmutableSortedDictionary.Create<string, CachedZnode>(StringComparer.Ordinal), [], 0);

    public ImmutableSortedDictionary<string, CachedZnode> Znodes { get; }

    /// <summary>Returns the next state; a null znode is removed.</summary>
    public SubtreeState With(IEnumerable<(string Path, CachedZnode? Znode)> updates)
    {
        var (znodes, recent) = (Znodes.ToBuilder(), _recent.ToBuilder());
        foreach (var (path, znode) in updates)
        {
            if (!IsSame(znodes.GetValueOrDefault(path), znode)) recent.Add(path);
            if (znode is null) znodes.Remove(path);
            else znodes[path] = znode;
        }
        var changeCount = _changeCount + recent.Count - _recent.Count;
        // Beyond this many changes, comparing all znodes is no more expensive.
        recent.RemoveRange(0, Math.Max(0, recent.Count - znodes.Count));
        return new SubtreeState(znodes.ToImmutable(), recent.ToImmutable(), changeCount);
    }

    /// <summary>The net changes since an earlier state: sets and deletions, then creations, each by path.</summary>
    public IReadOnlyList<ZnodeChange> ChangesSince(SubtreeState earlier)
    {
        var missed = _changeCount - earlier._changeCount;
        var paths = missed <= _recent.Count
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
