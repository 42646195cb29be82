using System.Buffers.Binary;

namespace Akka.Zab.Benchmarks.Wire;

/// <summary>Reads the replies of ZooKeeper's protocol.</summary>
internal static class Replies
{
    public const int NoNode = -101, NodeExists = -110;

    /// <summary>The length of a stat, and the offset of the data version in it.</summary>
    private const int StatBytes = 68, VersionOffset = 32;

    /// <exception cref="InvalidDataException">The error code is not 0.</exception>
    public static void Check(int error)
    {
        if (error != 0)
            throw new InvalidDataException($"A request failed with {error}.");
    }

    /// <summary>The data version in a reply that ends with a stat.</summary>
    public static int Version(RawReply reply) => BinaryPrimitives.ReadInt32BigEndian(reply.Body.AsSpan()[^(StatBytes - VersionOffset)..]);
}
