using System.Text.RegularExpressions;
using Akka.Zab.Client;

namespace Akka.Zab.Testing;

/// <summary>Starts servers on loopback from the files in <c>hocon/</c>. Only host names, ports and folders are replaced.</summary>
internal sealed partial class ExampleServers : IAsyncDisposable
{
    private const int Servers = 4;

    private readonly TestFolder _folder = new("example");
    private readonly int[] _akka = FreePorts.Of(Servers);
    private readonly int[] _client = FreePorts.Of(Servers);
    private readonly Dictionary<int, ZabProcess> _processes = [];

    /// <summary>The servers' environment variables.</summary>
    public Dictionary<string, string> Environment { get; } = [];

    /// <summary>The folder of the example files. A release needs its own, because it refuses later keys.</summary>
    public string Examples { get; init; } = Repository.Hocon;

    public string ClientAddress(int server) => $"127.0.0.1:{_client[server - 1]}";

    /// <summary>The client addresses of the first three servers.</summary>
    public string Hosts => string.Join(',', Enumerable.Range(1, 3).Select(ClientAddress));

    /// <summary>Where the server's actor system listens.</summary>
    public int AkkaPort(int server) => _akka[server - 1];

    /// <summary>Starts a server.</summary>
    /// <param name="example">The name of the file.</param>
    /// <param name="server">Its id.</param>
    /// <param name="more">Further arguments of the program.</param>
    public ZabProcess Start(string example, int server, params string[] more)
    {
        Environment["ZAB_ID"] = $"{server}";
        return _processes[server] = ZabProcess.StartWith(Environment, ["server", "--config", Write(example, server), .. more]);
    }

    /// <summary>Stops a server, and starts another build of the program in its place.</summary>
    /// <param name="example">The name of the file.</param>
    /// <param name="server">Its id.</param>
    /// <param name="build">The other build's <c>zab.dll</c>.</param>
    /// <param name="meanwhile">Runs while the server is down.</param>
    public async Task<ZabProcess> ReplaceAsync(string example, int server, string build, Func<Task> meanwhile)
    {
        _processes[server].Terminate();
        await _processes[server].ExitAsync();
        await _processes[server].DisposeAsync();
        await meanwhile();
        return StartBuild(example, server, build);
    }

    /// <summary>Starts a server of another build of the program, given its <c>zab.dll</c>.</summary>
    public ZabProcess StartBuild(string example, int server, string build)
    {
        Environment["ZAB_ID"] = $"{server}";
        return _processes[server] = ZabProcess.StartBuild(build, Environment, "server", "--config", Write(example, server));
    }

    /// <summary>A client of the first three servers; it waits until one of them serves.</summary>
    public async Task<ZabClient> ConnectAsync(ZabClientOptions? options = null, string? hosts = null)
    {
        try
        {
            return await ZabClient.ConnectAsync(
                hosts ?? Hosts, (options ?? new()) with { ConnectTimeout = Hang.Limit });
        }
        catch (OperationTimeoutException e)
        {
            throw new InvalidOperationException(
                $"No server served:\n{string.Join("\n---\n", _processes.Values.Select(process => process.Output))}", e);
        }
    }

    /// <summary>Returns an example file, adapted to this server and machine.</summary>
    public string Read(string example, int server)
    {
        var text = File.ReadAllText(Path.Combine(Examples, example));
        text = OthersPort().Replace(text, place =>
        {
            var id = int.Parse(place.Groups["id"].ValueSpan);
            return $"127.0.0.1:{(place.Groups["port"].Value == "4051" ? _akka : _client)[id - 1]}";
        });
        text = OthersName().Replace(text, "127.0.0.1").Replace("0.0.0.0", "127.0.0.1")
            .Replace("\"::\"", "\"127.0.0.1\"");
        text = OwnPort().Replace(text, place => $"port = {(place.Groups[1].Value == "4051" ? _akka : _client)[server - 1]}");
        return DataFolder().Replace(text, $"data-dir = \"{_folder}/data-{server}\"");
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_processes.Values.Select(process => process.DisposeAsync().AsTask()));
        _folder.Dispose();
    }

    /// <summary>Writes a server's settings, and returns the path of the file.</summary>
    public string Write(string example, int server)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_folder, $"{server}")).FullName;
        // Some examples include others from the same folder.
        foreach (var file in Directory.GetFiles(Examples, "*.conf"))
            File.WriteAllText(Path.Combine(folder, Path.GetFileName(file)), Read(Path.GetFileName(file), server));
        return Path.Combine(folder, example);
    }

    [GeneratedRegex(@"(zab|app)(?<id>\d)\.example\.com:(?<port>\d+)")]
    private static partial Regex OthersPort();

    [GeneratedRegex(@"(zab|app)\d\.example\.com")]
    private static partial Regex OthersName();

    [GeneratedRegex(@"(?<!-)\bport = (4051|2181|2281)")]
    private static partial Regex OwnPort();

    [GeneratedRegex("data-dir = \".*\"")]
    private static partial Regex DataFolder();
}
