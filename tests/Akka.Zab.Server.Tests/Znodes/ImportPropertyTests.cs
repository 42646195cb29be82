using System.Buffers.Binary;
using System.Text;
using System.Text.RegularExpressions;
using Akka.Zab.Client;
using Akka.Zab.Server.Cli.Acls;
using Xunit.Abstractions;
using Model = System.Collections.Generic.SortedDictionary<string, (string Data, string Acl)>;

namespace Akka.Zab.Server.Tests.Znodes;

/// <summary>
/// Random deployments with <c>zab import</c>, and the ways back that it prints. ZAB_IMPORT_SEEDS runs more seeds. No
/// other test runs meanwhile, because this one sets ZAB_SERVERS.
/// </summary>
[Trait("Tier", "System"), Collection(EnvironmentVariable.Collection)]
[CollectionDefinition(EnvironmentVariable.Collection, DisableParallelization = true)]
public sealed class ImportPropertyTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const string Variable = "ZAB_SERVERS";

    private readonly HashSet<string> _reached = [];
    private readonly Server _server = new();
    private ZabClient _super = null!;

    private static int Seeds => int.Parse(Environment.GetEnvironmentVariable("ZAB_IMPORT_SEEDS") ?? "60");

    private string FilePath => Path.Combine(_server.Folder, "deployment.json");

    public async Task InitializeAsync()
    {
        Console.SetIn(TextReader.Null);
        await _server.InitializeAsync();
        _super = await ZabClient.ConnectAsync(
            _server.Address,
            new() { Credentials = [new("digest", [.. "super:secret"u8])], SessionTimeout = TimeSpan.FromHours(1) });
        await _super.CreateAsync("/billing", []);
    }

    public async Task DisposeAsync()
    {
        await _super.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task A_deployment_and_its_way_back_touch_only_what_they_show()
    {
        var failures = new List<string>();
        for (var seed = 0; seed < Seeds; seed++)
        {
            output.WriteLine($"seed {seed}");
            var deployment = new RandomDeployment(seed);
            if (await Record.ExceptionAsync(() => CheckAsync(deployment)) is { } failure)
                failures.Add($"seed {seed}: {failure.Message}");
            await RemoveAsync(deployment.Team);
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));
        Assert.Equal(["by point", "by zxid", "interrupted", "raced", "refused", "shell"], _reached.Order());
    }

    [Fact]
    public async Task An_unset_variable_does_not_delete_most_applications()
    {
        var outcomes = new HashSet<(bool IsInChroot, PruneOutcome)>();
        for (var seed = 0; seed < 2 * Seeds; seed++)
        {
            foreach (var name in (await _super.GetChildrenAsync("/")).Names.Except(["zookeeper"]))
                await RemoveAsync($"/{name}");
            var (it, setUp) = (new RandomRootPrune(seed), _super.Transaction());
            foreach (var path in it.Tree.Except(["/"]))
                setUp.Create(path, [], path.EndsWith('!') ? CreateMode.Ephemeral : CreateMode.Persistent);
            await setUp.CommitAsync();
            await File.WriteAllBytesAsync(FilePath, it.ToJson());

            var (code, text) = await RunAsync(_server.Address + it.TypedChroot, ["import", FilePath, .. it.Flags]);

            var outcome = code != 0 ? PruneOutcome.Refused
                : text.Contains("warning: This prune", StringComparison.Ordinal) ? PruneOutcome.Warned
                : PruneOutcome.Silent;
            Assert.Equal((seed, it.Outcome), (seed, outcome));
            Assert.Equal(it.After.Union(["/"]).Order(StringComparer.Ordinal), (await ReadAsync()).Keys);
            outcomes.Add((it.Root != "/", outcome));
        }

        Assert.Equal(2 * Enum.GetValues<PruneOutcome>().Length, outcomes.Count);
    }

    private async Task CheckAsync(RandomDeployment it)
    {
        var before = await SetUpAsync(it);
        var wanted = it.Apply(before, it.Has("--prune"));
        var hasRoom = await LimitAsync(it, before, wanted);
        string[] import = ["import", FilePath, .. it.Flags];

        var start = await NowAsync();
        var preview = await RunAsync(_server.Address + it.TypedChroot, [.. import, "--dry-run"]);
        Assert.False(await HasWritesAsync(start), "A dry run has written.");
        if (preview.Code == 0 && !it.Has("--json")) AssertShowsEveryChange(preview.Text, it.Chroot, before, wanted);

        if (it.Before.Count > 0 && it.OneIn(8))
        {
            await RaceAsync(it, import, before);
            return;
        }
        var first = await InterruptAsync(it, import, atTransaction: it.OneOf(0, 0, 3, 4, 5, 6, 7));
        var isPartial = first.Code is null && await HasWritesAsync(start);
        var last = first.Code is null ? await RunAsync(_server.Address + it.TypedChroot, import) : first;
        if (isPartial) _reached.Add("interrupted");
        if (last.Code != 0)
        {
            _reached.Add("refused");
            Assert.False(await HasWritesAsync(start), "An import has stopped halfway.");
            Assert.Matches("Nothing was (changed|imported)", last.Text);
            Assert.False(it.User == "super" && hasRoom && it.Has("--overwrite") && it.Has("--yes"), "No reason.");
            return;
        }
        AssertSame("the import", wanted, await ReadAsync());
        // Only the first run knows the state before an interruption.
        if (it.Has("--prune") && !before.SequenceEqual(wanted))
            await GoBackAsync(it, isPartial ? first.Text : last.Text, before);
    }

    private async Task GoBackAsync(RandomDeployment it, string printed, Model expected)
    {
        var line = it.OneOf([.. Regex.Matches(printed, @"zab (undo .*)").Select(static one => one.Groups[1].Value)]);
        var isByZxid = !line.Contains(" --to ", StringComparison.Ordinal);
        _reached.Add(isByZxid ? "by zxid" : "by point");
        Assert.DoesNotContain("secret", line);
        await RemoveAsync(ZnodePath.Quotas + it.Team);
        expected[await CreateAsync($"{it.Team}/app-2/later")] = ("", RandomDeployment.Open);
        if (it.Before.Count > 0 && await CreateAsync($"{it.Root}/later") is var inside && isByZxid)
            expected[inside] = ("", RandomDeployment.Open);

        var (servers, command) = (_server.Address + it.OneOf("", "/billing"), $"{line} --yes --auth super:secret");
        if (it.Chroot != "" && _reached.Add("shell")) await _server.RunAsync($"{Variable}={servers} $ZAB {command}");
        else await RunAsync(servers, command.Split(' '));

        AssertSame("the way back", expected, await ReadAsync());
    }

    /// <summary>Another client writes after the preview. Its write stays, whatever becomes of the import.</summary>
    private async Task RaceAsync(RandomDeployment it, string[] import, Model before)
    {
        await RemoveAsync(ZnodePath.Quotas + it.Team);
        var (path, hasWritten) = (it.OneOf([.. it.Before.Keys]) + it.OneOf("", "/raced"), false);
        var (code, _) = await RunAsync(_server.Address + it.TypedChroot, import, text =>
        {
            if (hasWritten || !(hasWritten = text.Contains("To go back", StringComparison.Ordinal))) return;
            Task.Run(() => before.ContainsKey(path) ? (Task)_super.SetDataAsync(path, []) : CreateAsync(path)).Wait();
        });
        if (!hasWritten) return;
        _reached.Add("raced");
        var expected = code == 0 ? it.Apply(before, prunes: true) : before;
        expected[path] = ("", expected.GetValueOrDefault(path).Acl ?? RandomDeployment.Open);
        AssertSame("a race", expected, await ReadAsync());
    }

    /// <summary>Cancels the import as it sends its multi of that number; never if that is 0.</summary>
    private async Task<(int? Code, string Text)> InterruptAsync(RandomDeployment it, string[] import, int atTransaction)
    {
        // The proxy can lose the answer to mntr, on which the ACLs at another path depend.
        if (atTransaction == 0 || (it.Has("--to") && !it.Has("--data-only")))
            return await RunAsync(_server.Address + it.TypedChroot, import);
        await using var proxy = FaultyProxy.Start(_server.Address);
        using var interruption = new CancellationTokenSource();
        _ = proxy.StallAt(frame =>
        {
            var isMulti = frame.Length > 12 && BinaryPrimitives.ReadInt32BigEndian(frame.AsSpan(8)) is 14 or > 1000
                && frame.AsSpan().IndexOf("/app"u8) > 0 && frame is [.., 1, 0xff, 0xff, 0xff, 0xff];
            if (isMulti && --atTransaction == 0) interruption.Cancel();
            return false;
        });
        var address = $"127.0.0.1:{proxy.Port}";
        var (code, text) = await RunAsync(address + it.TypedChroot, import, null, interruption.Token);
        return (code, text.Replace(address, _server.Address, StringComparison.Ordinal));
    }

    /// <summary>Returns all that a command prints, and its exit code; null if it was cancelled.</summary>
    private async Task<(int? Code, string Text)> RunAsync(
        string servers, string[] arguments, Action<string>? printed = null, CancellationToken stop = default)
    {
        using var variable = new EnvironmentVariable(Variable, servers);
        var text = new StringBuilder();
        try
        {
            var print = printed + (part => text.Append(part));
            return (await InProcessCommand.RunAsync(arguments, print, print, stop), $"{text}");
        }
        catch (OperationCanceledException)
        {
            return (null, $"{text}");
        }
        finally
        {
            output.WriteLine($"{Variable}={servers} zab {string.Join(' ', arguments)}\n{text}");
        }
    }

    private static void AssertShowsEveryChange(string preview, string chroot, Model before, Model wanted)
    {
        var shown = Regex.Matches(preview, @"(?m)^(?:create|overwrite|delete) +(\S+)")
            .Select(row => (chroot + row.Groups[1].Value).TrimEnd('/'));
        Assert.Equal(Differences(before, wanted).Order(), shown.Order());
    }

    private static void AssertSame(string step, Model expected, Model actual) => Assert.True(
        expected.SequenceEqual(actual),
        $"After {step}, these differ: {string.Join(' ', Differences(expected, actual))}");

    private static IEnumerable<string> Differences(Model one, Model other) =>
        one.Except(other).Concat(other.Except(one)).Select(static pair => pair.Key).Distinct();

    private async Task<Model> SetUpAsync(RandomDeployment it)
    {
        await CreateAsync(it.Team);
        await CreateAsync($"{it.Team}/app-2");
        foreach (var (path, (data, acl)) in it.Before)
            await _super.CreateAsync(path, Encoding.UTF8.GetBytes(data), acl: AclSyntax.Parse(acl));
        if (it.Ephemeral is not null) await _super.CreateAsync(it.Ephemeral, [], CreateMode.Ephemeral);
        await File.WriteAllBytesAsync(FilePath, it.ToJson());
        return await ReadAsync();
    }

    /// <summary>Draws a quota. Returns true if it has room for the old and the new znodes together.</summary>
    private async Task<bool> LimitAsync(RandomDeployment it, Model before, Model wanted)
    {
        if (it.OneIn(2)) return true;
        var (path, peak) = (it.OneOf(it.Team, it.Root), it.Apply(before, prunes: false));
        var fitting = it.OneOf(before, wanted, wanted, peak);
        var limits = await _super.CreateAsync(
            $"{ZnodePath.Quotas}{path}/zookeeper_limits", RandomDeployment.LimitsFor(path, before, fitting),
            new CreateOptions { Parents = MissingParents.Create });
        // The production set-up hides the limits from the applications.
        if (path == it.Team && it.OneIn(2)) await _super.SetAclAsync(limits.Path, AclSyntax.Parse("auth::cdrwa"));
        return fitting == peak;
    }

    private async Task<string> CreateAsync(string path) => (await _super.CreateAsync(path, [])).Path;

    private async Task RemoveAsync(string path)
    {
        if (await _super.ExistsAsync(path) is not null) await _super.DeleteAsync(path, recursive: true);
    }

    private async Task<HistoryPoint> NowAsync() =>
        HistoryPoint.FromZxid((await _super.GetHistoryRangeAsync()).Newest.Zxid);

    private async Task<bool> HasWritesAsync(HistoryPoint since) =>
        await _super.ReadHistoryAsync("/", new() { Recursive = true, Since = since }).AnyAsync();

    /// <summary>Reads the whole tree, without the reserved subtree.</summary>
    private async Task<Model> ReadAsync()
    {
        var (tree, paths) = (new Model(StringComparer.Ordinal), new Queue<string>(["/"]));
        while (paths.TryDequeue(out var path))
        {
            if (path == ZnodePath.Reserved) continue;
            var (data, acl) = (_super.GetDataAsync(path), _super.GetAclAsync(path));
            foreach (var name in (await _super.GetChildrenAsync(path)).Names)
                paths.Enqueue($"{path.TrimEnd('/')}/{name}");
            var entries = (await acl).Acl.Select(static entry =>
                $"{entry.Scheme}:{entry.Id}:{PermissionText.Format(entry.Permissions, PermissionText.BitOrder)}");
            tree[path] = (Encoding.UTF8.GetString((await data).Data ?? []), string.Join(',', entries));
        }
        return tree;
    }

    private sealed class Server : ScriptServer
    {
        protected override string Settings => $$"""
            akka.zab { enforce-quota = on, acl.super-digest = "{{DigestHash.IdOf("super:secret"u8)}}" }
            akka.zab.client-port.max-request = 1600b
            """;
    }
}
