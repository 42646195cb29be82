using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Client.Codecs;
using Akka.Zab.Hosting;
using Akka.Zab.Protocol;
using Akka.Zab.Tests.Remoting;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Hosting;

/// <summary>
/// What is written through any server gets to every other one, of whatever size it is: while both are there, and when one
/// comes back and lacks it.
/// </summary>
public sealed class AnySizeTests : IDisposable
{
    private const int Frame = 128_000;
    private const int Longest = 4 << 20;

    /// <summary>Where something is cut, closed or refused; what travels beside the data takes a little of it.</summary>
    private static readonly int[] Bounds =
        [FrameSize.Least, Frame - FrameSize.Envelope, Frame, 256 << 10, SnapshotCodec.MaxChunkBytes];

    private readonly Authority _authority = new();

    public void Dispose() => _authority.Dispose();

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Whatever_is_written_through_any_server_gets_to_every_other_one(bool tls, bool ours)
    {
        // Nobody gives up on another because the machine is slow.
        using var ensemble = new LocalEnsemble("tick-time = 2s, init-limit = 30, sync-limit = 30")
        {
            Frame = $"{Frame}b",
            Tls = tls,
            Transport = (tls ? Tls() : "") + (ours ? Ours : ""),
        };
        // A new ensemble waits for all of its servers unless it is told to begin.
        await using (var stored = await StoredData.OpenAsync(ensemble.ConfigOf(1)))
            await stored.BeginAsync(new Jump());
        ensemble.Start(1);
        ensemble.Start(2);
        await ensemble.AllServeAsync(1, 2);
        await WriteAsync(ensemble, 1);
        await WriteAsync(ensemble, 2);

        // It has nothing, and gets the tree.
        ensemble.Start(3);
        await AssertSameAsync(ensemble);
        await WriteAsync(ensemble, 3);
        await AssertSameAsync(ensemble);

        // It lacks some of history.
        await ensemble.StopAsync(3);
        await using (var client = await ZabClient.ConnectAsync(ensemble.Servers[1], []))
            await WriteDataAsync(client, "/later");
        ensemble.Start(3);
        await AssertSameAsync(ensemble);
    }

    private const string Ours = "\ntransport-class = \"Akka.Zab.Client.Remoting.SocketTransport, Akka.Zab.Client\"";

    private string Tls()
    {
        var file = _authority.File(_authority.Sign("CN=server"));
        return $$"""
            enable-ssl = on
            ssl { suppress-validation = on, certificate { path = "{{file}}", password = "{{Authority.Password}}" } }
            """;
    }

    private static async Task WriteAsync(LocalEnsemble ensemble, int server)
    {
        var root = $"/{server}";
        await using var client = await ZabClient.ConnectAsync(ensemble.Servers[server], []);
        await client.CreateAsync(root, []);
        await WriteDataAsync(client, root + "/data");
        await client.CreateAsync(root + "/longest", new byte[Longest - 300]);
        Assert.Equal(
            ZabError.MarshallingError,
            (await Assert.ThrowsAnyAsync<ZabException>(() => client.CreateAsync(root + "/no", new byte[Longest]))).Error);

        await client.CreateAsync($"{root}/{new string('p', 900_000)}", []);
        await client.CreateAsync(
            root + "/acl", [],
            acl: [Acl.Open[0], .. Enumerable.Range(0, 20_000).Select(i => new Acl(Permissions.Read, "digest", $"user{i}:hash"))]);
        var many = Enumerable.Range(0, 10_000).Select(i => (WriteRequest)new Create($"{root}/many-{i:d40}", [], Acl.Open));
        await client.MultiAsync([.. many]);
        // Its answer has an error for each, and comes from the leader.
        await Assert.ThrowsAnyAsync<ZabException>(() => client.MultiAsync([.. many]));

        // Who asks is a part of what a server says to the leader.
        await using var owner = await ZabClient.ConnectAsync(ensemble.Servers[server], []);
        for (var i = 0; i < 5; i++)
            await owner.CreateAsync($"{root}/{i}{new string('e', 900_000)}", [], CreateMode.Ephemeral);
        for (var i = 0; i < 5; i++)
            await owner.AddAuthAsync("digest", Encoding.ASCII.GetBytes($"{i}{new string('u', 900_000)}:password"));
        await owner.SyncAsync();
        await owner.DisposeAsync();
        await client.SyncAsync();
        Assert.DoesNotContain((await client.GetChildrenAsync(root)).Names, name => name.EndsWith('e'));
    }

    private static async Task WriteDataAsync(ZabClient client, string path)
    {
        foreach (var bound in Bounds)
        {
            foreach (var size in (int[])[bound - 100, bound, bound + 1])
            {
                var data = new byte[size];
                new Random(size).NextBytes(data);
                await client.CreateAsync($"{path}-{size}", data);
            }
        }
    }

    private static async Task AssertSameAsync(LocalEnsemble ensemble)
    {
        await ensemble.AllServeAsync(1, 2, 3);
        var clients = new List<ZabClient>();
        foreach (var server in ensemble.Servers.Values) clients.Add(await ZabClient.ConnectAsync(server, []));
        // Each server has everything that was written before its client asks.
        foreach (var client in clients) await client.SyncAsync();
        var digest = await ensemble.DigestAsync(1);
        Assert.Equal((digest, digest), (await ensemble.DigestAsync(2), await ensemble.DigestAsync(3)));
        foreach (var client in clients) await client.DisposeAsync();
    }
}
