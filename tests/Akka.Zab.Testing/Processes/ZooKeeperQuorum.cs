namespace Akka.Zab.Testing;

/// <summary>An ensemble of <see cref="ZooKeeperProcess"/> servers on free loopback ports. Server ids start at 1.</summary>
public sealed class ZooKeeperQuorum : IDisposable
{
    private readonly string _folder;
    private readonly string[] _javaOptions;
    private readonly ZooKeeperProcess?[] _servers;

    /// <summary>Configures the servers without starting them.</summary>
    /// <param name="folder">The parent of the servers' folders.</param>
    /// <param name="size">The number of voters.</param>
    /// <param name="settings">More lines of every <c>zoo.cfg</c>.</param>
    /// <param name="javaOptions">The options of every server's virtual machine.</param>
    public ZooKeeperQuorum(string folder, int size, string settings, params string[] javaOptions)
    {
        (_folder, _javaOptions, _servers) = (folder, javaOptions, new ZooKeeperProcess?[size]);
        Ids = [.. Enumerable.Range(1, size)];
        ClientPorts = FreePorts.Of(size);
        var quorumPorts = FreePorts.Of(size);
        QuorumHosts = HostsOf(quorumPorts);
        var members = string.Join('\n', Ids.Select(id => $"server.{id}=127.0.0.1:{quorumPorts[id - 1]}:{FreePorts.One()}"));
        foreach (var id in Ids)
        {
            ZooKeeperProcess.Configure(Folder(id), id, $"""
                standaloneEnabled=false
                clientPortAddress=127.0.0.1
                clientPort={ClientPorts[id - 1]}
                {members}
                {settings}
                """);
        }
    }

    public IReadOnlyList<int> Ids { get; }

    public IReadOnlyList<int> ClientPorts { get; }

    /// <summary>The connection string for clients.</summary>
    public string ClientHosts => HostsOf(ClientPorts);

    /// <summary>The addresses at which a leader accepts learners, separated by commas.</summary>
    public string QuorumHosts { get; }

    /// <summary>The servers that have been started and not killed.</summary>
    public IReadOnlyList<int> Running => [.. Ids.Where(id => _servers[id - 1] is not null)];

    public string QuorumHost(int id) => QuorumHosts.Split(',')[id - 1];

    public string Folder(int id) => Path.Combine(_folder, $"zookeeper-{id}");

    public string ZooCfg(int id) => Path.Combine(Folder(id), "zoo.cfg");

    /// <summary>Starts the servers that are not running, without waiting for them to serve.</summary>
    public void Start()
    {
        foreach (var id in Ids) _servers[id - 1] ??= ZooKeeperProcess.Start(Folder(id), _javaOptions);
    }

    /// <summary>Waits until all running servers serve and one of them leads, and returns its id.</summary>
    public Task<int> LeaderAsync()
    {
        return Poll.ForAsync(FindAsync, static id => id != 0, Hang.Limit, intervalMs: 100);

        async Task<int> FindAsync()
        {
            foreach (var id in Running) await FourLetterClient.WaitUntilServingAsync(ClientPorts[id - 1], () => _servers[id - 1]!.Failure);
            foreach (var id in Running)
            {
                var status = await FourLetterClient.TryAskAsync(ClientPorts[id - 1], "srvr");
                if (status?.Contains("Mode: leader", StringComparison.Ordinal) == true) return id;
            }
            return 0;
        }
    }

    /// <summary>Kills a server, if it runs, and waits for it to exit.</summary>
    public void Kill(int id) => Interlocked.Exchange(ref _servers[id - 1], null)?.Dispose();

    public void Dispose()
    {
        foreach (var id in Ids) Kill(id);
    }

    private static string HostsOf(IEnumerable<int> ports) => string.Join(',', ports.Select(port => $"127.0.0.1:{port}"));
}
