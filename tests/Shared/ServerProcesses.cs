using System.Globalization;
using Akka.Zab.Server.Cli;

namespace Akka.Zab.Testing;

/// <summary>
/// Three server processes on free ports, with their own data folder. Either <c>zab dev</c> starts them and restarts
/// those that die, or the test does with <see cref="Start"/>.
/// </summary>
public sealed class ServerProcesses : IAsyncDisposable, IAsyncLifetime
{
    private const int Servers = 3;

    private readonly TestFolder _folder = new();
    private readonly Dictionary<int, ZabProcess> _unsupervised = [];
    private readonly int _clientPort = FreePorts.InARow(Servers);
    private readonly int _remotePort = FreePorts.InARow(Servers);
    private string? _program;
    private bool _hasHttp;
    private ZabProcess? _dev;

    public ZabProcess Dev => _dev!;

    /// <summary>A server that <see cref="Start"/> has started.</summary>
    public ZabProcess this[int server] => _unsupervised[server];

    /// <summary>The data of each server is in a folder named after its id.</summary>
    public string Folder => _folder;

    public IReadOnlyList<int> Ports => [.. Enumerable.Range(_clientPort, Servers)];

    /// <summary>The Akka addresses of the servers.</summary>
    public IReadOnlyList<string> Addresses => [.. Enumerable.Range(1, Servers).Select(Members.AddressOf)];

    /// <summary>Gives the servers of <see cref="Start"/> the shipped limits, which a silent server exceeds.</summary>
    public bool HasShippedTimes { get; init; }

    /// <summary>Further HOCON for the servers that <see cref="Start"/> starts from now on.</summary>
    public string Settings { get; set; } = "";

    private MemberList Members =>
        new([.. Enumerable.Range(_remotePort, Servers)]) { ClientPorts = Ports, HasShippedTimes = HasShippedTimes };

    /// <summary>The first server's.</summary>
    public int HttpPort { get; private init; }

    public string Hosts => string.Join(',', Ports.Select(port => $"127.0.0.1:{port}"));

    public string Address(int server) => Addresses[server - 1];

    public string ClientAddress(int server) => $"127.0.0.1:{Ports[server - 1]}";

    /// <summary>Starts on data that are there already.</summary>
    /// <param name="prepare">Puts them into the folder.</param>
    public static async Task<(ServerProcesses Ensemble, T Prepared)> StartOnAsync<T>(
        Func<string, Task<T>> prepare, Func<T, string[]> options)
    {
        var fixture = new ServerProcesses();
        var prepared = await prepare(fixture.Folder);
        await fixture.RestartAsync(options(prepared));
        return (fixture, prepared);
    }

    public static Task<ServerProcesses> StartAsync(params string[] more) => StartAsync(new ServerProcesses(), more);

    /// <summary>Starts another copy of the program.</summary>
    public static Task<ServerProcesses> StartWithAsync(string program, params string[] more) =>
        StartAsync(new ServerProcesses { _program = program }, more);

    /// <summary>Starts it with its HTTP ports, which the others do without.</summary>
    public static Task<ServerProcesses> StartWithHttpAsync(params string[] more) =>
        StartAsync(new ServerProcesses { _hasHttp = true, HttpPort = FreePorts.InARow(Servers) }, more);

    private static async Task<ServerProcesses> StartAsync(ServerProcesses fixture, params string[] more)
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
        [
            "dev", "--data", Folder, "--client-port", $"{_clientPort}", "--akka-port", $"{_remotePort}",
            "--http-port", $"{(_hasHttp ? HttpPort : 0)}", .. more,
        ];
        _dev = _program is null ? ZabProcess.Start(arguments) : ZabProcess.StartProgram(_program, arguments);
        await _dev.LineAsync("ready: ");
    }

    /// <summary>Starts a class fixture on first use, or waits until it has recovered from earlier tests.</summary>
    public async Task<ServerProcesses> SharedAsync()
    {
        await (_dev is null ? RestartAsync() : SettledAsync());
        return this;
    }

    /// <summary>Starts servers that nothing restarts.</summary>
    public void Start(params int[] servers)
    {
        foreach (var id in servers)
        {
            var config = Path.Combine(Folder, $"{id}.conf");
            File.WriteAllText(config, Hocon(id));
            _unsupervised[id] = ZabProcess.Start("server", "--config", config, "--data", Path.Combine(Folder, $"{id}"));
        }
    }

    /// <summary>The settings with which <see cref="Start"/> starts a server.</summary>
    public string Hocon(int server) => $$"""
        {{Members.Hocon}}
        {{(HasShippedTimes ? "" : FixtureSettings.ClusterNode)}}
        akka.loglevel = INFO
        akka.zab {
          server-id = {{server}}
          tick-time = 500ms
          client-port { host = "127.0.0.1", port = {{Ports[server - 1]}} }
        }
        akka.cluster.split-brain-resolver.stable-after = 3s
        {{Settings}}
        """;

    /// <summary>Stops a server of <see cref="Start"/> cleanly, and starts it until it serves.</summary>
    public async Task RestartAsync(int server)
    {
        this[server].Terminate();
        await this[server].ExitAsync();
        await this[server].DisposeAsync();
        LogFlood.AssertNone(this[server].Output);
        Start(server);
        await ServeAsync(server);
    }

    /// <summary>Kills servers that <see cref="Start"/> has started, and waits until they have exited.</summary>
    public async Task KillAsync(params int[] servers)
    {
        foreach (var id in servers) ZabProcess.Signal(this[id].Id, "KILL");
        foreach (var id in servers)
        {
            await this[id].DisposeAsync();
            _unsupervised.Remove(id, out var killed);
            LogFlood.AssertNone(killed!.Output);
        }
    }

    /// <summary>Waits until all of these servers serve.</summary>
    public Task ServeAsync(params int[] servers) =>
        Task.WhenAll(servers.Select(id => FourLetterClient.WaitUntilServingAsync(Ports[id - 1])));

    /// <summary>Stops it cleanly.</summary>
    public async Task<int> StopAsync()
    {
        Dev.Terminate();
        return await Dev.ExitAsync();
    }

    /// <summary>The id of the process of a server, 1 being the first.</summary>
    public int ProcessOf(int server)
        => int.Parse(File.ReadAllText(Path.Combine(Folder, $"{server}", "pid")), CultureInfo.InvariantCulture);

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
    public Task SettledAsync() => Poll.ForAsync(
        () => Task.WhenAll(
            Ports.Select(port => ServerReport.AskAsync($"127.0.0.1:{port}", TimeSpan.FromSeconds(5), default))),
        reports => reports.All(report => report.Serves) && reports.Count(report => report.Leads) == 1,
        Hang.Limit);

    public string Log(int server) => File.ReadAllText(LogFile(server));

    private string LogFile(int server) => Path.Combine(Folder, $"{server}", "server.log");

    public async ValueTask DisposeAsync()
    {
        if (_dev is not null) await _dev.DisposeAsync();
        foreach (var server in _unsupervised.Values) await server.DisposeAsync();
        string[] logs =
        [
            .. _unsupervised.Values.Select(server => server.Output),
            .. Enumerable.Range(1, Servers).Where(id => File.Exists(LogFile(id))).Select(Log),
        ];
        _folder.Dispose();
        LogFlood.AssertNone(logs);
    }

    Task IAsyncLifetime.InitializeAsync() => Task.CompletedTask;

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();
}
