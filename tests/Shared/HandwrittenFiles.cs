using System.Buffers.Binary;
using System.Text;
using Akka.Zab.Migration;

namespace Akka.Zab.Testing;

/// <summary>A temporary data folder with files written field by field, for formats that no sample has.</summary>
internal sealed class HandwrittenFiles : IDisposable
{
    public static readonly object[] OpenAcl = [1, 31, "world", "anyone"];

    private readonly TestFolder _folder = new("zookeeper");

    public string Folder => _folder;

    public ZooKeeperData Read() => ZooKeeperReader.Read([ZooKeeperSource.Resolve(Folder)]);

    public static object[] Znode(string path, long zxid = 0, long owner = 0, long acl = -1, int creations = 0) =>
        [path, "", acl, zxid, zxid, 0L, 0L, 0, creations, 0, owner, zxid];

    public static object[] Record(long zxid, int type, params object[] body) => [7L, 0, zxid, 1000L, type, body];

    /// <summary>Writes a snapshot without ACLs. Each trailer gets its own seal.</summary>
    public string Snapshot(string name, long[] sessions, object[] znodes, params object[][] trailers)
    {
        object[] table = [.. sessions.Select(id => new object[] { id, 30_000 })];
        var bytes = Encode([FileFormat.SnapshotMagic, 2, -1L, sessions.Length, table, 0, znodes, "/"]);
        foreach (var trailer in trailers.Prepend([]))
        {
            bytes = [.. bytes, .. Encode(trailer)];
            bytes = [.. bytes, .. Encode([(long)Adler32.Of(bytes), "/"])];
        }

        return Write(name, bytes);
    }

    public string Log(params object[][] records) => Write($"log.{records[0][2]:x}", Encode(
    [
        FileFormat.LogMagic, 2, 0L,
        .. records.Select(Encode).Select(payload => new object[] { (long)Adler32.Of(payload), payload, (byte)0x42 }),
    ]));

    public string Write(string name, byte[] bytes)
    {
        var path = Path.Combine(Folder, name);
        File.WriteAllBytes(path, bytes);
        return path;
    }

    public void Dispose() => _folder.Dispose();

    public static byte[] Encode(object[] fields)
    {
        var bytes = new MemoryStream();
        foreach (var field in fields)
            bytes.Write(EncodeField(field));
        return bytes.ToArray();
    }

    private static byte[] EncodeField(object field) => field switch
    {
        byte value => [value],
        bool value => [(byte)(value ? 1 : 0)],
        int value => BitConverter.GetBytes(BinaryPrimitives.ReverseEndianness(value)),
        long value => BitConverter.GetBytes(BinaryPrimitives.ReverseEndianness(value)),
        string text => Encode([Encoding.UTF8.GetBytes(text)]),
        byte[] bytes => [.. Encode([bytes.Length]), .. bytes],
        _ => Encode((object[])field),
    };
}
