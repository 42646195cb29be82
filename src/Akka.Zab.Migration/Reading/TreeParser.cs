using Akka.Zab.Client;

namespace Akka.Zab.Migration;

/// <summary>Big-endian input from a file or a socket.</summary>
internal interface IJuteInput
{
    int ReadInt();

    long ReadLong();

    /// <summary>Takes bytes, which are valid until the next call.</summary>
    ReadOnlySpan<byte> Take(int length);
}

/// <summary>Parses the sessions, ACLs and znodes of a snapshot, which a leader also sends to its learners.</summary>
/// <param name="readLength">Reads a length or a count, or -1 for null, and refuses an impossible one.</param>
internal sealed class TreeParser(IJuteInput input, Func<int> readLength)
{
    // An ACL arrives in one request, and this many entries are over ten times ZooKeeper's default limit for that.
    private const int MaxAclEntries = 1_000_000;

    /// <summary>The highest zxid in any Stat.</summary>
    public long NewestChange { get; private set; }

    /// <exception cref="InvalidDataException">The input is malformed.</exception>
    public StoredTree Read()
    {
        var sessions = new Dictionary<long, int>();
        for (var count = readLength(); count > 0; count--)
            sessions[input.ReadLong()] = input.ReadInt();
        return ReadZnodes(sessions, ReadAcls());
    }

    private Dictionary<long, IReadOnlyList<Acl>> ReadAcls()
    {
        var acls = new Dictionary<long, IReadOnlyList<Acl>> { [FileFormat.OpenAclKey] = Acl.Open };
        for (var count = readLength(); count > 0; count--)
        {
            var (key, entries) = (input.ReadLong(), new List<Acl>());
            var left = input.ReadInt();
            if (left is < -1 or > MaxAclEntries)
                throw new InvalidDataException($"an ACL with {left} entries is impossible");
            for (; left > 0; left--)
                entries.Add(new Acl((Permissions)input.ReadInt(), StoredAcl.Text(ReadText()), StoredAcl.Text(ReadText())));
            acls[key] = StoredAcl.Of([.. entries]);
        }

        return acls;
    }

    private StoredTree ReadZnodes(Dictionary<long, int> sessions, Dictionary<long, IReadOnlyList<Acl>> acls)
    {
        if (!ReadText().IsEmpty)
            throw new InvalidDataException("the first znode is not the root");
        var tree = new StoredTree(ReadZnode(acls), sessions);
        while (ReadText().ToArray() is not [(byte)'/'] and var path)
        {
            if (path is not [(byte)'/', ..] || !tree.TryAdd(path, ReadZnode(acls)))
                throw new InvalidDataException("a znode has no parent, or appears twice");
        }

        return tree;
    }

    private StoredZnode ReadZnode(Dictionary<long, IReadOnlyList<Acl>> acls)
    {
        var data = readLength() is >= 0 and var length ? input.Take(length).ToArray() : null;
        var acl = acls.GetValueOrDefault(input.ReadLong());
        var stat = new StoredStat(
            input.ReadLong(), input.ReadLong(), input.ReadLong(), input.ReadLong(), input.ReadInt(), input.ReadInt(),
            input.ReadInt(), input.ReadLong(), input.ReadLong());
        // The mzxid of /zookeeper/config, whose version is -1, is set without a transaction.
        if (stat is not { Czxid: 0, Version: -1 })
            NewestChange = Math.Max(NewestChange, Math.Max(stat.Mzxid, stat.Pzxid));
        return new StoredZnode(data, acl, stat);
    }

    private ReadOnlySpan<byte> ReadText() => input.Take(Math.Max(0, readLength()));
}
