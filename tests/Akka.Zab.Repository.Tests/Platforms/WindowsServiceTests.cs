using System.Text;
using Akka.Zab.Client;

namespace Akka.Zab.Repo.Tests.Platforms;

/// <summary>The tests that install a service exist only in ".ci/run windows", whose Wine prefix is temporary.</summary>
public sealed class WindowsServiceTests : IDisposable
{
    /// <summary>Names the file to which Wine prints the event log.</summary>
    private const string WineLog = "ZAB_WINE_LOG";

    private const string Stops = "This server stops: the service was stopped.";
    private const int ERROR_INVALID_DATA = 13;

    private readonly FolderOfFiles _files = new();
    private readonly int _port = FreePorts.One();

    private string Log => _files.PathOf("zab.log");

    private string Data => _files.PathOf("data");

    private static string Events => Read(Environment.GetEnvironmentVariable(WineLog)!);

    public void Dispose() => _files.Dispose();

    [OptInFact(WineLog)]
    public async Task A_service_serves_and_stops_in_order()
    {
        await using var service = Start("", "--data", Data);
        await service.WhenRunningAsync();
        await LoggedAsync("serves after");
        await LoggedAsync("ZooKeeper clients");
        await using (var client = await ZabClient.ConnectAsync($"127.0.0.1:{_port}"))
            await client.CreateAsync("/a", []);

        Assert.Equal(0, await service.StopAsync());

        Assert.Contains(Stops, Read(Log));
    }

    [OptInFact(WineLog)]
    public async Task A_service_runs_and_stops_without_a_quorum()
    {
        var members = new MemberList(FreePorts.Of(3));
        await using var service = Start(
            $"{members.Hocon}\nakka {{ loglevel = INFO, zab.server-id = 1 }}", "--data", Data);
        await service.WhenRunningAsync();
        await LoggedAsync("ZooKeeper clients");

        Assert.Equal(0, await service.StopAsync());

        Assert.Contains(Stops, Read(Log));
        Assert.DoesNotContain("serves after", Read(Log));
    }

    [OptInFact(WineLog)]
    public async Task A_service_with_a_relative_data_folder_fails_and_leaves_its_reason()
    {
        await using var service = Start("");

        Assert.Null(await service.WhenStoppedAsync());

        Assert.All([Events, Read(Log)], static text => Assert.Contains("data-dir needs an absolute path", text));
    }

    [OptInFact(WineLog)]
    public async Task A_wrong_command_line_is_in_the_event_log()
    {
        await using var service = Start("", "--dta", Data);

        await service.WhenStoppedAsync();

        Assert.Contains("has no option --dta", Events);
    }

    [OptInFact(WineLog)]
    public async Task Damaged_data_is_reported_as_a_stop_which_Windows_does_not_restart()
    {
        _files.Write("data/journal.db", new string('x', 8192));
        await using var service = Start("", "--data", Data);

        Assert.Equal(ERROR_INVALID_DATA, await service.WhenStoppedAsync());

        Assert.All([Events, Read(Log)], static text => Assert.Contains("is damaged", text));
    }

    [Theory]
    [InlineData("akka.zab.data-dir", "data")]
    [InlineData("akka.zab.data-dir", "C:data")]
    [InlineData("akka.zab.log.file", "zab.log")]
    [InlineData("akka.zab.backup.folder", "backups")]
    [InlineData("akka.zab.journal.connection-string", "Data Source=journal.db")]
    public void A_relative_setting_is_refused(string name, string value) =>
        AssertRefused(name, Options($"{name} = \"{value}\""));

    [Fact]
    public void A_relative_option_is_refused()
    {
        AssertRefused("--config", Options("") with { ConfigFile = "zab.conf" });
        AssertRefused("--data", Options("") with { Data = "data" });
        AssertRefused("--log", Options("") with { Log = "zab.log" });
    }

    [Fact]
    public void The_data_folder_may_come_from_the_settings_or_the_option()
    {
        Assert.Equal(Data, WindowsServicePlan.Read(Options("")).Settings.DataFolder);
        var overridden = Options("akka.zab.data-dir = relative") with { Data = Data };
        Assert.Equal(Data, WindowsServicePlan.Read(overridden).Settings.DataFolder);
    }

    private static void AssertRefused(string name, ServerOptions options) => Assert.Contains(
        $"{name} needs an absolute path",
        Assert.Throws<RefusedException>(() => WindowsServicePlan.Read(options)).Message);

    private static string Read(string file) =>
        File.Exists(file) ? Encoding.UTF8.GetString(OpenFile.ReadAllBytes(file)) : "";

    private ServerOptions Options(string settings) => new(
        _files.Write("zab.conf", $"akka.zab.data-dir = \"{Data.Escaped()}\"\n{settings}"), null, [], Log, false);

    private InstalledService Start(string settings, params string[] options)
    {
        var config = _files.Write("zab.conf", $$"""
            akka.zab.client-port { host = "127.0.0.1", port = {{_port}} }
            {{settings}}
            """);
        return new InstalledService(["server", "--config", config, "--log", Log, .. options]);
    }

    private Task<string> LoggedAsync(string text) =>
        Poll.ForAsync(() => Task.FromResult(Read(Log)), log => log.Contains(text), Hang.Limit);
}
