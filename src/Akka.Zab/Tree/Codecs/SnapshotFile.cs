using System.Buffers.Binary;
using System.IO.Compression;

namespace Akka.Zab.Tree;

/// <summary>
/// The backup file format of a tree. It starts with a magic number and a version byte; numbers are little-endian.
/// <list type="bullet">
/// <item>Version 1: the chunks of <see cref="SnapshotCodec"/>, each after its 4-byte length.</item>
/// <item>Version 2: zxid, Unix time in milliseconds and number of znodes (8 bytes each), and the CRC-32C of the file so far.
/// Then each chunk, compressed with Brotli, after the length and CRC-32C of its compressed bytes. Then the end marker.</item>
/// </list>
/// </summary>
internal static class SnapshotFile
{
    internal const byte PlainVersion = 1, CompressedVersion = 2;
    internal const int ZxidAt = 8, TimeAt = 16, ZnodesAt = 24, ChecksumAt = 32, HeaderBytes = 36;
    internal const int PrefixBytes = sizeof(int) + sizeof(uint);

    /// <summary>Leaves room for the overhead of a chunk that does not compress.</summary>
    internal const int MaxCompressedBytes = SnapshotCodec.MaxChunkBytes + 4096;

    // A fast level, because a serving member does the work.
    private const int BrotliQuality = 1, BrotliWindowBits = 20;

    private static readonly byte[] Head = [.. Magic, PlainVersion];

    internal static ReadOnlySpan<byte> Magic => "ZabTree"u8;

    internal static ReadOnlySpan<byte> EndMarker => "ZabEnd\r\n"u8;

    /// <summary>Computes the length of a version 1 file in bytes, which costs as much as writing it.</summary>
    public static long LengthOf(ZnodeTree tree) =>
        Head.Length + SnapshotCodec.Write(tree).Sum(static chunk => (long)sizeof(int) + chunk.Length);

    /// <summary>Writes the tree in version 1, a chunk at a time.</summary>
    public static async Task WriteAsync(ZnodeTree tree, Stream file, CancellationToken cancellation)
    {
        await file.WriteAsync(Head, cancellation).ConfigureAwait(false);
        var length = new byte[sizeof(int)];
        foreach (var chunk in SnapshotCodec.Write(tree))
        {
            BinaryPrimitives.WriteInt32LittleEndian(length, chunk.Length);
            await file.WriteAsync(length, cancellation).ConfigureAwait(false);
            await file.WriteAsync(chunk, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the consecutive parts of a version 2 file, each encoded when it is requested.</summary>
    public static IEnumerable<byte[]> Compress(ZnodeTree tree, DateTimeOffset time)
    {
        var header = new byte[HeaderBytes];
        Magic.CopyTo(header);
        header[Magic.Length] = CompressedVersion;
        BinaryPrimitives.WriteInt64LittleEndian(header.AsSpan(ZxidAt), tree.LastZxid);
        BinaryPrimitives.WriteInt64LittleEndian(header.AsSpan(TimeAt), time.ToUnixTimeMilliseconds());
        BinaryPrimitives.WriteInt64LittleEndian(header.AsSpan(ZnodesAt), tree.Count);
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(ChecksumAt), Checksum.Crc32C(header.AsSpan(0, ChecksumAt)));
        yield return header;

        var buffer = new byte[PrefixBytes + MaxCompressedBytes];
        foreach (var chunk in SnapshotCodec.Write(tree))
        {
            if (!BrotliEncoder.TryCompress(chunk, buffer.AsSpan(PrefixBytes), out var length, BrotliQuality, BrotliWindowBits))
                throw new InvalidOperationException($"A chunk of {chunk.Length} bytes could not be compressed.");
            BinaryPrimitives.WriteInt32LittleEndian(buffer, length);
            BinaryPrimitives.WriteUInt32LittleEndian(buffer.AsSpan(sizeof(int)), Checksum.Crc32C(buffer.AsSpan(PrefixBytes, length)));
            yield return buffer[..(PrefixBytes + length)];
        }

        yield return EndMarker.ToArray();
    }

    /// <summary>Reads a complete tree from a file of any version.</summary>
    /// <exception cref="InvalidDataException">The file has another format, or is damaged.</exception>
    public static ZnodeTree Read(Stream file)
    {
        var snapshot = new SnapshotReader();
        new SnapshotFileReader(file, snapshot, progress: null).Read();
        return snapshot.Finish();
    }

    /// <summary>Checks every checksum and record of a file of any version, without building the tree.</summary>
    /// <param name="file">The file.</param>
    /// <param name="progress">Receives the number of bytes read, after each chunk.</param>
    /// <exception cref="InvalidDataException">The file has another format, or is damaged.</exception>
    public static BackupSummary Verify(Stream file, Action<long>? progress = null) =>
        new SnapshotFileReader(file, new SnapshotReader(buildsTree: false), progress).Read();

    /// <summary>Reads only the zxid in the header of a compressed file; null for any other file.</summary>
    public static long? PeekZxid(Stream file)
    {
        Span<byte> header = stackalloc byte[TimeAt];
        return file.ReadAtLeast(header, header.Length, throwOnEndOfStream: false) == header.Length
            && header.StartsWith(Magic) && header[Magic.Length] == CompressedVersion
                ? BinaryPrimitives.ReadInt64LittleEndian(header[ZxidAt..])
                : null;
    }
}
