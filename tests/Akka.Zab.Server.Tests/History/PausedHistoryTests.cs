using Akka.Zab.Client;
using Akka.Zab.Server.Cli.History;

namespace Akka.Zab.Server.Tests.History;

/// <summary>A server that keeps serving while its disk has no room for the history.</summary>
public sealed class PausedHistoryTests : IAsyncLifetime
{
    private readonly FolderOfFiles _files = new();
    private AdminServer _server = null!;
    private ZabClient _zab = null!;
    private long _then;

    private string Point => $"0x{_then:x}";

    public async Task InitializeAsync()
    {
        _server = await AdminServer.StartAsync($"akka.zab.data-dir = \"{_files.PathOf("data").Escaped()}\"");
        _zab = await ZabClient.ConnectAsync(_server.Clients);
        await _zab.CreateAsync("/config", [], CreateMode.Container);
        _then = (await _zab.CreateAsync("/config/port", "8080"u8.ToArray())).Stat.CreatedZxid;
        await _server.PauseHistoryAsync();
        await _zab.SetDataAsync("/config/port", "0"u8.ToArray());
    }

    public async Task DisposeAsync()
    {
        await _zab.DisposeAsync();
        await _server.DisposeAsync();
        _files.Dispose();
    }

    [Fact]
    public async Task No_undo_is_planned()
    {
        await Assert.ThrowsAsync<HistoryUnavailableException>(
            () => _zab.PlanUndoAsync("/config", HistoryPoint.FromZxid(_then)));
        await Assert.ThrowsAsync<HistoryUnavailableException>(() => _zab.PlanUndoAsync(_then));
    }

    [Theory]
    [InlineData("undo /config --to POINT --yes"), InlineData("undo POINT --yes")]
    [InlineData("diff POINT now /config"), InlineData("history /config")]
    public async Task A_refusal_names_what_still_works(string line)
    {
        var (exitCode, _, errors) = await RunAsync(line.Replace("POINT", Point, StringComparison.Ordinal).Split(' '));

        Assert.Equal(ExitCode.Refused, exitCode);
        Assert.Matches("history ends at.*zab get PATH --at.*zab export PATH --from DATA/history --at.*import", errors);
    }

    [Fact]
    public async Task The_advised_export_and_import_restore_the_value()
    {
        var (history, file) = (_files.PathOf("data/history"), _files.PathOf("config.json"));

        Assert.Equal(0, (await RunAsync("export", "/config", "--from", history, "--at", Point, "-o", file)).ExitCode);
        var (exitCode, _, errors) = await RunAsync("import", file, "--overwrite");

        Assert.Equal((0, ""), (exitCode, errors));
        Assert.Equal("8080"u8.ToArray(), (await _zab.GetDataAsync("/config/port")).Data);
    }

    [Fact]
    public async Task A_prune_prints_no_way_back()
    {
        var file = Export("""{ "path": "/config", "text": "" }""");

        var (exitCode, output, _) = await RunAsync("import", file, "--data-only", "--prune", "--yes");

        Assert.Equal(0, exitCode);
        Assert.Contains("no way back", output);
        Assert.DoesNotContain("zab undo", output);
    }

    [Fact]
    public async Task An_import_warns_of_types_and_of_counters_that_the_history_lacks()
    {
        var file = Export("""{ "path": "/config", "text": "a" }, { "path": "/config/q", "text": "", "sequence": 5 }""");
        await _zab.CreateAsync("/config/q", []);
        await _zab.DeleteAsync("/config/q");

        var (exitCode, _, errors) = await RunAsync("import", file, "--data-only", "--overwrite");

        Assert.Equal(0, exitCode);
        Assert.Contains("/config is a container", errors);
        Assert.Contains("handed out again below /config/q", errors);
    }

    [Fact]
    public async Task A_server_whose_history_is_current_is_chosen()
    {
        await using var current = await AdminServer.StartAsync();

        var chosen = await HistoryServer.SortAsync(
            $"{_server.Clients},{current.Clients}",
            static (servers, stop) => ZabClient.ConnectAsync(servers, cancellation: stop), Timeout.InfiniteTimeSpan,
            default);

        Assert.Equal($"{current.Clients},{_server.Clients}", chosen);
    }

    private string Export(string znodes) => _files.Write(
        "export.json", $$"""{ "format": "zab-export", "version": 1, "root": "/config", "znodes": [{{znodes}}] }""");

    private Task<(int ExitCode, string Output, string Errors)> RunAsync(params string[] arguments) =>
        InProcessCommand.RunAsync([.. arguments, "--servers", _server.Clients]);
}
