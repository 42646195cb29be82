namespace Akka.Zab.Server.Tests;

/// <summary>A server that exits unexpectedly leaves its reason.</summary>
[Trait("Tier", "System")]
public sealed class UnexpectedExitTests : IDisposable
{
    private const string BlockErrors = "mkfifo full; exec 2<>full; dd if=/dev/zero of=full oflag=nonblock 2>/dev/null";

    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("text", @"\[ERROR\]", "")]
    [InlineData("json", "\"level\":\"error\"", BlockErrors)]
    public async Task An_unhandled_exception_reaches_the_log_file_and_ends_the_process(
        string format, string level, string preparation)
    {
        var (port, log) = (FreePorts.InARow(1), _files.PathOf("server.log"));
        var config = _files.Write("zab.conf", $$"""
            akka.zab { log.format = {{format}}, client-port { host = "127.0.0.1", port = {{port}} } }
            """);
        await using var zab = ZabProcess.StartScript("", $"""
            cd {_files.Folder}; ulimit -c 0; {preparation}
            export DOTNET_STARTUP_HOOKS={typeof(ZabProcess).Assembly.Location}
            exec $ZAB server --config {config} --data data --log {log} --until-input-ends
            """);
        await FourLetterClient.WaitUntilServingAsync(port, () => zab.HasExited ? zab.Output : null);

        ZabProcess.Signal(zab.Id, "HUP");

        Assert.NotEqual(0, await zab.ExitAsync());
        Assert.Matches(
            $"{level}.*unhandled exception(?s:.*)An injected fault(?s:.*)at StartupHook",
            await File.ReadAllTextAsync(log));
    }

    [Fact]
    public async Task A_benchmark_keeps_the_log_and_the_exit_code()
    {
        var (_, output) = await Repository.Benchmarks("backup", "1")
            .With("WORK_DIR", _files.Folder).With("PORT_OFFSET", $"{FreePorts.InARow(1) - 2181}")
            .With("ZAB_SETTINGS", "akka.zab.tick-time = never").RunAsync();

        var kept = Assert.Single(Directory.GetFiles(_files.Folder, "zab-exit-1-*.log"));
        Assert.Contains(kept, output, StringComparison.Ordinal);
        Assert.Matches($"exit code {ExitCode.Refused}(?s:.*)tick-time", await File.ReadAllTextAsync(kept));
    }
}
