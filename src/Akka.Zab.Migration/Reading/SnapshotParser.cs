using Akka.Zab.Client;

namespace Akka.Zab.Migration;

/// <summary>The content of one of ZooKeeper's snapshots.</summary>
/// <param name="NewestChange">The highest zxid in any Stat.</param>
/// <param name="EndZxid">The last zxid when the writing ended, from the trailers; 0 if they do not say.</param>
internal sealed record StoredSnapshot(NumberedFile File, StoredTree Tree, long NewestChange, long EndZxid, SnapshotDigest? Digest);

/// <summary>The digest that the server's tree had at a zxid, and its offset in the snapshot.</summary>
internal sealed record SnapshotDigest(long Zxid, long Value, long Offset);

/// <summary>Parses a snapshot of ZooKeeper 3.4 to 3.9.</summary>
internal sealed class SnapshotParser
{
    // A seal is the checksum of all earlier bytes, then the text "/".
    private const int SealBytes = 13;
    private const int ZxidTrailerBytes = sizeof(long) + SealBytes;

    private readonly NumberedFile file;
    private readonly SnapshotInput input;
    private readonly ReadMonitor monitor;
    private long? verifiedLength;
    private long newestChange;

    private SnapshotParser(NumberedFile file, SnapshotInput input, ReadMonitor monitor) =>
        (this.file, this.input, this.monitor) = (file, input, monitor);

    /// <exception cref="ZooKeeperDataException">The file is unreadable, damaged or cut off.</exception>
    public static StoredSnapshot Read(NumberedFile file, ReadMonitor monitor) => ZooKeeperDataException.Guard(file.Path, () =>
    {
        using var input = new SnapshotInput(file, monitor);
        try
        {
            return new SnapshotParser(file, input, monitor).Read();
        }
        catch (InvalidDataException e)
        {
            throw new ZooKeeperDataException(file.Path, input.Offset, e.Message);
        }
    });

    private StoredSnapshot Read()
    {
        if (input.ReadInt() != FileFormat.SnapshotMagic || input.ReadInt() != FileFormat.Version)
            throw new ZooKeeperDataException(file.Path, 0, "it is not a snapshot of ZooKeeper 3.4 to 3.9");
        input.ReadLong();
        var sessions = new Dictionary<long, int>();
        for (var count = input.ReadInt(); count > 0; count--)
            sessions[input.ReadLong()] = input.ReadInt();
        var tree = ReadZnodes(sessions, ReadAcls());
        ReadSeal(input);

        // Either trailer can be switched off, so only the remaining length tells which ones follow.
        var digest = input.Available(ZxidTrailerBytes + 1) > ZxidTrailerBytes ? ReadDigest() : null;
        var endZxid = digest?.Zxid ?? 0;
        if (input.Available(1) > 0)
        {
            endZxid = Math.Max(endZxid, input.ReadLong());
            ReadSeal(input);
        }

        if (input.Available(1) > 0)
            throw new InvalidDataException("unknown data follows the end of the snapshot");
        return new StoredSnapshot(file, tree, newestChange, endZxid, digest);
    }

    private Dictionary<long, IReadOnlyList<Acl>> ReadAcls()
    {
        var acls = new Dictionary<long, IReadOnlyList<Acl>> { [FileFormat.OpenAclKey] = Acl.Open };
        for (var count = input.ReadInt(); count > 0; count--)
        {
            var (key, entries) = (input.ReadLong(), new List<Acl>());
            for (var left = input.ReadInt(); left > 0; left--)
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
        var data = ReadLength() is >= 0 and var length ? input.Take(length).ToArray() : null;
        var acl = acls.GetValueOrDefault(input.ReadLong());
        var stat = new StoredStat(
            input.ReadLong(), input.ReadLong(), input.ReadLong(), input.ReadLong(), input.ReadInt(), input.ReadInt(),
            input.ReadInt(), input.ReadLong(), input.ReadLong());
        // The mzxid of /zookeeper/config, whose version is -1, is set without a transaction.
        if (stat is not { Czxid: 0, Version: -1 })
            newestChange = Math.Max(newestChange, Math.Max(stat.Mzxid, stat.Pzxid));
        return new StoredZnode(data, acl, stat);
    }

    private SnapshotDigest? ReadDigest()
    {
        var (offset, zxid, version) = (input.Offset, input.ReadLong(), input.ReadInt());
        var value = 0L;
        if (version < FileFormat.DigestVersion)
            ReadText();
        else
            value = input.ReadLong();
        ReadSeal(input);
        return zxid != 0 && version == FileFormat.DigestVersion ? new SnapshotDigest(zxid, value, offset) : null;
    }

    private ReadOnlySpan<byte> ReadText() => input.Take(Math.Max(0, ReadLength()));

    /// <summary>Reads a length, or -1 for null. Verifies the whole file before a large one is allocated.</summary>
    private int ReadLength()
    {
        var length = input.ReadInt();
        if (length < -1 || (length > SnapshotInput.LargeBytes && length > (verifiedLength ??= Verify()) - input.Offset))
            throw new InvalidDataException($"the length {length} is impossible");
        return length;
    }

    private long Verify()
    {
        using var whole = new SnapshotInput(file, monitor);
        while (whole.Available(64 * 1024) - SealBytes is > 0 and var count)
            whole.Take(count);
        ReadSeal(whole);
        return whole.Offset;
    }

    private static void ReadSeal(SnapshotInput input)
    {
        if (input.Checksum != input.ReadLong() || input.Take(SealBytes - sizeof(long)) is not [0, 0, 0, 1, (byte)'/'])
            throw new InvalidDataException("the snapshot's checksum is wrong");
    }
}
