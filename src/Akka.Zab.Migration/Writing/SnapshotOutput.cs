using System.Buffers.Binary;
using System.Text;

namespace Akka.Zab.Migration;

/// <summary>Writes ZooKeeper's record format through a buffer of fixed size, and keeps the checksum of all that was written.</summary>
internal sealed class SnapshotOutput(Stream stream)
{
    private readonly byte[] buffer = new byte[1 << 16];
    private Adler32 checksum;
    private int used;

    public void Int(int value) => BinaryPrimitives.WriteInt32BigEndian(Reserve(sizeof(int)), value);

    public void Long(long value) => BinaryPrimitives.WriteInt64BigEndian(Reserve(sizeof(long)), value);

    public void Text(string value) => Bytes(Encoding.UTF8.GetBytes(value));

    public void Bytes(ReadOnlySpan<byte> value)
    {
        Int(value.Length);
        while (!value.IsEmpty)
        {
            var count = Math.Min(value.Length, buffer.Length);
            value[..count].CopyTo(Reserve(count));
            value = value[count..];
        }
    }

    /// <summary>Ends a section with the checksum of everything before it, and empties the buffer.</summary>
    public void Seal()
    {
        Flush();
        Long(checksum.Value);
        Bytes("/"u8);
        Flush();
    }

    private Span<byte> Reserve(int count)
    {
        if (used + count > buffer.Length)
            Flush();
        used += count;
        return buffer.AsSpan(used - count, count);
    }

    private void Flush()
    {
        checksum.Append(buffer.AsSpan(0, used));
        stream.Write(buffer, 0, used);
        used = 0;
    }
}
