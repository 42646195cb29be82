using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Akka.Zab.Client;

namespace Akka.Zab.Testing;

/// <summary>A data folder written by a released version, and what clients saw before its servers were killed.</summary>
/// <param name="Servers">How many servers it belongs to.</param>
/// <param name="Sets">The servers' settings under akka.zab.</param>
/// <param name="Tree">Data, ACL and stat of each znode; long data as its length and SHA-256.</param>
/// <param name="Sessions">The open sessions, with their ephemeral znodes.</param>
/// <param name="Next">The next sequence number below each of these znodes.</param>
internal sealed record ReleasedData(
    int Servers, string[] Sets, Dictionary<string, JsonElement[]> Tree, ReleasedSession[] Sessions,
    Dictionary<string, string> Next)
{
    /// <summary>Stands for a commit in the names of samples that were written before their format was released.</summary>
    public const string Format4 = "format4";

    /// <summary>A killed server in format 4: its journal has a deleted row, a marker and a tail of several files.</summary>
    private const string TailSample = $"{Format4}-tail.tar.br";

    private static readonly JsonSerializerOptions Web = new(JsonSerializerDefaults.Web);

    /// <summary>The commits of all releases. The last one counts even before its data is added.</summary>
    public static IEnumerable<string> Commits => Directory.GetFiles(Folder, "*.tar.br")
        .Select(static file => Path.GetFileName(file).Split('-')[0])
        .Except([Format4]).Union([Release.LastCommit]).Order();

    /// <summary>The archives of data folders, of which every release must have two.</summary>
    public static TheoryData<string> Folders => new(
        Commits.SelectMany(static commit => new[] { $"{commit}-ensemble.tar.br", $"{commit}-single.tar.br" })
            .Append(TailSample));

    private static string Folder =>
        Path.Combine(Repository.Folder, "tests", "Akka.Zab.Compatibility.Tests", "Released");

    /// <summary>Unpacks one of the archives.</summary>
    public static async Task ExtractAsync(string archive, string into)
    {
        await using var file = File.OpenRead(Path.Combine(Folder, archive));
        await using var tar = new BrotliStream(file, CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(tar, into, overwriteFiles: true);
    }

    /// <summary>Unpacks an archive of data folders, and returns what clients saw.</summary>
    public static async Task<ReleasedData> UnpackAsync(string archive, string into)
    {
        await ExtractAsync(archive, into);
        await using var expected = File.OpenRead(Path.Combine(into, "expected.json"));
        return (await JsonSerializer.DeserializeAsync<ReleasedData>(expected, Web))!;
    }

    /// <summary>Formats a znode as in the archive. Short data is Latin-1 text.</summary>
    public static async Task<string> ShowAsync(ZabClient zab, string path)
    {
        var (data, acl) = (await zab.GetDataAsync(path), await zab.GetAclAsync(path));
        var stat = data.Stat;
        return JsonSerializer.Serialize(new object[]
        {
            Text(data.Data ?? []),
            acl.Acl.Select(one => $"{(int)one.Permissions} {one.Scheme}:{one.Id}").ToArray(),
            new[]
            {
                stat.CreatedZxid, stat.ModifiedZxid, stat.CreatedTime, stat.ModifiedTime, stat.Version,
                stat.ChildrenVersion, stat.AclVersion, stat.EphemeralOwner, stat.DataLength, stat.ChildCount,
                stat.ChildrenZxid,
            },
        });
    }

    private static string Text(byte[] data) => data.Length <= 100
        ? Encoding.Latin1.GetString(data)
        : $"{data.Length} bytes, {Convert.ToHexStringLower(SHA256.HashData(data))}";
}

/// <summary>A session that was open.</summary>
internal sealed record ReleasedSession(long Id, string Password, string[] Owns);
