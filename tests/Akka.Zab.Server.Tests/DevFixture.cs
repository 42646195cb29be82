using System.Globalization;

// Half of the time they wait: for sessions and clusters to give somebody up, and for servers to start.
[assembly: CollectionBehavior(MaxParallelThreads = 3)]

namespace Akka.Zab.Server.Tests;

/// <summary>An ensemble of three processes on free ports, with its data in a folder of its own.</summary>
internal sealed class DevFixture : IAsyncDisposable
{
    const int Servers = 3;

    readonly string _folder = Directory.CreateTempSubdirectory("zab-test-").FullName;
    readonly int _clientPort = FreePorts.InARow(Servers);
    readonly int _remotePort = FreePorts.InARow(Servers);
    string? _program;
    bool _hasHttp;
    ZabProcess? _dev;

    public ZabProcess Dev => _dev!;

    public IReadOnlyList<int> Ports => [.. Enumerable.Range(_clientPort, Servers)];

    /// <summary>The Akka addresses of the servers.</summary>
    public IReadOnlyList<string> Addresses
        => [.. Enumerable.Range(_remotePort, Servers).Select(port => $"akka.tcp://zab@127.0.0.1:{port}")];

    /// <summary>The first server's.</summary>
    public int HttpPort { get; private init; }

    public string Hosts => string.Join(',', Ports.Select(port => $"127.0.0.1:{port}"));

    /// <summary>Starts on data that are there already.</summary>
    /// <param name="prepare">Puts them into the folder.</param>
    public static async Task<(DevFixture Ensemble, T Prepared)> StartOnAsync<T>(
        Func<string, Task<T>> prepare, Func<T, string[]> options)
    {
        var fixture = new DevFixture();
        var prepared = await prepare(fixture._folder);
        await fixture.RestartAsync(options(prepared));
        return (fixture, prepared);
    }

    public static Task<DevFixture> StartAsync(params string[] more) => StartAsync(new DevFixture(), more);

    /// <summary>Starts another copy of the program.</summary>
    public static Task<DevFixture> StartWithAsync(string program, params string[] more) => StartAsync(new DevFixture { _program = program }, more);

    /// <summary>Starts it with its HTTP ports, which the others do without.</summary>
    public static Task<DevFixture> StartWithHttpAsync(params string[] more) =>
        StartAsync(new DevFixture { _hasHttp = true, HttpPort = FreePorts.InARow(Servers) }, more);

    static async Task<DevFixture> StartAsync(DevFixture fixture, params string[] more)
    {
        try
        {
            await fixture.RestartAsync(more);
            return fixture;
        }
        catch
        {
            await fixture.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts an ensemble on the same data; the one before must have ended.</summary>
    public async Task RestartAsync(params string[] more)
    {
        string[] arguments =
            ["dev", "--data", _folder, "--client-port", $"{_clientPort}", "--remote-port", $"{_remotePort}", "--admin-port", $"{(_hasHttp ? HttpPort : 0)}", .. more];
        _dev = _program is null ? ZabProcess.Start(arguments) : ZabProcess.StartProgram(_program, arguments);
        await _dev.LineAsync("ready: ");
    }

    /// <summary>Stops it cleanly.</summary>
    public async Task<int> StopAsync()
    {
        Dev.Terminate();
        return await Dev.ExitAsync();
    }

    /// <summary>The id of the process of a server, 1 being the first.</summary>
    public int ProcessOf(int server)
        => int.Parse(File.ReadAllText(Path.Combine(_folder, $"{server}", "pid")), CultureInfo.InvariantCulture);

    /// <summary>Kill -9.</summary>
    public void Kill(params int[] servers)
    {
        foreach (var process in servers.Select(ProcessOf).ToArray()) ZabProcess.Signal(process, "KILL");
    }

    /// <summary>The server that has this client port.</summary>
    public int ServerAt(int port) => port - _clientPort + 1;

    /// <summary>Waits until all of these servers, which were killed, serve again.</summary>
    public async Task ServeAgainAsync(params int[] servers)
    {
        var missing = servers.ToHashSet();
        while (missing.Count > 0)
        {
            var line = await Dev.LineAsync("serves again");
            missing.RemoveWhere(server => line.Contains($"server {server} serves again"));
        }
    }

    /// <summary>The server that leads.</summary>
    public async Task<int> LeaderAsync()
    {
        for (var i = 0; i < Servers; i++)
        {
            var report = await ServerReport.AskAsync(
                $"127.0.0.1:{Ports[i]}", TimeSpan.FromSeconds(5), CancellationToken.None);
            if (report.Leads) return i + 1;
        }
        throw new InvalidOperationException("No server leads.");
    }

    /// <summary>Waits until all servers serve, under one leader.</summary>
    public async Task SettledAsync()
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (true)
        {
            var reports = await Task.WhenAll(Ports.Select(
                port => ServerReport.AskAsync($"127.0.0.1:{port}", TimeSpan.FromSeconds(5), patience.Token)));
            if (reports.All(report => report.Serves) && reports.Count(report => report.Leads) == 1) return;
            await Task.Delay(50, patience.Token);
        }
    }

    public string Log(int server) => File.ReadAllText(Path.Combine(_folder, $"{server}", "server.log"));

    public async ValueTask DisposeAsync()
    {
        if (_dev is not null) await _dev.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }
}
