using Akka.Zab.Testing;

namespace Akka.Zab.Sample.Demo;

/// <summary>Servers from <c>zab init</c> and the application's nodes, as processes on free loopback ports.</summary>
/// <param name="zab">The path of <c>zab.dll</c>.</param>
public sealed class LocalDeployment(string zab) : IAsyncDisposable
{
    private const string Host = "127.0.0.1";
    private const int Size = 3;

    private readonly List<(string Name, ZabProcess Process)> _started = [];
    private readonly Dictionary<int, ZabProcess> _servers = [], _nodes = [];
    private readonly int _clientPort = FreePorts.InARow(Size);

    // The servers come first, then the nodes and one spare. So a server leads the Akka cluster.
    private readonly int _akkaPort = FreePorts.InARow(Size + Size + 1);

    /// <summary>The temporary folder with the settings, certificates, data and ledgers.</summary>
    public string Folder { get; } = Directory.CreateTempSubdirectory("zab-sample-").FullName;

    /// <summary>The first server's HTTP port; the others follow it.</summary>
    public int HttpPort { get; } = FreePorts.InARow(Size);

    /// <summary>The latest process of each server, by its id.</summary>
    public IReadOnlyDictionary<int, ZabProcess> Servers => _servers;

    /// <summary>The latest process of each node, by its number.</summary>
    public IReadOnlyDictionary<int, ZabProcess> Nodes => _nodes;

    /// <summary>All processes, including those that have exited.</summary>
    public IReadOnlyList<(string Name, ZabProcess Process)> Started => _started;

    /// <summary>The options with which a <c>zab</c> command connects as the superuser.</summary>
    public string[] AsAdmin =>
        ["--servers", AddressesFrom(_clientPort), "--ca", PathOf("admin/ca.pem"), "--cert", PathOf("admin/admin.pem")];

    /// <summary>Starts three servers, sets the price to 1, and starts three nodes.</summary>
    public async Task StartAsync()
    {
        await RunAsync(
            "init", Host, Host, Host, "--client", "orders", "--seed-nodes-for", "orders", "--output", Folder,
            "--akka-port", $"{_akkaPort}", "--client-port", $"{_clientPort}", "--http-port", $"{HttpPort}");
        for (var id = 1; id <= Size; id++) await File.AppendAllTextAsync(SettingsOf(id), DemoSettings.Cluster);
        await Task.WhenAll(Enumerable.Range(1, Size).Select(StartServerAsync));
        await RunAsync(["create", "/price", "1", .. AsAdmin]);
        for (var number = 1; number <= Size; number++) StartNode(number);
    }

    /// <summary>Starts a server, and waits until it serves.</summary>
    public Task StartServerAsync(int id)
    {
        _servers[id] = ZabProcess.StartBuild(
            zab, new Dictionary<string, string>(), "server", "--config", SettingsOf(id));
        _started.Add(($"server {id}", _servers[id]));
        return _servers[id].LineAsync("serves after");
    }

    /// <summary>Starts one of the nodes 1 to 4.</summary>
    public void StartNode(int number)
    {
        _nodes[number] = ZabProcess.StartProgram(
            Command.DotNetHost, typeof(Node).Assembly.Location,
            "node", $"{_akkaPort + Size + number - 1}", AddressesFrom(_clientPort), Folder, Host, DemoSettings.Node);
        _started.Add(($"node {number}", _nodes[number]));
    }

    /// <summary>Runs a <c>zab</c> command.</summary>
    /// <exception cref="InvalidOperationException">The command has failed.</exception>
    public Task RunAsync(params string[] arguments) => ZabProcess.CommandFor(arguments, zab).OutputAsync();

    public async ValueTask DisposeAsync()
    {
        foreach (var (_, process) in _started) await process.DisposeAsync();
        Directory.Delete(Folder, recursive: true);
    }

    private static string AddressesFrom(int first) =>
        string.Join(',', Enumerable.Range(first, Size).Select(port => $"{Host}:{port}"));

    private string PathOf(string file) => Path.Combine(Folder, file);

    private string SettingsOf(int server) => PathOf($"server-{server}/zab.conf");
}
