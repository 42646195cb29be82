using System.Diagnostics;

namespace Akka.Zab.Testing;

/// <summary>Servers from <c>zab init</c> and the nodes of an application, each on a host of its own.</summary>
public abstract class ApplicationSite : IAsyncDisposable
{
    /// <summary>The name of the actor system, and of the nodes' certificate.</summary>
    public const string SystemName = "orders";

    private readonly ServerNetwork _network;
    private readonly string _folder;
    private readonly string? _zab;
    private readonly Dictionary<int, ZabProcess> _latest = [];
    private readonly List<(int Host, ZabProcess Process)> _started = [];
    private readonly HashSet<int> _paused = [];

    /// <param name="network">Has these hosts, and no others.</param>
    /// <param name="folder">An empty folder.</param>
    /// <param name="servers">The servers' hosts; empty for an application that uses none.</param>
    /// <param name="nodes">The nodes' hosts.</param>
    /// <param name="settings">The HOCON of servers and nodes.</param>
    /// <param name="zab">The <c>zab.dll</c> to run; <see cref="ZabProcess.Program"/> by default.</param>
    protected ApplicationSite(
        ServerNetwork network, string folder, int[] servers, int[] nodes, string settings, string? zab = null)
    {
        (_network, _folder, _zab, Servers, Nodes, Settings) = (network, folder, zab, servers, nodes, settings);
        if (servers.Length == 0) return;
        Setup = new InitSetup(folder, servers, ["--client", SystemName, "--seed-nodes-for", SystemName], zab);
        foreach (var (index, host) in servers.Index())
            File.WriteAllText($"{folder}/{host}.conf", $"{Setup.Hocon(index + 1)}\n{settings}");
    }

    public int[] Servers { get; }

    public int[] Nodes { get; }

    public IEnumerable<string> ServerLogs =>
        _started.Where(started => Servers.Contains(started.Host)).Select(started => started.Process.Output);

    /// <summary>The files of <c>zab init</c>; null without servers.</summary>
    protected InitSetup? Setup { get; }

    protected string Settings { get; }

    /// <summary>All processes, including those that have exited. The index of a process is its number.</summary>
    protected IReadOnlyList<(int Host, ZabProcess Process)> Started => _started;

    protected IReadOnlySet<int> Paused => _paused;

    /// <summary>The latest process on a host.</summary>
    public ZabProcess this[int host] => _latest[host];

    public bool IsRunning(int host) => _latest.TryGetValue(host, out var process) && !process.HasExited;

    public void StartIfEnded(params int[] hosts)
    {
        foreach (var host in hosts.Where(host => !IsRunning(host)))
        {
            string[] server = ["server", "--config", $"{_folder}/{host}.conf", "--data", $"{_folder}/{host}"];
            _latest[host] = Servers.Contains(host)
                ? StartOn(host, ZabProcess.CommandFor(server, _zab))
                : StartNode(host, _started.Count);
            _started.Add((host, _latest[host]));
        }
    }

    public Task KillAsync(int host)
    {
        _paused.Remove(host);
        if (IsRunning(host)) ZabProcess.Signal(this[host].Id, "KILL");
        return this[host].ExitAsync();
    }

    public virtual void Pause(int host)
    {
        _paused.Add(host);
        ZabProcess.Signal(this[host].Id, "STOP");
    }

    /// <summary>Drops the packets in one direction.</summary>
    public void Cut(int[] from, int[] to)
    {
        foreach (var one in from)
            foreach (var other in to.Except([one])) _network.Cut(one, other);
    }

    /// <summary>Drops all packets between a host and the others.</summary>
    public Task IsolateAsync(int host) => _network.IsolateAsync(host);

    /// <inheritdoc cref="ServerNetwork.Reject"/>
    public virtual void Reject(int host) => _network.Reject(host);

    public void Accept(int host) => _network.Accept(host);

    /// <summary>Resumes the paused processes, undoes all cuts, and restarts the servers that have ended.</summary>
    public async Task HealAsync()
    {
        await ResumeAsync();
        _paused.Clear();
        await _network.HealAllAsync();
        StartIfEnded(Servers);
    }

    /// <summary>Waits for a goal, while all servers and the given nodes must keep running.</summary>
    /// <exception cref="InvalidOperationException">One of those processes has ended.</exception>
    /// <exception cref="TimeoutException">The goal is not reached within <see cref="Hang.Limit"/>.</exception>
    public async Task UntilAsync(string goal, int[] survivors, Func<Task<bool>> isReached)
    {
        for (var waiting = Stopwatch.StartNew(); waiting.Elapsed < Hang.Limit; await Task.Delay(500))
        {
            if (survivors.Concat(Servers).Where(host => !IsRunning(host)).ToArray() is [var ended, ..])
                throw new InvalidOperationException($"The process on host {ended} has ended without its own fault.");
            if (await isReached()) return;
        }
        throw new TimeoutException($"Timed out waiting until {goal}.");
    }

    /// <summary>Saves the logs, and ends all processes.</summary>
    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        foreach (var (number, (host, process)) in _started.Index())
            await File.WriteAllTextAsync($"{_folder}/{host}-{number:00}.log", process.Transcript);
        await Task.WhenAll(_latest.Keys.Select(KillAsync));
        foreach (var (_, process) in _started) await process.DisposeAsync();
    }

    /// <summary>Lists the hosts' addresses with a port, separated by commas.</summary>
    protected static string AddressesOf(int[] hosts, int port) =>
        string.Join(',', hosts.Select(host => $"{ServerNetwork.AddressOf(host)}:{port}"));

    /// <summary>Starts a node with <see cref="StartOn"/>.</summary>
    /// <param name="host">Its host.</param>
    /// <param name="number">The number of its process, which is unique in this site.</param>
    protected abstract ZabProcess StartNode(int host, int number);

    protected ZabProcess StartOn(int host, Command command)
    {
        var line = command.Under(_network.In(host)).Line;
        return ZabProcess.StartProgram(line[0], [.. line.Skip(1)]);
    }

    protected virtual Task ResumeAsync()
    {
        foreach (var host in _paused) ZabProcess.Signal(this[host].Id, "CONT");
        return Task.CompletedTask;
    }
}
