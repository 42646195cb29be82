using System.Collections.Immutable;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// The reads for a cache's next state. It decides, without I/O, whether they are the subtree at a cut: one position
/// in the <see cref="SubtreeEvents"/>. A read is valid at a cut if its znode has no event between the two.
/// </summary>
/// <param name="previous">The published state.</param>
/// <param name="isReload">True if the znodes that are not read no longer exist.</param>
internal sealed class SubtreeDraft(SubtreeState previous, bool isReload)
{
    private readonly Dictionary<string, (CachedZnode? Znode, long Position)> _reads = new(StringComparer.Ordinal);
    private ImmutableHashSet<string> _unreadable = isReload ? [] : previous.Unreadable;

    /// <summary>The position of the latest read.</summary>
    public long Position { get; private set; }

    /// <summary>Records a read; the znode is null if it is missing or unreadable.</summary>
    public void Add(string path, CachedZnode? znode, long position, bool isUnreadable)
    {
        _unreadable = isUnreadable ? _unreadable.Add(path) : _unreadable.Remove(path);
        _reads[path] = (znode, position);
        Position = Math.Max(Position, position);
    }

    /// <summary>The last known length of a znode's data; null if it was never read.</summary>
    public int? LengthOf(string path) =>
        _reads.TryGetValue(path, out var read) ? read.Znode?.Data?.Length ?? 0
        : previous.Find(path) is { } known ? known.Data?.Length ?? 0
        : null;

    /// <summary>The paths whose last read lacks an event up to the cut.</summary>
    public string[] Behind(IEnumerable<(long Position, WatchEvent Event)> events, long cut) =>
        [.. events.Where(one => one.Position <= cut && !Shows(one)).Select(static one => one.Event.Path).Distinct()];

    /// <summary>True if a read shows an event after the cut.</summary>
    public bool IsAhead(IEnumerable<(long Position, WatchEvent Event)> events, long cut) =>
        events.Any(one => one.Position > cut && Shows(one));

    /// <summary>True if the events' zxids prove that the reads show only a part of a transaction.</summary>
    public bool SplitsTransaction(IEnumerable<(long Position, WatchEvent Event)> events) =>
        events.Where(static one => one.Event.Zxid > 0).GroupBy(static one => one.Event.Zxid, Shows)
            .Any(static shown => shown.Contains(true) && shown.Contains(false));

    /// <summary>The known paths that a reload may have missed, because an ancestor could not be listed.</summary>
    public string[] Unlisted() => _unreadable.IsEmpty
        ? []
        : [.. previous.Znodes.Keys.Concat(previous.Unreadable).Where(path => !_reads.ContainsKey(path))];

    /// <summary>All known paths if one request can read them; otherwise none.</summary>
    public string[] AllIfSmall()
    {
        if (Math.Max(previous.Znodes.Count, _reads.Count) > ReadBatches.MaxPaths) return [];
        string[] all = [.. previous.Znodes.Keys.Union(_reads.Keys)];
        return all.Sum(path => LengthOf(path) ?? 0L) <= PinnedRead.ReplyBytes ? all : [];
    }

    public SubtreeState ToState()
    {
        var gone = isReload ? previous.Znodes.Keys.Where(path => !_reads.ContainsKey(path)) : [];
        var updates = _reads.Select(static read => (read.Key, read.Value.Znode))
            .Concat(gone.Select(static path => (path, (CachedZnode?)null)));
        return previous.With(updates, _unreadable);
    }

    private bool Shows((long Position, WatchEvent Event) one) =>
        _reads.TryGetValue(one.Event.Path, out var read) && read.Position >= one.Position;
}
