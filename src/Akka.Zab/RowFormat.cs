using Akka.Zab.Tree;

namespace Akka.Zab;

/// <summary>What all stored rows share, so that every release tells an unknown row from a damaged one.</summary>
internal static class RowFormat
{
    /// <summary>Stored with every row; never changed.</summary>
    public const int SerializerId = 0x5A4142;

    /// <summary>The size from which the journal's tail starts a new file.</summary>
    public const int TailFileBytes = 4 << 20;

    /// <summary>The value of a row's first four bytes. It covers the manifest, so that a wrong kind is found.</summary>
    public static uint ChecksumOf(string manifest, ReadOnlySpan<byte> row)
    {
        var crc = Checksum.Crc32C(row[4..]);
        foreach (var character in manifest)
            crc = (crc * 31) + character;
        return crc;
    }
}
