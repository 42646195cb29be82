using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.Wire;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>One round of one system: a fresh ensemble of three, warmed up, then every short measurement once.</summary>
internal static class ShortRows
{
    private const int WatchRounds = 5;
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(10);

    /// <summary>Creates come last, so that all other figures are of a small tree on both systems.</summary>
    private static readonly string[] Modes = ["get", "exists", "children", "mixed", "set", "multi"];
    private static readonly string[] Growing = ["create", "ephemeral"];

    public static async Task RunAsync(Bench bench)
    {
        await bench.Ensemble.StartAsync(new Shape());
        await WarmUpAsync(bench);
        var seconds = bench.Settings.Seconds;
        await bench.TryAsync("idle", () => IdleAsync(bench));
        foreach (var one in (string[])["set", "get"])
        {
            await bench.TryAsync($"{one}-one", () => OneAtATimeAsync(bench, one));
            await bench.TryAsync($"{one}-waiting", async () => bench.Add(
                $"{one}-waiting", (await bench.FloodAsync($"-m {one} -c 256 -w 1 -d {seconds}"))["ops_per_s"]));
        }

        foreach (var mode in Modes)
            await bench.TryAsync(mode, () => ThroughputAsync(bench, mode));
        foreach (var mode in (string[])["get", "set", "mixed"])
            await bench.TryAsync($"p99-{mode}", () => PacedAsync(bench, mode));
        await bench.TryAsync("watch", async () => bench.Add(
            "watch", (await bench.FloodAsync($"-m watch -c {bench.Settings.Clients} -w 4 -n {WatchRounds}"))["mean_ms"]));
        await bench.TryAsync("sessions", async () => bench.Add(
            "sessions", (await bench.FloodAsync($"-m sessions -c {bench.Settings.Clients} -w 4 -d 0"))["open_secs"]));
        foreach (var mode in Growing)
            await bench.TryAsync(mode, () => ThroughputAsync(bench, mode));
        await bench.Ensemble.StopAsync();
    }

    /// <summary>Every kind of load for its share of the time.</summary>
    public static async Task WarmUpAsync(Bench bench)
    {
        string[] modes = [.. Modes, "create"];
        var share = bench.Settings.WarmUpSeconds / modes.Length;
        foreach (var mode in modes)
            await bench.FloodAsync($"-m {mode} -d {share}");
        if (bench.Settings.Wants("watch"))
            await bench.FloodAsync($"-m watch -c {bench.Settings.Clients} -w 4 -n {WatchRounds}");
        if (bench.Settings.Wants("sessions"))
            await bench.FloodAsync($"-m sessions -c {bench.Settings.Clients} -w 4 -d 0");
    }

    /// <summary>How long one request takes, and what a set costs: the servers do nothing else meanwhile.</summary>
    private static async Task OneAtATimeAsync(Bench bench, string mode)
    {
        var before = Cpu(bench);
        var figures = await bench.Tools.RunAsync(
            "zkload",
            bench.Ensemble,
            FormattableString.Invariant($"-m {mode} -c 1 -w 1 -d {bench.Settings.Seconds} -q"));
        var used = Cpu(bench) - before;
        bench.Add($"{mode}-one", figures["p50_ms"]);
        if (mode == "set" && bench.Settings.Wants("set-cpu"))
            bench.Add("set-cpu", used.TotalMilliseconds / figures["ops"]);
    }

    /// <summary>The mean of the three servers, when the snapshots are written that the warm-up has called for.</summary>
    private static async Task IdleAsync(Bench bench)
    {
        await Task.Delay(TimeSpan.FromSeconds(bench.Settings.SettlingSeconds));
        var before = Cpu(bench);
        var watch = Stopwatch.StartNew();
        await Task.Delay(Idle);
        bench.Add("idle", 100 * (Cpu(bench) - before) / watch.Elapsed / bench.Ensemble.Processes.Count);
    }

    private static TimeSpan Cpu(Bench bench) =>
        bench.Ensemble.Shape.Ids.Aggregate(TimeSpan.Zero, (sum, id) => sum + bench.Ensemble.Cpu(id));

    private static async Task ThroughputAsync(Bench bench, string mode) =>
        bench.Add(mode, (await bench.FloodAsync($"-m {mode} -d {bench.Settings.Seconds}"))["ops_per_s"]);

    /// <summary>The rate is what ZooKeeper, or the other build, has reached so far: the median of the rounds.</summary>
    private static Task PacedAsync(Bench bench, string mode)
    {
        double[] reached = [.. bench.Samples.Of("ZooKeeper", mode), .. bench.Samples.Of(ZabEnsemble.OtherBuild, mode)];
        if (reached.Length == 0)
            throw new InvalidOperationException($"the row {mode} must be measured, too: it has the rate");
        using var load = new WireLoad(bench.Ensemble.Ports);
        var rate = Samples.Median(reached);
        var figures = load.Run(mode, rate, TimeSpan.FromSeconds(bench.Settings.Seconds));
        Console.Error.WriteLine(FormattableString.Invariant(
            $"{bench.Ensemble.Name} {mode}: {figures.PerSecond:f0} of {rate:f0} offered a second, p50 {figures.P50Ms:f2} ms"));
        bench.Add($"p99-{mode}", figures.P99Ms);
        return Task.CompletedTask;
    }
}
