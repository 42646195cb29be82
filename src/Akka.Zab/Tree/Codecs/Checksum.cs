using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Akka.Zab.Tree;

/// <summary>CRC-32C (Castagnoli), which processors compute themselves.</summary>
internal static class Checksum
{
    // Compiled once, for good: called once for a whole batch, it would stay in the runtime's slow first versions for long.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static uint Crc32C(ReadOnlySpan<byte> bytes, uint ofPreceding = 0)
    {
        var crc = ~ofPreceding;
        for (; bytes.Length >= 8; bytes = bytes[8..])
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        foreach (var b in bytes)
            crc = BitOperations.Crc32C(crc, b);
        return ~crc;
    }
}
