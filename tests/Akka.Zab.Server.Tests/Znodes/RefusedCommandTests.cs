using Akka.Zab.Client;

namespace Akka.Zab.Server.Tests.Znodes;

/// <summary>A command that deletes, overwrites or grants changes and discloses nothing when it is refused.</summary>
public sealed class RefusedCommandTests(DeploymentTests.Server server)
    : IClassFixture<DeploymentTests.Server>, IAsyncLifetime
{
    private const string Secret = "hunter2", Open = "world:anyone:cdrwa";

    private readonly string _chroot = $"/{Guid.NewGuid():N}";
    private ZabClient _client = null!;
    private long _created, _changed;

    private string FilePath => Path.Combine(server.Folder, "file.json");

    /// <summary>Creates a tree in the transaction FIRST, and changes it in SECOND.</summary>
    public async Task InitializeAsync()
    {
        await server.Client.CreateAsync(_chroot, []);
        _client = await ZabClient.ConnectAsync(
            server.Address + _chroot,
            new() { Credentials = [new("digest", [.. "owner:pw"u8])], SessionTimeout = TimeSpan.FromHours(1) });
        var first = _client.Transaction();
        foreach (var path in "/app /app/port /frozen /frozen/a /team /team/open /taken".Split(' '))
            first.Create(path, [.. "1"u8]);
        await first.CommitAsync();
        await _client.Transaction().Set("/app/port", [.. "2"u8]).Create("/app/new", [])
            .Set("/frozen", []).SetAcl("/frozen", Acl.ReadOnly)
            .Create("/team/vault", System.Text.Encoding.UTF8.GetBytes(Secret), acl: Acl.Creator)
            .Create($"/team/vault/{Secret}", []).Delete("/taken").Create("/taken", [], CreateMode.Ephemeral)
            .CommitAsync();
        var stat = (await _client.GetDataAsync("/app/port")).Stat;
        (_created, _changed) = (stat.CreatedZxid, stat.ModifiedZxid);
        WriteFile(Open);
    }

    public async Task DisposeAsync() => await _client.DisposeAsync();

    [Theory]
    [InlineData(1, "delete /app", "has children")]
    [InlineData(1, "delete /app/port --version-is 0", "version")]
    [InlineData(1, "delete -R /app/port --version-is 0", "version")]
    [InlineData(1, "delete -R /app --version-is 1", "version")]
    [InlineData(1, "delete /frozen/a", "ACL")]
    [InlineData(1, "delete -R /team", "Nothing was deleted")]
    [InlineData(1, "acl set /app world:anyone:r --version-is 1", "version")]
    [InlineData(1, "acl set -R /app world:anyone:r --version-is 1", "version")]
    [InlineData(1, "acl set -R /frozen world:anyone:r --version-is 0", "version")]
    [InlineData(1, "acl set /team/vault world:anyone:r", "ACL")]
    [InlineData(1, "acl set -R /team world:anyone:r", "Nothing was changed")]
    [InlineData(2, "acl set -R /app world:anyone:rx", "Entry 1")]
    [InlineData(1, "acl get -R /team", "incomplete")]
    [InlineData(0, "undo /app --to FIRST --delete-new --yes --dry-run", "delete 1")]
    [InlineData(1, "undo /app --to FIRST --yes", "--keep-new")]
    [InlineData(2, "undo /app --to FIRST --yes --keep-new --delete-new", "exclude each other")]
    [InlineData(2, "undo /app --to FIRST --yes --last-values --delete-new", "exclude each other")]
    [InlineData(2, "undo SECOND --yes --keep-new", "need a path")]
    [InlineData(2, "undo SECOND --yes --last-values", "needs a path")]
    [InlineData(1, "undo FIRST --yes", "later changes")]
    [InlineData(1, "undo SECOND --yes", "Log in")]
    [InlineData(1, "undo /team --to FIRST --delete-new --yes", "Log in")]
    [InlineData(1, "undo /taken --to FIRST --yes", "never replaced")]
    [InlineData(1, "undo /frozen --to FIRST --yes", "Nothing was changed. Log in")]
    [InlineData(1, "import FILE --to /app/port --prune --yes", "Pass --overwrite")]
    [InlineData(1, "import FILE --to /taken --overwrite --prune --yes", "never overwritten")]
    [InlineData(1, "import FILE --to /team --overwrite --prune --yes --values", "nothing was deleted")]
    [InlineData(1, "import FILE --to /team/vault --overwrite --values", "neither compared nor changed")]
    [InlineData(1, "import FILE --to /frozen --overwrite --prune --yes", "Nothing was changed")]
    [InlineData(1, "import FILE --to /app/ --overwrite --prune --yes", "/app/")]
    [InlineData(1, "import . --overwrite --prune --yes", "not a file")]
    [InlineData(1, "export /team -o FILE", "/team/vault")]
    [InlineData(1, "export /zookeeper --from FILE -o FILE", "/zookeeper")]
    [InlineData(2, "export /app --at FIRST -o FILE", "--at needs --from")]
    public async Task Nothing_is_changed_or_disclosed(int exitCode, string line, string reason)
    {
        var file = File.ReadAllText(FilePath);

        var (code, output, errors) = await InProcessCommand.RunAsync(Words(line));

        Assert.Contains(reason, output + errors);
        Assert.DoesNotContain(Secret, output + errors);
        Assert.Equal((exitCode, "", file), (code, await ChangesAsync(), File.ReadAllText(FilePath)));
    }

    [Fact]
    public async Task An_undo_keeps_a_later_value_that_an_ACL_hides_from_the_history()
    {
        var undone = (await _client.SetDataAsync("/app/port", [3])).ModifiedZxid;
        await _client.SetAclAsync("/app/port", Acl.Creator);
        var hidden = (await _client.SetDataAsync("/app/port", [4])).ModifiedZxid;
        await _client.SetAclAsync("/app/port", Acl.Open);

        var (code, output, errors) = await InProcessCommand.RunAsync(Words($"undo 0x{undone:x} --yes"));

        Assert.Equal((1, hidden), (code, (await _client.GetDataAsync("/app/port")).Stat.ModifiedZxid));
        Assert.Contains($"changed by zxid 0x{hidden:x}", output + errors);
    }

    [Fact]
    public async Task An_ACL_that_the_servers_would_refuse_is_found_before_the_import()
    {
        WriteFile("ip:nowhere:r");

        var (code, _, errors) = await InProcessCommand.RunAsync(Words("import FILE --overwrite --prune --yes"));

        Assert.Contains("invalid in its scheme", errors);
        Assert.Equal((1, ""), (code, await ChangesAsync()));
    }

    [Fact]
    public async Task An_export_creates_the_missing_target_of_a_link()
    {
        var (link, target) = (FilePath + ".link", FilePath + ".target");
        File.CreateSymbolicLink(link, Path.GetFileName(target));

        var (code, _, errors) = await InProcessCommand.RunAsync([.. Words("export /app"), "-o", link]);

        Assert.True(code == 0, errors);
        Assert.Contains("zab-export", await File.ReadAllTextAsync(target));
    }

    [Theory]
    [InlineData("export /app -o FILE", "is a backup")]
    [InlineData("export /app --from FILE", "is not in")]
    public async Task An_export_neither_replaces_a_backup_nor_invents_a_znode(string line, string reason)
    {
        var tree = new Tree.ZnodeTree(Tree.ZnodeTree.Empty.State with { LastZxid = _created });
        byte[] backup = [.. Tree.SnapshotFile.Compress(tree, DateTimeOffset.UnixEpoch).SelectMany(part => part)];
        File.WriteAllBytes(FilePath, backup);

        var (code, _, errors) = await InProcessCommand.RunAsync(Words(line));

        Assert.Equal((1, true), (code, errors.Contains(reason, StringComparison.Ordinal)));
        Assert.Equal(backup, File.ReadAllBytes(FilePath));
    }

    [Theory]
    [InlineData("undo /app --to FIRST --delete-new --yes", "In 1 transaction", "For a new preview")]
    [InlineData("import FILE --prune --yes", "To go back", "Another client wrote it")]
    public async Task A_write_after_the_preview_is_kept(string line, string endOfPreview, string advice)
    {
        var errors = "";

        var code = await InProcessCommand.RunAsync(Words(line), WriteAfterPreview, text => errors += text, default);

        Assert.Equal((1, "/app/new"), (code, await ChangesAsync()));
        Assert.All([advice, "Nothing was changed."], part => Assert.Contains(part, errors));

        void WriteAfterPreview(string text)
        {
            if (text.Contains(endOfPreview)) Task.Run(() => _client.SetDataAsync("/app/new", [1])).Wait();
        }
    }

    [Theory]
    [InlineData("undo /app --to FIRST --keep-new --yes", "/app/port")]
    [InlineData("acl set /app world:anyone:r", "/app")]
    [InlineData("import FILE --to /app/port --overwrite", "/app/port")]
    [InlineData("import FILE --overwrite --yes", "")]
    public async Task Without_a_further_flag_the_other_znodes_stay(string line, string changed)
    {
        var (code, output, _) = await InProcessCommand.RunAsync(Words(line));

        Assert.Equal((0, changed), (code, await ChangesAsync()));
        Assert.Equal(line.StartsWith("undo", StringComparison.Ordinal), output.Contains("\"2\""));
    }

    [Theory, Trait("Tier", "System")]
    [InlineData("undo /app --to FIRST --delete-new")]
    [InlineData("import FILE --prune")]
    public async Task Only_yes_on_a_terminal_confirms(string line)
    {
        var command = $"$ZAB {string.Join(' ', Words(line))}";

        Assert.Contains("\"applied\": false", await server.RunAsync($"echo yes | {command} --json", 1));
        Assert.Contains("Nothing was changed.", await TypeAsync(line[0] == 'u' ? "y" : "", exitCode: 1));
        Assert.Empty(await ChangesAsync());

        await TypeAsync("yes", exitCode: 0);
        Assert.Equal("/app/new /app/port", await ChangesAsync());

        Task<string> TypeAsync(string answer, int exitCode) =>
            server.RunAsync($"echo {answer} | TERM=dumb script -qec \"{command}\" /dev/null", exitCode);
    }

    private void WriteFile(string acl) => File.WriteAllText(FilePath, $$"""
        {"format": "zab-export", "version": 1, "root": "/app", "znodes": [
          {"path": "/app", "type": "persistent", "text": "1", "acl": ["{{acl}}"]}]}
        """);

    private string[] Words(string line) =>
    [
        .. line.Split(' ').Select(word => word switch
        {
            "FILE" => FilePath,
            "FIRST" => $"0x{_created:x}",
            "SECOND" => $"0x{_changed:x}",
            _ => word,
        }),
        "--servers", server.Address + _chroot,
    ];

    /// <summary>The znodes that were written since the set-up. No command here hides one from the owner.</summary>
    private async Task<string> ChangesAsync() => string.Join(
        ' ', await _client.ReadHistoryAsync("/", new() { Recursive = true, Since = HistoryPoint.FromZxid(_changed) })
            .Select(static change => change.Path).Distinct().Order(StringComparer.Ordinal).ToListAsync());
}
