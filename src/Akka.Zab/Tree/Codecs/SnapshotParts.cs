using System.Buffers.Binary;

namespace Akka.Zab.Tree;

/// <summary>
/// A snapshot format whose parts are self-contained, so that later snapshots can share them. A part holds whole
/// <see cref="SnapshotCodec"/> records and numbers its ACLs from the start; <see cref="PartCutter"/> chooses the
/// boundaries. Each part begins with a version byte, the CRC-32C of the rest, and its kind. The table of contents
/// follows the parts: the tree's zxid, its session and znode counts, and each part's row and CRC-32C.
/// </summary>
internal static class SnapshotParts
{
    internal const byte Version = 3;
    private const byte PartKind = 0;
    private const byte ContentsKind = 1;
    public const int HeaderBytes = SnapshotCodec.ChecksumEnd + 1;

    /// <summary>Encodes the table of contents.</summary>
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

    /// <summary>
    /// Returns the rows of a snapshot, in the order in which <see cref="SnapshotReader"/> needs them.
    /// </summary>
    /// <param name="last">The content of the last row.</param>
    /// <param name="number">The number of the last row; the first is 1.</param>
    /// <exception cref="InvalidDataException">The data is damaged.</exception>
    public static int[] RowsOf(ReadOnlySpan<byte> last, int number)
    {
        if (last.IsEmpty || last[0] != Version)
            return [.. Enumerable.Range(1, number)];
        var reader = Open(last, out _, out var isContents);
        if (!isContents)
            throw reader.Fault("its table of contents is missing");
        return [.. ReadContents(ref reader).Parts.Select(static part => part.Row), number];
    }

    /// <summary>Verifies a part or a table of contents, and returns a reader positioned after its header.</summary>
    /// <exception cref="InvalidDataException">The data is damaged.</exception>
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

    /// <summary>Reads a table of contents after its header.</summary>
    /// <exception cref="InvalidDataException">The data is damaged.</exception>
    public static SnapshotContents ReadContents(ref ByteReader reader)
    {
        var (zxid, sessions, znodes) = (reader.Int64(), reader.UCount(), reader.UCount());
        var parts = new (int Row, uint Checksum)[reader.Count()];
        for (var i = 0; i < parts.Length; i++)
            parts[i] = ((int)reader.UCount(), reader.UInt32());
        reader.ExpectEnd();
        return new SnapshotContents(zxid, sessions, znodes, parts);
    }

    /// <summary>Fills in the header for which the writer has left space, and returns the part's bytes.</summary>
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

/// <summary>A snapshot's table of contents.</summary>
/// <param name="Zxid">The last transaction in it.</param>
/// <param name="Sessions">How many sessions there are.</param>
/// <param name="Znodes">How many znodes there are.</param>
/// <param name="Parts">The row and checksum of each part, in order.</param>
internal sealed record SnapshotContents(long Zxid, ulong Sessions, ulong Znodes, (int Row, uint Checksum)[] Parts);
