namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>Three server processes that are not restarted. Their cluster downs an unreachable node after a few seconds.</summary>
internal sealed class ThreeServers : IAsyncDisposable
{
    static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    readonly string _folder = Directory.CreateTempSubdirectory("zab-cluster-").FullName;
    readonly int[] _ports = FreePorts.Of(6);
    readonly Dictionary<int, ZabProcess> _processes = [];

    /// <summary>The data of each server is in a folder named after its id.</summary>
    public string Folder => _folder;

    public string Address(int server) => $"akka.tcp://zab@127.0.0.1:{_ports[server - 1]}";

    public string ClientAddress(int server) => $"127.0.0.1:{_ports[server + 2]}";

    public ZabProcess this[int server] => _processes[server];

    public void Start(params int[] servers)
    {
        var members = string.Join(", ", Enumerable.Range(1, 3).Select(
            id => $$"""{ id = {{id}}, address = "{{Address(id)}}", client = "{{ClientAddress(id)}}" }"""));
        foreach (var id in servers)
        {
            var config = Path.Combine(_folder, $"{id}.conf");
            File.WriteAllText(config, $$"""
                akka.zab {
                  server-id = {{id}}
                  members = [{{members}}]
                  tick-time = 500ms
                  client-port { host = "127.0.0.1", port = {{_ports[id + 2]}} }
                }
                akka.cluster.split-brain-resolver { stable-after = 3s, down-all-when-unstable = off }
                """);
            _processes[id] = ZabProcess.Start("server", "--config", config, "--data", Path.Combine(_folder, $"{id}"));
        }
    }

    /// <summary>Kill -9.</summary>
    public async Task KillAsync(params int[] servers)
    {
        foreach (var id in servers) ZabProcess.Signal(this[id].Id, "KILL");
        foreach (var id in servers)
        {
            await this[id].ExitAsync();
            await this[id].DisposeAsync();
            _processes.Remove(id);
        }
    }

    /// <summary>Waits until all of these serve.</summary>
    public async Task ServeAsync(params int[] servers)
    {
        using var timeout = new CancellationTokenSource(_timeout);
        foreach (var id in servers)
            while (!(await ServerReport.AskAsync(ClientAddress(id), _timeout, timeout.Token)).Serves)
                await Task.Delay(50, timeout.Token);
    }

    public async ValueTask DisposeAsync()
    {
        // A suspended process handles no other signal.
        foreach (var process in _processes.Values) ZabProcess.Signal(process.Id, "CONT");
        await Task.WhenAll(_processes.Values.Select(process => process.DisposeAsync().AsTask()));
        Directory.Delete(_folder, recursive: true);
    }
}
