using System.Buffers.Binary;

namespace Akka.Zab.Client.Remoting;

/// <summary>Akka.Remote's framing: a four-byte length, then the message.</summary>
/// <param name="Max">The maximum size of a frame in bytes, including the length prefix.</param>
/// <param name="BigEndian">Whether the length has its most significant byte first.</param>
internal readonly record struct Frames(int Max, bool BigEndian)
{
    /// <summary>The size of the length prefix in bytes.</summary>
    public const int Header = sizeof(int);

    /// <summary>Writes the length prefix.</summary>
    public void WriteHeader(Span<byte> to, int length)
    {
        if (BigEndian) BinaryPrimitives.WriteInt32BigEndian(to, length);
        else BinaryPrimitives.WriteInt32LittleEndian(to, length);
    }

    /// <summary>Returns the size of the first frame including its prefix; null if the prefix is incomplete.</summary>
    /// <exception cref="InvalidDataException">The length is negative or above the limit.</exception>
    public int? First(ReadOnlySpan<byte> received)
    {
        if (received.Length < Header) return null;
        var length = BigEndian
            ? BinaryPrimitives.ReadInt32BigEndian(received)
            : BinaryPrimitives.ReadInt32LittleEndian(received);
        return length >= 0 && length <= Max - Header
            ? length + Header
            : throw new InvalidDataException(Refusal(received, length));
    }

    private string Refusal(ReadOnlySpan<byte> received, int length)
    {
        // These are the first bytes of a TLS ClientHello and of HTTP requests.
        if (received.StartsWith<byte>([0x16, 0x03])) return "it speaks TLS, and enable-ssl is off here";
        if (received.StartsWith("GET "u8) || received.StartsWith("POST"u8) || received.StartsWith("HEAD"u8))
            return "it speaks HTTP";
        return length < 0
            ? "it does not speak the protocol of Akka.Remote"
            : $"it sent a message of {length} bytes, and {Max - Header} is the limit (maximum-frame-size)";
    }
}
