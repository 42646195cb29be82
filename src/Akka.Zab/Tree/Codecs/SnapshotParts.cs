using System.Buffers.Binary;

namespace Akka.Zab.Tree;

/// <summary>
/// A tree as parts that later trees can share, because a part says nothing of the others. Its records are those of
/// <see cref="SnapshotCodec"/>, none of them cut in two, with ACLs numbered anew in each part. <see cref="PartCutter"/>
/// decides where a part ends. Each begins with a version byte, the CRC-32C of what follows, and what it is. After the parts
/// come the contents: zxid of the tree, how many sessions and znodes it has, and for each part the row in which it is and
/// its CRC-32C.
/// </summary>
internal static class SnapshotParts
{
    internal const byte Version = 3;
    private const byte PartKind = 0;
    private const byte ContentsKind = 1;
    public const int HeaderBytes = SnapshotCodec.ChecksumEnd + 1;

    /// <summary>The contents of a tree.</summary>
    /// <param name="tree">The tree.</param>
    /// <param name="parts">Its parts.</param>
    public static byte[] WriteContents(ZnodeTree tree, IReadOnlyList<TreePart> parts)
    {
        var contents = new ByteWriter();
        contents.Take(HeaderBytes);
        contents.Int64(tree.LastZxid);
        contents.Count(tree.SessionCount);
        contents.Count((ulong)tree.Count);
        contents.Count(parts.Count);
        foreach (var part in parts)
        {
            contents.Count(part.Row);
            contents.UInt32(part.Checksum);
        }

        return Finish(contents, ContentsKind);
    }

    /// <summary>In which rows a tree is, in the order in which <see cref="SnapshotReader"/> takes them.</summary>
    /// <param name="last">What the last row holds.</param>
    /// <param name="number">The number of the last row; the first is 1.</param>
    /// <exception cref="InvalidDataException">It is damaged.</exception>
    public static int[] RowsOf(ReadOnlySpan<byte> last, int number)
    {
        if (last.IsEmpty || last[0] != Version)
            return [.. Enumerable.Range(1, number)];
        var reader = Open(last, out _, out var isContents);
        if (!isContents)
            throw reader.Fault("its contents are missing");
        return [.. ReadContents(ref reader).Parts.Select(static part => part.Row), number];
    }

    /// <summary>Checks a part, or the contents, and gives what follows its header.</summary>
    /// <exception cref="InvalidDataException">It is damaged.</exception>
    public static ByteReader Open(ReadOnlySpan<byte> bytes, out uint checksum, out bool isContents)
    {
        var reader = new ByteReader(bytes, SnapshotReader.What);
        reader.Byte();
        checksum = reader.UInt32();
        if (checksum != Checksum.Crc32C(bytes[SnapshotCodec.ChecksumEnd..]))
            throw reader.Fault("the checksum of a part is wrong");
        var kind = reader.Byte();
        isContents = kind == ContentsKind;
        return isContents || kind == PartKind ? reader : throw reader.Fault($"a part is of the unknown kind {kind}");
    }

    /// <summary>Reads what follows the header of the contents.</summary>
    /// <exception cref="InvalidDataException">It is damaged.</exception>
    public static SnapshotContents ReadContents(ref ByteReader reader)
    {
        var (zxid, sessions, znodes) = (reader.Int64(), reader.UCount(), reader.UCount());
        var parts = new (int Row, uint Checksum)[reader.Count()];
        for (var i = 0; i < parts.Length; i++)
            parts[i] = ((int)reader.UCount(), reader.UInt32());
        reader.ExpectEnd();
        return new SnapshotContents(zxid, sessions, znodes, parts);
    }

    /// <summary>The bytes of a part: what was written after room for the header.</summary>
    public static byte[] Finish(ByteWriter part) => Finish(part, PartKind);

    private static byte[] Finish(ByteWriter part, byte kind)
    {
        var bytes = part.ToArray();
        bytes[0] = Version;
        bytes[HeaderBytes - 1] = kind;
        BinaryPrimitives.WriteUInt32LittleEndian(
            bytes.AsSpan(SnapshotCodec.ChecksumAt), Checksum.Crc32C(bytes.AsSpan(SnapshotCodec.ChecksumEnd)));
        return bytes;
    }
}

/// <summary>What a snapshot consists of.</summary>
/// <param name="Zxid">The last transaction in it.</param>
/// <param name="Sessions">How many sessions there are.</param>
/// <param name="Znodes">How many znodes there are.</param>
/// <param name="Parts">Its parts in their order: the row in which each is, and its checksum.</param>
internal sealed record SnapshotContents(long Zxid, ulong Sessions, ulong Znodes, (int Row, uint Checksum)[] Parts);
