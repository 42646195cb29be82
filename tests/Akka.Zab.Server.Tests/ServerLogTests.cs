using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Akka.Event;
using Akka.Zab.Server.Host.Logs;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Server.Tests;

public sealed class ServerLogTests : IDisposable
{
    private const string Forged = "{0} ${level} \"é\"\n[ERROR] b";

    private readonly FolderOfFiles _files = new();

    private string Log => _files.PathOf("#${level}/zab.log");

    public void Dispose() => _files.Dispose();

    [Fact]
    public void A_JSON_entry_is_one_line_with_the_documented_fields()
    {
        var line = new Warning(new InvalidOperationException("why"), "akka://zab/user", typeof(string), "\ud800");

        Write(log => log.Info($"warning: {Forged}"), isJson: true);
        Write(log => log.Write(line), isJson: true);

        var entries = File.ReadLines(Log).Select(static text => JsonNode.Parse(text)!.AsObject()).ToArray();
        Assert.Equal(["time", "level", "message"], entries[0].Select(static field => field.Key));
        Assert.Equal(("info", $"warning: {Forged}"), ($"{entries[0]["level"]}", $"{entries[0]["message"]}"));
        Assert.Equal(
            [
                $"time={line.Timestamp.ToString("O")[..23]}Z", "level=warning", "source=akka://zab/user",
                "message=\ufffd", "error=System.InvalidOperationException: why",
            ],
            entries[1].Select(static field => $"{field.Key}={field.Value}"));
    }

    [Fact]
    public void Only_the_first_line_of_a_text_entry_is_not_indented()
    {
        Write(log => log.Error(Forged, new IOException("why")));

        Assert.Equal(
            ["error: {0} ${level} \"é\"", "  [ERROR] b", "  Cause: System.IO.IOException: why"], File.ReadLines(Log));
    }

    [Fact]
    public void A_wrong_format_string_does_not_fail_the_logger() => Assert.Null(Record.Exception(static () =>
        new AkkaLogger().Tell(new Info("source", typeof(string), FormattableStringFactory.Create("{1}")), null)));

    [Fact]
    public void A_warning_counts_the_entries_that_could_not_be_written()
    {
        var (lines, isFull) = (new List<string>(), true);
        var log = new ServerLog(new NLog.Targets.MethodCallTarget(
            "disk", (entry, _) => lines.Add(isFull ? throw new IOException("Full") : entry.Message)));

        Array.ForEach(["one", "two", "three"], log.Info);
        isFull = false;
        Array.ForEach(["four", "five"], log.Info);

        Assert.Equal(["3 log entries are missing here, because they could not be written.", "four", "five"], lines);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_log_that_keeps_failing_is_tried_once_a_second(bool lacksFolder)
    {
        var time = new FakeTimeProvider();
        var lines = new List<string>();
        var attempts = 0;
        var failure = lacksFolder ? new DirectoryNotFoundException() : new IOException("Full");
        using var output = new NLog.Targets.MemoryTarget();
        var log = new ServerLog(
            new NLog.Targets.MethodCallTarget(
                "disk", (entry, _) => lines.Add(++attempts < 200 ? throw failure : entry.Message)),
            output, time);

        for (var i = 0; i < 5000; i++) log.Info("lost");
        Assert.Equal((199, lacksFolder ? 5000 : 0), (attempts, output.Logs.Count));

        time.Advance(TimeSpan.FromSeconds(1));
        log.Info("later");
        Assert.Equal(["5000 log entries are missing here, because they could not be written.", "later"], lines);
    }

    [Theory, InlineData("data", true), InlineData("#${level}", false)]
    public void A_removed_folder_is_created_again_unless_it_is_the_data_folder(string dataFolder, bool isCreated)
    {
        var settings = new LogSettings(default, default, false, false, Log, 1 << 20, 9);
        using var target = LogTargets.ForFile(Log, settings, _files.PathOf(dataFolder), _files.PathOf("zab.conf"));
        Directory.Delete(Path.GetDirectoryName(Log)!, recursive: true);
        using var output = new NLog.Targets.MemoryTarget { Layout = "${message}" };

        Array.ForEach(["one", "two"], new ServerLog(target, output).Info);

        Assert.Equal(isCreated, File.Exists(Log));
        Assert.Equal(isCreated ? [] : ["one", "two"], output.Logs);
    }

    [Theory]
    [InlineData(2, "zab.log=g zab.rotated-01.log=cd zab.rotated-02.log=ef")]
    [InlineData(0, "zab.log=g zab.rotated-00.log=f")]
    public void Rotation_continues_after_restarts_and_spares_other_files(int keep, string expected)
    {
        string[] others = [_files.Write("#${level}/zab.log.1", "other"), _files.Write("#${level}/zab_1.log", "other")];

        foreach (var letter in "abcdefg") Write(log => log.Info(new string(letter, 60)), keep: keep, maxBytes: 100);

        var logs = Directory.GetFiles(Path.GetDirectoryName(Log)!).Except(others).Order(StringComparer.Ordinal);
        Assert.Equal(expected, string.Join(' ', logs.Select(static file =>
            $"{Path.GetFileName(file)}={string.Concat(File.ReadLines(file).Select(static line => line[0]))}")));
        Assert.All(others, static file => Assert.Equal("other", File.ReadAllText(file)));
    }

    [Theory, InlineData("create"), InlineData("copytruncate")]
    [Trait("Tier", "System")]
    public void The_log_continues_after_logrotate(string directive)
    {
        Write(log =>
        {
            log.Info("one");
            if (directive == "create") File.Move(Log, $"{Log}.1");
            File.WriteAllText(Log, "");
            Array.ForEach(["two", "three"], log.Info);
        });

        Assert.Equal("two\nthree\n", File.ReadAllText(Log));
    }

    [ToolFact("/dev/null")]
    [Trait("Tier", "System")]
    public void A_device_is_not_rotated()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Log)!);
        File.CreateSymbolicLink(Log, "/dev/null");

        Write(static log => Array.ForEach(["one", "two", "three"], log.Info), maxBytes: 2);

        Assert.Equal([Log], Directory.GetFiles(Path.GetDirectoryName(Log)!));
    }

    [ToolFact("/proc/self/stat")]
    [Trait("Tier", "System")]
    [System.Runtime.Versioning.SupportedOSPlatform("linux")]
    public void No_rotation_is_attempted_in_a_folder_that_cannot_be_written()
    {
        Write(static log => log.Info("one"));
        var folder = new DirectoryInfo(Path.GetDirectoryName(Log)!);
        var (mode, settings) = (folder.UnixFileMode, new LogSettings(default, default, false, false, Log, 2, 1));
        File.SetUnixFileMode(_files.Folder, (UnixFileMode)0b111_101_101);
        File.SetUnixFileMode(Log, (UnixFileMode)0b110_110_110);
        folder.UnixFileMode = (UnixFileMode)0b101_101_101;

        // Root ignores permissions, so this thread accesses files as the user nobody.
        var user = setfsuid(65534);
        try
        {
            using var target = LogTargets.ForFile(Log, settings, _files.PathOf("data"), _files.PathOf("zab.conf"));
            Assert.True(target is NLog.Targets.FileTarget { ArchiveAboveSize: <= 0 });
        }
        finally
        {
            _ = setfsuid(user);
            folder.UnixFileMode = mode;
        }
    }

    [ToolFact("/usr/bin/unshare")]
    [Trait("Tier", "System")]
    public async Task A_mounted_log_is_not_copied_and_its_rotated_files_stay()
    {
        _files.Write("logs/zab.log", "");
        _files.Write("logs/zab.rotated-00.log", "earlier");
        _files.Write("outside.log", string.Concat(Enumerable.Repeat("an earlier entry\n", 5000)));
        _files.Write("zab.conf", "akka.zab { client-port.enabled = off, log { max-size = 64KiB, keep = 1 } }");

        await ZabProcess.RunScriptAsync("", 0, $"""
            cd {_files.Folder}
            unshare --map-root-user --mount sh -ec 'mount --bind outside.log logs/zab.log
              $ZAB server --config zab.conf --data data --log logs/zab.log --until-input-ends </dev/null'
            """);

        Assert.Equal(2, Directory.GetFiles(_files.PathOf("logs")).Length);
        Assert.Equal("earlier", File.ReadAllText(_files.PathOf("logs/zab.rotated-00.log")));
        Assert.Contains(ProgramVersion.Own, File.ReadAllText(_files.PathOf("outside.log")));
    }

    /// <summary>A connection to the test stands in for the journal's socket.</summary>
    [Theory]
    [Trait("Tier", "System")]
    [InlineData("--set akka.zab.tick-time=never", "^<3>zab: .*tick-time")]
    [InlineData("", "^<4>warning: .*This server waits")]
    [InlineData("--set akka.zab.log.format=json", "^<4>.*\"level\":\"warning\".*This server waits")]
    [InlineData("--log /dev/stdout | cat", "^warning: .*This server waits")]
    public async Task A_server_that_cannot_start_says_so_above_INFO_in_the_journal(string options, string expected)
    {
        using var journal = new TcpListener(IPAddress.Loopback, 0);
        journal.Start();
        var config = _files.Write("zab.conf", $$"""
            akka.zab.client-port { host = "127.0.0.1", port = 0 }
            akka.zab.journal.provider-name = "PostgreSQL.15"
            akka.zab.journal.connection-string = "Host=127.0.0.1;Port={{FreePorts.One()}};Username=zab"
            """);
        await using var zab = ZabProcess.StartScript("", $"""
            exec >/dev/tcp/127.0.0.1/{((IPEndPoint)journal.LocalEndpoint).Port} 2>&1
            export JOURNAL_STREAM=0:$(stat -Lc %i /proc/$$/fd/1)
            $ZAB server --config {config} --data {_files.PathOf("data")} --until-input-ends {options}
            """);
        using var timeout = new CancellationTokenSource(Hang.Limit);
        using var connection = await journal.AcceptTcpClientAsync(timeout.Token);
        using var lines = new StreamReader(connection.GetStream());

        var line = await lines.ReadLineAsync(timeout.Token);
        if (line!.Contains(ProgramVersion.Own)) line = await lines.ReadLineAsync(timeout.Token);

        Assert.Matches(expected, line);
    }

    [System.Runtime.InteropServices.DllImport("libc")]
    private static extern int setfsuid(int user);

    private void Write(Action<ServerLog> write, bool isJson = false, int keep = 9, int maxBytes = 1 << 20)
    {
        var settings = new LogSettings(default, default, false, isJson, Log, maxBytes, keep);
        using var target = LogTargets.ForFile(Log, settings, _files.PathOf("data"), _files.PathOf("zab.conf"));
        write(new ServerLog(target));
    }
}
