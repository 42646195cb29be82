using System.Net;
using System.Net.Sockets;
using System.Text;
using Akka.Event;
using Akka.Zab.Hosting;
using Akka.Zab.Migration;
using Akka.Zab.Server.Cli.Migration;
using Akka.Zab.ZooKeeper.Words;

namespace Akka.Zab.Migration.Tests;

/// <summary>The check and the watch of a ZooKeeper whose log ended at zxid 2 when it was imported.</summary>
public sealed class MigrationWatchTests : IDisposable
{
    private const int CloseSession = -11;

    private static readonly DateTimeOffset _start = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly HandwrittenFiles _old = new();
    private readonly FolderOfFiles _new = new();
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly MigrationAlarm _alarm = new();
    private readonly List<string> _problems = [];

    public MigrationWatchTests()
    {
        _listener.Start();
        WriteLog(1, 2);
        Source.Save(_new.Folder);
    }

    private MigrationSource Source => SourceRecorder.Of([ZooKeeperSource.Resolve(_old.Folder)], null, null, 2);

    private int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Dispose()
    {
        _listener.Dispose();
        _old.Dispose();
        _new.Dispose();
    }

    [Theory]
    [InlineData(1L, 2L, 3L)]
    [InlineData(3L)]
    [InlineData(0x500000001)]
    public async Task Later_writes_prevent_the_first_start_until_the_operator_accepts_them(params long[] zxids)
    {
        WriteLog(zxids);

        var refusal = await Assert.ThrowsAsync<RefusedException>(() => Open()!.CheckFirstStartAsync(default));

        Assert.Contains($"{_old.Folder} has transactions after zxid 0x2", refusal.Message);
        File.Delete(refusal.Message.Split("delete ")[1].TrimEnd('.'));
        Assert.Null(Open());
        Assert.True(MigrationSource.IsIn(_new.Folder));

        // A cut-over has already asked about what it leaves out.
        Source.AtEndOfLogs().Save(_new.Folder);
        await Open()!.CheckFirstStartAsync(default);
    }

    [Fact]
    public async Task An_import_of_an_outdated_copy_is_exposed_by_the_folder_in_the_settings()
    {
        using var copy = new HandwrittenFiles();
        copy.Log(HandwrittenFiles.Record(1, -10, 4000));
        var (config, data) = (Path.Combine(_new.Folder, "zoo.cfg"), Path.Combine(_new.Folder, "data"));
        await File.WriteAllTextAsync(config, $"dataDir={_old.Folder}\nclientPort={Port}\n");

        var (_, _, errors) = await InProcessCommand.RunAsync(
            "migrate", "from-files", copy.Folder, "--config", config, "--data", data);

        Assert.Contains($"{_old.Folder} has later transactions", errors);
        Assert.Contains(new ImportedLogs(_old.Folder, 1), MigrationSource.Load(data).Source.Logs);
    }

    [Fact]
    public async Task The_watch_lasts_a_week_across_restarts_and_repeats_its_error_hourly()
    {
        await CheckAsync(Open()!, hours: 0);
        Assert.Null(_alarm.Text);
        WriteLog(3);
        Assert.False(await CheckAsync(Open()!, hours: 168));

        var restarted = Open()!;
        await restarted.CheckFirstStartAsync(default);
        foreach (var hours in new[] { 167, 167.5, 168 }) Assert.True(await CheckAsync(restarted, hours));

        Assert.Equal([_alarm.Text!, _alarm.Text!], _problems);
        File.Delete(MigrationSource.WatchFile(_new.Folder));
        Assert.False(await CheckAsync(restarted, hours: 168));
        Assert.Null(_alarm.Text);
    }

    [Fact]
    public async Task An_empty_log_or_a_deleted_folder_is_no_alarm_and_damage_is_one_warning()
    {
        var watch = Open()!;
        _old.Write("log.3", new byte[64]);
        await CheckAsync(watch, hours: 0);
        Directory.Delete(_old.Folder, recursive: true);
        await CheckAsync(watch, hours: 1);
        Directory.CreateDirectory(_old.Folder);
        Assert.Empty(_problems);

        _old.Write("log.3", [.. "This is not a transaction log."u8]);
        await CheckAsync(watch, hours: 2);
        await CheckAsync(watch, hours: 4);

        Assert.Contains("may go unnoticed", Assert.Single(_problems));
    }

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    [InlineData("""{"logs":[null],"ports":[]}""")]
    public void A_damaged_record_is_a_warning(string text)
    {
        _new.Write("migration-source", text);

        Assert.Null(Open());
        Assert.Contains("migration-source", Assert.Single(_problems));
    }

    [Theory]
    [Trait("Tier", "System")]
    [InlineData("Zookeeper version: 3.8.0-1, built on 2024-01-01\n", true)]
    [InlineData("Zookeeper version: OURS\n", false)]
    [InlineData(FourLetterWords.NotServing, false)]
    [InlineData("", false)]
    public async Task Only_ZooKeeper_at_a_client_port_is_an_alarm(string answer, bool isAlarm)
    {
        new MigrationSource([], [new("127.0.0.1", Port, IsElection: false)]).Save(_new.Folder);

        var check = CheckAsync(Open()!, hours: 0);
        using (var client = await _listener.AcceptTcpClientAsync())
        {
            await client.GetStream().ReadExactlyAsync(new byte[4]);
            await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(answer.Replace("OURS", WordAnswers.Version)));
        }
        await check;

        Assert.Equal(isAlarm, _alarm.Text is not null);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task An_open_election_port_is_an_alarm_unless_a_new_server_has_it()
    {
        new MigrationSource([], [new("127.0.0.1", Port, IsElection: true)]).Save(_new.Folder);

        await CheckAsync(Open($"akka.zab.client-port.port={Port}")!, hours: 0);
        Assert.False(_listener.Pending());
        await CheckAsync(Open()!, hours: 0);

        Assert.Contains($"election port 127.0.0.1:{Port} is open", _alarm.Text);
    }

    [Theory]
    [InlineData("clientPort=1", "localhost 1")]
    [InlineData("clientPort=1\nclientPortAddress=::1", "::1 1")]
    [InlineData("server.1=0.0.0.0:1:2;3\nserver.2=b:4:5:observer;0.0.0.0:6", "localhost 3, b 6, localhost 2")]
    [InlineData("server.1=[::1]:1:2|b:1:3;4\nclientPort=none", "::1 4, ::1 2, b 3")]
    public void The_addresses_come_from_the_zoo_cfg(string lines, string ports)
    {
        var source = SourceRecorder.Of([], _new.Write("zoo.cfg", lines), null, 0);

        Assert.Equal(ports, string.Join(", ", source.Ports.Select(port => $"{port.Host} {port.Port}")));
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_server_checks_the_files_of_its_import_before_it_starts_and_while_it_serves()
    {
        using var sample = new ZooKeeperSample("plain");
        var ports = FreePorts.Of(2);
        var file = _new.Write("zab.conf", $$"""
            akka.zab.client-port { host = "127.0.0.1", port = {{ports[0]}} }
            akka.zab.admin { host = "127.0.0.1", port = {{ports[1]}} }
            """);
        string[] settings = ["--config", file, "--data", Path.Combine(_new.Folder, "data")];
        var (exitCode, output) = await ZabProcess.RunAsync(["migrate", "from-files", sample.Folder, .. settings]);
        Assert.True(exitCode == 0, output);
        var log = _old.Log(HandwrittenFiles.Record(0x1661, CloseSession));
        var later = Path.Combine(sample.Source.LogFolder!, Path.GetFileName(log));

        File.Move(log, later);
        (exitCode, output) = await ZabProcess.RunAsync(["server", .. settings]);
        Assert.Equal(ExitCode.Refused, exitCode);
        Assert.Contains("after zxid 0x1660", output);

        File.Move(later, log);
        await using var server = ZabProcess.Start(["server", .. settings]);
        await server.LineAsync("Watching the former ZooKeeper");
        File.Move(log, later);
        await server.LineAsync("after zxid 0x1660");
        using var http = new HttpClient();
        var metrics = await http.GetStringAsync($"http://127.0.0.1:{ports[1]}/metrics");
        Assert.Contains("\nzab_migration_source_active 1", metrics);
    }

    private void WriteLog(params long[] zxids) =>
        _old.Log([.. zxids.Select(zxid => HandwrittenFiles.Record(zxid, CloseSession))]);

    private MigrationWatch? Open(params string[] sets)
    {
        var file = _new.Write("zab.conf", "akka.zab.server-id = 1");
        var options = new ServerOptions(file, _new.Folder, sets, null, false);
        return MigrationWatch.Open(ServerPlan.Read(options).Settings, _problems.Add);
    }

    private Task<bool> CheckAsync(MigrationWatch watch, double hours) =>
        watch.CheckAsync(_alarm, Log, _start.AddHours(hours), default);

    private void Log(LogLevel level, string text)
    {
        if (level >= LogLevel.WarningLevel) _problems.Add(text);
    }
}
