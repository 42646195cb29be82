using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.Wire;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>Writes and locks with a simulated disk for each server, and a delay between the servers.</summary>
internal static class SlowDiskRows
{
    private const double RoundTripMs = 0.6;

    /// <summary>Bytes are counted over this many times a turn's duration, to include checkpoints.</summary>
    private const int LongTurn = 3;

    private static readonly int[] SyncMs = [1, 4];

    private static readonly Load[] Loads =
    [
        new("leader", "sets of one writer at the leader", 1) { AtLeader = true },
        new("follower", "sets of one writer at a follower", 1),
        new("16", "sets of 16 writers", 16),
        new("256", "sets of 256 writers", 256),
        new("4k", "4 KB sets of 64 writers", 64) { ValueBytes = 4096 },
        new("lock", "uncontended locks at a follower", 1) { IsLock = true },
        new("hand-offs", "hand-offs of one lock among 9 clients", 9) { IsLock = true },
    ];

    public static Shape Shape { get; } = new() { IsRelayed = true };

    public static IEnumerable<Row> Rows =>
        [.. SyncMs.SelectMany(ms => Loads.Select(load => load.Rate(ms))), .. Sized.Select(static load => load.Bytes)];

    private static IEnumerable<Load> Sized => Loads.Where(static load => !load.IsLock && !load.AtLeader);

    /// <summary>Starts the ensemble, and warms it up with every load while syncs have no latency.</summary>
    public static async Task StartAsync(Bench bench)
    {
        await bench.Ensemble.StartAsync(Shape with { Disk = new SlowDisk(bench.Tools) });
        foreach (var load in Loads.Concat(Loads))
            await RateAsync(bench, load, bench.Settings.WarmUpSeconds / (2 * Loads.Length));
    }

    /// <summary>Measures ensembles that are started.</summary>
    public static async Task RunAsync(IReadOnlyList<Bench> benches, Settings settings, DelayRelay relay)
    {
        await relay.SetRoundTripAsync(RoundTripMs);
        SetLatency(SyncMs[0]);
        var once = new Turns(benches, settings with { Turns = 1, Attempts = 1 });
        foreach (var load in Sized)
            await once.TakeAsync(load.Bytes.Key, async bench => [(load.Bytes.Key, await BytesAsync(bench, load))]);
        var turns = new Turns(benches, settings);
        foreach (var ms in SyncMs)
        {
            SetLatency(ms);
            foreach (var load in Loads)
            {
                var key = load.Rate(ms).Key;
                await turns.TakeAsync(key, async bench => [(key, await RateAsync(bench, load, settings.Seconds))]);
            }
        }

        void SetLatency(int ms)
        {
            foreach (var bench in benches)
                bench.Ensemble.Shape.Disk!.SetLatency(ms);
        }
    }

    private static async Task<double> BytesAsync(Bench bench, Load load)
    {
        var (disk, seconds) = (bench.Ensemble.Shape.Disk!, LongTurn * bench.Settings.Seconds);
        var before = disk.WrittenBytes;
        var sets = await RateAsync(bench, load, seconds) * seconds;
        await bench.Ensemble.WhenIdleAsync();
        return (disk.WrittenBytes - before) / sets / Shape.Servers;
    }

    private static async Task<double> RateAsync(Bench bench, Load load, double seconds)
    {
        var leader = await bench.Ensemble.LeaderAsync();
        var servers = Shape.Ids.Where(id => load.Clients > 1 || (id == leader) == load.AtLeader)
            .Select(bench.Ensemble.Endpoint).ToList();
        if (load.IsLock)
        {
            var ports = servers.ConvertAll(static server => server.Port);
            return await ContendedLock.RunAsync(ports, TimeSpan.FromSeconds(seconds), load.Clients);
        }

        var results = await bench.FloodAsync(
            $"-s {string.Join(',', servers)} -m set -c {load.Clients} -w 1 -k 1 -v {load.ValueBytes} -d {seconds}");
        return results["ops_per_s"];
    }

    /// <summary>Clients with one request in flight each. Several are spread over all servers.</summary>
    private sealed record Load(string Name, string What, int Clients)
    {
        public bool AtLeader { get; init; }

        public bool IsLock { get; init; }

        public int ValueBytes { get; init; } = 128;

        public Row Bytes => new($"disk-bytes-{Name}", $"{What}, bytes written per set and server", false, Part.Disks);

        public Row Rate(int ms) => new($"disk-{ms}ms-{Name}", $"{ms} ms sync: {What}, per second", true, Part.Disks);
    }
}
