using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Migration;

/// <summary>Converts ZooKeeper's state into a <see cref="ZnodeTree"/>, and releases it while doing so.</summary>
internal static class TreeConversion
{
    private const int ProgressInterval = 16 * 1024;

    /// <summary>Gives /zookeeper/config the state that it has in a new ensemble, and returns its old text.</summary>
    public static string ResetConfiguration(StoredTree stored, List<string> warnings)
    {
        stored.AddReserved();
        var config = stored.Find("/zookeeper/config"u8)!;
        var text = Encoding.UTF8.GetString(config.Data ?? []);
        if (config.Acl is { } acl && !AclRules.IsOpen(acl) && !AclContent.Instance.Equals(acl, Acl.ReadOnly))
            warnings.Add($"The ACL of {PathRules.Config} was reset to read-only. Set it again if clients reconfigure the ensemble.");
        ZnodeTree.Empty.TryGet(PathRules.Config, out var initial);
        (config.Data, config.Acl) = (initial.Data, initial.Acl);
        config.Stat = default(StoredStat) with { Aversion = initial.Stat.AclVersion };
        return text;
    }

    /// <summary>Deletes ephemeral znodes whose session is not open, as ZooKeeper does when it starts.</summary>
    public static void DeleteOrphans(StoredTree stored, long zxid, List<string> warnings)
    {
        var closed = stored.Owners.Where(owner => !stored.Sessions.ContainsKey(owner)).ToArray();
        if (closed.Length == 0)
            return;
        var (before, example) = (stored.Count, Encoding.UTF8.GetString(stored.EphemeralsOf(closed[0])[0]));
        foreach (var session in closed)
            FuzzyReplay.CloseSession(stored, session, [], zxid);
        warnings.Add($"Ephemeral znodes without an open session were left out: {before - stored.Count}, such as {example}.");
    }

    /// <summary>
    /// Returns a znode's data, or a constant for the usage of a quota. ZooKeeper changes that without transactions, so servers that
    /// copied it at different times would have different trees. Reads compute the usage.
    /// </summary>
    public static byte[]? DataToStore(string path, byte[]? data) => QuotaRules.IsStats(path, out _) ? "count=0,bytes=0"u8.ToArray() : data;

    /// <exception cref="InvalidDataException">The ACL of a znode is unknown.</exception>
    public static ZnodeTree Build(StoredTree stored, long zxid, ReadMonitor monitor)
    {
        var builder = new SnapshotBuilder();
        foreach (var (id, timeout) in stored.Sessions)
            builder.AddSession(id, new SessionRecord(SessionPassword.Of(id), timeout));
        var waiting = new Stack<Entry>([new Entry(0, [], stored.Root)]);
        var names = new List<byte[]>();
        for (var done = 0L; waiting.TryPop(out var entry); done++)
        {
            if (done % ProgressInterval == 0)
                monitor.Report("Building the tree", done, stored.Count);
            names.RemoveRange(entry.Depth, names.Count - entry.Depth);
            names.Add(entry.Name);
            if (entry.Znode.Acl is null)
                throw new InvalidDataException($"the ACL of {PathOf(names)} is neither in the snapshot nor in a log");
            if (entry.Name.AsSpan().SequenceEqual("zookeeper_stats"u8))
                entry.Znode.Data = DataToStore(PathOf(names), entry.Znode.Data);
            if (!TryAdd(builder, entry, stored.LifetimeOf(entry.Znode.Stat.Owner)))
                throw new InvalidDataException($"{PathOf(names)} is not a valid path");
            if (entry.Znode.Children is not { } children)
                continue;
            entry.Znode.Children = null;
            foreach (var (name, child) in SortDescending(children))
                waiting.Push(new Entry(entry.Depth + 1, name, child));
        }

        var edit = builder.Finish(zxid).Edit();
        edit.RestoreQuotas();
        return edit.Commit();
    }

    // Sorting by the first eight bytes that differ avoids two cache misses for each comparison of names.
    private static KeyValuePair<byte[], StoredZnode>[] SortDescending(Dictionary<byte[], StoredZnode> children)
    {
        var sorted = children.ToArray();
        var common = sorted.Length == 0 ? 0 : sorted.Min(child => child.Key.AsSpan().CommonPrefixLength(sorted[0].Key));
        var keys = Array.ConvertAll(
            sorted, child => ~(((ulong)ZnodeHead.Hint(child.Key, common) << 32) | ZnodeHead.Hint(child.Key, common + sizeof(uint))));
        Array.Sort(keys, sorted);
        for (int start = 0, end = 1; start < keys.Length; start = end++)
        {
            while (end < keys.Length && keys[end] == keys[start])
                end++;
            sorted.AsSpan(start..end).Sort(static (x, y) => y.Key.AsSpan().SequenceCompareTo(x.Key));
        }

        return sorted;
    }

    private static bool TryAdd(SnapshotBuilder builder, in Entry entry, long lifetime)
    {
        var (znode, stat) = (entry.Znode, entry.Znode.Stat);
        var head = new HeadStat
        {
            CreatedZxid = stat.Czxid,
            ModifiedZxid = stat.Mzxid,
            CreatedTime = stat.Ctime,
            ModifiedTime = stat.Mtime,
            Version = stat.Version,
            AclVersion = stat.Aversion,
            EphemeralOwner = lifetime == 0 ? stat.Owner : 0,
            Lifetime = lifetime,
        };
        var acl = AclRules.IsOpen(znode.Acl) ? null : znode.Acl;
        if (acl is not null || znode.Children is not null || stat.Creations != 0 || stat.Pzxid != stat.Czxid)
        {
            return builder.AddParent(
                (ulong)entry.Depth, ZnodeHead.Pack(entry.Name, head), znode.Data, stat.Creations, stat.Pzxid, acl);
        }

        var leaf = Znode.Leaf(entry.Name, head, znode.Data);
        return builder.AddLeaf((ulong)entry.Depth, leaf.Head, (byte[]?)leaf.Body, znode.Data?.Length ?? 0);
    }

    private static string PathOf(List<byte[]> names) =>
        "/" + string.Join('/', names.Skip(1).Select(static name => Encoding.UTF8.GetString(name)));

    private readonly record struct Entry(int Depth, byte[] Name, StoredZnode Znode);
}
