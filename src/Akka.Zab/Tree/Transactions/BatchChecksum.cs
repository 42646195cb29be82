using System.Buffers.Binary;

namespace Akka.Zab.Tree;

/// <summary>
/// Identifies the content of a batch, by its length and the CRC that it carries. A batch includes times and session ids, so two
/// histories with the same checksum at one zxid got that batch, and all before it, from the same leader.
/// </summary>
internal static class BatchChecksum
{
    /// <summary>The value for a batch that is not available.</summary>
    public const long Unknown = 0;

    public static long Of(ReadOnlySpan<byte> batch) => batch.Length < TxnCodec.ChecksumEnd
        ? Unknown
        : ((long)batch.Length << 32) | BinaryPrimitives.ReadUInt32LittleEndian(batch[(TxnCodec.ChecksumEnd - sizeof(uint))..]);

    /// <summary>True if both checksums are known and differ.</summary>
    public static bool Differ(long one, long other) => one != Unknown && other != Unknown && one != other;
}
