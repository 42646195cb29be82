using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;

namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>
/// The servers of one system, as processes on loopback. This class starts, kills and restarts those of every system, so that all
/// are treated alike.
/// </summary>
internal abstract class Ensemble(string name, string folder, int firstPort) : IAsyncDisposable
{
    /// <summary>PORT_OFFSET, which is added to every port; 0 by default.</summary>
    protected static readonly int Offset =
        int.TryParse(Environment.GetEnvironmentVariable("PORT_OFFSET"), CultureInfo.InvariantCulture, out var offset) ? offset : 0;

    private const int RelayShift = 20;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    private static readonly ConcurrentDictionary<Process, (Ensemble Ensemble, int Id)> Alive = [];

    private static readonly ConcurrentDictionary<LoopDisk, Ensemble> Mounted = [];

    // An interrupted run continues until the program exits, and must not start a server after KillAll.
    private static readonly Lock Starting = new();
    private static bool isInterrupted;

    private readonly Dictionary<int, Process> processes = [];

    /// <summary>WORK_DIR, below which each run has a temporary folder.</summary>
    public static string WorkDir =>
        Environment.GetEnvironmentVariable("WORK_DIR") is { Length: > 0 } given ? given : Path.GetTempPath();

    public string Name => name;

    public Shape Shape { get; private set; } = new();

    /// <summary>The set-up of a secured ensemble; null without TLS.</summary>
    public InitFolder? Setup => Shape.IsSecured ? new InitFolder(Path.Combine(folder, "setup")) : null;

    /// <summary>The <c>zab.dll</c> that writes the set-up.</summary>
    protected virtual string ZabProgram => ZabEnsemble.Measured;

    /// <summary>Whether it was started, and not stopped since.</summary>
    public bool Runs => processes.Count > 0;

    public string Hosts => string.Join(',', Shape.Ids.Select(Host));

    public IReadOnlyList<int> Ports => [.. Shape.Ids.Select(Port)];

    public IReadOnlyList<int> Processes => [.. Shape.Ids.Select(ProcessOf)];

    public IEnumerable<LoopDisk> Disks => Mounted.Where(disk => disk.Value == this).Select(static disk => disk.Key);

    /// <summary>Kills all servers of an interrupted run, and unmounts their disks.</summary>
    public static void KillAll()
    {
        lock (Starting)
            isInterrupted = true;
        foreach (var (process, (ensemble, id)) in Alive)
        {
            if (Alive.TryRemove(process, out _) && process.HasExited)
                ensemble.KeepLog(id, process);
            process.Kill();
            process.WaitForExit(TimeSpan.FromSeconds(2));
        }

        Unmount(Mounted.Keys);
    }

    /// <summary>Starts it on empty folders; completes when every server serves.</summary>
    public async Task StartAsync(Shape shape)
    {
        await StopAsync();
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
        Shape = shape;
        if (Setup is { } setup)
            await setup.WriteAsync(shape.Servers, Port(1), PeerPort(1), ZabProgram);
        foreach (var id in shape.Ids)
        {
            Directory.CreateDirectory(Folder(id));
            if (shape.HasLoopDisks)
                Mount(id);
            Configure(id);
        }

        foreach (var id in shape.Ids)
            Launch(id);
        await AllServeAsync();
    }

    /// <summary>Starts a server on its existing data.</summary>
    public void Launch(int id)
    {
        var command = Program(id).Under(Shape.Network?.In(id) ?? []);
        command = Shape.Disk?.Attach(command, Folder(id)) ?? command;
        Process process;
        lock (Starting)
        {
            process = isInterrupted ? throw new InvalidOperationException("The run is interrupted.") : command.Start();
            Alive[process] = (this, id);
        }

        var log = TextWriter.Synchronized(new StreamWriter(Path.Combine(Folder(id), "out"), append: true) { AutoFlush = true });
        process.OutputDataReceived += (_, line) => log.WriteLine(line.Data);
        process.ErrorDataReceived += (_, line) => log.WriteLine(line.Data);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        processes[id] = process;
    }

    /// <summary>Waits until a server serves, and returns how long that took.</summary>
    public async Task<TimeSpan> ServesAsync(int id)
    {
        var watch = Stopwatch.StartNew();
        while (await ModeAsync(id) is null)
        {
            if (watch.Elapsed > Timeout || processes[id].HasExited)
                throw new InvalidOperationException($"Server {id} of {Name} did not start. {LogTail(id)}");
            await Task.Delay(PollInterval);
        }

        return watch.Elapsed;
    }

    /// <summary>Restarts a killed server; completes when every server serves.</summary>
    public Task RejoinAsync(int id)
    {
        Launch(id);
        return AllServeAsync();
    }

    public async Task AllServeAsync()
    {
        foreach (var id in Shape.Ids)
            await ServesAsync(id);
    }

    /// <summary>The server that leads.</summary>
    public async Task<int> LeaderAsync()
    {
        var watch = Stopwatch.StartNew();
        while (watch.Elapsed < Timeout)
        {
            foreach (var id in Shape.Ids)
            {
                if (await ModeAsync(id) is "leader" or "standalone")
                    return id;
            }

            await Task.Delay(PollInterval);
        }

        throw new InvalidOperationException($"{Name} has no leader.");
    }

    public string Host(int id) => $"{Endpoint(id)}";

    public IPEndPoint Endpoint(int id) => new(Address(id), Port(id));

    /// <summary>The ports that a <see cref="DelayRelay"/> must connect before a relayed ensemble starts.</summary>
    public IEnumerable<(int Relay, int Server)> RelayedPorts(Shape shape) =>
        shape.Ids.Select(id => (PeerPort(id) + RelayShift, PeerPort(id)));

    public int ProcessOf(int id) => processes[id].Id;

    /// <summary>A memory statistic of a server from /proc, such as VmRSS, in bytes.</summary>
    public long Memory(int id, string what) =>
        1024 * long.Parse(
            File.ReadLines($"/proc/{ProcessOf(id)}/status").First(line => line.StartsWith(what + ":", StringComparison.Ordinal))
                .AsSpan(what.Length + 1).Trim().TrimEnd("kB").Trim(),
            CultureInfo.InvariantCulture);

    /// <summary>The servers' mean of such a statistic, in MiB.</summary>
    public double MeanMebibytes(string what) => Shape.Ids.Average(id => Memory(id, what)) / (1 << 20);

    /// <summary>A server's user and system CPU time.</summary>
    public TimeSpan Cpu(int id) => ProcessorClock.Read(ProcessOf(id));

    /// <summary>The CPU time of all servers.</summary>
    public TimeSpan Cpu() => Shape.Ids.Aggregate(TimeSpan.Zero, (sum, id) => sum + Cpu(id));

    /// <summary>Waits until the servers use less than a tenth of a core, so their snapshots, GCs and compilations are done.</summary>
    public async Task WhenIdleAsync()
    {
        var interval = TimeSpan.FromMilliseconds(300);
        for (var watch = Stopwatch.StartNew(); watch.Elapsed < Timeout;)
        {
            var before = Cpu();
            await Task.Delay(interval);
            if (Cpu() - before < interval / 10)
                return;
        }

        throw new InvalidOperationException($"{Name} is still busy after {Timeout.TotalSeconds} s without load.");
    }

    /// <summary>A full garbage collection, then the bytes on the heap of a server.</summary>
    public abstract Task<long> LiveHeapAsync(int id);

    /// <summary>The command with which the system's own command-line client reads a znode.</summary>
    public virtual Command GetCommand(string path) => throw new NotSupportedException($"{Name} has no znodes.");

    /// <summary>Sends SIGKILL. If the server has exited by itself, its log and exit code are kept.</summary>
    public void Kill(int id)
    {
        if (!processes.TryGetValue(id, out var process))
            return;
        var hadExited = process.HasExited;
        process.Kill();
        process.WaitForExit();
        if (Alive.TryRemove(process, out _) && hadExited)
            KeepLog(id, process);
    }

    /// <summary>Stops a server as a service manager does, starts it again, and waits until all serve.</summary>
    public async Task RestartAsync(int id)
    {
        var process = processes[id];
        await new Command("/bin/kill", "-TERM", $"{process.Id}").OutputAsync();
        await process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(1));
        Alive.TryRemove(process, out _);
        Launch(id);
        await AllServeAsync();
    }

    /// <summary>Kills the servers: their data is not needed again.</summary>
    public Task StopAsync()
    {
        foreach (var id in processes.Keys)
            Kill(id);
        foreach (var process in processes.Values)
            process.Dispose();
        processes.Clear();
        Unmount(Disks);
        return Task.CompletedTask;
    }

    public async ValueTask DisposeAsync() => await StopAsync();

    protected IPAddress Address(int id) => Shape.Network is null ? IPAddress.Loopback : ServerNetwork.AddressOf(id);

    protected int Port(int id) => firstPort + Offset + id - 1;

    /// <summary>The port on which a server listens for replication traffic.</summary>
    protected virtual int PeerPort(int id) => throw new NotSupportedException($"{Name} cannot be relayed.");

    /// <summary>The port that the other servers connect to.</summary>
    protected int AdvertisedPort(int id) => PeerPort(id) + (Shape.IsRelayed ? RelayShift : 0);

    protected string Folder(int id) => Path.Combine(folder, $"{id}");

    /// <summary>Writes the settings of a server into its folder.</summary>
    protected abstract void Configure(int id);

    protected abstract Command Program(int id);

    /// <summary>Returns leader, follower, observer or standalone; null if the server does not serve.</summary>
    protected virtual async Task<string?> ModeAsync(int id)
    {
        const string mode = "Mode: ";
        var timeout = TimeSpan.FromSeconds(5);
        var answer = await (Setup?.TryGetStatusAsync(Endpoint(id), timeout)
            ?? FourLetterClient.TryAskAsync(Endpoint(id), "srvr", timeout));
        var line = answer?.Split('\n').FirstOrDefault(line => line.StartsWith(mode, StringComparison.Ordinal));
        return line?[mode.Length..].Trim();
    }

    private static void Unmount(IEnumerable<LoopDisk> disks)
    {
        foreach (var disk in disks.Where(static disk => Mounted.TryRemove(disk, out _)))
            disk.Dispose();
    }

    private void Mount(int id)
    {
        var disk = LoopDisk.Create(Folder(id), mebibytes: 768);
        Mounted[disk] = this;
        disk.UseDirectIo();
    }

    private void KeepLog(int id, Process process)
    {
        var kept = Path.Combine(WorkDir, $"zab-exit-{id}-{DateTime.UtcNow:yyyyMMdd-HHmmss-fff}.log");
        var exit = $"Server {id} of {Name} has ended with exit code {process.ExitCode}.";
        File.WriteAllLines(kept, Logs(id).SelectMany(File.ReadLines).Prepend(exit));
        Console.Error.WriteLine($"{exit} Its log is in {kept}");
    }

    private string LogTail(int id) => string.Join('\n', Logs(id).SelectMany(file => File.ReadLines(file).TakeLast(8)));

    private IEnumerable<string> Logs(int id) =>
        Directory.EnumerateFiles(Folder(id)).Where(file => Path.GetFileName(file) is "out" or "server.log");
}
