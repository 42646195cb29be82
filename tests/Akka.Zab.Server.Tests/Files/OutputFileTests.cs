using System.Text;
using Akka.Zab.Archive;
using Akka.Zab.Server.Host;

namespace Akka.Zab.Server.Tests.Files;

/// <summary>The files that commands may write over.</summary>
public sealed class OutputFileTests : IDisposable
{
    private const string Database = "SQLite format 3\0\u0010\0\u0002\u0002";
    private const string Backup = "ZabTree\u0002";
    private const string Export = "{\n  \"format\": \"zab-export\",\n  \"version\": 1";
    private const string Hocon = "# Server 1\nakka.zab { server-id = 1 }\n";

    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("", "backup export log")]
    [InlineData(Backup, "backup")]
    [InlineData(Export, "export")]
    [InlineData(Database, "")]
    [InlineData(Hocon, "")]
    [InlineData("-----BEGIN PRIVATE KEY-----\n", "")]
    [InlineData("{ \"other\": { \"format\": \"zab-export\" } }", "log")]
    [InlineData("\0\0\0[INFO] akka.zab.secret = is empty\n   at Method()\n", "log")]
    public void Only_an_empty_file_or_one_of_the_same_kind_is_accepted(string content, string writers) =>
        Assert.Equal(writers, WritersOf(_files.Write("file", content)));

    [Fact]
    public void An_export_in_UTF_16_is_an_export() => Assert.Equal(
        "export",
        WritersOf(_files.Write("file", [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(Export)])));

    [Fact]
    public void A_servers_files_are_refused_although_they_are_empty_or_backups()
    {
        string[] own = ["data/high-water-mark", "data/lock", "data/journal.db", "data/journal.db-wal"];
        var scheduled = _files.Write(ArchiveFile.NameOfBase(1, DateTimeOffset.UnixEpoch), Backup);
        var missing = _files.PathOf("data/journal.db-shm");

        string[] files = [.. own.Select(name => _files.Write(name, "")), missing, scheduled];

        Assert.All(files, file => Assert.Empty(WritersOf(file)));
        Assert.Equal("backup export log", WritersOf(_files.PathOf("data/nightly")));
    }

    [Theory]
    [InlineData("logs", "is a folder")]
    [InlineData("missing/", "is a folder")]
    [InlineData("logs/zab*.log", "wildcard")]
    [InlineData("logs/zab?.log", "wildcard")]
    public async Task The_check_refuses_a_log_that_cannot_be_written_or_rotated(string log, string cause)
    {
        _files.Write("logs/zab1.log", "");
        var file = _files.Write("zab.conf", $"akka.zab.log.file = \"{_files.PathOf(log).Escaped()}\"");

        var (exitCode, _, errors) = await InProcessCommand.RunAsync("check", file);

        Assert.Contains(cause, errors);
        Assert.Equal(1, exitCode);
    }

    [Theory]
    [InlineData("backup"), InlineData("export / -o")]
    public async Task A_command_refuses_another_kind_of_file_before_it_connects(string command)
    {
        var file = _files.Write("zab.conf", Hocon);

        var (exitCode, _, errors) = await InProcessCommand.RunAsync(
            [.. command.Split(' '), file, "--servers", $"127.0.0.1:{FreePorts.One()}"]);

        Assert.Equal((1, true), (exitCode, errors.Contains("exists, and is not")));
        Assert.Equal(Hocon, File.ReadAllText(Assert.Single(Directory.GetFiles(_files.Folder))));
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_server_does_not_log_into_its_settings_and_the_check_says_so()
    {
        var text = $"  akka.zab.log.file = \"{_files.PathOf("zab.conf").Escaped()}\"\n"
            + "  akka.zab.client-port { host = \"127.0.0.1\", port = 0 }";
        var file = _files.Write("zab.conf", text);

        var check = await InProcessCommand.RunAsync("check", file);
        Assert.Equal((1, true), (check.ExitCode, check.Errors.Contains("is the settings file")));
        var server = await ZabProcess.RunAsync("server", "--config", file, "--data", _files.PathOf("data"));

        Assert.Equal((1, true), (server.ExitCode, server.Output.Contains("is the settings file")));
        Assert.Equal(text, File.ReadAllText(file));
    }

    private string WritersOf(string file)
    {
        (string Name, Action Verify)[] writers =
        [
            ("backup", () => OutputFile.VerifyBackup(file)),
            ("export", () => OutputFile.VerifyExport(file)),
            ("log", () => OutputFile.VerifyLog(file, _files.PathOf("zab.conf"))),
        ];
        return string.Join(' ', writers.Where(one => Record.Exception(one.Verify) is null).Select(one => one.Name));
    }
}
