using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.Wire;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>Writes and locks with each server on its own ext4 with a journal, and what reaches the devices.</summary>
internal static class Ext4Rows
{
    private static readonly Load[] Loads =
    [
        new(new Row("ext4-one", "ext4: one set at a time, p50 ms", false, Part.Ext4), "one set", OneSetAsync),
        new(new Row("ext4-16", "ext4: sets of 16 writers, per second", true, Part.Ext4), "16 writers", WritersAsync),
        new(new Row("ext4-lock", "ext4: hand-offs of one lock, per second", true, Part.Ext4), "hand-offs", LockAsync),
    ];

    public static IEnumerable<Row> Rows => Loads.SelectMany(static load => (Row[])[load.Speed, load.Flushes, load.KiB]);

    public static async Task StartAsync(Bench bench)
    {
        await bench.Ensemble.StartAsync(new Shape { HasLoopDisks = true });
        var share = bench.Settings with { Seconds = bench.Settings.WarmUpSeconds / Loads.Length };
        foreach (var load in Enumerable.Reverse(Loads))
            await load.RunAsync(bench with { Settings = share });
    }

    public static async Task RunAsync(IReadOnlyList<Bench> benches, Settings settings)
    {
        var turns = new Turns(benches, settings);
        foreach (var load in Loads)
            await turns.TakeAsync(load.Speed.Key, bench => MeasureAsync(bench, load));
    }

    private static async Task<(string, double)[]> MeasureAsync(Bench bench, Load load)
    {
        var before = Counts();
        var (speed, writes) = await load.RunAsync(bench);
        var after = Counts();
        return
        [
            (load.Speed.Key, speed),
            (load.Flushes.Key, (after.Flushes - before.Flushes) / writes),
            (load.KiB.Key, (after.Bytes - before.Bytes) / writes / 1024),
        ];

        (double Bytes, double Flushes) Counts() => (
            bench.Ensemble.Disks.Average(static disk => disk.Counts.Bytes),
            bench.Ensemble.Disks.Average(static disk => disk.Counts.Flushes));
    }

    private static Task<(double, double)> OneSetAsync(Bench bench) =>
        ShortRows.OneAtATimeAsync(bench, "set", bench.Ensemble.Hosts.Split(','));

    private static async Task<(double, double)> WritersAsync(Bench bench)
    {
        var rate = (await bench.FloodAsync($"-m set -c 16 -w 1 -k 1 -d {bench.Settings.Seconds}"))["ops_per_s"];
        return (rate, rate * bench.Settings.Seconds);
    }

    private static async Task<(double, double)> LockAsync(Bench bench)
    {
        var rate = await ContendedLock.RunAsync(bench.Ensemble.Ports, TimeSpan.FromSeconds(bench.Settings.Seconds));
        // A hand-off is a create and a delete.
        return (rate, 2 * rate * bench.Settings.Seconds);
    }

    private sealed record Load(Row Speed, string Name, Func<Bench, Task<(double Speed, double Writes)>> RunAsync)
    {
        public Row Flushes => Count("flushes");

        public Row KiB => Count("KiB");

        private Row Count(string unit) =>
            new($"{Speed.Key}-{unit}", $"ext4: {Name}, {unit} per write and server", false, Part.Ext4, Speed.Key);
    }
}
