namespace Akka.Zab.Server.Tests.Operation;

/// <summary>A data folder that the next reboot empties.</summary>
[Trait("Tier", "System")]
public sealed class DataInMemoryTests : IDisposable
{
    private const string Finding = "The data folder is in memory", Switch = "ZAB_DATA_IN_MEMORY";

    private readonly FolderOfFiles _files = new();
    private readonly string _inMemory = $"/dev/shm/zab-{Guid.NewGuid():N}";

    public void Dispose()
    {
        _files.Dispose();
        if (Directory.Exists(_inMemory)) Directory.Delete(_inMemory, recursive: true);
    }

    [Fact]
    public async Task The_check_reports_it_before_the_folder_exists_and_through_a_link()
    {
        var link = Directory.CreateSymbolicLink(_files.PathOf("link"), "/dev/shm").FullName;

        Assert.Contains(Finding, await CheckAsync($"{_inMemory}/zookeeper/data"));
        Assert.Contains(Finding, await CheckAsync($"{link}/{Path.GetFileName(_inMemory)}"));
        Assert.False(Directory.Exists(_inMemory));
    }

    [Fact]
    public async Task The_check_accepts_a_folder_on_a_disk() =>
        Assert.DoesNotContain(Finding, await CheckAsync("/var/lib/zab"));

    [Fact]
    public async Task The_log_and_the_status_report_it()
    {
        var port = FreePorts.One();
        await using var server = ZabProcess.StartWith(
            new Dictionary<string, string> { [Switch] = "" }, "server", "--config", Settings(_inMemory, port));

        await server.LineAsync(Finding);

        var status = AsShipped("status", "--servers", $"127.0.0.1:{port}");
        Assert.True(await Poll.HoldsAsync(
            async () => (await status.RunAsync()).Output.Contains($"{Finding} on server 1"), Hang.Limit, 500));
    }

    private static Command AsShipped(params string[] arguments) =>
        ZabProcess.CommandFor(arguments).With(Switch, "");

    private Task<string> CheckAsync(string folder) => AsShipped("check", Settings(folder, 2181)).OutputAsync();

    private string Settings(string folder, int port) => _files.Write(
        "zab.conf", $$"""akka.zab { data-dir = "{{folder}}", client-port { host = "127.0.0.1", port = {{port}} } }""");
}
