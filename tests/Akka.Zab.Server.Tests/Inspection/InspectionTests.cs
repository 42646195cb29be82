using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Akka.Zab.Archive;
using Akka.Zab.Client;
using Akka.Zab.Offline;
using Akka.Zab.Server.Cli.Inspection;
using Akka.Zab.Server.Tests.Znodes;
using Akka.Zab.Tree;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Server.Tests.Inspection;

/// <summary><c>zab inspect</c> and <c>zab du</c>.</summary>
public sealed class InspectionTests(ScriptServer server) : IClassFixture<ScriptServer>, IDisposable
{
    private readonly TestFolder _folder = new();

    private string Data => Path.Combine(_folder, "1");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(ReleasedData.Folders), MemberType = typeof(ReleasedData))]
    [Trait("Tier", "System")]
    public async Task Data_of_a_release_is_read_whole_and_stays_unchanged(string archive)
    {
        var expected = await ReleasedData.UnpackAsync(archive, _folder);
        var before = Hashes();
        var trees = Enumerable.Range(1, expected.Servers).Select(id =>
        {
            using var copy = FolderCopy.Of(Path.Combine(_folder, $"{id}"), _ => { });
            var folder = new InspectedFolder(copy, _ => { });
            var tree = folder.ReadTree()!;
            Assert.Equal((id, null, folder.State.LastZxid), (copy.ServerId, folder.Damage, tree.LastZxid));
            var text = string.Join(
                '\n',
                folder.Batches().SelectMany(batch => TxnCodec.Decode(batch))
                    .Select(txn => TransactionPrint.Text(txn, null, isCommitted: true)));
            Assert.All(expected.Sessions, session => Assert.DoesNotContain(session.Password, text, StringComparison.OrdinalIgnoreCase));
            return tree;
        }).ToArray();

        var latest = trees.MaxBy(tree => tree.LastZxid)!;
        foreach (var (path, shown) in expected.Tree.Where(znode => !znode.Key.StartsWith("/zookeeper", StringComparison.Ordinal)))
        {
            Assert.True(latest.TryGet(path, out var znode), path);
            Assert.Equal((shown[2][1].GetInt64(), shown[2][8].GetInt32()), (znode.Stat.ModifiedZxid, znode.Stat.DataLength));
        }
        Assert.Equal(before, Hashes());
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task The_largest_subtrees_are_ranked_and_unreadable_ones_are_named()
    {
        foreach (var (path, bytes) in new[] { ("", 0), ("/big", 1000), ("/many", 5), ("/many/a", 0), ("/small", 1) })
            await server.Client.CreateAsync($"/du{path}", new byte[bytes]);
        await server.Client.CreateAsync("/du/many/private", [1], acl: [new Acl(Permissions.All, "digest", "eve:hash")]);

        var du = await server.RunAsync("$ZAB du /du --depth 1 --top 2", exitCode: 1);

        Assert.Matches(@"Most znodes:\s+3 +5  /du/many \(incomplete\)\s+1 +1000  /du/big\s+Most bytes:\s+1 +1000  /du/big", du);
        Assert.Matches(@"Not readable:\s+\? +\?  /du/many/private", du);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_running_server_is_refused_and_a_crashed_one_is_read_without_a_change()
    {
        await using var client = await ZabClient.ConnectAsync(server.Address);
        await client.AddAuthAsync("digest", "alice:secret"u8.ToArray());
        await client.CreateAsync("/private", "a\n\u001b[2J"u8.ToArray(), acl: [new Acl(Permissions.All, "digest", "bob:c2VjcmV0")]);
        var refusal = Assert.Throws<BackupException>(() => FolderCopy.Of(server.Folder, _ => { }));
        Assert.Contains("in use by a running server", refusal.Message);
        // The files of an idle server are those that a crash would leave. Another process copies them, to keep SQLite's locks.
        await server.RunAsync($"cp -r '{server.Folder}' '{Data}'");
        Assert.NotEmpty(TailedJournal.FilesIn(Data));
        var before = Hashes();

        var transactions = await ZabAsync(0, "inspect", Data, "--transactions");

        Assert.Matches($"session 0x{client.SessionId:x} (UNCOMMITTED )?from 127.0.0.1 as \"digest:alice\" create /private", transactions);
        Assert.Contains("create /private \"a\\u000a\\u001b[2J\" acl digest:bob:x:rwcda", transactions);
        Assert.Equal(before, Hashes());
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Backups_of_both_versions_are_read()
    {
        var edit = ZnodeTree.Empty.Edit();
        edit.ApplyUnanswered(new LoggedTxn(new TxnHeader(Zxid.Of(3, 1), 0, 0, 0), new CreateTxn("/a", [.. "value"u8], Acl.Open, 0, 1)));
        var (plain, compressed) = (Path.Combine(_folder, "plain"), Path.Combine(_folder, "compressed"));
        await using (var file = File.Create(plain)) await SnapshotFile.WriteAsync(edit.Commit(), file, default);
        await File.WriteAllBytesAsync(
            compressed, [.. SnapshotFile.Compress(edit.Commit(), DateTimeOffset.UnixEpoch).SelectMany(part => part)]);

        Assert.Equal("value", await ZabAsync(0, "inspect", plain, "--get", "/a"));
        using var source = StoredSource.Open(compressed);
        var summary = InspectionSummary.OfBackup(source.TreeAt(null));
        Assert.Equal((3, 5L), ((int)summary.Json["epoch"]!, (long)summary.Json["tree"]!["znodes"]!));
        Assert.EndsWith("taken 1970-01-01T00:00:00.000Z", summary.Lines[0]);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Scheduled_backups_are_read_at_a_point_and_their_damage_is_found()
    {
        WriteArchive(Path.Combine(_folder, "server-1"));
        var before = Hashes();

        var get = ZabProcess.CommandFor(["inspect", _folder, "--get", "/a", "--at", "0x100000002"]);
        Assert.Equal("2", (await get.OutputAsync()).TrimEnd());
        Assert.Contains("\"text\": \"2\"", await ZabAsync(0, "export", "/a", "--from", _folder, "--at", "1970-01-01T00:00:02.5Z"));
        Assert.Equal([0x100000002, 0x100000003], InspectedArchive.Batches(_folder, Assert.Fail).Select(batch => batch.LastZxid));
        Assert.Equal(before, Hashes());

        using var source = StoredSource.Open(_folder);
        Assert.Equal(SourceKind.Archive, source.Kind);
        var segment = Directory.GetFiles(_folder, "*.segment", SearchOption.AllDirectories).Single();
        var bytes = await File.ReadAllBytesAsync(segment);
        bytes[bytes.AsSpan().IndexOf("/a"u8)] ^= 1;
        await File.WriteAllBytesAsync(segment, bytes);
        Assert.Contains(segment, Assert.Throws<InvalidDataException>(() => InspectedArchive.Batches(_folder, Assert.Fail).Count()).Message);
        var backup = Directory.GetFiles(_folder, "*.zab", SearchOption.AllDirectories).Single();
        await File.WriteAllBytesAsync(backup, (await File.ReadAllBytesAsync(backup))[..^20]);
        Assert.Contains(backup, (string?)InspectionSummary.OfArchive(source.Verify().Archive).Json["damage"]);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_damaged_journal_is_shown_up_to_the_damage_with_exit_code_1()
    {
        await ReleasedData.UnpackAsync("2e507a0-single.tar.br", _folder);
        Execute(
            "journal.db",
            "UPDATE journal SET message = x'00112233445566' WHERE sequence_number = (SELECT max(sequence_number) FROM "
            + "journal)");
        WriteArchive(Path.Combine(Data, HistoryArchive.FolderName));

        var output = await ZabAsync(1, "inspect", Data);

        Assert.Matches(@"server +1\n", output);
        Assert.Matches(@"tree +\d{3,} znodes", output);
        Assert.Matches("history +0x100000001 to 0x100000003, 1970-01-01T00:00:01.000Z to ", output);
        Assert.Matches(@"damage +row \d+ of the journal has a wrong checksum", output);
    }

    [Theory]
    [InlineData("journal.db", true)]
    [InlineData("snapshots.db", false)]
    public async Task One_destroyed_file_leaves_the_other_readable(string name, bool hasTree)
    {
        await ReleasedData.UnpackAsync("2e507a0-single.tar.br", _folder);
        File.Delete(Path.Combine(Data, name + "-wal"));
        await File.WriteAllBytesAsync(Path.Combine(Data, name), new byte[8192]);

        using var copy = FolderCopy.Of(Data, _ => { });
        var folder = new InspectedFolder(copy, _ => { });

        Assert.Contains(name, folder.Damage);
        Assert.True(hasTree ? folder.ReadTree()?.Count > 100 : folder.Batches().Any());
    }

    [Theory]
    [InlineData("version-2", "Apache ZooKeeper")]
    [InlineData("snapshot.1f", "Apache ZooKeeper")]
    [InlineData("lock", "PostgreSQL")]
    [InlineData("PG_VERSION", "PostgreSQL")]
    [InlineData("notes.txt", "not a server's data folder")]
    public void Other_folders_are_refused_with_the_cause(string entry, string cause)
    {
        File.WriteAllText(Path.Combine(_folder, entry), "");
        Assert.Contains(cause, Assert.Throws<BackupException>(() => FolderCopy.Of(_folder, _ => { })).Message);
    }

    [Fact]
    public void A_session_password_is_not_printed()
    {
        var txn = new LoggedTxn(new TxnHeader(1, 0, 2, 0), new OpenSessionTxn([.. "0123456789abcdef"u8], 4000));
        using var json = new MemoryStream();
        using (var writer = new System.Text.Json.Utf8JsonWriter(json)) TransactionPrint.Write(writer, txn, null, isCommitted: true);

        Assert.Equal(
            "0x1 1970-01-01 00:00:00.000 UTC session 0x2 createSession timeout 4000 ms",
            TransactionPrint.Text(txn, null, isCommitted: true));
        Assert.Equal(
            ["zxid", "time", "session", "address", "identities", "committed", "operation", "timeoutMs"],
            JsonNode.Parse(json.ToArray())!.AsObject().Select(field => field.Key));
    }

    private static async Task<string> ZabAsync(int expected, params string[] arguments)
    {
        var (exitCode, output) = await ZabProcess.RunAsync(arguments);
        Assert.True(exitCode == expected, output);
        return output.TrimEnd();
    }

    /// <summary>Writes an archive in which <c>/a</c> has the value n from second n and zxid 0x10000000n on, for n from 1 to 3.</summary>
    private static void WriteArchive(string folder)
    {
        var edit = ZnodeTree.Empty.Edit();
        edit.ApplyUnanswered(new LoggedTxn(new TxnHeader(Zxid.Of(1, 1), 1000, 0, 0), new CreateTxn("/a", [(byte)'1'], Acl.Open, 0, 1)));
        using var archive = new ArchiveFolderWriter(folder);
        archive.StartRun(edit.Commit(), DateTimeOffset.FromUnixTimeSeconds(1));
        for (var n = 2; n <= 3; n++)
        {
            var batch = new BatchEncoder();
            batch.Add(new LoggedTxn(new TxnHeader(Zxid.Of(1, (uint)n), n * 1000, 0, 0), new SetDataTxn("/a", [(byte)('0' + n)], n - 1)));
            archive.Append(batch.Finish());
        }
        archive.Flush();
    }

    private void Execute(string file, string sql)
    {
        using var connection = new SqliteConnection($"Data Source={Path.Combine(Data, file)};Pooling=false");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        Assert.Equal(1, command.ExecuteNonQuery());
    }

    private string[] Hashes() =>
    [
        .. Directory.GetFiles(_folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(file => $"{file} {File.GetLastWriteTimeUtc(file):O} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)))}"),
    ];
}
