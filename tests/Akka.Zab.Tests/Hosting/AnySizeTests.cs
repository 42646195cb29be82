using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Client.Codecs;
using Akka.Zab.Hosting;
using Akka.Zab.Offline;
using Akka.Zab.Protocol;
using Akka.Zab.Tests.Remoting;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Hosting;

/// <summary>A write of any size through any server reaches all others, both by broadcast and when a server catches up.</summary>
[Collection(nameof(BulkData))]
[Trait("Tier", "System")]
public sealed class AnySizeTests : IDisposable
{
    private const int Frame = 128_000;
    private const int Longest = 4 << 20;

    /// <summary>The sizes at which messages are split, batches closed or requests refused. Headers count towards them.</summary>
    private static readonly int[] Bounds =
        [FrameSize.Least, Frame - FrameSize.Envelope, Frame, 256 << 10, SnapshotCodec.MaxChunkBytes];

    private readonly Authority _authority = new();

    public void Dispose() => _authority.Dispose();

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_write_of_any_size_through_any_server_reaches_all_others(bool tls, bool ours)
    {
        // Long limits, so that a slow machine does not cause a disconnect. With a history, the leader would avoid the snapshot.
        using var ensemble = new LocalEnsemble(
            $"client-port.max-request = {Longest}b, tick-time = 2s, init-limit = 30, sync-limit = 30, history.retention = off")
        {
            Frame = $"{Frame}b",
            Tls = tls,
            Transport = (tls ? Tls() : "") + (ours ? Ours : ""),
        };
        // Without a forced bootstrap, a new ensemble waits for all of its servers.
        await using (var stored = await StoredData.OpenAsync(ensemble.ConfigOf(1)))
            await stored.BeginAsync(new Jump());
        ensemble.Start(1);
        ensemble.Start(2);
        await ensemble.AllServeAsync(1, 2);
        await WriteAsync(ensemble, 1);
        await WriteAsync(ensemble, 2);

        // The server is empty, so it gets a snapshot.
        ensemble.Start(3);
        await AssertSameAsync(ensemble);
        await WriteAsync(ensemble, 3);
        await AssertSameAsync(ensemble);

        // The server lacks only the end of the history.
        await StopThirdAsync(ensemble, isDotNettyWithTls: tls && !ours);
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

    private static async Task StopThirdAsync(LocalEnsemble ensemble, bool isDotNettyWithTls)
    {
        await ensemble.StopAsync(3);
        if (!isDotNettyWithTls) return;
        // A peer that dialled the stopping server has a failed TLS handshake, for which DotNetty terminates it.
        await Task.WhenAll(ensemble.StopAsync(1), ensemble.StopAsync(2));
        ensemble.Start(1);
        ensemble.Start(2);
        await ensemble.AllServeAsync(1, 2);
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
        // The reply has an error for each operation, and comes from the leader.
        await Assert.ThrowsAnyAsync<ZabException>(() => client.MultiAsync([.. many]));

        // The client's identities are forwarded to the leader with the write.
        await using var owner = await ZabClient.ConnectAsync(ensemble.Servers[server], []);
        for (var i = 0; i < 5; i++)
            await owner.CreateAsync($"{root}/{i}{new string('e', 900_000)}", [], CreateMode.Ephemeral);
        for (var i = 0; i < 5; i++)
            await owner.AddAuthAsync("digest", Encoding.ASCII.GetBytes($"{i}{new string('u', 13_000)}:password"));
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
