using System.Text.Json;
using Akka.Zab.Client;
using Akka.Zab.Client.Restoring;
using Akka.Zab.Client.Subtrees;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Tests.Znodes;

/// <summary>Exports and imports against a running server.</summary>
public sealed class ExportImportTests(ScriptServer server) : IClassFixture<ScriptServer>
{
    private readonly string _root = $"/{Guid.NewGuid():N}";

    private ZabClient Client => server.Client;

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_subtree_is_copied_without_its_ephemeral_znodes()
    {
        (string Name, byte[]? Data)[] znodes =
            [("", null), ("/empty", []), ("/empty/binary", [0xFF, 0]), ("/empty-ö", [0xEF, 0xBB, 0xBF, 0, 13])];
        foreach (var (name, data) in znodes) await Client.CreateAsync(_root + name, data);
        await Client.CreateAsync($"{_root}/session", [], CreateMode.Ephemeral);

        var output = await server.RunAsync($"$ZAB export {_root} | $ZAB import - --to {_root}-new/copy");

        Assert.EndsWith("Done: create 5, skip 1.", output);
        foreach (var (name, data) in znodes) Assert.Equal(data, (await Client.GetDataAsync($"{_root}-new/copy{name}")).Data);
        Assert.Null(await Client.ExistsAsync($"{_root}-new/copy/session"));
    }

    [Fact]
    public async Task A_running_server_is_exported_with_its_types()
    {
        await Client.CreateAsync(_root, []);
        await Client.CreateAsync($"{_root}/container", [], CreateMode.Container);
        await Client.CreateWithTimeToLiveAsync($"{_root}/ttl", [], TimeSpan.FromDays(1));

        using var export = await SubtreeExport.ReadAsync(Client, _root);

        Assert.Equal(
            [(ZnodeType.Persistent, 0L), (ZnodeType.Container, 0L), (ZnodeType.TimeToLive, 86_400_000L)],
            export.Znodes.Select(znode => (znode.Type, znode.TimeToLiveMs)));
    }

    [Fact]
    public async Task A_server_without_a_history_is_exported_without_types()
    {
        await using var other = await AdminServer.StartAsync("akka.zab.history.retention = 0");
        await using var client = await ZabClient.ConnectAsync(other.Clients);
        await client.CreateAsync(_root, [7], CreateMode.Container);

        using var export = await SubtreeExport.ReadAsync(client, _root);

        Assert.True(export.IsWalked);
        Assert.Equal((ZnodeType.Unknown, 7), export.Znodes.Select(znode => (znode.Type, (int)znode.Data![0])).Single());
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_backup_is_exported_with_its_types_and_a_dry_run_changes_nothing()
    {
        var tree = ZnodeTree.Empty.Edit();
        Txn[] history =
        [
            new OpenSessionTxn(new byte[16], 10_000),
            new CreateTxn(_root, [], Acl.ReadOnly, 0, 1),
            new CreateTxn($"{_root}/container", [], Acl.Open, 0, 1, HeadStat.Container),
            new CreateTxn($"{_root}/ephemeral", [], Acl.Open, 7, 2),
            new CreateTxn($"{_root}/ttl-0000000002", [], Acl.Open, 0, 3, 5_000_000),
        ];
        foreach (var (i, txn) in history.Index()) tree.Apply(new LoggedTxn(new TxnHeader(Zxid.Of(1, 0) + i + 1, 0, 7, 0), txn));
        using var folder = new TestFolder();
        var parts = SnapshotFile.Compress(tree.Commit(), DateTimeOffset.UnixEpoch);
        await File.WriteAllBytesAsync($"{folder}/backup", [.. parts.SelectMany(part => part)]);

        var output = await server.RunAsync(
            $"cd '{folder}' && $ZAB export / --from backup -o all.json >/dev/null "
            + "&& $ZAB import all.json --dry-run --json 2>errors");

        await using var file = File.OpenRead($"{folder}/all.json");
        using var export = await SubtreeExport.LoadAsync(file);
        Assert.Equal(
            [
                ZnodeType.Persistent, ZnodeType.Persistent, ZnodeType.Container, ZnodeType.Ephemeral,
                ZnodeType.TimeToLive,
            ],
            export.Znodes.Select(znode => znode.Type));
        using var report = JsonDocument.Parse(output);
        Assert.Equal(3, report.RootElement.GetProperty("counts").GetProperty("create").GetInt32());
        Assert.Contains("may be handed out again", await File.ReadAllTextAsync($"{folder}/errors"));
        Assert.Null(await Client.ExistsAsync(_root));
        await (await SubtreeImport.PlanAsync(Client, export)).ApplyAsync();
        using var imported = await SubtreeExport.ReadAsync(Client, _root);
        Assert.Equal(
            [(ZnodeType.Persistent, 0L), (ZnodeType.Container, 0L), (ZnodeType.TimeToLive, 5_000_000L)],
            imported.Znodes.Select(znode => (znode.Type, znode.TimeToLiveMs)));
    }

    [Fact]
    public async Task A_subtree_with_several_pages_of_children_and_data_is_copied_whole()
    {
        List<ExportedZnode> znodes = [Znode("", Acl.Open), Znode("/wide", Acl.Open), Znode("/wide-after", Acl.Open)];
        znodes.AddRange(Enumerable.Range(0, 1100).Select(i => Znode($"/wide/{i}", Acl.Open)));
        znodes.AddRange(Enumerable.Range(0, 8).Select(i => new ExportedZnode(
            $"{_root}/wide/{i * 130}/large", [.. Enumerable.Repeat((byte)(250 - i), ZnodeSpool.PageBytes / 3)],
            Acl.Open, ZnodeType.Persistent)));
        using var original = new SubtreeExport(_root, znodes);
        await (await SubtreeImport.PlanAsync(Client, original)).ApplyAsync();

        var walk = SubtreeWalker.WalkAsync(Client, _root, WalkDetail.Data, skipsReserved: true, default);
        Assert.Equal(original.Znodes.Select(znode => znode.Path), await walk.Select(znode => znode.Path).ToListAsync());
        using var file = new MemoryStream();
        using (var read = await SubtreeExport.ReadAsync(Client, _root)) await read.SaveAsync(file);
        file.Position = 0;
        using var loaded = await SubtreeExport.LoadAsync(file);

        Assert.IsType<ZnodeSpool>(loaded.Znodes);
        Assert.Equal(znodes.Count, (await SubtreeImport.PlanAsync(Client, loaded)).CountOf(ImportAction.Unchanged));
    }

    [Fact]
    public async Task A_differing_znode_is_overwritten_only_on_request_and_at_the_compared_version()
    {
        await Client.CreateAsync(_root, [1]);
        await Client.CreateAsync($"{_root}/extra", []);
        var export = new SubtreeExport(_root, [Znode("", Acl.ReadOnly), Znode("/new", Acl.Open)]);

        var refused = await SubtreeImport.PlanAsync(Client, export);
        await Assert.ThrowsAsync<InvalidOperationException>(() => refused.ApplyAsync());
        Assert.Null(await Client.ExistsAsync($"{_root}/new"));

        var stale = await SubtreeImport.PlanAsync(Client, export, overwrite: true);
        await Client.SetDataAsync(_root, [2]);
        await Assert.ThrowsAsync<BadVersionException>(() => stale.ApplyAsync());
        Assert.Equal([2], (await Client.GetDataAsync(_root)).Data);

        await (await SubtreeImport.PlanAsync(Client, export, overwrite: true)).ApplyAsync();
        Assert.Equal([9], (await Client.GetDataAsync(_root)).Data);
        Assert.Equal(Acl.ReadOnly, (await Client.GetAclAsync(_root)).Acl);
        Assert.Equal(["extra", "new"], (await Client.GetChildrenAsync(_root)).Names);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_interrupted_import_under_restrictive_ACLs_is_completed_by_the_next(bool logsIn)
    {
        await using var client = await ZabClient.ConnectAsync(server.Address);
        if (logsIn) await client.AddAuthAsync("digest", "importer:secret"u8.ToArray());
        var export = new SubtreeExport(
            _root,
            [
                Znode("", Acl.ReadOnly), Znode("/a", Acl.ReadOnly),
                .. Enumerable.Range(0, 30).Select(i => Znode($"/a/{i}", Acl.ReadOnly, new byte[50_000])),
            ]);
        using var interruption = new CancellationTokenSource();

        var first = await SubtreeImport.PlanAsync(client, export);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first.ApplyAsync(new Canceller(interruption), interruption.Token));
        var second = await SubtreeImport.PlanAsync(client, export);
        Assert.Equal(
            [ImportAction.Finish, ImportAction.Unchanged, ImportAction.Create],
            second.Steps.Select(step => step.Action).Distinct());
        Assert.Contains((await client.GetAclAsync(_root)).Acl, entry => entry.Scheme == (logsIn ? "digest" : "ip"));
        await second.ApplyAsync();

        var copy = await SubtreeExport.ReadAsync(client, _root);
        Assert.Equal(export.Znodes.Select(znode => znode.Path), copy.Znodes.Select(znode => znode.Path));
        Assert.All(copy.Znodes, znode => Assert.Equal(Acl.ReadOnly, znode.Acl));
        Assert.All((await SubtreeImport.PlanAsync(client, export)).Steps, step => Assert.Equal(ImportAction.Unchanged, step.Action));
    }

    [Fact]
    public async Task Masked_ACLs_and_unreadable_znodes_are_never_copied_silently()
    {
        Acl owner = new(Permissions.All, "digest", "owner:hash");
        var export = new SubtreeExport(_root, [Znode("", Acl.Open), Znode("/masked", [owner, .. Acl.ReadOnly]), Znode("/secret", [owner])]);
        await (await SubtreeImport.PlanAsync(Client, export)).ApplyAsync();

        var unreadable = await Assert.ThrowsAsync<NoAuthException>(() => SubtreeExport.ReadAsync(Client, _root, allowMaskedAcls: true));
        Assert.Equal($"{_root}/secret", unreadable.Path);
        Assert.Contains(
            "masked",
            (await Assert.ThrowsAsync<NoAuthException>(() => SubtreeExport.ReadAsync(Client, $"{_root}/masked")))
                .Message);
        var masked = await SubtreeExport.ReadAsync(Client, $"{_root}/masked", allowMaskedAcls: true);
        await Assert.ThrowsAsync<InvalidAclException>(() => SubtreeImport.PlanAsync(Client, masked, $"{_root}/copy"));
        Assert.Equal(
            [ImportAction.Unchanged, ImportAction.Unchanged, ImportAction.Unreadable],
            (await SubtreeImport.PlanAsync(Client, export)).Steps.Select(step => step.Action));
    }

    [Fact]
    public async Task The_reserved_subtree_is_refused_except_below_a_chroot()
    {
        var export = new SubtreeExport(_root, [Znode("", Acl.Open), Znode("/zookeeper", Acl.Open)]);
        await (await SubtreeImport.PlanAsync(Client, export)).ApplyAsync();

        await Assert.ThrowsAsync<BadArgumentsException>(() => SubtreeImport.PlanAsync(Client, export, "/"));
        await Assert.ThrowsAsync<BadArgumentsException>(() => SubtreeExport.ReadAsync(Client, "/zookeeper/quota"));
        await using var chrooted = await ZabClient.ConnectAsync(server.Address + _root);
        Assert.Equal(["/", "/zookeeper"], (await SubtreeExport.ReadAsync(chrooted, "/")).Znodes.Select(znode => znode.Path));
    }

    [Fact]
    public async Task A_file_carries_sequence_counters_and_one_without_them_is_noted()
    {
        await Client.Transaction().Create(_root, []).RaiseSequence(_root, 50).CommitAsync();
        using var file = new MemoryStream();
        using (var read = await SubtreeExport.ReadAsync(Client, _root)) await read.SaveAsync(file);
        file.Position = 0;
        using var stated = await SubtreeExport.LoadAsync(file);
        using var lacking = new SubtreeExport(
            _root, [Znode("", Acl.Open), Znode("/n-0000000007", Acl.Open), Znode("/time-1798345000", Acl.Open)]);

        foreach (var (export, next, warnings) in new[] { (stated, 50, 0), (lacking, 8, 1) })
        {
            var import = await SubtreeImport.PlanAsync(Client, export, $"{_root}/{next}");
            await import.ApplyAsync();
            var drawn = await Client.CreateAsync($"{_root}/{next}/", [], CreateMode.PersistentSequential);
            Assert.Equal(($"{next:D10}", warnings), (drawn.Path[^10..], import.Warnings.Count()));
        }
    }

    [Fact]
    public void A_value_that_was_set_under_an_interim_ACL_is_a_conflict()
    {
        Acl[] own = [new(Permissions.All, "sasl", "app")];
        var interim = InterimAcl.Of(own, new Destination { Identities = [new Identity("ip", "10.0.0.1")] }, _root);
        ImportAction Decide(Stat stat) =>
            ImportDecision.ForExisting(Znode("", own), null, new AclReply(interim, stat), overwrite: false).Action;

        Assert.Equal(ImportAction.Finish, Decide(default));
        Assert.Equal(ImportAction.Conflict, Decide(new Stat { DataLength = 1, ModifiedZxid = 5 }));
    }

    [Fact]
    public async Task An_import_warns_if_ACLs_hide_the_counters_of_deleted_znodes()
    {
        await Client.Transaction().Create(_root, [], acl: [new(Permissions.All, "sasl", "app")]).Delete(_root)
            .CommitAsync();

        var import = await SubtreeImport.PlanAsync(Client, new SubtreeExport(_root, [Znode("", Acl.Open)]));

        Assert.Contains("ACLs hide", Assert.Single(import.Warnings));
    }

    private ExportedZnode Znode(string name, IReadOnlyList<Acl> acl, byte[]? data = null) =>
        new(_root + name, data ?? [9], acl, ZnodeType.Persistent);

    private sealed class Canceller(CancellationTokenSource source) : IProgress<int>
    {
        public void Report(int value)
        {
            if (value == 10) source.Cancel();
        }
    }
}
