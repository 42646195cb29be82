using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Akka.Zab.Tree;

/// <summary>Zigzag variable-length integers: seven bits per byte, so values near zero take one byte.</summary>
internal static class VarInt
{
    /// <summary>The most bytes that a number takes.</summary>
    public const int MaxBytes = 10;

    private const ulong HighBits = 0x8080808080808080;

    public static int Write(Span<byte> to, long value)
    {
        var rest = (ulong)((value << 1) ^ (value >> 63));
        var length = 0;
        for (; rest >= 0x80; rest >>= 7)
            to[length++] = (byte)(rest | 0x80);
        to[length++] = (byte)rest;
        return length;
    }

    // Every stat access decodes a zxid and a time of five or more bytes, so eight bytes are read at once when
    // available.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long Read(ReadOnlySpan<byte> from, ref int at)
    {
        int length;
        if (BinaryPrimitives.TryReadUInt64LittleEndian(from[at..], out var value) && (~value & HighBits) is not 0 and var ends)
        {
            length = (BitOperations.TrailingZeroCount(ends) >> 3) + 1;
            value &= ends ^ (ends - 1);
            // Packs the seven-bit groups together: in pairs, then fours, then all eight.
            value = (value & 0x007F007F007F007F) | ((value & 0x7F007F007F007F00) >> 1);
            value = (value & 0x00003FFF00003FFF) | ((value & 0x3FFF00003FFF0000) >> 2);
            value = (value & 0x000000000FFFFFFF) | ((value & 0x0FFFFFFF00000000) >> 4);
        }
        else
        {
            (value, length) = ReadBytes(from[at..]);
        }

        at += length;
        return (long)(value >> 1) ^ -(long)(value & 1);
    }

    private static (ulong Value, int Length) ReadBytes(ReadOnlySpan<byte> from)
    {
        ulong value = 0;
        for (var i = 0; ; i++)
        {
            value |= (ulong)(from[i] & 0x7F) << (7 * i);
            if (from[i] < 0x80)
                return (value, i + 1);
        }
    }
}
