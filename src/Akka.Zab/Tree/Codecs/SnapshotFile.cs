using System.Buffers.Binary;

namespace Akka.Zab.Tree;

/// <summary>
/// The backup file format of a tree: eight bytes of magic number and version, then the chunks of
/// <see cref="SnapshotCodec"/>, each prefixed with its length as 4 little-endian bytes.
/// </summary>
internal static class SnapshotFile
{
    private const string What = "The snapshot cannot be read";
    private static readonly byte[] Head = [.. "ZabTree"u8, 1];

    // The magic number of ZooKeeper's snapshot files.
    private static readonly byte[] ZooKeepers = [.. "ZKSN"u8];

    /// <summary>Computes the file's length in bytes, which costs as much as writing it.</summary>
    public static long LengthOf(ZnodeTree tree) =>
        Head.Length + SnapshotCodec.Write(tree).Sum(static chunk => (long)sizeof(int) + chunk.Length);

    /// <summary>Writes the tree, a chunk at a time.</summary>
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

    /// <summary>Reads a complete tree.</summary>
    /// <exception cref="InvalidDataException">The file has another format, or is damaged.</exception>
    public static ZnodeTree Read(Stream file)
    {
        Span<byte> head = stackalloc byte[Head.Length];
        var read = file.ReadAtLeast(head, head.Length, throwOnEndOfStream: false);
        if (head.StartsWith(ZooKeepers))
            throw new InvalidDataException($"{What}: it is a snapshot of Apache ZooKeeper, not of Akka.Zab.");
        if (read < head.Length || !head[..^1].SequenceEqual(Head.AsSpan()[..^1]))
            throw new InvalidDataException($"{What}: it is not a snapshot of Akka.Zab.");
        if (head[^1] != Head[^1])
            throw new InvalidDataException($"{What}: its format is version {head[^1]}, and this program reads version {Head[^1]}.");
        var reader = new SnapshotReader();
        Span<byte> length = stackalloc byte[sizeof(int)];
        var buffer = new byte[SnapshotCodec.MaxChunkBytes];
        while ((read = file.ReadAtLeast(length, length.Length, throwOnEndOfStream: false)) > 0)
        {
            var size = read < length.Length ? 0 : BinaryPrimitives.ReadInt32LittleEndian(length);
            if (size <= 0 || size > buffer.Length || file.ReadAtLeast(buffer.AsSpan(0, size), size, throwOnEndOfStream: false) < size)
                throw new InvalidDataException($"{What}: it is damaged or incomplete.");
            reader.Add(buffer.AsSpan(0, size));
        }

        return reader.Finish();
    }
}
