using System.Text;
using System.Text.Json.Nodes;
using Akka.Zab.Client;
using Akka.Zab.Server.Cli.Migration;
using Akka.Zab.Server.Host.ClusterMembership;
using Akka.Zab.Tree;

namespace Akka.Zab.Migration.Tests;

/// <summary><c>zab migrate from-files</c>, on the folder of a standalone ZooKeeper, whose epoch is 0.</summary>
public sealed class FromFilesTests : IAsyncLifetime
{
    private const long LastZxid = 0x1660;
    private const long Session = 0x10000149b1c0002;

    private static readonly byte[] _password = Convert.FromBase64String("gNf4Wvup3ZcKDrlP1W0Qrw==");

    private readonly ZooKeeperSample _sample = new("plain");
    private readonly FolderOfFiles _files = new();
    private readonly int[] _ports = FreePorts.Of(6);
    private readonly List<ServerSystem> _servers = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_servers.Select(server => server.StopAsync()));
        _sample.Dispose();
        _files.Dispose();
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_client_resumes_its_session_on_a_server_that_was_imported_from_a_zoo_cfg()
    {
        const string ephemeral = "/quartz-app/locks/lock-0000000001";
        var zooCfg = _files.Write(
            "zoo.cfg",
            $"dataDir={_sample.Folder}\nclientPort={_ports[0]}\nclientPortAddress=127.0.0.1\nforceSync=no\n");
        var before = Contents(_sample.Folder);

        var (exitCode, output) =
            await ZabProcess.RunAsync("migrate", "from-files", zooCfg, "--config", zooCfg, "--data", Data(1), "--json");

        Assert.True(exitCode == 0, output);
        var result = JsonNode.Parse(output)!;
        Assert.Equal("0x1660", (string?)result["zxid"]);
        Assert.Contains("forceSync has no counterpart", result["findings"]!.ToJsonString());
        Assert.Contains("can be guessed", result["next"]!.ToJsonString());
        Assert.Equal(before, Contents(_sample.Folder));

        await StartAsync(Plan(zooCfg, 1));
        using var client = await ResumeAsync(_ports[0], LastZxid);
        await using var other = await ZabClient.ConnectAsync($"127.0.0.1:{_ports[0]}");
        Assert.Equal(Session, (await other.ExistsAsync(ephemeral))?.EphemeralOwner);
        var created = await client.CallAsync(
            RequestType.Create, frame => frame.String("/quartz-app/queue/next-").Buffer([]).OpenAcl().Int(2));
        Assert.EndsWith("/next-0000000041", Encoding.UTF8.GetString(created.Body));
        Assert.Equal((int)result["firstEpoch"]!, Zxid.Epoch(created.Zxid));
        await client.CallAsync(RequestType.CloseSession);
        Assert.Null(await other.ExistsAsync(ephemeral));
    }

    [Fact]
    public async Task Servers_with_the_latest_history_an_earlier_one_and_none_all_get_the_latest()
    {
        using var earlier = EarlierSample();
        // ZooKeeper has elected a leader after the last write, and its clients have seen the first zxid of that epoch.
        foreach (var name in (string[])["currentEpoch", "acceptedEpoch"])
            File.WriteAllText(Path.Combine(_sample.Folder, "version-2", name), "7");
        var plans = ThreePlans();

        await ImportAsync(plans[0], earlier.Folder, _sample.Folder);
        await ImportAsync(plans[1], earlier.Folder);
        await StartAsync(plans);

        foreach (var port in _ports[..3])
        {
            using var client = await ResumeAsync(port, Zxid.Of(7, 0));
            // Only the last log creates this znode.
            Assert.NotNull(await client.GetAsync("/quartz-app/ttl/late"));
            Assert.Contains($"server.3=127.0.0.1:{_ports[5]}", await client.GetAsync("/zookeeper/config"));
        }
    }

    [Fact]
    public async Task A_late_server_with_a_longer_log_gives_the_advice_of_the_migration()
    {
        using var earlier = EarlierSample();
        var plans = ThreePlans();
        foreach (var plan in plans) await ImportAsync(plan, plan == plans[2] ? _sample.Folder : earlier.Folder);
        await StartAsync(plans[..2]);

        _servers.Add(await ServerSystem.StartAsync(plans[2], ClusterPlan.Of(plans[2]), new KnownNodes()));
        var error = await Assert.ThrowsAsync<RefusedException>(() => _servers[2].EndAsync().WaitAsync(Hang.Limit));

        Assert.Contains("has not served since its import", error.Message);
        Assert.Contains($"move the folder {Data(3)} away", error.Message);
        Assert.DoesNotContain("zab begin", error.Message);
    }

    [Fact]
    public async Task The_next_steps_start_the_highest_zxid_first()
    {
        _ = ThreePlans();

        var (exitCode, output, errors) = await InProcessCommand.RunAsync(
            "migrate", "from-files", _sample.Folder, "--config", _files.PathOf("zab.conf"), "--data", Data(1),
            "--set", "akka.zab.server-id=1");

        Assert.True(exitCode == 0, errors);
        Assert.Matches("highest zxid first.*0x1660", output);
    }

    [Fact]
    public async Task A_standalone_server_accepts_a_client_that_saw_an_epoch_without_writes_and_refuses_a_second_import()
    {
        foreach (var name in (string[])["currentEpoch", "acceptedEpoch"])
            File.WriteAllText(Path.Combine(_sample.Folder, "version-2", name), "7");
        await ImportAsync(Standalone(), _sample.Folder);

        Assert.Contains("has data already", await RefusalAsync(Standalone(), _sample.Folder));

        await StartAsync(Standalone());
        using var client = await ResumeAsync(_ports[0], Zxid.Of(7, 0));
    }

    [Fact]
    public async Task A_missing_log_or_an_error_in_the_report_leaves_no_folder()
    {
        Assert.Contains("errors in the report", await RefusalAsync(Standalone("akka.zab.memory.max-tree=64KiB"), _sample.Folder));
        File.Delete(Path.Combine(_sample.Folder, "version-2", "snapshot.1608"));
        File.Delete(Path.Combine(_sample.Folder, "version-2", "log.1446"));
        Assert.Contains("log.160e", await RefusalAsync(Standalone(), _sample.Folder));

        Assert.False(Directory.Exists(Data(1)));
    }

    [Fact]
    public void A_data_folder_in_the_source_is_refused()
    {
        var files = SourceOptions.Resolve([_sample.Folder + "/"], []);

        foreach (var target in (string[])[_sample.Folder, Path.Combine(_sample.Folder, "version-2")])
            Assert.Contains("with --data", Assert.Throws<RefusedException>(() => files.RefuseAsTarget(target)).Message);
        files.RefuseAsTarget(_sample.Folder + "-zab");
        var inOtherCase = Record.Exception(() => files.RefuseAsTarget(_sample.Folder.ToUpperInvariant()));
        Assert.Equal(OperatingSystem.IsWindows(), inOtherCase is RefusedException);
    }

    [Fact]
    [Trait("Tier", "System")] // On Windows, a symbolic link needs a privilege.
    public void A_data_folder_in_the_source_is_refused_also_behind_a_link()
    {
        Directory.CreateSymbolicLink(_files.PathOf("link"), _sample.Folder);
        var files = SourceOptions.Resolve([_sample.Folder + "/"], []);

        var refusal = Assert.Throws<RefusedException>(() => files.RefuseAsTarget(_files.PathOf("link/new/data")));

        Assert.Contains("with --data", refusal.Message);
    }

    [Fact]
    public void A_zoo_cfg_names_both_folders_even_if_its_other_lines_cannot_be_converted()
    {
        using var sample = new ZooKeeperSample("gz");
        var zooCfg = _files.Write("zoo.cfg", $"dataDir={sample.Folder}\ndataLogDir={sample.LogFolder}\nssl.keyStore.location=keys.jks\n");

        Assert.Equal(sample.Source with { Name = zooCfg, IsInPlace = true }, Assert.Single(SourceOptions.Resolve([zooCfg], []).Sources));
        Assert.Equal(
            ExitCode.Usage,
            Assert.Throws<RefusedException>(() => SourceOptions.Resolve([zooCfg, zooCfg], [sample.LogFolder!])).Code);
        _files.Write("zoo.cfg", $"dataDir={_files.Folder}/gone\n");
        Assert.Contains("gone, does not exist", Assert.Throws<RefusedException>(() => SourceOptions.Resolve([zooCfg], [])).Message);
    }

    private static ZooKeeperSample EarlierSample()
    {
        var earlier = new ZooKeeperSample("plain");
        File.Delete(Path.Combine(earlier.Folder, "version-2", "snapshot.1608"));
        File.Delete(Path.Combine(earlier.Folder, "version-2", "log.160e"));
        return earlier;
    }

    private static string[] Contents(string folder) =>
        [.. Directory.GetFileSystemEntries(folder, "*", SearchOption.AllDirectories).Order()
            .Select(path => $"{path} {File.GetLastWriteTimeUtc(path):O}")];

    private static Task<int> ImportAsync(ServerPlan plan, params string[] sources) =>
        FromFilesCommand.ImportAsync(SourceOptions.Resolve(sources, []), plan, [], _ => { }, null, default);

    private static async Task<string> RefusalAsync(ServerPlan plan, string source) =>
        (await Assert.ThrowsAsync<RefusedException>(() => ImportAsync(plan, source))).Message;

    private static async Task<RawSession> ResumeAsync(int port, long lastZxid)
    {
        var client = new RawSession(await RawSession.DialAsync(new(System.Net.IPAddress.Loopback, port)));
        await client.ConnectAsync(40_000, Session, _password, lastZxid: lastZxid);
        Assert.Equal((Session, 40_000), (client.SessionId, client.TimeoutMs));
        return client;
    }

    private string Data(int id) => Path.Combine(_files.Folder, $"data-{id}");

    private ServerPlan Plan(string file, int id, params string[] sets) =>
        ServerPlan.Read(new ServerOptions(file, Data(id), sets, null, false));

    private ServerPlan[] ThreePlans()
    {
        var file = _files.Write("zab.conf", $$"""
            {{new MemberList(_ports[3..]).Hocon}}
            akka.zab { reconfig = on, client-port.host = "127.0.0.1" }
            """);
        return
        [
            .. Enumerable.Range(1, 3).Select(
                id => Plan(file, id, $"akka.zab.server-id={id}", $"akka.zab.client-port.port={_ports[id - 1]}")),
        ];
    }

    private ServerPlan Standalone(params string[] sets)
    {
        var file = _files.Write("zab.conf", $$"""
            {{FixtureSettings.Member}}
            akka.zab.client-port { host = "127.0.0.1", port = {{_ports[0]}} }
            """);
        return Plan(file, 1, sets);
    }

    private async Task StartAsync(params ServerPlan[] plans)
    {
        foreach (var plan in plans) _servers.Add(await ServerSystem.StartAsync(plan, ClusterPlan.Of(plan), new KnownNodes()));
        await Task.WhenAll(_servers.Select(server => server.WhenServingAsync(default))).WaitAsync(Hang.Limit);
    }
}
