using System.Buffers.Binary;

namespace Akka.Zab.Client.Remoting;

/// <summary>How a message stands in the stream of bytes: four bytes of length, then the message.</summary>
/// <param name="Max">The largest frame in bytes, with its length.</param>
/// <param name="BigEndian">Whether the length has its most significant byte first.</param>
internal readonly record struct Frames(int Max, bool BigEndian)
{
    /// <summary>How many bytes the length takes.</summary>
    public const int Header = sizeof(int);

    /// <summary>Writes the length of what follows.</summary>
    public void WriteHeader(Span<byte> to, int length)
    {
        if (BigEndian) BinaryPrimitives.WriteInt32BigEndian(to, length);
        else BinaryPrimitives.WriteInt32LittleEndian(to, length);
    }

    /// <summary>How long the first frame in these bytes is with its header; null while that is not known.</summary>
    /// <exception cref="InvalidDataException">It is longer than allowed, or nothing that a peer would send.</exception>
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
        // The first bytes of a ClientHello, and of a request over HTTP.
        if (received.StartsWith<byte>([0x16, 0x03])) return "it speaks TLS, and enable-ssl is off here";
        if (received.StartsWith("GET "u8) || received.StartsWith("POST"u8) || received.StartsWith("HEAD"u8))
            return "it speaks HTTP";
        return length < 0
            ? "it does not speak the protocol of Akka.Remote"
            : $"it sent a message of {length} bytes, and {Max - Header} is the limit (maximum-frame-size)";
    }
}
