using System.Net;
using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Server.Tests.Znodes;

/// <summary>Exports and imports that succeed, but may not do what the user expects.</summary>
public sealed class TransferWarningTests(ScriptServer server) : IClassFixture<ScriptServer>
{
    private const string Open = "\"acl\": [\"world:anyone:cdrwa\"]";

    private readonly ZabClient _zab = server.Client;
    private readonly string _root = $"/{Guid.NewGuid():N}";

    private string FileName => $"{server.Folder}{_root}.json";

    [Theory]
    [InlineData("/config", "ROOT", "export ROOT/config, and import it with --to /config")]
    [InlineData("/", "ROOT/", "export ROOT, and import it with --to /")]
    [InlineData("ROOT/config", "ROOT", "import it with --to /config")]
    [InlineData("ROOT", "ROOT", "import it with --to /")]
    [InlineData("/config", "", null), InlineData("/config", "/", null), InlineData("/config", "/a,b", null)]
    public async Task An_export_from_stored_data_says_that_it_ignores_the_chroot(
        string path, string chroot, string? advice)
    {
        await _zab.CreatePathAsync("/config");
        await _zab.CreatePathAsync($"{_root}/config");
        await _zab.GetHistoryRangeAsync();

        var (exitCode, _, errors) = await InProcessCommand.RunAsync(
            "export", Fill(path), "--from", Path.Combine(server.Folder, "history"), "-o", FileName,
            "--servers", server.Address + Fill(chroot));

        Assert.True(exitCode == 0, errors);
        if (advice is null) Assert.DoesNotContain("chroot", errors);
        else Assert.Matches($@"warning: .*chroot {_root}\b.*{Fill(advice)}\s", errors);

        string Fill(string text) => text.Replace("ROOT", _root, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(CreateMode.Container, "\"persistent\"", "a", @"but persistent in the file\. It keeps its type\.")]
    [InlineData(CreateMode.Container, "\"persistent\"", "", "is a container, but persistent in the file")]
    [InlineData(CreateMode.Container, "\"unknown\"", "a", "is a container")]
    [InlineData(CreateMode.Persistent, "\"container\"", "a", "is persistent, but a container in the file")]
    [InlineData(CreateMode.PersistentWithTtl, "\"persistent\"", "a", "TTL of 3600000 ms, but persistent")]
    [InlineData(CreateMode.PersistentWithTtl, "\"ttl\", \"ttlMs\": 5", "a", "TTL of 5 ms in the file")]
    [InlineData(CreateMode.PersistentWithTtl, "\"ttl\", \"ttlMs\": 3600000", "a", null)]
    [InlineData(CreateMode.Container, "\"container\"", "a", null)]
    [InlineData(CreateMode.Container, "\"unknown\"", "", null)]
    [InlineData(CreateMode.Persistent, "\"unknown\"", "a", null)]
    [InlineData(CreateMode.Persistent, "\"persistent\"", "a", null)]
    public async Task An_import_warns_of_another_type(CreateMode found, string type, string text, string? warning)
    {
        var ttl = found == CreateMode.PersistentWithTtl ? TimeSpan.FromHours(1) : default;
        await _zab.CreateAsync(_root, []);
        await _zab.CreateAsync($"{_root}/a", [], new CreateOptions { Mode = found, TimeToLive = ttl });

        var errors = await ImportAsync(server.Address, $$"""
            { "path": "/file", "type": "persistent", "text": "", {{Open}} },
            { "path": "/file/a", "type": {{type}}, "text": "{{text}}", {{Open}} }
            """);

        if (warning is null) Assert.Empty(errors);
        else Assert.Matches($"warning: {_root}/a .*{warning}", errors);
        Assert.Equal(text.Length, (await _zab.GetDataAsync($"{_root}/a")).Stat.DataLength);
    }

    [Theory]
    [InlineData(1), InlineData(300)]
    public async Task A_small_import_finds_the_types_without_reading_its_neighbours(int count)
    {
        await _zab.CreateAsync(_root, []);
        await _zab.CreateAsync($"{_root}/{count}", [], CreateMode.Container);
        await Task.WhenAll(Enumerable.Range(0, 1000).Select(n => _zab.CreateAsync($"{_root}/job{n}", new byte[5000])));
        using var relay = new ReplyCounter(IPEndPoint.Parse(server.Address));
        var paths = Enumerable.Range(1, count).Select(static n => $"/file/{n}").Prepend("/file");

        var errors = await ImportAsync(relay.Address, string.Join(',', paths.Select(
            static path => $$"""{ "path": "{{path}}", "type": "persistent", "text": "a", {{Open}} }""")));

        Assert.Matches($"^.*warning: {_root}/{count} is a container.*$", errors.Trim());
        Assert.InRange(relay.Bytes, 1, 500_000);
    }

    [Fact]
    public async Task Without_a_history_a_value_in_a_container_needs_no_warning()
    {
        await using var without = await AdminServer.StartAsync("akka.zab.history.retention = off");
        await using var zab = await ZabClient.ConnectAsync(without.Clients);
        await zab.CreateAsync(_root, [], CreateMode.Container);

        Assert.Empty(await ImportAsync(without.Clients, Znode("a")));

        static string Znode(string text) =>
            $$"""{ "path": "/file", "type": "persistent", "text": "{{text}}", {{Open}} }""";
    }

    [Theory]
    [InlineData("rw", "new", true), InlineData("rw", "old", false), InlineData("rwa", "new", false)]
    public async Task An_import_warns_of_a_value_under_masked_digests(string letters, string text, bool warns)
    {
        var own = $"digest:{DigestHash.IdOf("deploy:pw"u8.ToArray())}:{letters}";
        await _zab.CreateAsync(_root, "old"u8.ToArray(), acl: Cli.Acls.AclSyntax.Parse($"{own},{Reader("leaked")}"));

        var errors = await ImportAsync(
            server.Address,
            $$"""
            { "path": "/file", "type": "persistent", "text": "{{text}}", "acl": ["{{own}}", "{{Reader("new")}}"] }
            """,
            "--auth", "deploy:pw");

        if (warns) Assert.Matches($"warning: .*{_root}.*masked", errors);
        else Assert.Empty(errors);

        static string Reader(string password) =>
            $"digest:{DigestHash.IdOf(Encoding.UTF8.GetBytes($"app:{password}"))}:r";
    }

    /// <summary>Imports the znodes with <c>--overwrite</c>, which must succeed, and returns the warnings.</summary>
    private async Task<string> ImportAsync(string servers, string znodes, params string[] options)
    {
        await File.WriteAllTextAsync(
            FileName, $$"""{ "format": "zab-export", "version": 1, "root": "/file", "znodes": [{{znodes}}] }""");
        var (exitCode, _, errors) = await InProcessCommand.RunAsync(
            ["import", FileName, "--to", _root, "--overwrite", "--servers", servers, .. options]);
        Assert.True(exitCode == 0, errors);
        return errors;
    }

    private sealed class ReplyCounter(IPEndPoint server) : FrameRelay(server)
    {
        private long _bytes;

        public long Bytes => Interlocked.Read(ref _bytes);

        protected override (Filter Request, Filter Reply) Open(long session) => (static frame => frame, Count);

        private byte[] Count(byte[] frame)
        {
            Interlocked.Add(ref _bytes, frame.Length);
            return frame;
        }
    }
}
