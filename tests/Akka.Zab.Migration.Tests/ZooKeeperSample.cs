using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using Akka.Zab.Client;
using Akka.Zab.Migration;
using Akka.Zab.Tree;

namespace Akka.Zab.Migration.Tests;

/// <summary>
/// A temporary copy of a data folder that Apache ZooKeeper 3.8.0 wrote under this project's test load, until it was
/// killed. <c>expected.json</c> is what kazoo read just before. Each folder has two fuzzy snapshots with their logs.
/// <list type="bullet">
/// <item><c>plain</c>: a standalone server, with digests.</item>
/// <item><c>gz</c>: the leader of three, with gzip, a dataLogDir, a leader change and a reconfiguration.</item>
/// <item><c>snappy</c>: a standalone server, with Snappy, and without digests or lists of ephemerals, like 3.5.</item>
/// </list>
/// </summary>
internal sealed class ZooKeeperSample : IDisposable
{
    private static readonly string[] StatFields =
    [
        "czxid", "mzxid", "ctime", "mtime", "version", "cversion", "aversion", "ephemeralOwner", "dataLength",
        "numChildren", "pzxid",
    ];

    private readonly TestFolder _folder = new("zookeeper");
    private readonly Lazy<JsonElement> expected;

    public ZooKeeperSample(string kind)
    {
        using var file = File.OpenRead(Path.Combine(AppContext.BaseDirectory, "Data", $"{kind}.tar.br"));
        using var tar = new BrotliStream(file, CompressionMode.Decompress);
        TarFile.ExtractToDirectory(tar, Folder, overwriteFiles: true);
        LogFolder = kind == "gz" ? Path.Combine(Folder, "logs") : null;
        expected = new(() => JsonSerializer.Deserialize<JsonElement>(File.ReadAllBytes(Path.Combine(Folder, "expected.json"))));
    }

    /// <summary>The dataDir.</summary>
    public string Folder => _folder;

    /// <summary>The dataLogDir; null if the logs are beside the snapshots.</summary>
    public string? LogFolder { get; }

    public ZooKeeperSource Source => ZooKeeperSource.Resolve(Folder, LogFolder);

    public JsonElement Expected => expected.Value;

    /// <summary>Compares all znodes but /zookeeper/config, and the sessions, with what ZooKeeper had.</summary>
    public void AssertEqual(ZnodeTree tree)
    {
        var znodes = Expected.GetProperty("znodes").EnumerateObject().ToArray();
        Assert.Equal(znodes.Length, tree.Count);
        var lifetimes = Expected.GetProperty("ttl").EnumerateObject().ToDictionary(ttl => ttl.Name, ttl => ttl.Value.GetInt64());
        foreach (var container in Expected.GetProperty("containers").EnumerateArray())
            lifetimes[container.GetString()!] = HeadStat.Container;
        foreach (var znode in znodes.Where(znode => znode.Name != PathRules.Config))
            Assert.Equal(Show(znode, lifetimes.GetValueOrDefault(znode.Name)), Show(tree, znode.Name));
        foreach (var counter in Expected.GetProperty("nextSequenceNumber").EnumerateObject())
        {
            Assert.True(tree.Edit().TryFind(counter.Name, out var facts));
            Assert.Equal(counter.Value.GetInt32(), facts.Creations);
        }

        var sessions = Expected.GetProperty("sessions");
        Assert.Equal(sessions.GetArrayLength(), tree.SessionCount);
        foreach (var session in sessions.EnumerateArray())
        {
            var id = session.GetProperty("id").GetInt64();
            Assert.True(tree.TryGetSession(id, out var record));
            Assert.Equal(session.GetProperty("password").GetBytesFromBase64(), record.Secret);
            Assert.Equal(session.GetProperty("timeoutMs").GetInt32(), record.TimeoutMs);
            Assert.Equal(
                znodes.Where(znode => znode.Value.GetProperty("stat").GetProperty("ephemeralOwner").GetInt64() == id)
                    .Select(znode => znode.Name).Order(StringComparer.Ordinal),
                tree.EphemeralsOf(id));
        }
    }

    public void Dispose() => _folder.Dispose();

    private static string Show(JsonProperty znode, long lifetime) => Show(
        znode.Name,
        znode.Value.GetProperty("data").GetString(),
        znode.Value.GetProperty("acl").EnumerateArray().Select(entry => $"{entry[0]} {entry[1]}:{entry[2]}"),
        StatFields.Select(field => znode.Value.GetProperty("stat").GetProperty(field).GetInt64()),
        lifetime);

    private static string Show(ZnodeTree tree, string path)
    {
        Assert.True(tree.TryGet(path, out var znode), $"{path} is missing.");
        // Quota statistics are computed when they are read.
        var (data, stat) = tree.Read(new GetData(path)) is DataReply reply ? (reply.Data, reply.Stat) : (znode.Data, znode.Stat);
        return Show(
            path,
            data is null ? null : Convert.ToBase64String(data),
            (znode.Acl ?? Acl.Open).Select(entry => $"{(int)entry.Permissions} {entry.Scheme}:{entry.Id}"),
            [
                stat.CreatedZxid, stat.ModifiedZxid, stat.CreatedTime, stat.ModifiedTime, stat.Version, stat.ChildrenVersion,
                stat.AclVersion, stat.EphemeralOwner, stat.DataLength, stat.ChildCount, stat.ChildrenZxid,
            ],
            znode.Head.Unpack().Lifetime);
    }

    private static string Show(string path, string? data, IEnumerable<string> acl, IEnumerable<long> stat, long lifetime) =>
        $"{path} {data ?? "null"} [{string.Join(", ", acl)}] [{string.Join(", ", stat)}] {lifetime}";
}
