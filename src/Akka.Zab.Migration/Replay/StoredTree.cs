using Akka.Zab.Client;

namespace Akka.Zab.Migration;

/// <summary>A znode as ZooKeeper stores it. Call <see cref="StoredTree.Rehash"/> after a change.</summary>
internal sealed class StoredZnode(byte[]? data, IReadOnlyList<Acl>? acl, in StoredStat stat)
{
    public byte[]? Data = data;

    /// <summary>Null while the ACL is unknown: a snapshot's table of ACLs is older than its znodes.</summary>
    public IReadOnlyList<Acl>? Acl = acl;

    public StoredStat Stat = stat;
    public Dictionary<byte[], StoredZnode>? Children;

    /// <summary>Its shares of the tree's two digests.</summary>
    public (uint Utf8, uint Ascii) Digest;
}

/// <summary>
/// ZooKeeper's state during a replay: mutable, unordered, and with ZooKeeper's digest. Paths are UTF-8, and the root's
/// is empty.
/// </summary>
internal sealed class StoredTree
{
    private readonly Dictionary<long, HashSet<byte[]>> ephemerals = [];

    public StoredTree(StoredZnode root, Dictionary<long, int> sessions)
    {
        (Root, Sessions) = (root, sessions);
        Rehash([], root);
    }

    public StoredZnode Root { get; }

    /// <summary>The timeouts of the open sessions in milliseconds, by id.</summary>
    public Dictionary<long, int> Sessions { get; }

    public TreeDigest Digest { get; private set; }

    public long Count { get; private set; } = 1;

    /// <summary>The sessions that own ephemeral znodes, whether they are open or not.</summary>
    public IEnumerable<long> Owners => ephemerals.Keys;

    /// <summary>Returns the tree before ZooKeeper's first transaction.</summary>
    public static StoredTree Initial()
    {
        var tree = new StoredTree(new StoredZnode([], Acl.Open, default), []);
        tree.AddReserved();
        return tree;
    }

    public static ReadOnlySpan<byte> ParentOf(ReadOnlySpan<byte> path) => path[..path.LastIndexOf((byte)'/')];

    /// <summary>Adds those of the znodes that always exist that are missing; 3.4 has no /zookeeper/config.</summary>
    public void AddReserved()
    {
        TryAdd("/zookeeper"u8, new StoredZnode([], Acl.Open, default));
        TryAdd("/zookeeper/quota"u8, new StoredZnode([], Acl.Open, default));
        TryAdd("/zookeeper/config"u8, new StoredZnode([], Acl.ReadOnly, default));
    }

    /// <summary>Returns the lifetime of a container or TTL znode with this owner; 0 for any other znode.</summary>
    public long LifetimeOf(long owner) => owner == 0 || Sessions.ContainsKey(owner) ? 0 : StoredOwner.LifetimeOf(owner);

    public byte[][] EphemeralsOf(long session) => ephemerals.TryGetValue(session, out var paths) ? [.. paths] : [];

    /// <summary>Returns all znodes, in no particular order.</summary>
    public IEnumerable<(byte[] Path, byte[]? Data, StoredStat Stat)> Walk()
    {
        var waiting = new Stack<(byte[] Path, StoredZnode Znode)>([([], Root)]);
        while (waiting.TryPop(out var next))
        {
            yield return (next.Path, next.Znode.Data, next.Znode.Stat);
            foreach (var (name, child) in next.Znode.Children ?? [])
                waiting.Push(([.. next.Path, (byte)'/', .. name], child));
        }
    }

    public StoredZnode? Find(ReadOnlySpan<byte> path)
    {
        var znode = Root;
        if (path.IsEmpty)
            return znode;
        path = path[1..];
        foreach (var name in path.Split((byte)'/'))
        {
            if (znode.Children is null || !ByName(znode.Children).TryGetValue(path[name], out znode))
                return null;
        }

        return znode;
    }

    /// <summary>Adds a znode without changing its parent's Stat. False if it exists, or its parent does not.</summary>
    public bool TryAdd(ReadOnlySpan<byte> path, StoredZnode znode)
    {
        if (Find(ParentOf(path)) is not { } parent
            || !ByName(parent.Children ??= new(BytesComparer.Instance)).TryAdd(NameOf(path), znode))
            return false;
        Count++;
        Rehash(path, znode);
        if (znode.Stat.Owner is not 0 and var owner && LifetimeOf(owner) == 0)
        {
            if (!ephemerals.TryGetValue(owner, out var paths))
                ephemerals[owner] = paths = new(BytesComparer.Instance);
            paths.Add(path.ToArray());
        }

        return true;
    }

    /// <summary>Removes a znode and its descendants without changing its parent's Stat. False if it is missing.</summary>
    public bool Remove(byte[] path)
    {
        if (Find(ParentOf(path))?.Children is not { } siblings
            || !ByName(siblings).Remove(NameOf(path), out _, out var top))
            return false;
        var removed = new Stack<(byte[] Path, StoredZnode Znode)>([(path, top)]);
        while (removed.TryPop(out var next))
        {
            Count--;
            SetDigest(next.Znode, default);
            var owner = next.Znode.Stat.Owner;
            if (ephemerals.TryGetValue(owner, out var paths) && paths.Remove(next.Path) && paths.Count == 0)
                ephemerals.Remove(owner);
            if (next.Znode.Children is null)
                continue;
            foreach (var (name, child) in next.Znode.Children)
                removed.Push(([.. next.Path, (byte)'/', .. name], child));
        }

        return true;
    }

    /// <summary>Updates the digest after a change of the znode's data or Stat.</summary>
    public void Rehash(ReadOnlySpan<byte> path, StoredZnode znode) => SetDigest(znode, TreeDigest.ShareOf(path, znode.Data, znode.Stat));

    private void SetDigest(StoredZnode znode, (uint Utf8, uint Ascii) value)
    {
        Digest = Digest.Replace(znode.Digest, value);
        znode.Digest = value;
    }

    private static ReadOnlySpan<byte> NameOf(ReadOnlySpan<byte> path) => path[(path.LastIndexOf((byte)'/') + 1)..];

    private static Dictionary<byte[], StoredZnode>.AlternateLookup<ReadOnlySpan<byte>> ByName(
        Dictionary<byte[], StoredZnode> children) => children.GetAlternateLookup<ReadOnlySpan<byte>>();
}
