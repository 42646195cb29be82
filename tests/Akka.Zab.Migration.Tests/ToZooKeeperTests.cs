using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Akka.Zab.Client;
using Akka.Zab.Client.Subtrees;
using Akka.Zab.Migration;
using Akka.Zab.Protocol;
using Akka.Zab.Server.Cli.Migration;
using Akka.Zab.Tree;

namespace Akka.Zab.Migration.Tests;

/// <summary><c>zab migrate to-zookeeper</c>.</summary>
public sealed class ToZooKeeperTests : IDisposable
{
    private const long Holder = 0x0100_0000_0000_0001, Expiring = 0x0200_0000_0000_0001;

    private static readonly byte[] _password = [.. Enumerable.Repeat((byte)7, 16)];
    private static readonly Acl[] _acl =
        [new(Permissions.Read | Permissions.Admin, "world", "anyone"), new(Permissions.All, "digest", "zoë:hash")];

    private readonly TestFolder _folder = new();

    private string Target => Path.Combine(_folder, "zookeeper");

    public void Dispose() => _folder.Dispose();

    [ToolFact(ZooKeeperProcess.Java, ZooKeeperProcess.Jar)]
    [Trait("Tier", "System")]
    public async Task ZooKeeper_starts_from_a_backup_with_the_same_tree_and_keeps_locks_until_their_sessions_expire()
    {
        var tree = TreeOf(
            (Holder, new OpenSessionTxn(_password, 3_600_000)), (Expiring, new OpenSessionTxn(_password, 400)),
            (0, new CreateTxn("/queue", null, Acl.Open, 0, 1)), (0, new CreateTxn("/queue/n", [], Acl.Open, 0, 41)),
            (0, new CreateTxn("/größe", [1], Acl.Open, 0, 2)), (0, new SetDataTxn("/größe", new byte[200_000], 5)),
            (0, new SetAclTxn("/größe", _acl, 3)),
            (Holder, new CreateTxn("/lock", [2], _acl, Holder, 3)),
            (0, new CreateTxn("/ttl", [], Acl.Open, 0, 4, Lifetime: (1L << 40) - 1)),
            (0, new CreateTxn("/container", [], Acl.Open, 0, 5, HeadStat.Container)),
            (0, new CreateTxn("/container/c", [], Acl.Open, 0, 1)),
            (0, new CreateTxn("/gone", [], Acl.Open, 0, 6)), (0, new CreateTxn("/gone/ttl", [], Acl.Open, 0, 1, Lifetime: 1)),
            (0, new CreateTxn("/order", [], Acl.Open, 0, 7, HeadStat.Container)), (0, new SetDataTxn("/order", [7], 1)),
            (0, new CreateTxn("/order/lock", [], Acl.Open, 0, 1)), (0, new DeleteTxn("/order/lock")),
            (Expiring, new CreateTxn("/gone/lock", [], Acl.Open, Expiring, 2)),
            (0, new CreateTxn("/zookeeper/quota/queue", [], Acl.Open, 0, 1)),
            (0, new CreateTxn(
                "/zookeeper/quota/queue/zookeeper_limits",
                [.. "count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=3"u8], Acl.Open, 0, 1)),
            (0, new CreateTxn("/zookeeper/quota/queue/zookeeper_stats", [.. "count=0,bytes=0"u8], Acl.Open, 0, 2)),
            (0, new ReconfigTxn([.. "server.1=127.0.0.1:1:2:participant;127.0.0.1:3\nversion=1"u8])));
        var (backup, port) = (Path.Combine(_folder, "zab.backup"), FreePorts.One());
        await File.WriteAllBytesAsync(backup, [.. SnapshotFile.Compress(tree, DateTimeOffset.UnixEpoch).SelectMany(part => part)]);
        ZooKeeperProcess.Configure(Target, 1, $"tickTime=200\nmaxSessionTimeout=60000\nclientPortAddress=127.0.0.1\nclientPort={port}");
        var clockEpoch = EpochClock.At(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());

        var (exitCode, output) = await ZabProcess.RunAsync("migrate", "to-zookeeper", Target, "--from", backup, "--json");

        Assert.True(exitCode == 0, output);
        var result = JsonNode.Parse(output[output.IndexOf('{')..(output.LastIndexOf('}') + 1)])!;
        var (epoch, options) = ((int)result["epoch"]!, result["javaOptions"]!.AsArray().GetValues<string>().ToArray());
        Assert.True(epoch > clockEpoch);
        Assert.Equal(["-Dzookeeper.extendedTypesEnabled=true", "-Dzookeeper.enforceQuota=true", "-Dfile.encoding=UTF-8"], options);

        using var zooKeeper = ZooKeeperProcess.Start(
            Target, ["-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dznode.container.checkIntervalMs=100", .. options]);
        await FourLetterClient.WaitUntilServingAsync(port, () => zooKeeper.Failure);
        var endpoint = new IPEndPoint(IPAddress.Loopback, port);
        using (var holder = new RawSession(await RawSession.DialAsync(endpoint)))
        {
            await holder.ConnectAsync(session: Holder, password: _password, lastZxid: tree.LastZxid);
            Assert.Equal(0, holder.TimeoutMs);
        }

        await using var client = await ZabClient.ConnectAsync(
            $"127.0.0.1:{port}", new ZabClientOptions { SessionTimeout = TimeSpan.FromMinutes(1) });
        foreach (var path in Paths(tree).Where(path => !path.StartsWith("/gone", StringComparison.Ordinal) && path != "/zookeeper/config"))
        {
            var (expected, actual) = ((DataReply)tree.Read(new GetData(path)), await client.GetDataAsync(path));
            Assert.Equal((path, expected.Stat), (path, actual.Stat));
            Assert.Equal(expected.Data, actual.Data);
            Assert.Equal(((AclReply)tree.Read(new GetAcl(path))).Acl, (await client.GetAclAsync(path)).Acl);
        }

        Assert.Empty((await client.GetDataAsync("/zookeeper/config")).Data!);
        Assert.Equal("/queue/n-0000000041", (await client.CreateAsync("/queue/n-", [], CreateMode.PersistentSequential)).Path);
        Assert.Equal(epoch, Zxid.Epoch((await client.ExistsAsync("/queue"))!.Value.ChildrenZxid));
        Assert.Equal(
            ZabError.QuotaExceeded,
            (await Assert.ThrowsAnyAsync<ZabException>(() => client.CreateAsync("/queue/more", []))).Error);
        await client.DeleteAsync("/container/c");
        string[] expiring = ["/container", "/gone/ttl", "/gone/lock"];
        await Task.WhenAll(expiring.Select(path =>
            Poll.ForAsync(() => client.ExistsAsync(path), stat => stat is null, Hang.Limit)));
        Assert.NotNull(await client.ExistsAsync("/lock"));
        Assert.Equal([7], (await client.GetDataAsync("/order")).Data);
        Assert.Matches(@"zk_digest_mismatches_count\s+0\n", await FourLetterClient.AskAsync(endpoint, "mntr"));
        await UseToolsAsync(client, $"{endpoint}");
    }

    /// <summary>Import, the recursive delete and the commands do without our extensions of the protocol.</summary>
    private static async Task UseToolsAsync(ZabClient client, string servers)
    {
        ExportedZnode parent = new("/p", [1], Acl.ReadOnly, ZnodeType.Persistent) { Sequence = 9 };
        using var export = new SubtreeExport(parent.Path, [parent, new("/p/c", [2], Acl.Open, parent.Type)]);
        var import = await SubtreeImport.PlanAsync(client, export, "/imported");
        await import.ApplyAsync();

        Assert.Contains("needs Akka.Zab servers", Assert.Single(import.Warnings));
        Assert.Equal(Acl.ReadOnly, (await client.GetAclAsync("/imported")).Acl);
        using var value = new SubtreeExport("/v", [new("/v", [3], Acl.Open, parent.Type)]);
        var ontoEmpty = await SubtreeImport.PlanAsync(client, value, "/gone");
        Assert.Contains("type of /gone is unknown", Assert.Single(ontoEmpty.Warnings));
        Assert.Equal(0, (await InProcessCommand.RunAsync("stat", "/imported/c", "--servers", servers)).ExitCode);
        await Assert.ThrowsAsync<UnimplementedException>(() => client.Transaction().CheckAbsent("/x").CommitAsync());
        await client.DeleteAsync("/queue", recursive: true);
        Assert.Null(await client.ExistsAsync("/queue"));
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_stopped_server_is_written_with_its_uncommitted_tail_and_a_damaged_one_is_refused()
    {
        await ReleasedData.UnpackAsync("2e507a0-single.tar.br", _folder);
        var data = Path.Combine(_folder, "1");

        var departing = DepartingData.OfServer(data);
        var clockEpoch = EpochClock.At(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        var (exitCode, output) = await ZabProcess.RunAsync("migrate", "to-zookeeper", Target, "--data", data);

        Assert.True(exitCode == 0, output);
        Assert.True(departing.Uncommitted > 0);
        Assert.Contains($"not recorded as committed: {departing.Uncommitted};", output);
        var read = ZooKeeperReader.Read([ZooKeeperSource.Resolve(Target)]);
        Assert.Equal(Describe(departing.Tree), Describe(read.Tree));
        var epoch = Zxid.Epoch(read.Tree.LastZxid);
        Assert.InRange(epoch, clockEpoch + 1, EpochClock.At(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()));
        Assert.Equal(
            (Zxid.Of(epoch, 0), epoch, epoch),
            (read.Tree.LastZxid, read.Histories[0].CurrentEpoch, read.Histories[0].AcceptedEpoch));

        await File.WriteAllBytesAsync(Path.Combine(data, "snapshots.db"), new byte[8192]);
        File.Delete(Path.Combine(data, "snapshots.db-wal"));
        Assert.Contains("is damaged", Assert.Throws<RefusedException>(() => DepartingData.OfServer(data)).Message);
    }

    [Fact]
    public void A_folder_of_ZooKeeper_is_the_same_after_a_round_trip()
    {
        using var sample = new ZooKeeperSample("snappy");
        var there = ZooKeeperReader.Read([sample.Source]).Tree;

        ZooKeeperFolder.Write(there, 9, Target, _ => { });
        var back = ZooKeeperReader.Read([ZooKeeperSource.Resolve(Target)]);

        Assert.True(back.DigestChecked);
        Assert.Equal(Describe(there), Describe(back.Tree));
    }

    [Fact]
    public void A_failure_leaves_nothing_and_existing_data_is_never_replaced()
    {
        var tree = TreeOf([.. Enumerable.Range(1, 2000).Select(i => (0L, (Txn)new CreateTxn($"/n{i}", [], Acl.Open, 0, i)))]);

        Assert.Throws<IOException>(() => ZooKeeperFolder.Write(tree, 2, Target, _ => throw new IOException()));
        Assert.False(Directory.Exists(Target));

        Directory.CreateDirectory(Path.Combine(Target, "version-2"));
        Assert.Null(ZooKeeperFolder.Obstacle(Target));
        ZooKeeperFolder.Write(tree, 2, Target, _ => { });
        Assert.Contains("already has ZooKeeper's data", ZooKeeperFolder.Obstacle(Target));
        Assert.Throws<IOException>(() => ZooKeeperFolder.Write(tree, 3, Target, _ => { }));
        Assert.Equal(
            ["acceptedEpoch", "currentEpoch", "snapshot.200000000", "version-2"],
            Directory.GetFileSystemEntries(Target, "*", SearchOption.AllDirectories).Select(Path.GetFileName).Order());
    }

    [Fact]
    public void What_ZooKeeper_treats_differently_is_named()
    {
        const long last = unchecked((long)0xff00_1000_0000_0001);
        (long, Txn)[] unusual =
        [
            (0, new CreateTxn("/large", new byte[3 << 20], [new(Permissions.All, "sasl", "bob"), new(Permissions.All, "ip", "::1")], 0, 1)),
            (0, new CreateTxn("/zookeeper/quota/a", [], Acl.Open, 0, 1)), (0, new CreateTxn("/zookeeper/quota/a/b", [], Acl.Open, 0, 1)),
            (0, new CreateTxn("/zookeeper/quota/a/zookeeper_limits", [.. "count=1,bytes=-1"u8], Acl.Open, 0, 2)),
            (0, new CreateTxn("/zookeeper/quota/a/b/zookeeper_limits", [.. "many"u8], Acl.Open, 0, 1)),
            (last, new OpenSessionTxn(_password, 1000)), (last, new CreateTxn("/e", [], Acl.Open, last, 2)),
        ];

        var (plain, needs) = (ZooKeeperNeeds.Of(ZnodeTree.Empty), ZooKeeperNeeds.Of(TreeOf(unusual)));

        Assert.Equal((0, 0, null, null), (plain.Options.Count, plain.Warnings.Count, plain.Obstacle, needs.Obstacle));
        Assert.Matches(
            "^-Djute.maxbuffer=4194304 -Dzookeeper.authProvider[^ ]*$",
            string.Join(' ', needs.Options.Select(option => option.Option)));
        Assert.Matches("IPv6.*/a/b is nested.*parse the quota in /zookeeper/quota/a/b/.*server 255", string.Join(' ', needs.Warnings));
        Assert.Contains(
            "server 255",
            ZooKeeperNeeds.Of(TreeOf([.. unusual, (0, new CreateTxn("/ttl", [], Acl.Open, 0, 3, Lifetime: 5))]))
                .Obstacle);
    }

    [Theory]
    [InlineData("out")]
    [InlineData("out --data a --from b")]
    [InlineData("out --data a --at 10m")]
    [InlineData("out --data a --set a=b")]
    public void An_unclear_source_is_a_usage_error(string arguments) => Assert.Equal(
        ExitCode.Usage,
        Assert.Throws<RefusedException>(() =>
            ToZooKeeperCommand.Create().Parse(arguments).Invoke(new() { EnableDefaultExceptionHandler = false })).Code);

    [Fact]
    public async Task The_ids_of_certificates_are_written_as_Java_spells_them()
    {
        var tree = TreeOf((0, new CreateTxn("/a", [], [new Acl(Permissions.All, "x509", "CN=a=b,OU=Team #1")], 0, 1)));
        var backup = Path.Combine(_folder, "zab.backup");
        await File.WriteAllBytesAsync(
            backup, [.. SnapshotFile.Compress(tree, DateTimeOffset.UnixEpoch).SelectMany(part => part)]);

        await InProcessCommand.RunAsync("migrate", "to-zookeeper", Target, "--from", backup);

        var written = ZooKeeperReader.Read([ZooKeeperSource.Resolve(Target)]).Tree;
        Assert.Equal(@"CN=a\=b,OU=Team \#1", Assert.Single(At(written, "/a").Acl!).Id);
    }

    private static ZnodeTree TreeOf(params (long Session, Txn Txn)[] transactions)
    {
        var (edit, zxid, time) = (ZnodeTree.Empty.Edit(), Zxid.Of(1, 0), 1_700_000_000_000);
        foreach (var (session, txn) in transactions) edit.ApplyUnanswered(new LoggedTxn(new TxnHeader(++zxid, ++time, session, 0), txn));
        return edit.Commit();
    }

    private static IEnumerable<string> Paths(ZnodeTree tree, string path = "/") =>
        ZnodeTree.NamesOfChildren(At(tree, path)).SelectMany(name => Paths(tree, $"{path.TrimEnd('/')}/{name}")).Prepend(path);

    private static Znode At(ZnodeTree tree, string path) =>
        tree.TryGet(path, out var znode) ? znode : throw new KeyNotFoundException(path);

    /// <summary>Everything but the last zxid, the passwords and the members.</summary>
    private static IEnumerable<string> Describe(ZnodeTree tree) => Paths(tree)
        .Where(path => path != "/zookeeper/config")
        .Select(path => (Path: path, Znode: At(tree, path)))
        .Select(one => $"{one.Path} {one.Znode.Stat} {one.Znode.Head.Unpack().Lifetime} {string.Join(',', one.Znode.Acl ?? Acl.Open)} "
            + (one.Znode.Data is { } data ? Encoding.Latin1.GetString(data) : "null"))
        .Concat(tree.Sessions.Select(
            session => $"{session.Key} {session.Value.TimeoutMs} {string.Join(',', tree.EphemeralsOf(session.Key))}"));
}
