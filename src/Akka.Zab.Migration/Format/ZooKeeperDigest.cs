using System.Buffers.Binary;
using System.IO.Hashing;

namespace Akka.Zab.Migration;

/// <summary>The digest of ZooKeeper 3.6 and later. That of a tree is the 64-bit sum over its znodes.</summary>
internal static class ZooKeeperDigest
{
    [ThreadStatic]
    private static Crc32? crc;

    /// <summary>Returns the digest of one znode. The root's path is empty.</summary>
    public static uint Of(ReadOnlySpan<byte> path, ReadOnlySpan<byte> data, in StoredStat stat)
    {
        if (path.StartsWith("/zookeeper/"u8))
            return 0;
        Span<byte> fields = stackalloc byte[60];
        BinaryPrimitives.WriteInt64BigEndian(fields, stat.Czxid);
        BinaryPrimitives.WriteInt64BigEndian(fields[8..], stat.Mzxid);
        BinaryPrimitives.WriteInt64BigEndian(fields[16..], stat.Pzxid);
        BinaryPrimitives.WriteInt64BigEndian(fields[24..], stat.Ctime);
        BinaryPrimitives.WriteInt64BigEndian(fields[32..], stat.Mtime);
        BinaryPrimitives.WriteInt32BigEndian(fields[40..], stat.Version);
        BinaryPrimitives.WriteInt32BigEndian(fields[44..], stat.Creations);
        BinaryPrimitives.WriteInt32BigEndian(fields[48..], stat.Aversion);
        BinaryPrimitives.WriteInt64BigEndian(fields[52..], stat.Owner);
        var hash = crc ??= new Crc32();
        hash.Reset();
        hash.Append(path);
        hash.Append(data);
        hash.Append(fields);
        return hash.GetCurrentHashAsUInt32();
    }
}
