using System.Numerics;
using System.Runtime.InteropServices;
using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>
/// Watches by path and by connection at once: each is one entry of an array, linked into the list of its path, the list
/// of its watcher, and the chain of its bucket by (path, watcher). So a hundred thousand watches on one path, or of one
/// connection, are as quick to add, take and drop as one.
/// </summary>
/// <remarks>
/// A path's list is in the order of registration. Once an event has to skip many of its entries, the list is split into
/// one for each combination of kinds, so that later events visit only the watches that they fire.
/// </remarks>
internal sealed class WatchIndex
{
    private const int None = -1;

    // Estimates of heap memory. They count each slot twice, because the arrays double when they are full.
    private const int EntryBytes = 88;
    private const int PathBytes = 120;

    // Smaller arrays are kept, so that watches that fire and are set again do not reallocate them each time.
    private const int KeptCapacity = 32 * 1024;

    // A list is split when an event skips more entries than this, and joined when only half as many are left.
    private const int MaxSkipped = 32;

    private readonly Dictionary<string, WatchedPath> paths = new(StringComparer.Ordinal);
    private readonly Dictionary<string, WatchedPath>.AlternateLookup<ReadOnlySpan<char>> pathsBySpan;
    private readonly Dictionary<long, Watcher> watchers = [];
    private readonly Dictionary<WatchedPath, SplitList> splits = [];
    private Entry[] entries = [];
    private int[] buckets = [];
    private int used;
    private int free = None;
    private int nextId;
    private int recursive;
    private int round;
    private int linked;

    public WatchIndex() => pathsBySpan = paths.GetAlternateLookup<ReadOnlySpan<char>>();

    public long Count { get; private set; }

    /// <summary>The estimated memory of all watches. A path counts once, however many connections watch it.</summary>
    public long Bytes { get; private set; }

    /// <summary>How many entries all events so far have visited without firing them.</summary>
    public long Skipped { get; private set; }

    public int PathCount => paths.Count;

    public int WatcherCount => watchers.Count;

    public IEnumerable<(string Path, long Watcher)> Of(WatchKind kinds)
    {
        foreach (var (path, watched) in paths)
        {
            foreach (var at in EntriesOf(watched, kinds))
                yield return (path, entries[at].Watcher.Id);
        }
    }

    public IEnumerable<(string Path, long Watcher, WatchKind Kinds)> On(string path, WatchKind kinds)
    {
        if (!paths.TryGetValue(path, out var watched))
            yield break;
        foreach (var at in EntriesOf(watched, kinds))
            yield return (path, entries[at].Watcher.Id, entries[at].Kinds & kinds);
    }

    public IEnumerable<(string Path, long Watcher, WatchKind Kinds)> OfWatcher(long watcherId)
    {
        for (var at = watchers.GetValueOrDefault(watcherId)?.First ?? None; at != None; at = entries[at].NextOfWatcher)
            yield return (entries[at].Path.Path, watcherId, entries[at].Kinds);
    }

    public IEnumerable<(string Path, long Watcher, WatchKind Kinds)> Above(string path)
    {
        while (recursive > 0 && path.Length > 1)
        {
            path = path[..Math.Max(1, path.LastIndexOf('/'))];
            foreach (var watch in On(path, WatchKind.Recursive))
                yield return watch;
        }
    }

    /// <summary>The estimated memory that a connection's watches would take if no other shared their paths.</summary>
    public long BytesOf(long watcherId) => watchers.GetValueOrDefault(watcherId)?.Bytes ?? 0;

    /// <summary>Adds a watch; false if it needs memory that the limit refuses.</summary>
    public bool TryAdd(WatchKind kinds, string path, long watcherId, WatchLimit limit, bool isRestored)
    {
        paths.TryGetValue(path, out var watched);
        watchers.TryGetValue(watcherId, out var watcher);
        var at = watched is null || watcher is null ? None : Find(watched, watcher);
        if (at == None)
        {
            var total = Bytes + EntryBytes + (watched is null ? BytesOf(path) : 0);
            var own = (watcher?.Bytes ?? 0) + EntryBytes + BytesOf(path);
            if (!limit.Admits(total, own, isRestored))
                return false;
            watched ??= paths[path] = new WatchedPath(path, nextId++);
            watcher ??= watchers[watcherId] = new Watcher(watcherId, nextId++);
            (Bytes, watcher.Bytes) = (total, own);
            at = Link(watched, watcher);
        }

        var added = kinds & ~entries[at].Kinds;
        Count += CountOf(added);
        recursive += CountOf(added & WatchKind.Recursive);
        SetKinds(at, entries[at].Kinds | kinds);
        return true;
    }

    /// <summary>Shrinks the arrays once three quarters are unused, keeping the order of each path's watchers.</summary>
    public void Trim()
    {
        if (entries.Length <= KeptCapacity || linked > entries.Length / 4)
            return;
        foreach (var path in splits.Keys)
            Join(path);
        var old = entries;
        entries = new Entry[Math.Max(16, 2 * linked)];
        buckets = new int[entries.Length];
        (used, free, linked) = (0, None, 0);
        paths.TrimExcess();
        foreach (var watcher in watchers.Values)
            watcher.First = None;
        foreach (var path in paths.Values)
        {
            var at = path.List.First;
            path.List = new EntryList();
            for (; at != None; at = old[at].NextOfPath)
                entries[Link(path, old[at].Watcher)].Kinds = old[at].Kinds;
        }
    }

    /// <summary>Whether the connection has a watch of one of these kinds on the path.</summary>
    public bool Has(WatchKind kinds, string path, long watcherId) =>
        paths.TryGetValue(path, out var watched) && watchers.TryGetValue(watcherId, out var watcher)
        && Find(watched, watcher) is var at && at != None && (entries[at].Kinds & kinds) != 0;

    public bool Remove(WatchKind kinds, string path, long watcherId)
    {
        if (!paths.TryGetValue(path, out var watched) || !watchers.TryGetValue(watcherId, out var watcher))
            return false;
        var at = Find(watched, watcher);
        if (at == None || (entries[at].Kinds & kinds) == 0)
            return false;
        Clear(at, kinds);
        return true;
    }

    public void Remove(long watcherId)
    {
        if (!watchers.TryGetValue(watcherId, out var watcher))
            return;
        for (int at = watcher.First, next; at != None; at = next)
        {
            next = entries[at].NextOfWatcher;
            Clear(at, entries[at].Kinds);
        }
    }

    /// <summary>
    /// Something happened to a znode: adds an event for each connection that has one of these one-shot watches or a
    /// persistent one on it, or a recursive one on it or above it, one for each however many it has.
    /// </summary>
    public void FireNode(WatchKind oneShot, string path, WatchEventType type, long zxid, List<FiredWatch> fired)
    {
        round++;
        WatchEvent? told = null;
        Tell(oneShot | WatchKind.Persistent | WatchKind.Recursive, path, path, type, zxid, fired, ref told);
        var above = path.AsSpan();
        while (recursive > 0 && above.Length > 1)
        {
            above = PathRules.ParentOf(above);
            if (above.IsEmpty)
                above = PathRules.Root;
            Tell(WatchKind.Recursive, above, path, type, zxid, fired, ref told);
        }
    }

    /// <summary>
    /// A znode's list of children changed; those who watch recursively hear of the children themselves.
    /// </summary>
    public void FireChildren(ReadOnlySpan<char> path, long zxid, List<FiredWatch> fired)
    {
        round++;
        WatchEvent? told = null;
        const WatchKind Kinds = WatchKind.Children | WatchKind.Persistent;
        Tell(Kinds, path, null, WatchEventType.NodeChildrenChanged, zxid, fired, ref told);
    }

    // The path of the event is that of the watch if it is not given: so it need not be made when nobody watches.
    private void Tell(
        WatchKind kinds, ReadOnlySpan<char> at, string? path, WatchEventType type, long zxid, List<FiredWatch> fired,
        ref WatchEvent? told)
    {
        if (!pathsBySpan.TryGetValue(at, out var watched))
            return;
        if (watched.IsSplit)
        {
            foreach (var entry in CollectionsMarshal.AsSpan(Collect(splits[watched], kinds)))
                Fire(entry, kinds, told ??= new WatchEvent(type, path ?? watched.Path, zxid), fired);
            return;
        }

        var skipped = 0;
        for (int entry = watched.List.First, next; entry != None; entry = next)
        {
            next = entries[entry].NextOfPath;
            if ((entries[entry].Kinds & kinds) == 0)
                skipped++;
            else
                Fire(entry, kinds, told ??= new WatchEvent(type, path ?? watched.Path, zxid), fired);
        }

        Skipped += skipped;
        if (skipped > MaxSkipped)
            Split(watched);
    }

    private void Fire(int at, WatchKind kinds, WatchEvent happened, List<FiredWatch> fired)
    {
        var watcher = entries[at].Watcher;
        if (watcher.Round != round)
        {
            watcher.Round = round;
            fired.Add(new FiredWatch(watcher.Id, happened));
        }

        Clear(at, kinds & (WatchKind.Data | WatchKind.Children));
    }

    private static long BytesOf(string path) => PathBytes + ((long)sizeof(char) * path.Length);

    private static int CountOf(WatchKind kinds) => BitOperations.PopCount((uint)kinds);

    private int Bucket(WatchedPath path, Watcher watcher) =>
        (int)((uint)HashCode.Combine(path.Id, watcher.Number) % (uint)buckets.Length);

    private int Find(WatchedPath path, Watcher watcher)
    {
        if (buckets.Length == 0)
            return None;
        var at = buckets[Bucket(path, watcher)] - 1;
        while (at != None && (entries[at].Path != path || entries[at].Watcher != watcher))
            at = entries[at].NextOfBucket;
        return at;
    }

    private int Link(WatchedPath path, Watcher watcher)
    {
        if (free == None && used == entries.Length)
            Grow();
        linked++;
        var at = free == None ? used++ : free;
        ref var entry = ref entries[at];
        free = at == free ? entry.NextOfBucket : free;
        entry = new Entry
        {
            Path = path,
            Watcher = watcher,
            PreviousOfWatcher = None,
            NextOfWatcher = watcher.First,
        };
        // Joining the lists makes the next split number the entries from 0 again.
        if (path.IsSplit && splits[path].NextOrder > Entry.MaxOrder)
            Join(path);
        if (path.IsSplit)
            splits[path].Number(ref entry);
        Append(ref ListOf(at), at);
        if (watcher.First != None)
            entries[watcher.First].PreviousOfWatcher = at;
        watcher.First = at;
        LinkBucket(at);
        return at;
    }

    private ref EntryList ListOf(int at)
    {
        var path = entries[at].Path;
        return ref path.IsSplit ? ref splits[path].ByKinds[(int)entries[at].Kinds] : ref path.List;
    }

    private void Append(ref EntryList list, int at)
    {
        (entries[at].PreviousOfPath, entries[at].NextOfPath) = (list.Last, None);
        if (list.Last == None)
            list.First = at;
        else
            entries[list.Last].NextOfPath = at;
        list.Last = at;
    }

    private void Detach(ref EntryList list, int at)
    {
        var (previous, next) = (entries[at].PreviousOfPath, entries[at].NextOfPath);
        if (previous == None)
            list.First = next;
        else
            entries[previous].NextOfPath = next;
        if (next == None)
            list.Last = previous;
        else
            entries[next].PreviousOfPath = previous;
    }

    private void SetKinds(int at, WatchKind kinds)
    {
        var moves = entries[at].Kinds != kinds && entries[at].Path.IsSplit;
        if (moves)
            Detach(ref ListOf(at), at);
        entries[at].Kinds = kinds;
        if (moves)
            Append(ref ListOf(at), at);
    }

    private void Split(WatchedPath path)
    {
        var split = splits[path] = new SplitList();
        for (int at = path.List.First, next; at != None; at = next)
        {
            next = entries[at].NextOfPath;
            split.Number(ref entries[at]);
            Append(ref split.ByKinds[(int)entries[at].Kinds], at);
        }

        (path.List, path.IsSplit) = (new EntryList(), true);
    }

    private void Join(WatchedPath path)
    {
        foreach (var at in Collect(splits[path], WatchKind.All) ?? [])
            Append(ref path.List, at);
        splits.Remove(path);
        path.IsSplit = false;
    }

    /// <summary>Lists the entries with one of these kinds, in the order of registration; null for none.</summary>
    private List<int>? Collect(SplitList split, WatchKind kinds)
    {
        List<int>? found = null;
        var isSorted = true;
        for (var combination = 1; combination < split.ByKinds.Length; combination++)
        {
            if ((combination & (int)kinds) == 0)
                continue;
            for (var at = split.ByKinds[combination].First; at != None; at = entries[at].NextOfPath)
            {
                isSorted &= found is null || entries[found[^1]].Order < entries[at].Order;
                (found ??= []).Add(at);
            }
        }

        if (!isSorted)
            found!.Sort((one, other) => entries[one].Order - entries[other].Order);
        return found;
    }

    private IEnumerable<int> EntriesOf(WatchedPath path, WatchKind kinds)
    {
        if (path.IsSplit)
        {
            foreach (var at in Collect(splits[path], kinds) ?? [])
                yield return at;
        }

        for (var at = path.List.First; at != None; at = entries[at].NextOfPath)
        {
            if ((entries[at].Kinds & kinds) != 0)
                yield return at;
        }
    }

    private void LinkBucket(int at)
    {
        ref var bucket = ref buckets[Bucket(entries[at].Path, entries[at].Watcher)];
        entries[at].NextOfBucket = bucket - 1;
        bucket = at + 1;
    }

    private void Clear(int at, WatchKind kinds)
    {
        var removed = kinds & entries[at].Kinds;
        Count -= CountOf(removed);
        recursive -= CountOf(removed & WatchKind.Recursive);
        if (removed == entries[at].Kinds)
            Unlink(at);
        else
            SetKinds(at, entries[at].Kinds & ~kinds);
    }

    private void Unlink(int at)
    {
        UnlinkBucket(at);
        var entry = entries[at];
        Detach(ref ListOf(at), at);
        if (entry.Path.IsSplit && --splits[entry.Path].Count <= MaxSkipped / 2)
            Join(entry.Path);
        if (entry.PreviousOfWatcher == None)
            entry.Watcher.First = entry.NextOfWatcher;
        else
            entries[entry.PreviousOfWatcher].NextOfWatcher = entry.NextOfWatcher;
        if (entry.NextOfWatcher != None)
            entries[entry.NextOfWatcher].PreviousOfWatcher = entry.PreviousOfWatcher;
        linked--;
        entry.Watcher.Bytes -= EntryBytes + BytesOf(entry.Path.Path);
        var isLast = entry.Path is { IsSplit: false, List.First: None };
        Bytes -= EntryBytes + (isLast ? BytesOf(entry.Path.Path) : 0);
        if (isLast)
            paths.Remove(entry.Path.Path);
        if (entry.Watcher.First == None)
            watchers.Remove(entry.Watcher.Id);
        entries[at] = new Entry { NextOfBucket = free };
        free = at;
    }

    private void UnlinkBucket(int at)
    {
        ref var bucket = ref buckets[Bucket(entries[at].Path, entries[at].Watcher)];
        if (bucket - 1 == at)
        {
            bucket = entries[at].NextOfBucket + 1;
            return;
        }

        var before = bucket - 1;
        while (entries[before].NextOfBucket != at)
            before = entries[before].NextOfBucket;
        entries[before].NextOfBucket = entries[at].NextOfBucket;
    }

    // Only when every entry is in use, so each can be put into its new bucket.
    private void Grow()
    {
        Array.Resize(ref entries, Math.Max(16, entries.Length * 2));
        buckets = new int[entries.Length];
        for (var at = 0; at < used; at++)
            LinkBucket(at);
    }

    private struct Entry
    {
        public const int MaxOrder = int.MaxValue >> KindBits;
        private const int KindBits = 4;

        public WatchedPath Path;
        public Watcher Watcher;
        public int NextOfBucket;
        public int PreviousOfPath;
        public int NextOfPath;
        public int PreviousOfWatcher;
        public int NextOfWatcher;

        // The kinds and the order share a field, which keeps an entry at 40 bytes.
        private int bits;

        public WatchKind Kinds
        {
            readonly get => (WatchKind)(bits & (int)WatchKind.All);
            set => bits = (bits & ~(int)WatchKind.All) | (int)value;
        }

        /// <summary>The order of registration among the entries of a split list.</summary>
        public int Order
        {
            readonly get => bits >> KindBits;
            set => bits = (value << KindBits) | (int)Kinds;
        }
    }

    private struct EntryList()
    {
        public int First = None;
        public int Last = None;
    }

    /// <summary>The entries of one path, in one unordered list for each combination of kinds.</summary>
    private sealed class SplitList
    {
        public readonly EntryList[] ByKinds = [.. Enumerable.Repeat(new EntryList(), (int)WatchKind.All + 1)];
        public int Count;
        public int NextOrder;

        /// <summary>Counts an entry, and orders it after all others.</summary>
        public void Number(ref Entry entry)
        {
            entry.Order = NextOrder++;
            Count++;
        }
    }

    private sealed class WatchedPath(string path, int id)
    {
        public readonly string Path = path;
        public readonly int Id = id;
        public EntryList List = new();

        // A flag fits into the object's padding, where a reference to the split list would not.
        public bool IsSplit;
    }

    private sealed class Watcher(long id, int number)
    {
        public readonly long Id = id;
        public readonly int Number = number;
        public int First = None;
        public long Bytes;

        // The last event that it was told of.
        public int Round;
    }
}
