using System.Buffers.Binary;
using System.Text;
using Google.Protobuf;

namespace Akka.Zab.Remoting;

/// <summary>Reads and writes fields of a Protobuf message. Akka.Remote's own generated classes are internal.</summary>
/// <remarks>
/// Reading is stricter than Protobuf's: a repeated singular field or a group is an error. Otherwise a peer could write a frame
/// that means one thing here and another to Akka.Remote. Every read throws <see cref="InvalidDataException"/> for malformed input.
/// </remarks>
/// <param name="Bytes">The encoded message; empty for a field that is absent.</param>
internal readonly record struct Proto(ReadOnlyMemory<byte> Bytes)
{
    private const int VarInt = 0, Fixed64 = 1, Delimited = 2, Fixed32 = 5;

    public int Length => Bytes.Length;

    public string Text => Encoding.UTF8.GetString(Bytes.Span);

    /// <summary>A nested message, a string or bytes.</summary>
    public Proto this[int field] => new(Single(field, Delimited) ?? default);

    public static Proto Of(params ReadOnlySpan<Proto> fields)
    {
        var bytes = new List<byte>();
        foreach (var field in fields) bytes.AddRange(field.Bytes.Span);
        return new Proto(bytes.ToArray());
    }

    public static Proto Field(int field, Proto value) => Of(Encode((ulong)(field << 3) | Delimited), Encode((ulong)value.Length), value);

    public static Proto Field(int field, string value) => Field(field, new Proto(Encoding.UTF8.GetBytes(value)));

    public static Proto Field(int field, int value) => Of(Encode((ulong)(field << 3) | VarInt), Encode((ulong)value));

    public static Proto FixedField(int field, ulong value)
    {
        var bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, value);
        return Of(Encode((ulong)(field << 3) | Fixed64), new Proto(bytes));
    }

    /// <summary>Writes the tag and the length of a field whose content follows. Returns the number of bytes.</summary>
    public static int WriteHead(Span<byte> to, int field, int length) => Write(to, (field << 3) | Delimited, length);

    /// <summary>Writes a field with a number that is not negative. Returns the number of bytes.</summary>
    public static int WriteInt32(Span<byte> to, int field, int value) => Write(to, (field << 3) | VarInt, value);

    /// <summary>The bytes of a field below 16 whose content has this length.</summary>
    public static int FieldSize(int length) => Int32Size(length) + length;

    /// <summary>The bytes that <see cref="WriteInt32"/> writes for a field below 16.</summary>
    public static int Int32Size(int value) => 1 + CodedOutputStream.ComputeInt32Size(value);

    public bool Has(int field) => Single(field, Delimited) is not null;

    public int Int32(int field) => Single(field, VarInt) is { } bytes ? (int)Decode(bytes.Span, out _) : 0;

    public ulong Fixed(int field) => Single(field, Fixed64) is { } bytes ? BinaryPrimitives.ReadUInt64LittleEndian(bytes.Span) : 0;

    /// <summary>The elements of a repeated field of messages or strings.</summary>
    public IEnumerable<Proto> All(int field)
    {
        for (var rest = Bytes; !rest.IsEmpty;)
            if (Next(ref rest, out var value) == ((field << 3) | Delimited)) yield return new Proto(value);
    }

    public ByteString ToByteString() => ByteString.CopyFrom(Bytes.Span);

    private ReadOnlyMemory<byte>? Single(int field, int wireType)
    {
        ReadOnlyMemory<byte>? found = null;
        for (var rest = Bytes; !rest.IsEmpty;)
        {
            if (Next(ref rest, out var value) != ((field << 3) | wireType)) continue;
            found = found is null ? value : throw new InvalidDataException($"field {field} occurs twice");
        }
        return found;
    }

    /// <summary>Consumes one field and returns its tag.</summary>
    private static int Next(ref ReadOnlyMemory<byte> rest, out ReadOnlyMemory<byte> value)
    {
        var tag = Decode(rest.Span, out var start);
        if (tag is < 8 or > int.MaxValue) throw new InvalidDataException($"{tag} is not a valid tag");
        ulong length;
        switch (tag & 7)
        {
            case VarInt:
                Decode(rest.Span[start..], out var size);
                length = (ulong)size;
                break;
            case Delimited:
                length = Decode(rest.Span[start..], out var prefix);
                start += prefix;
                break;
            case Fixed64 or Fixed32:
                length = (tag & 7) == Fixed64 ? 8u : 4u;
                break;
            default:
                throw new InvalidDataException($"wire type {tag & 7} is not supported");
        }
        if (length > (ulong)(rest.Length - start)) throw new InvalidDataException("a field is longer than its message");
        value = rest.Slice(start, (int)length);
        rest = rest[(start + (int)length)..];
        return (int)tag;
    }

    private static ulong Decode(ReadOnlySpan<byte> bytes, out int size)
    {
        var value = 0UL;
        for (size = 0; size < Math.Min(bytes.Length, 10);)
        {
            value |= (ulong)(bytes[size] & 0x7f) << (7 * size);
            if (bytes[size++] < 0x80) return value;
        }
        throw new InvalidDataException("a number is truncated");
    }

    private static int Write(Span<byte> to, int tag, int value)
    {
        var size = Encode(to, (ulong)tag);
        return size + Encode(to[size..], (ulong)value);
    }

    private static Proto Encode(ulong value)
    {
        var bytes = new byte[10];
        return new Proto(bytes.AsMemory(0, Encode(bytes, value)));
    }

    private static int Encode(Span<byte> to, ulong value)
    {
        var size = 0;
        for (; value > 0x7f; value >>= 7) to[size++] = (byte)(value | 0x80);
        to[size] = (byte)value;
        return size + 1;
    }
}
