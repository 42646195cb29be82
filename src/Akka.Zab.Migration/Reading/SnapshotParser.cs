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
        var content = new TreeParser(input, ReadLength);
        var tree = content.Read();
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
        return new StoredSnapshot(file, tree, content.NewestChange, endZxid, digest);
    }

    private SnapshotDigest? ReadDigest()
    {
        var (offset, zxid, version) = (input.Offset, input.ReadLong(), input.ReadInt());
        var value = 0L;
        if (version < FileFormat.DigestVersion)
            input.Take(Math.Max(0, ReadLength()));
        else
            value = input.ReadLong();
        ReadSeal(input);
        return zxid != 0 && version == FileFormat.DigestVersion ? new SnapshotDigest(zxid, value, offset) : null;
    }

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
