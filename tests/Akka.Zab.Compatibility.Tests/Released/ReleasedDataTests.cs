using System.Text.Json;
using Akka.Zab.Client;

namespace Akka.Zab.Compatibility.Tests.Released;

/// <summary>
/// Data stored by a released version opens without loss: values, ACLs, stats, sessions and counters. Never remove an archive; add one
/// for each new format.
/// </summary>
[Trait("Tier", "System")]
public class ReleasedDataTests
{
    /// <summary>The test uses different addresses, so the stored configuration may differ.</summary>
    private const string Servers = "/zookeeper/config";

    /// <summary>Its ephemeral children were changing while the archive was made.</summary>
    private const string Fleeting = "/fleeting";

    [Theory]
    [MemberData(nameof(ReleasedData.Folders), MemberType = typeof(ReleasedData))]
    public async Task Data_of_a_release_opens_without_loss(string archive)
    {
        var (started, data) = await ServerProcesses.StartOnAsync(
            folder => ReleasedData.UnpackAsync(archive, folder),
            stored =>
            [
                "--servers", $"{stored.Servers}",
                .. stored.Sets.SelectMany(set => new[] { "--set", $"akka.zab.{set}" }),
                "--set", "akka.zab.reconfig=off",
            ]);
        await using var ensemble = started;
        var servers = string.Join(',', ensemble.Ports.Take(data.Servers).Select(port => $"127.0.0.1:{port}"));
        await using var zab = await ZabClient.ConnectAsync(servers);
        await zab.AddAuthAsync("digest", "super:secret"u8.ToArray());

        var paths = data.Tree.Keys.Where(path => path is not (Servers or Fleeting)).ToArray();
        var shown = await Task.WhenAll(paths.Select(path => ReleasedData.ShowAsync(zab, path)));
        foreach (var (path, line) in paths.Zip(shown))
            Assert.Equal($"{path} {JsonSerializer.Serialize(data.Tree[path])}", $"{path} {line}");
        Assert.Equal(data.Tree.Keys.Order(StringComparer.Ordinal), await AllAsync(zab));

        foreach (var session in data.Sessions)
        {
            using var client = RawClient.Of(
                [.. ensemble.Ports.Take(data.Servers)], session.Id, Convert.FromHexString(session.Password));
            await client.ConnectAsync();
            Assert.Equal(session.Id, client.SessionId);
        }

        foreach (var (parent, number) in data.Next)
        {
            var path = $"{parent.TrimEnd('/')}/next-";
            var created = await zab.CreateAsync(path, null, CreateMode.PersistentSequential);
            Assert.Equal(path + number, created.Path);
        }
    }

    private static async Task<IEnumerable<string>> AllAsync(ZabClient zab)
    {
        var all = new List<string> { "/" };
        for (var at = 0; at < all.Count; at++)
        {
            var path = all[at];
            // Its children can expire during the walk.
            if (path == Fleeting) continue;
            all.AddRange((await zab.GetChildrenAsync(path)).Names.Select(name => $"{path.TrimEnd('/')}/{name}"));
        }

        return all.Order(StringComparer.Ordinal);
    }
}
