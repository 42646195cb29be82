using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Hosting;
using Akka.Zab.Offline;
using Microsoft.Data.Sqlite;
using static Akka.Zab.Testing.InProcessCommand;

namespace Akka.Zab.Server.Tests.Inspection;

/// <summary>Every command that reads stored data, on every kind of source. The files are those of 0.3.</summary>
[Trait("Tier", "System")]
public sealed class StoredSourceTests : IAsyncLifetime
{
    /// <summary>A point at which <c>/app/gone</c> still exists.</summary>
    private const string Earlier = "0x100000007";

    private const string Data = "1";

    private readonly TestFolder _folder = new("source");

    private string Settings => $"akka.zab {{ server-id = 1, data-dir = \"{At("restored")}\" }}";

    public async Task InitializeAsync()
    {
        await ReleasedData.ExtractAsync("f43046f-archives.tar.br", _folder);
        await File.WriteAllTextAsync(At("zab.conf"), Settings);
    }

    public Task DisposeAsync()
    {
        _folder.Dispose();
        return Task.CompletedTask;
    }

    /// <summary>The exit codes are those of verify, inspect, restore, export and to-zookeeper.</summary>
    [Theory]
    [InlineData("zab.backup", null, "00000", "1111")]
    [InlineData("zab.backup", "zab.backup", "11111", "1111")]
    [InlineData("backups", null, "00000", "0000")]
    [InlineData("backups", "*.zab", "11111", "1111")]
    [InlineData("history", null, "00000", "0000")]
    [InlineData("history", "*.zab", "11111", "1111")]
    [InlineData(Data, null, "00111", "0000")]
    [InlineData(Data, "*.zab", "11111", "1111")]
    [InlineData(Data, "journal.db*", "11111", "0000")]
    [InlineData("missing", null, "11111", "1111")]
    public async Task The_commands_agree_on_a_source(string name, string? destroyed, string latest, string atPoint)
    {
        var source = await PrepareAsync(name);
        if (destroyed is not null) Change(destroyed, "destroy");

        var results = await ReadAllAsync(source, null);
        Assert.Equal(latest, string.Concat(results.Select(result => result.ExitCode)));
        if (latest == "00000") Assert.DoesNotContain("/app/gone", await File.ReadAllTextAsync(At("out.json")));
        else AssertNothingWritten();

        results = await ReadAllAsync(source, Earlier);
        Assert.Equal(atPoint, string.Concat(results.Select(result => result.ExitCode)));
        Assert.Equal(atPoint == "0000", Directory.Exists(At("restored")) || Directory.Exists(At("zookeeper")));
        if (atPoint != "0000") return;
        Assert.All(results, result => Assert.Contains(Earlier, result.Output + result.Errors));
        Assert.Contains("/app/gone", await File.ReadAllTextAsync(At("out.json")));
    }

    [Theory]
    [InlineData("journal.db*", "destroy")]
    [InlineData("journal.db*", "truncate")]
    [InlineData("journal.db*", "delete")]
    [InlineData("journal.db", "UPDATE journal SET message = x'00112233445566' WHERE sequence_number % 2 = 0")]
    [InlineData("snapshots.db*", "destroy")]
    [InlineData("snapshots.db*", "truncate")]
    [InlineData("snapshots.db*", "delete")]
    [InlineData("snapshots.db", "UPDATE snapshot SET snapshot = x'00112233445566'")]
    public async Task Damaged_databases_fail_the_verification(string files, string change)
    {
        var data = await PrepareAsync(Data);
        Change(files, change);

        var (exitCode, output, _) = await RunAsync("verify", data, "--json");
        var info = await ZabBackups.VerifyFolderAsync(data);

        var json = JsonNode.Parse(output)!;
        Assert.Equal((1, "damaged"), (exitCode, (string?)json["databases"]));
        Assert.Equal(Assert.Single(info.Damage), (string?)json["damage"]![0]);
        Assert.NotEmpty(info.Ranges);
    }

    [Theory]
    [InlineData("journal.db")]
    [InlineData("snapshots.db")]
    public async Task One_database_is_not_taken_for_a_backup(string name)
    {
        var file = Path.Combine(await PrepareAsync(Data), name);

        await AssertAllRefuseAsync(file, "only a part of a server's data");
    }

    [Fact]
    public async Task A_backup_under_the_name_of_another_state_is_not_restored()
    {
        foreach (var file in Directory.GetFiles(At("history"), "*.zab", SearchOption.AllDirectories))
            File.Copy(At("zab.backup"), file, overwrite: true);

        await AssertAllRefuseAsync(At("history"), ".zab");
    }

    [Fact]
    public void The_latest_point_is_unknown_while_the_backups_of_one_server_cannot_be_listed()
    {
        var folder = BackupFolder.Open(At("history"));

        Assert.Single(RestorePoint.Find(folder, null, [], [], default));
        Assert.Empty(RestorePoint.Find(folder with { Damage = ["server-2 is unreadable."] }, null, [], [], default));
    }

    [Fact]
    public async Task The_copy_of_the_databases_keeps_servers_out_is_private_and_is_deleted()
    {
        var data = await PrepareAsync(Data);
        DataFolder.Open(data).Dispose();
        string folder;

        using (var copy = FolderCopy.Of(data, _ => Assert.Throws<ConfigurationException>(() => DataFolder.Open(data))))
        {
            folder = Path.GetDirectoryName(copy.Files.Journal)!;
            const UnixFileMode owner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
            if (!OperatingSystem.IsWindows()) Assert.Equal(owner, File.GetUnixFileMode(folder));
        }

        Assert.False(Directory.Exists(folder));
    }

    [Theory]
    [InlineData("link", "cannot be reached")]
    [InlineData("table", "default table")]
    [InlineData("temporary", "Set TMPDIR")]
    public async Task A_refused_verification_leaves_no_copy_of_the_databases(string fault, string reason)
    {
        var data = await PrepareAsync(Data);
        if (fault != "temporary") Directory.CreateDirectory(At("tmp"));
        if (fault == "table")
            Change("journal.db", "ALTER TABLE journal RENAME TO other; UPDATE other SET message = message");
        if (fault == "link")
        {
            Change("snapshots.db", "delete");
            File.CreateSymbolicLink(Path.Combine(data, "snapshots.db"), At("unmounted"));
        }

        var (exitCode, output) = await ZabProcess.CommandFor(["verify", data]).With("TMPDIR", At("tmp")).RunAsync();

        Assert.True(exitCode == 1 && output.Contains(reason, StringComparison.Ordinal), output);
        Assert.Empty(Directory.GetDirectories(_folder, "zab-inspect-*", SearchOption.AllDirectories));
        Assert.False(Path.Exists(At("unmounted")));
    }

    [Fact]
    public async Task A_file_and_a_folder_are_not_verified_as_each_other()
    {
        var file = await Assert.ThrowsAsync<BackupException>(() => ZabBackups.VerifyFolderAsync(At("zab.backup")));
        var folder = await Assert.ThrowsAsync<BackupException>(() => ZabBackups.VerifyFileAsync(At("history")));

        Assert.Contains("is a file", file.Message);
        Assert.Contains("is a folder", folder.Message);
    }

    [Fact]
    public async Task A_folder_without_a_history_is_verified()
    {
        var data = await PrepareAsync(Data);
        Directory.Delete(Path.Combine(data, "history"), recursive: true);

        Assert.Matches("^Verified .*\n.* are intact.*\n.*no history", (await RunAsync("verify", data)).Output);
        using (DataFolder.Open(data)) Assert.Equal(1, (await RunAsync("verify", data)).ExitCode);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_verification_says_that_it_did_not_check_the_databases(bool isRunning)
    {
        var data = await PrepareAsync(Data);
        using var held = isRunning ? DataFolder.Open(data) : null;
        if (!isRunning) Change("*.db*", "delete");

        var (exitCode, output, errors) = await RunAsync("verify", data);

        Assert.Equal(0, exitCode);
        Assert.StartsWith("Verified only the history", output);
        Assert.Contains("were not checked", errors);
        Assert.Contains("were not checked", (await ZabBackups.VerifyFolderAsync(data)).Warnings[0]);
    }

    [Fact]
    public async Task Warnings_are_shown_by_every_command_and_before_a_restore_opens_its_folder()
    {
        var source = await PrepareAsync("backups");
        await ReleasedData.ExtractAsync("f43046f-archives.tar.br", _folder);
        foreach (var file in Directory.GetFiles(source, "*.zab", SearchOption.AllDirectories))
            await File.WriteAllTextAsync(file, "damaged");
        Directory.Move(At("history"), Path.Combine(source, "server-2"));

        Assert.All(await ReadAllAsync(source, Earlier), result => Assert.Matches("warning: .*server-1", result.Errors));

        using var held = DataFolder.Open(At("restored"));
        var refused = await RunAsync("restore", source, "--config", At("zab.conf"));
        Assert.Matches("(?s)^warning: .*server-1.*in use", refused.Errors);
    }

    [Fact]
    public async Task Nothing_starts_on_an_interrupted_restore_until_it_is_repeated()
    {
        var config = ConfigurationFactory.ParseString($"akka.loglevel = OFF\n{Settings}");
        // The databases exist, and nothing is written to them yet.
        await (await StoredData.OpenAsync(config, installs: true)).DisposeAsync();
        string[] restore = ["restore", At("zab.backup"), "--config", At("zab.conf")];
        Assert.Equal(1, (await RunAsync([.. restore, "--epoch-jump", "2000000000"])).ExitCode);

        var system = ActorSystem.Create("zab", config);
        Assert.Contains("did not finish", await Zab.Get(system).WhenStopped.WaitAsync(Hang.Limit));
        await system.Terminate();
        Assert.Contains("did not finish", (await RunAsync("begin", "--yes", "--config", At("zab.conf"))).Errors);
        Assert.Contains("did not finish", (await RunAsync("verify", At("restored"))).Errors);

        Assert.Equal(0, (await RunAsync(restore)).ExitCode);
        Assert.Equal(0, (await RunAsync("verify", At("restored"))).ExitCode);
    }

    [Fact]
    public async Task The_short_history_of_a_restored_server_is_listed_with_a_note()
    {
        await RunAsync("restore", At("zab.backup"), "--config", At("zab.conf"));
        await using var server = await AdminServer.StartAsync(Settings);
        await RunAsync("create", "/new", "value", "--servers", server.Clients);

        var result = await RunAsync("history", "/new", "--since", "2020-01-01T00:00:00Z", "--servers", server.Clients);

        Assert.True(result.ExitCode == 0, result.Errors);
        Assert.Matches("create .* /new", result.Output);
        Assert.Contains("shorter than --since", result.Errors);
    }

    private string At(string name) => Path.Combine(_folder, name);

    private void AssertNothingWritten() =>
        Assert.DoesNotContain([At("restored"), At("zookeeper"), At("out.json")], Path.Exists);

    private async Task AssertAllRefuseAsync(string source, string reason)
    {
        Assert.All(await ReadAllAsync(source, null), result => Assert.True(
            result.ExitCode == 1 && $"{result}".Contains(reason, StringComparison.Ordinal), $"{result}"));
        AssertNothingWritten();
    }

    private async Task<string> PrepareAsync(string name)
    {
        if (name is not (Data or "backups")) return At(name);
        if (name == Data) await ReleasedData.ExtractAsync("f43046f-single.tar.br", _folder);
        var archive = Directory.CreateDirectory(Path.Combine(At(name), name == Data ? "history" : "server-1"));
        archive.Delete(recursive: true);
        Directory.Move(At("history"), archive.FullName);
        return At(name);
    }

    /// <summary>Runs the commands; with a point, all but <c>verify</c>.</summary>
    private async Task<List<(int ExitCode, string Output, string Errors)>> ReadAllAsync(string source, string? point)
    {
        foreach (var target in new[] { At("restored"), At("zookeeper") }.Where(Directory.Exists))
            Directory.Delete(target, recursive: true);
        string[] at = point is null ? [] : ["--at", point];
        List<(int, string, string)> results = point is null
            ? [await RunAsync("verify", source), await RunAsync("inspect", source)]
            : [await RunAsync(["inspect", source, "--ls", "/app", .. at])];
        results.Add(await RunAsync(["restore", source, "--config", At("zab.conf"), .. at]));
        results.Add(await RunAsync(["export", "/app", "--from", source, "-o", At("out.json"), .. at]));
        results.Add(await RunAsync(["migrate", "to-zookeeper", At("zookeeper"), "--from", source, .. at]));
        return results;
    }

    private void Change(string pattern, string change)
    {
        var files = Directory.GetFiles(_folder, pattern, SearchOption.AllDirectories);
        Assert.NotEmpty(files);
        foreach (var file in files)
        {
            var bytes = File.ReadAllBytes(file);
            if (change == "destroy") File.WriteAllText(file, new string('U', 8192));
            else if (change == "truncate") File.WriteAllBytes(file, bytes[..(bytes.Length / 4)]);
            else if (change == "delete") File.Delete(file);
            else Execute(file, change);
        }
    }

    private static void Execute(string file, string sql)
    {
        using var connection = new SqliteConnection($"Data Source={file};Pooling=false");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        Assert.NotEqual(0, command.ExecuteNonQuery());
    }
}
