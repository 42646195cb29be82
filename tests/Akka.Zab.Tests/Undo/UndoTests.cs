using System.Security.Cryptography;
using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.TestKit;

namespace Akka.Zab.Tests.Undo;

/// <summary>Undo through the client, against one server. Each test has its own subtree.</summary>
public sealed class UndoTests(UndoTests.Server server) : IClassFixture<UndoTests.Server>
{
    private static readonly UndoOptions Small = new() { MaxRequestBytes = 1024 };

    private readonly ZabClient _zab = server.Alice;
    private readonly string _root = $"/{Guid.NewGuid():N}";

    [Fact]
    public async Task A_deleted_subtree_returns_in_one_transaction_without_its_ephemeral_znodes()
    {
        await _zab.CreateAsync(_root, null, acl: Acl.Creator);
        await _zab.CreateAsync($"{_root}/container", [], CreateMode.Container);
        await _zab.CreateAsync($"{_root}/container/a", [1], acl: [Digest("bob", Permissions.Read), .. Acl.Creator]);
        await _zab.CreateAsync(
            $"{_root}/ttl", [2],
            new CreateOptions { Mode = CreateMode.PersistentWithTtl, TimeToLive = TimeSpan.FromHours(1) });
        var expected = await DumpAsync();
        await _zab.CreateAsync($"{_root}/lock", [], CreateMode.Ephemeral);
        var then = await NowAsync();
        await _zab.DeleteAsync(_root, recursive: true);

        var plan = await _zab.PlanUndoAsync(_root, then);
        Assert.Null(await _zab.ExistsAsync(_root));
        await _zab.ApplyUndoAsync(plan);

        Assert.Equal(expected, await DumpAsync());
        Assert.Equal(1, plan.TransactionCount);
        Assert.Equal([($"{_root}/lock", UndoReason.Ephemeral)], Notes(plan.Skipped));
        Assert.Equal(0, (await _zab.PlanUndoAsync(_root, then)).TransactionCount);
    }

    [Fact]
    public async Task The_rest_can_be_restored_beside_a_path_that_an_ephemeral_znode_has_taken()
    {
        await CreateAsync("", "/taken", "/taken/child", "/other");
        var then = await NowAsync();
        await _zab.DeleteAsync(_root, recursive: true);
        await CreateAsync("");
        await _zab.CreateAsync($"{_root}/taken", [], CreateMode.Ephemeral);
        Assert.NotEmpty((await _zab.PlanUndoAsync(_root, then)).Conflicts);

        var plan = await _zab.PlanUndoAsync(_root, then, new() { SkipsOccupied = true });
        await _zab.ApplyUndoAsync(plan);

        Assert.Equal([$"{_root}/taken", $"{_root}/taken/child"], plan.Skipped.Select(static note => note.Path));
        Assert.NotNull(await _zab.ExistsAsync($"{_root}/other"));
    }

    [Fact]
    public async Task Containers_that_would_be_deleted_again_get_a_warning()
    {
        await _zab.CreatePathAsync($"{_root}/swept/lock", CreateMode.Container);
        await _zab.CreateAsync($"{_root}/swept/lock/holder", [], CreateMode.Ephemeral);
        await _zab.CreatePathAsync($"{_root}/kept", CreateMode.Container);
        await CreateAsync("/kept/child");
        await _zab.CreatePathAsync($"{_root}/order/42", CreateMode.Container);
        await _zab.SetDataAsync($"{_root}/order/42", [7]);
        var then = await NowAsync();
        await _zab.DeleteAsync(_root, recursive: true);

        var plan = await _zab.PlanUndoAsync(_root, then);

        Assert.Equal([$"{_root}/swept", $"{_root}/swept/lock"], plan.Warnings.Select(static note => note.Path));
        Assert.All(plan.Warnings, static note => Assert.Contains("delete it again", note.Message));
        await _zab.ApplyUndoAsync(plan);
        // The version is what makes the servers keep a container with data.
        Assert.NotEqual(0, (await _zab.GetDataAsync($"{_root}/order/42")).Stat.Version);
    }

    [Fact]
    public async Task Deleted_ancestors_return_without_their_other_children()
    {
        await CreateAsync("", "/a", "/a/b");
        var expected = await DumpAsync();
        await CreateAsync("/c");
        var then = await NowAsync();
        await _zab.DeleteAsync(_root, recursive: true);

        await _zab.ApplyUndoAsync(await _zab.PlanUndoAsync($"{_root}/a/b", then));

        Assert.Equal(expected, await DumpAsync());
        await Assert.ThrowsAsync<NoNodeException>(() => _zab.PlanUndoAsync($"{_root}/typo", then));
    }

    [Fact]
    public async Task Data_acls_and_types_return_even_if_either_acl_forbids_the_write()
    {
        Acl[] frozen = [new(Permissions.Read | Permissions.Admin, "world", "anyone")];
        await CreateAsync("", "/frozen");
        await _zab.CreateAsync($"{_root}/thawed", [], acl: frozen);
        await _zab.CreateAsync($"{_root}/type", [], CreateMode.Container);
        var (expected, then) = (await DumpAsync(), await NowAsync());
        await _zab.SetDataAsync($"{_root}/frozen", [9]);
        await _zab.SetAclAsync($"{_root}/frozen", frozen);
        await _zab.SetAclAsync($"{_root}/thawed", Acl.Open);
        await _zab.SetDataAsync($"{_root}/thawed", null);
        await _zab.DeleteAsync($"{_root}/type");
        await _zab.CreateAsync($"{_root}/type", []);

        Assert.Empty((await _zab.PlanUndoAsync(_root, then, new() { Recursive = false })).Steps);
        await _zab.ApplyUndoAsync(await _zab.PlanUndoAsync(_root, then));

        Assert.Equal(expected, await DumpAsync());
    }

    [Fact]
    public async Task Newer_znodes_are_deleted_only_on_request_and_locks_never()
    {
        await CreateAsync("");
        var then = await NowAsync();
        await CreateAsync("/new", "/new/child", "/locks");
        await _zab.CreateAsync($"{_root}/locks/held", [], CreateMode.Ephemeral);
        await _zab.SetDataAsync(_root, [9]);

        var refused = await _zab.PlanUndoAsync(_root, then);
        Assert.Equal(
            [($"{_root}/new", UndoReason.CreatedSince), ($"{_root}/new/child", UndoReason.CreatedSince)],
            Notes(refused.Conflicts));
        Assert.EndsWith(
            "Nothing was changed.",
            (await Assert.ThrowsAsync<UndoFailedException>(() => _zab.ApplyUndoAsync(refused))).Message);
        Assert.Equal(
            [_root],
            (await _zab.PlanUndoAsync(_root, then, new() { NewZnodes = NewZnodes.Keep }))
                .Steps.Select(step => step.Path));

        var plan = await _zab.PlanUndoAsync(_root, then, new() { NewZnodes = NewZnodes.Delete });
        await _zab.ApplyUndoAsync(plan);
        Assert.Equal([($"{_root}/locks", UndoReason.HasChildren), ($"{_root}/locks/held", UndoReason.Ephemeral)], Notes(plan.Skipped));
        Assert.Equal(["locks"], (await _zab.GetChildrenAsync(_root)).Names);
        Assert.NotNull(await _zab.ExistsAsync($"{_root}/locks/held"));
    }

    [Fact]
    public async Task A_chroot_restores_its_own_paths_and_no_part_of_a_wider_transaction()
    {
        await CreateAsync("", "/outside", "/jail", "/jail/zookeeper");
        var (expected, then) = (await DumpAsync(), await NowAsync());
        await _zab.MultiAsync([new Delete($"{_root}/jail/zookeeper"), new SetData($"{_root}/outside", "/outside"u8.ToArray())]);
        var zxid = await LastZxidAsync();
        var jailed = await server.ConnectAsync("alice", $"{_root}/jail");

        Assert.Equal(UndoReason.Hidden, Assert.Single((await jailed.PlanUndoAsync(zxid)).Conflicts).Reason);
        await jailed.ApplyUndoAsync(await jailed.PlanUndoAsync("/", then));

        Assert.Equal(expected, await DumpAsync());
    }

    [Fact]
    public async Task An_ephemeral_znode_is_not_replaced()
    {
        await CreateAsync("");
        var then = await NowAsync();
        await _zab.DeleteAsync(_root);
        await _zab.CreateAsync(_root, [], CreateMode.Ephemeral);

        Assert.Equal(
            [(_root, UndoReason.Ephemeral)],
            Notes((await _zab.PlanUndoAsync(_root, then, new() { NewZnodes = NewZnodes.Delete })).Conflicts));
    }

    [Fact]
    public async Task A_transaction_is_reversed_and_later_changes_to_other_znodes_stay()
    {
        var gone = Enumerable.Range(0, 10).Select(i => $"/{i}").ToArray();
        await CreateAsync(["", "/set", .. gone]);
        await _zab.SetDataAsync(_root, [9]);
        var expected = await DumpAsync();
        await _zab.SetDataAsync(_root, [8]);
        await _zab.MultiAsync(
            [
                new SetData($"{_root}/set", [9]), new Create($"{_root}/new", [], Acl.Open),
                .. gone.Select(name => new Delete(_root + name)),
            ]);
        var zxid = await LastZxidAsync();
        await _zab.SetDataAsync(_root, [9]);

        await _zab.ApplyUndoAsync(await _zab.PlanUndoAsync(zxid));

        Assert.Equal(expected, await DumpAsync());
        var again = await _zab.PlanUndoAsync(zxid);
        Assert.Equal((0, 0), (again.TransactionCount, again.Conflicts.Count));
    }

    [Theory]
    [InlineData("set", "data", "/a")]
    [InlineData("acl", "data", "/a")]
    [InlineData("set", "delete", "/a")]
    [InlineData("create", "child", "/a")]
    [InlineData("delete", "create", "/a")]
    [InlineData("delete", "parent", "")]
    public async Task A_transaction_is_not_reversed_after_a_later_change(string undone, string later, string conflict)
    {
        await CreateAsync("", "/a");
        if (undone != "create") await ChangeAsync(undone);
        var zxid = await LastZxidAsync();
        var changed = await ChangeAsync(later);

        var plan = await _zab.PlanUndoAsync(zxid);

        var note = Assert.Single(plan.Conflicts);
        Assert.Equal((_root + conflict, changed, 0), (note.Path, note.Zxid, plan.TransactionCount));
        Assert.Contains($"0x{changed:x}", note.Message);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_undo_of_a_write_leaves_an_ACL_that_was_tightened_later(bool byZxid)
    {
        await CreateAsync("", "/a");
        var zxid = await ChangeAsync("set");
        await ChangeAsync("acl");

        var plan = byZxid ? await _zab.PlanUndoAsync(zxid) : await PlanPartAsync(zxid, ZnodeDifferences.Data);
        await _zab.ApplyUndoAsync(plan);

        Assert.Empty(plan.Warnings);
        Assert.Equal("/a"u8.ToArray(), (await _zab.GetDataAsync($"{_root}/a")).Data);
        await Assert.ThrowsAsync<NoAuthException>(() => server.Bob.GetDataAsync($"{_root}/a"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_undo_of_an_opened_ACL_leaves_the_data_that_was_written_later(bool byZxid)
    {
        await CreateAsync("", "/a");
        await ChangeAsync("acl");
        var zxid = await ChangeAsync("open");
        await ChangeAsync("data");

        await _zab.ApplyUndoAsync(
            byZxid ? await _zab.PlanUndoAsync(zxid) : await PlanPartAsync(zxid, ZnodeDifferences.Acl));

        Assert.Equal([2], (await _zab.GetDataAsync($"{_root}/a")).Data);
        await Assert.ThrowsAsync<NoAuthException>(() => server.Bob.GetDataAsync($"{_root}/a"));
    }

    [Fact]
    public async Task A_secret_never_returns_silently_under_an_ACL_that_was_opened_later()
    {
        await CreateAsync("", "/a");
        await ChangeAsync("acl");
        var zxid = await ChangeAsync("set");
        var opened = await ChangeAsync("open");

        Assert.Equal(opened, Assert.Single((await _zab.PlanUndoAsync(zxid)).Conflicts).Zxid);
        Assert.Equal(
            [($"{_root}/a", UndoReason.Changed)], Notes((await PlanPartAsync(zxid, ZnodeDifferences.Data)).Warnings));
    }

    [Fact]
    public async Task The_undo_of_a_write_does_not_recreate_a_deleted_znode_with_its_earlier_ACL()
    {
        await CreateAsync("", "/a");
        var zxid = await ChangeAsync("set");
        await ChangeAsync("acl");
        await ChangeAsync("delete");

        var plan = await PlanPartAsync(zxid, ZnodeDifferences.Data);

        Assert.Equal([($"{_root}/a", UndoReason.Changed)], Notes(plan.Conflicts));
        Assert.Equal(0, plan.TransactionCount);
    }

    [Theory]
    [InlineData("set", "data")]
    [InlineData("set", "acl")]
    [InlineData("set", "delete")]
    [InlineData("set", "delete create set")]
    [InlineData("create", "child")]
    [InlineData("delete", "create")]
    [InlineData("delete", "parent root")]
    public async Task A_change_after_the_preview_is_not_overwritten(string undone, string later)
    {
        await CreateAsync("", "/a");
        if (undone != "create") await ChangeAsync(undone);
        var plan = await _zab.PlanUndoAsync(await LastZxidAsync());
        var changed = 0L;
        foreach (var change in later.Split(' ')) changed = await ChangeAsync(change);

        var refused = await Assert.ThrowsAsync<UndoFailedException>(() => _zab.ApplyUndoAsync(plan));

        Assert.Contains($"0x{changed:x}", refused.Message);
        var last = await _zab.ReadHistoryAsync("/", new() { Recursive = true }).FirstAsync();
        Assert.Equal((0, changed), (refused.AppliedTransactions, last.Zxid));
    }

    [Theory]
    [InlineData(Permissions.None)]
    [InlineData(Permissions.Read)]
    public async Task What_acls_hide_is_not_restored(Permissions ofBob)
    {
        await CreateAsync("", "/open");
        await _zab.CreateAsync($"{_root}/secret", [1], acl: [Digest("bob", ofBob), .. Acl.Creator]);
        var then = await NowAsync();
        await _zab.MultiAsync([new Delete($"{_root}/open"), new Delete($"{_root}/secret")]);
        var (bob, zxid) = (server.Bob, await LastZxidAsync());

        foreach (var plan in new[] { await bob.PlanUndoAsync(_root, then), await bob.PlanUndoAsync(zxid) })
            Assert.Equal((UndoReason.Hidden, 0), (Assert.Single(plan.Conflicts).Reason, plan.TransactionCount));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_undo_that_is_interrupted_after_each_transaction_is_finished_by_repeating_it(bool byZxid)
    {
        await CreateAsync("");
        await _zab.CreateAsync($"{_root}/queue", []);
        var items = new List<string>();
        for (var i = 0; i < 12; i++)
        {
            items.Add(
                (await _zab.CreateAsync($"{_root}/queue/item-", new byte[400], CreateMode.PersistentSequential)).Path);
        }
        foreach (var item in items[..9]) await _zab.DeleteAsync(item);
        await _zab.SetAclAsync($"{_root}/queue", [Digest("alice", Permissions.Read | Permissions.Delete | Permissions.Admin)]);
        var (expected, then) = (await DumpAsync(), await NowAsync());
        await _zab.MultiAsync([.. items[9..].Select(item => new Delete(item)), new Delete($"{_root}/queue")]);
        var zxid = await LastZxidAsync();

        var runs = 0;
        while (await (byZxid ? _zab.PlanUndoAsync(zxid, Small) : _zab.PlanUndoAsync(_root, then, Small)) is { TransactionCount: > 0 } plan)
        {
            using var interrupt = new CancellationTokenSource();
            var failure = await Record.ExceptionAsync(() => _zab.ApplyUndoAsync(plan, new Interrupter(interrupt), interrupt.Token));
            Assert.Equal(plan.TransactionCount > 1, failure is OperationCanceledException);
            Assert.InRange(++runs, 1, 20);
        }

        Assert.InRange(runs, 4, 20);
        Assert.Equal(expected, await DumpAsync());
        await _zab.SetAclAsync($"{_root}/queue", Acl.Open);
        // The counter is back at 12 after the first transaction, and the three later creates advance it.
        var next = await _zab.CreateAsync($"{_root}/queue/item-", [], CreateMode.PersistentSequential);
        Assert.EndsWith("item-0000000015", next.Path);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task More_than_a_request_holds_is_restored_in_several_transactions()
    {
        await CreateAsync("");
        await _zab.CreateAsync($"{_root}/largest", new byte[1_048_575 - 47 - _root.Length - "/largest".Length]);
        foreach (var chunk in Enumerable.Range(0, 3000).Chunk(1000))
            await _zab.MultiAsync([.. chunk.Select(i => new Create($"{_root}/{i}", new byte[300], Acl.Open))]);
        var (expected, then) = (await DumpAsync(), await NowAsync());
        await _zab.MultiAsync([.. (await _zab.GetChildrenAsync(_root)).Names.Select(name => new Delete($"{_root}/{name}"))]);

        var plan = await _zab.PlanUndoAsync(_root, then);
        await _zab.ApplyUndoAsync(plan);

        // The largest value fills a request, so its version is raised by the next.
        Assert.Equal(4, plan.TransactionCount);
        Assert.Equal(expected, await DumpAsync());
    }

    [Fact]
    public async Task Counters_continue_above_their_values_at_the_deletion()
    {
        await CreateAsync("", "/a");
        var then = await NowAsync();
        await _zab.Transaction().RaiseSequence(_root, 5_000_000).Set(_root, [1]).SetAcl(_root, Acl.Open).CommitAsync();
        await _zab.DeleteAsync(_root, recursive: true);

        var plan = await _zab.PlanUndoAsync($"{_root}/a", then);
        await _zab.ApplyUndoAsync(plan);

        var stat = (await _zab.GetDataAsync(_root)).Stat;
        Assert.Equal((2, 2, 1), (stat.Version, stat.AclVersion, plan.TransactionCount));
        Assert.EndsWith("/0005000000", (await _zab.CreateAsync($"{_root}/", [], CreateMode.PersistentSequential)).Path);
    }

    [Fact]
    public async Task A_new_znode_with_an_old_name_is_kept_on_request_and_never_overwritten_silently()
    {
        await CreateAsync("", "/a", "/b");
        var then = await NowAsync();
        await _zab.DeleteAsync(_root, recursive: true);
        await CreateAsync("");
        await ChangeAsync("create");

        var overwriting = await _zab.PlanUndoAsync(_root, then);
        var keeping = await _zab.PlanUndoAsync(_root, then, new() { NewZnodes = NewZnodes.Keep });

        Assert.Equal([$"{_root}/b"], keeping.Steps.Select(step => step.Path));
        Assert.All([keeping, overwriting], plan => Assert.Equal($"{_root}/a", Assert.Single(plan.Warnings).Path));
    }

    [Fact]
    public async Task Writes_during_a_recursive_delete_return_with_the_last_values()
    {
        await CreateAsync("", "/a", "/b");
        var then = await NowAsync();
        await _zab.DeleteAsync($"{_root}/b");
        await ChangeAsync("set");
        await CreateAsync("/c");
        await _zab.DeleteAsync(_root, recursive: true);

        await _zab.ApplyUndoAsync(await _zab.PlanUndoAsync(_root, then, new() { LastValues = true }));

        Assert.Equal(["a", "b", "c"], (await _zab.GetChildrenAsync(_root)).Names);
        Assert.Equal([1], (await _zab.GetDataAsync($"{_root}/a")).Data!);
    }

    [Fact]
    public async Task A_deleted_quota_is_restored_by_its_own_undo_and_named_by_that_of_its_subtree()
    {
        var quota = ZnodePath.Quotas + _root;
        await CreateAsync("");
        await _zab.Transaction().Create(quota, []).Create($"{quota}/zookeeper_limits", [.. "countHardLimit=1"u8])
            .CommitAsync();
        var then = await NowAsync();
        await _zab.DeleteAsync($"{quota}/zookeeper_limits");
        var zxid = await LastZxidAsync();
        await _zab.DeleteAsync(quota);
        var last = await LastZxidAsync();

        Assert.Equal([(quota, UndoReason.Reserved)], Notes((await _zab.PlanUndoAsync(_root, then)).Warnings));
        Assert.Contains("no quota", Assert.Single((await _zab.PlanUndoAsync(last)).Warnings).Message);
        Assert.Equal(2, (await _zab.PlanUndoAsync(quota, then)).Steps.Count);
        await _zab.ApplyUndoAsync(await _zab.PlanUndoAsync(zxid));

        await Assert.ThrowsAsync<QuotaExceededException>(() => CreateAsync("/a"));
    }

    private static Acl Digest(string user, Permissions permissions) =>
        new(permissions, "digest", $"{user}:{Convert.ToBase64String(SHA1.HashData(Encoding.UTF8.GetBytes($"{user}:secret")))}");

    private static IEnumerable<(string, UndoReason)> Notes(IEnumerable<UndoNote> notes) => notes.Select(note => (note.Path, note.Reason));

    private async Task CreateAsync(params string[] paths)
    {
        foreach (var path in paths) await _zab.CreateAsync(_root + path, Encoding.UTF8.GetBytes(path));
    }

    private async Task<long> ChangeAsync(string change)
    {
        var path = $"{_root}/a";
        await (change switch
        {
            "set" => _zab.SetDataAsync(path, [1]),
            "data" => _zab.SetDataAsync(path, [2]),
            "acl" => _zab.SetAclAsync(path, Acl.Creator),
            "open" => _zab.SetAclAsync(path, Acl.Open),
            "create" => _zab.CreateAsync(path, [3]),
            "delete" => _zab.DeleteAsync(path),
            "child" => CreateAsync("/a/child"),
            "parent" => _zab.DeleteAsync(_root),
            _ => CreateAsync(""),
        });
        return await LastZxidAsync();
    }

    private Task<UndoPlan> PlanPartAsync(long zxid, ZnodeDifferences part) =>
        _zab.PlanUndoAsync($"{_root}/a", HistoryPoint.FromZxid(zxid - 1), new() { Recursive = false, Parts = part });

    private async Task<long> LastZxidAsync() => (await _zab.GetHistoryRangeAsync()).Newest.Zxid;

    private async Task<HistoryPoint> NowAsync() => HistoryPoint.FromZxid(await LastZxidAsync());

    /// <summary>Reads through the history, because no other request shows the type of a znode.</summary>
    private async Task<List<string>> DumpAsync() => await _zab.ReadTreeAtAsync(_root, await NowAsync())
        .Select(
            znode => $"{znode.Path} {(znode.Data is null ? "null" : Convert.ToBase64String(znode.Data))} "
                + $"{string.Join(',', znode.Acl)} {znode.Mode} {znode.TimeToLive}")
        .ToListAsync();

    private sealed class Interrupter(CancellationTokenSource source) : IProgress<int>
    {
        public void Report(int value) => source.Cancel();
    }

    public sealed class Server : IAsyncLifetime
    {
        private TestEnsemble _ensemble = null!;

        public ZabClient Alice { get; private set; } = null!;

        public ZabClient Bob { get; private set; } = null!;

        public async Task InitializeAsync()
        {
            // The ensemble's own deletes would come between the zxids that the tests compare.
            _ensemble = await InMemoryEnsemble.StartAsync(
                1, "akka.zab { extended-types = on, enforce-quota = on, container.check-interval = 1h }");
            Alice = await ConnectAsync("alice");
            Bob = await ConnectAsync("bob");
        }

        public async Task DisposeAsync() => await _ensemble.DisposeAsync();

        public Task<ZabClient> ConnectAsync(string user, string chroot = "") => _ensemble.ConnectAsync(new ZabClientOptions
        {
            Chroot = chroot,
            SessionTimeout = TimeSpan.FromMinutes(5),
            Credentials = [new AddAuth("digest", Encoding.UTF8.GetBytes($"{user}:secret"))],
        });
    }
}
