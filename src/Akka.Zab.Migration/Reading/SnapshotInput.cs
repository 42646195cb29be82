using System.Buffers.Binary;
using System.IO.Compression;
using Snappier;

namespace Akka.Zab.Migration;

/// <summary>The decompressed bytes of a snapshot, with their running checksum.</summary>
internal sealed class SnapshotInput : IJuteInput, IDisposable
{
    /// <summary>A longer field or block is suspect until a checksum confirms it.</summary>
    public const int LargeBytes = 16 * 1024 * 1024;

    private const int SnappyHeaderBytes = 16;

    private readonly FileStream file;
    private readonly GZipStream? gzip;
    private readonly bool isSnappy;
    private readonly ReadMonitor monitor;
    private ReadOnlyMemory<byte> block;
    private byte[] buffer = new byte[1024 * 1024];
    private int start;
    private int end;
    private Adler32 checksum;

    /// <summary>Opens a snapshot. Its content tells the compression, since a downloaded one may have any name.</summary>
    public SnapshotInput(NumberedFile snapshot, ReadMonitor monitor)
    {
        (file, this.monitor) = (snapshot.Open(), monitor);
        Span<byte> magic = stackalloc byte[SnappyHeaderBytes];
        magic = magic[..file.ReadAtLeast(magic, magic.Length, throwOnEndOfStream: false)];
        isSnappy = magic is [0x82, ..] && magic[1..].StartsWith("SNAPPY\0"u8);
        if (!isSnappy)
            file.Position = 0;
        if (magic is [0x1F, 0x8B, ..])
            gzip = new GZipStream(file, CompressionMode.Decompress);
    }

    /// <summary>How many bytes have been taken.</summary>
    public long Offset { get; private set; }

    /// <summary>The checksum of the bytes that have been taken.</summary>
    public uint Checksum => checksum.Value;

    public int ReadInt() => BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int)));

    public long ReadLong() => BinaryPrimitives.ReadInt64BigEndian(Take(sizeof(long)));

    /// <summary>Takes bytes, which are valid until the next call.</summary>
    /// <exception cref="InvalidDataException">The file ends first, or cannot be decompressed.</exception>
    public ReadOnlySpan<byte> Take(int length)
    {
        if (Available(length) < length)
            throw new InvalidDataException("the snapshot is cut off");
        var bytes = buffer.AsSpan(start, length);
        checksum.Append(bytes);
        start += length;
        Offset += length;
        return bytes;
    }

    /// <summary>Returns how many bytes are left, up to <paramref name="wanted"/>.</summary>
    public int Available(int wanted)
    {
        if (end - start >= wanted)
            return wanted;
        monitor.Report(file);
        var target = wanted > buffer.Length ? new byte[wanted] : buffer;
        buffer.AsSpan(start..end).CopyTo(target);
        (buffer, start, end) = (target, 0, end - start);
        while (end < wanted && Read(buffer.AsSpan(end)) is > 0 and var count)
            end += count;
        return Math.Min(wanted, end);
    }

    public void Dispose()
    {
        gzip?.Dispose();
        file.Dispose();
    }

    private int Read(Span<byte> target)
    {
        try
        {
            return isSnappy ? ReadSnappy(target) : gzip?.Read(target) ?? file.Read(target);
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException or InvalidOperationException or ArgumentException)
        {
            throw new InvalidDataException($"the compressed data before byte {file.Position} is damaged or cut off", e);
        }
    }

    // snappy-java does not use Snappy's standard framing: each raw block follows its length.
    private int ReadSnappy(Span<byte> target)
    {
        while (block.IsEmpty && file.Position < file.Length)
        {
            var header = new byte[sizeof(int)];
            file.ReadExactly(header);
            var compressed = new byte[BlockLength(BinaryPrimitives.ReadInt32BigEndian(header))];
            file.ReadExactly(compressed);
            var plain = new byte[BlockLength(Snappy.GetUncompressedLength(compressed))];
            block = plain.AsMemory(0, Snappy.Decompress(compressed, plain));
        }

        var count = Math.Min(block.Length, target.Length);
        block.Span[..count].CopyTo(target);
        block = block[count..];
        return count;
    }

    private static int BlockLength(int length) => length is >= 0 and <= LargeBytes ? length : throw new InvalidDataException();
}
