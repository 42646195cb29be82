using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Akka.Zab.Client;

namespace Akka.Zab.Server.Tests.History;

/// <summary>The steps of operate/history.md, on three servers under load.</summary>
[Trait("Tier", "System")]
public sealed class RecoveryTests : IAsyncLifetime
{
    private static readonly ZabClientOptions _options = new()
    {
        ConnectTimeout = Hang.Limit,
        SessionTimeout = TimeSpan.FromSeconds(40),
        Credentials = [new AddAuth("digest", "operator:secret"u8.ToArray())],
    };

    private readonly TestFolder _folder = new();
    private readonly List<ZabProcess> _servers = [];
    private readonly List<ZabClient> _clients = [];
    private int[] _ports = FreePorts.Of(6);

    private string Backups => Path.Combine(_folder, "backups");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var client in _clients) await client.DisposeAsync();
        foreach (var server in _servers) await server.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_deleted_subtree_is_found_and_brought_back_and_new_servers_get_what_clients_saw()
    {
        var clients = await StartAsync("old", $"akka.zab.backup.folder={Backups}");
        var zab = clients[0];
        await zab.CreateAsync("/app", "settings"u8.ToArray());
        await zab.CreateAsync("/app/db", null);
        await zab.CreateAsync("/app/db/password", "hunter2"u8.ToArray(), acl: Acl.Creator);
        await zab.CreateAsync("/app/port", "8080"u8.ToArray());
        foreach (var id in Enumerable.Range(1, 3)) await zab.CreateAsync($"/load{id}", []);
        var expected = await SeenZnode.ReadAsync(zab, "/");
        var app = await SeenZnode.ReadAsync(zab, "/app");
        await zab.CreateAsync("/app/lock", [], CreateMode.Ephemeral);

        var until = new TaskCompletionSource<long>();
        var writers = clients.Select((client, i) => new RecordingWriter(client, $"/load{i + 1}", seed: i)).ToArray();
        var load = Task.WhenAll(writers.Select(writer => writer.RunAsync(until.Task)));

        await using (var careless = await ZabClient.ConnectAsync(
            Address(2), _options with { Credentials = [new AddAuth("digest", "mallory:guess"u8.ToArray())] }))
        {
            // Deleting needs no permission on the znode itself, but listing its children does.
            await careless.DeleteAsync("/app/db/password");
            await careless.DeleteAsync("/app", recursive: true);
        }
        await BringBackAsync();
        var restored = await SeenZnode.ReadAsync(zab, "/app");
        Assert.Equal(
            app.Select(znode => (znode.Key, znode.Value.Data, znode.Value.Acl)),
            restored.Select(znode => (znode.Key, znode.Value.Data, znode.Value.Acl)));
        foreach (var (path, znode) in restored) expected[path] = znode;

        // The point is the leader's time of a write, so no clock of the test and no pause decides what it includes.
        var root = await zab.SetDataAsync("/", "then"u8.ToArray());
        expected["/"] = new SeenZnode("then"u8.ToArray(), Acl.Open, root);
        until.SetResult(root.ModifiedTime);
        await load;
        Assert.All(writers, writer => Assert.NotEqual(0, writer.Replay(root.ModifiedTime, expected)));
        await zab.DeleteAsync("/app", recursive: true);
        await StopAsync();

        _ports = FreePorts.Of(6);
        var time = DateTimeOffset.FromUnixTimeMilliseconds(root.ModifiedTime).ToString("O", CultureInfo.InvariantCulture);
        var restore = await ZabProcess.RunAsync(
            ["restore", Backups, "--at", time, "--sequence-jump", "0", .. Settings("new", 1)]);
        Assert.True(restore.ExitCode == 0, restore.Output);
        foreach (var client in await StartAsync("new")) Assert.Equal(expected.ToList(), (await SeenZnode.ReadAsync(client, "/")).ToList());
    }

    /// <summary>Uses nothing but the path of the subtree and what the commands print.</summary>
    private async Task BringBackAsync()
    {
        var history = await RunAsync("$ZAB history /app $LOGIN");
        Assert.Matches(@" delete +0x\w+ +127\.0\.0\.1\S* +digest:mallory +/app\n", history);
        Assert.Contains("/app was deleted with 4 descendants", history);
        Assert.Contains("history reaches back to", history);
        Assert.DoesNotContain("guess", history);
        var undo = Regex.Match(history, @"(?m)^  zab (undo /app --to (0x\w+) --servers \S+)$").Groups;
        var (command, then) = (undo[1].Value, undo[2].Value);

        var results = await Task.WhenAll(
            RunAsync($"$ZAB get /app/port --at {then} 2>/dev/null"),
            RunAsync($"TZ=Etc/GMT-3 $ZAB ls -R /app --at {then} $LOGIN 2>&1"),
            RunAsync($"$ZAB diff {then} now /app $LOGIN"),
            RunAsync($"$ZAB {command} $LOGIN", exitCode: 1));
        Assert.Equal("8080\n", results[0]);
        Assert.Matches(
            $@"^As of .* Etc/GMT-3 \(UTC\+03:00\), zxid {then}\.\n/app/db\n/app/db/password\n/app/lock\n/app/port\n$",
            results[1]);
        Assert.Contains("deleted    /app/port  \"8080\"", results[2]);
        Assert.Contains("In 1 transaction: create 4, skip 1.", results[3]);
        Assert.Contains("Add --yes", results[3]);

        var applied = JsonNode.Parse(await RunAsync($"$ZAB {command} --yes --json $LOGIN"))!;
        Assert.Equal((true, "/app/lock"), ((bool)applied["applied"]!, (string?)applied["skipped"]![0]!["path"]));
        Assert.DoesNotContain("To bring it back", await RunAsync("$ZAB history /app $LOGIN"));
    }

    private async Task<string> RunAsync(string script, int exitCode = 0)
    {
        await using var zab = ZabProcess.StartScript(
            Address(3), script.Replace("$LOGIN", "--auth operator:secret", StringComparison.Ordinal));
        Assert.True(await zab.ExitAsync() == exitCode, zab.Output);
        return zab.Output;
    }

    /// <summary>Starts three servers, and returns a client of each.</summary>
    private async Task<ZabClient[]> StartAsync(string name, params string[] sets)
    {
        var ids = Enumerable.Range(1, 3).ToArray();
        _servers.AddRange(
            ids.Select(
                id => ZabProcess.Start(
                    ["server", .. Settings(name, id), .. sets.SelectMany(set => new[] { "--set", set })])));
        foreach (var id in ids) _clients.Add(await ZabClient.ConnectAsync(Address(id), _options));
        return [.. _clients];
    }

    private async Task StopAsync()
    {
        foreach (var client in _clients) await client.DisposeAsync();
        _clients.Clear();
        foreach (var server in _servers) server.Terminate();
        foreach (var server in _servers) Assert.Equal(0, await server.ExitAsync());
    }

    private string Address(int id) => $"127.0.0.1:{_ports[id - 1]}";

    private string[] Settings(string name, int id)
    {
        var file = Path.Combine(_folder, $"{name}{id}.conf");
        File.WriteAllText(file, $$"""
            {{new MemberList(_ports[3..]).Hocon}}
            akka.loglevel = INFO
            akka.zab {
              server-id = {{id}}
              client-port { host = "127.0.0.1", port = {{_ports[id - 1]}} }
            }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[id + 2]}} }
            """);
        return ["--config", file, "--data", Path.Combine(_folder, $"{name}{id}")];
    }
}
