using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Akka.Zab.Server.Tests;

/// <summary>When <c>zab dev</c> reports a server, which can serve clients before its HTTP port is open.</summary>
[Trait("Tier", "System")]
public sealed class DevReadinessTests : IDisposable
{
    private readonly FolderOfFiles _files = new();
    private readonly int _clientPort = FreePorts.One();

    private int Server => int.Parse(File.ReadAllText(_files.PathOf("1/pid")), CultureInfo.InvariantCulture);

    public void Dispose() => _files.Dispose();

    [ToolFact("/proc/self/stat")]
    public async Task A_server_is_reported_only_when_its_HTTP_port_is_open()
    {
        var port = FreePorts.One();
        // A server loads the console just before it opens the HTTP port.
        var slowHttp = new Dictionary<string, string>
        {
            ["DOTNET_STARTUP_HOOKS"] = typeof(ZabProcess).Assembly.Location,
            ["HELD_ASSEMBLY"] = "Akka.Zab.Console",
        };
        await using var dev = ZabProcess.StartWith(slowHttp, Arguments(port));
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{port}") };

        var epoch = 0;
        foreach (var report in (string[])["ready: ", "serves again"])
        {
            await dev.LineAsync($"leads, epoch {++epoch}");
            await KillServerAsync(dev);
            Assert.DoesNotContain(report, dev.Output);

            await dev.LineAsync($"leads, epoch {++epoch}");
            ZabProcess.Signal(Server, "CONT");
            await dev.LineAsync(report);
            Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/health/ready")).StatusCode);
            await KillServerAsync(dev);
        }
    }

    [Theory]
    [InlineData("text"), InlineData("json")]
    public async Task A_server_whose_HTTP_port_is_taken_is_ready_without_it(string format)
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        var port = ((IPEndPoint)taken.LocalEndpoint).Port;

        await using var dev = ZabProcess.Start([.. Arguments(port), "--set", $"akka.zab.log.format={format}"]);

        await dev.LineAsync("so server 1 has no HTTP port");
        Assert.Equal($"ready: 127.0.0.1:{_clientPort}", await dev.LineAsync("ready: "));
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public async Task Only_the_HTTP_port_of_the_settings_is_announced(bool isOff)
    {
        var port = FreePorts.One();
        await using var dev = ZabProcess.Start(
            [.. Arguments(FreePorts.One()), "--set", $"akka.zab.admin.port={(isOff ? "off" : port)}"]);

        await dev.LineAsync("ready: ");

        Assert.Equal(
            isOff ? [] : [$"zab: HTTP at http://127.0.0.1:{port}"],
            dev.Output.Split('\n', StringSplitOptions.TrimEntries).Where(static line => line.Contains("HTTP")));
    }

    private string[] Arguments(int httpPort) =>
    [
        "dev", "--servers", "1", "--data", _files.Folder, "--client-port", $"{_clientPort}",
        "--akka-port", $"{FreePorts.One()}", "--http-port", $"{httpPort}",
    ];

    private async Task KillServerAsync(ZabProcess dev)
    {
        ZabProcess.Signal(Server, "KILL");
        await dev.LineAsync("restarting it");
    }
}
