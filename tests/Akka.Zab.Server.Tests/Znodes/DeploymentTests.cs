using System.Text.Json;
using Akka.Zab.Client;
using Akka.Zab.Client.Subtrees;

namespace Akka.Zab.Server.Tests.Znodes;

/// <summary>The refusals and messages of <c>zab import</c>. Each test starts with an empty tree.</summary>
public sealed class DeploymentTests(DeploymentTests.Server server)
    : IClassFixture<DeploymentTests.Server>, IAsyncLifetime
{
    private const string Deploy = "--data-only --overwrite --prune --yes";
    private const string Applications = "/p /p/a /p/a/x /p/b /p/b/x";

    private ZabClient Client => server.Client;

    private string FilePath => Path.Combine(server.Folder, "deployment.json");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var name in (await Client.GetChildrenAsync("/")).Names.Except(["zookeeper"]))
            await Client.DeleteAsync($"/{name}", recursive: true);
    }

    // A name that ends with ! is ephemeral.
    [Theory]
    [InlineData("/a /b", "/ /config", "", "2 of its 2 top-level subtrees: /a, /b.")]
    [InlineData("/a /b", "/ /config", "--dry-run", "2 of its 2")]
    [InlineData("/a /b", "/app /app/port", "--to /", "2 of its 2")]
    [InlineData("/a /b /c /d! /e!", "/ /c /new /other", "", "2 of its 3")]
    [InlineData("/a /a/data /a/lock!", "/", "", "1 of its 1 top-level subtrees: /a.")]
    [InlineData("/a /b /c /c/lock! /d /d/e /d/e/host!", "/ /port", "", "2 of its 2 top-level subtrees: /a, /b.")]
    [InlineData("/a /c /c/lock! /c/zab-keep", "/", "--dry-run", "1 of its 1")]
    [InlineData("/a /zab-keep", "/", "", "1 of its 1")]
    public async Task A_prune_of_most_top_level_subtrees_is_refused(string tree, string file, string flags, string text)
    {
        await CreateAsync(tree);

        var (code, _, errors) = await ImportAsync(file, $"{Deploy} {flags}");

        Assert.Equal((1, tree), (code, await PathsAsync()));
        Assert.All([text, "chroot", "--to", "--whole-tree"], part => Assert.Contains(part, errors));
    }

    [Theory]
    [InlineData("/a /b", "/ /c", "--whole-tree", "/c", "subtrees: /a, /b.")]
    [InlineData("/a /b /c!", "/ /a", "", "/a /c!", "1 of its 2 top-level subtrees: /b.")]
    [InlineData("/a /a/old /b /b/old", "/ /a /b", "", "/a /b", null)]
    [InlineData("/a /a/lock!", "/ /b", "", "/a /a/lock! /b", null)]
    [InlineData("/a /a/b /a/c", "/a", "", "/a", null)]
    [InlineData("/a /a/lock! /b", "/ /a", "", "/a /a/lock!", "1 of its 2 top-level subtrees: /b.")]
    public async Task Another_prune_runs_and_names_the_top_level_subtrees_that_it_deletes(
        string tree, string file, string flags, string after, string? warning)
    {
        await CreateAsync(tree);

        var (code, _, errors) = await ImportAsync(file, $"{Deploy} {flags}");

        Assert.Equal((0, after), (code, await PathsAsync()));
        Assert.Equal(warning is not null, errors.Contains(warning ?? "top-level", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(Applications, "/p/", "/ /port", "", "ends in a slash")]
    [InlineData(Applications, "/p/ \r\n", "/ /port", "--dry-run", "ends in a slash")]
    [InlineData(Applications, "/p/", "/ /port", "--to / --json", "ends in a slash")]
    [InlineData(Applications, "/p", "/app /app/port", "--to /", "variable in --to")]
    [InlineData(Applications + " /p/b/y! /p/c /p/c/lock! /p/d /p/d/host!", "/p/", "/", "", "ends in a slash")]
    public async Task A_prune_of_the_applications_in_a_chroot_is_refused_if_a_variable_seems_unset(
        string tree, string chroot, string file, string flags, string cause)
    {
        await CreateAsync(tree);

        var (code, _, errors) = await ImportAsync(file, $"{Deploy} {flags}", server.Address + chroot);

        Assert.Equal((1, tree), (code, await PathsAsync()));
        Assert.All(["chroot /p,", "2 of its 2", cause, "--whole-tree"], part => Assert.Contains(part, errors));
    }

    [Theory]
    [InlineData("/p//", "/"), InlineData("//p", "/"), InlineData("//", "/"), InlineData("/", "/")]
    [InlineData("/p", "//"), InlineData("", "/p/")]
    public async Task Other_traces_of_unset_variables_change_nothing(string chroot, string to)
    {
        await CreateAsync(Applications);

        var (code, _, _) = await ImportAsync("/ /port", $"{Deploy} --to {to}", server.Address + chroot);

        Assert.Equal((1, Applications), (code, await PathsAsync()));
    }

    [Theory]
    [InlineData(Applications, "/p/", "/ /c", "--whole-tree", "/p /p/c", true)]
    [InlineData(Applications + " /p/c /p/d", "/p/", "/ /c /d", "", "/p /p/c /p/d", true)]
    [InlineData(Applications, "/p", "/ /c", "", "/p /p/c", false)]
    [InlineData(Applications, "/p", "/ /c", "--to /", "/p /p/c", false)]
    [InlineData(Applications, "/", "/p", "", "/p", false)]
    [InlineData("/p /p/a /p/a/x /p/b", "/p/", "/ /c", "", "/p /p/c", false)]
    [InlineData("/p /p/a /p/a/x /p/b /p/b/y!", "/p/", "/", "", "/p /p/b /p/b/y!", false)]
    [InlineData("/p /p/a /p/b", "/p", "/app /app/c", "--to /", "/p /p/c", false)]
    public async Task Another_prune_in_a_chroot_runs(
        string tree, string chroot, string file, string flags, string after, bool warns)
    {
        await CreateAsync(tree);

        var (code, _, errors) = await ImportAsync(file, $"{Deploy} {flags}", server.Address + chroot);

        Assert.Equal((0, after), (code, await PathsAsync()));
        Assert.Equal(warns, errors.Contains("top-level", StringComparison.Ordinal));
    }

    [Fact, Trait("Tier", "System")]
    public async Task An_import_whose_only_reply_is_lost_may_have_taken_effect()
    {
        await using var proxy = FaultyProxy.Start(server.Address);
        _ = proxy.LoseReply(_ =>
        {
            if (Client.ExistsAsync("/app").Result is null) return false;
            // A client that could reconnect would learn the result.
            proxy.Become(Fault.Reset);
            return true;
        });

        var (code, _, errors) = await ImportAsync("/app /app/port", Deploy, $"127.0.0.1:{proxy.Port}");

        Assert.Equal((1, "/app /app/port"), (code, await PathsAsync()));
        Assert.Contains("The import may have taken effect", errors);
        Assert.DoesNotContain("Nothing was changed", errors);
    }

    [Fact]
    public async Task A_dry_run_overrides_the_confirmation()
    {
        await CreateAsync("/a /a/old");

        var (code, output, _) = await ImportAsync("/a /a/new", $"{Deploy} --dry-run");

        Assert.Equal((0, "/a /a/old"), (code, await PathsAsync()));
        Assert.Contains("Planned: unchanged 1, create 1, delete 1.", output);
    }

    [Theory]
    [InlineData("/config", "/missing", "")]
    [InlineData("/config", "/missing", "--dry-run")]
    [InlineData("/ /port", "/missing/too", "")]
    public async Task A_missing_chroot_is_named(string file, string chroot, string flags)
    {
        var (code, _, errors) = await ImportAsync(file, $"{Deploy} {flags}", server.Address + chroot);

        Assert.Equal((1, "", ErrorDetails.MissingChroot(chroot)), (code, await PathsAsync(), errors));
    }

    [Fact]
    public async Task A_file_without_types_and_ACLs_names_the_flag_that_it_needs()
    {
        var (code, _, errors) = await ImportAsync("/a", "");
        var withType = File.ReadAllText(FilePath).Replace("\"text\"", "\"type\":\"persistent\",\"text\"");
        File.WriteAllText(FilePath, withType);
        var again = await InProcessCommand.RunAsync("import", FilePath, "--servers", server.Address);

        Assert.Equal((1, 1, ""), (code, again.ExitCode, await PathsAsync()));
        Assert.Matches("\"type\" must .* --data-only", errors);
        Assert.Matches("\"acl\" needs .* --data-only", again.Errors);
    }

    [Theory]
    [InlineData("top"), InlineData("fine"), InlineData("no"), InlineData("other")]
    public async Task A_syntax_error_quotes_no_value(string unquoted)
    {
        File.WriteAllText(FilePath, $$"""{"znodes": [{"text": {{unquoted}}-secret}, {"text": "secret Path: "}]}""");

        var (code, _, errors) = await InProcessCommand.RunAsync("import", FilePath, "--servers", server.Address);

        Assert.Equal((1, true), (code, errors.Contains("Invalid JSON in line 1", StringComparison.Ordinal)));
        Assert.DoesNotContain("secret", errors);
    }

    [Theory]
    [InlineData(10, "/q /q/c /q/d", "")]
    [InlineData(600_000, "/q /q/a /q/b", "room for 2 more znodes and 1800000 more bytes.* Nothing was changed")]
    public async Task Only_several_transactions_need_room_for_their_peak(int bytes, string after, string text)
    {
        await CreateAsync("/q /q/a /q/b");
        await InProcessCommand.RunAsync("quota", "set", "/q", "--hard-count", "4", "--servers", server.Address);

        var (_, _, errors) = await ImportAsync("/q /q/c /q/d", Deploy, bytes: bytes);

        Assert.Equal(after, await PathsAsync());
        Assert.Matches(text, errors);
    }

    [Theory]
    [InlineData(true, false, ZabError.QuotaExceeded)]
    [InlineData(false, true, ZabError.QuotaExceeded)]
    [InlineData(false, false, ZabError.Ok)]
    public async Task A_quota_is_disclosed_only_to_those_who_can_read_or_fill_it(bool reads, bool fills, ZabError error)
    {
        var path = (await Client.CreateAsync($"/{reads}{fills}", [], acl: fills ? Acl.Open : Acl.ReadOnly)).Path;
        await Client.CreateAsync(ZnodePath.Quotas + path, []);
        await Client.CreateAsync(
            $"{ZnodePath.Quotas}{path}/zookeeper_limits", [.. "countHardLimit=2"u8],
            acl: reads ? Acl.Open : [new(Permissions.All, "sasl", "admin")]);

        var reply = await Client.CallAsync(new Multi([new CheckQuota(path, 2, 0)]), default);

        Assert.Equal(error, Assert.IsType<MultiReply>(reply).Error);
    }

    [Fact]
    public async Task A_prune_that_only_deletes_finds_its_own_zxid_beside_a_busy_writer()
    {
        await CreateAsync("/app /app/lock! /app/old");
        await using var proxy = FaultyProxy.Start(server.Address);
        // The other client writes in the subtree before each request of the import.
        _ = proxy.StallAt(_ => Client.SetDataAsync("/app/lock!", []).Result.Version < 0);

        var (_, output, _) = await ImportAsync("/app", Deploy, $"127.0.0.1:{proxy.Port}");

        var zxid = (await Client.ExistsAsync("/app"))?.ChildrenZxid;
        Assert.True((await Client.ExistsAsync("/app/lock!"))?.ModifiedZxid > zxid);
        Assert.Contains("reverts all later writes", output);
        Assert.EndsWith($"zab undo 0x{zxid:x} --servers 127.0.0.1:{proxy.Port}", output.TrimEnd());
    }

    [Theory]
    [InlineData, InlineData("--keep-new"), InlineData("--delete-new"), InlineData("--last-values")]
    public async Task The_command_that_finishes_an_undo_keeps_the_chroot_and_the_flags(params string[] flags)
    {
        await ImportAsync("/app /app/a /app/b", Deploy, bytes: 2000);
        var point = $"0x{(await Client.ExistsAsync("/app"))?.CreatedZxid:x}";
        await ImportAsync("/app", Deploy);
        string[] undo = ["undo", "/", "--to", point, .. flags, "--servers", $"{server.Address}/app"];

        var (_, output, _) = await InProcessCommand.RunAsync([.. undo, "--dry-run", "--max-request", "3000"]);

        Assert.EndsWith($"finish it with: zab {string.Join(' ', undo)}", output.TrimEnd());
    }

    private async Task CreateAsync(string paths)
    {
        foreach (var path in paths.Split(' '))
            await Client.CreateAsync(path, [], path.EndsWith('!') ? CreateMode.Ephemeral : CreateMode.Persistent);
    }

    private Task<(int ExitCode, string Output, string Errors)> ImportAsync(
        string paths, string flags, string? servers = null, int bytes = 0)
    {
        var znodes = paths.Split(' ').Select(path => new { path, text = new string('x', bytes) }).ToList();
        var file = new { format = "zab-export", version = 1, root = znodes[0].path, znodes };
        File.WriteAllText(FilePath, JsonSerializer.Serialize(file));
        var options = flags.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return InProcessCommand.RunAsync(["import", FilePath, "--servers", servers ?? server.Address, .. options]);
    }

    private async Task<string> PathsAsync() => string.Join(
        ' ', await SubtreeWalker.WalkAsync(Client, "/", WalkDetail.Stat, skipsReserved: true, default)
            .Skip(1).Select(static znode => znode.Path).ToListAsync());

    public sealed class Server : ScriptServer
    {
        protected override string Settings => "akka.zab.enforce-quota = on";
    }
}
