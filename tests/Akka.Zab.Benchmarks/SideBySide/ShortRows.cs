using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.Wire;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>One round of one system: a fresh ensemble of three, warmed up, then every short measurement once.</summary>
internal static class ShortRows
{
    private const int WatchRounds = 5;
    private const int MostAttempts = 10;

    /// <summary>Of a core: what the compilers of all servers may take during a measurement.</summary>
    private const double LittleCompiling = 0.05;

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
            await FloodAsync(bench, $"{one}-waiting", $"-m {one} -c 256 -w 1 -d {seconds}");
        }

        foreach (var mode in Modes)
            await FloodAsync(bench, mode, $"-m {mode} -d {seconds}");
        foreach (var mode in (string[])["get", "set", "mixed"])
            await bench.TryAsync($"p99-{mode}", () => PacedAsync(bench, mode));
        await FloodAsync(bench, "watch", $"-m watch -c {bench.Settings.Clients} -w 4 -n {WatchRounds}", "mean_ms");
        await FloodAsync(bench, "sessions", $"-m sessions -c {bench.Settings.Clients} -w 4 -d 0", "open_secs");
        foreach (var mode in Growing)
            await FloodAsync(bench, mode, $"-m {mode} -d {seconds}");
        await bench.Ensemble.StopAsync();
    }

    /// <summary>Each of the loads with many requests under way for its share of the time.</summary>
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

    /// <summary>
    /// Measures again until the servers' compilers have little to do, for each new kind of load gives them work. What was
    /// measured has no part in that decision.
    /// </summary>
    private static async Task<T> WhenCompiledAsync<T>(Bench bench, string key, Func<Task<T>> measure)
    {
        for (var attempt = 1; ; attempt++)
        {
            var compilers = new CompilerTime(bench.Ensemble.Processes);
            var figures = await measure();
            var cores = compilers.Cores();
            if (cores > LittleCompiling && attempt < MostAttempts)
                continue;
            if (attempt > 1)
                await Console.Error.WriteLineAsync($"{bench.Ensemble.Name} {key}: attempt {attempt}, compilers at {cores:f2} cores");
            return figures;
        }
    }

    private static Task FloodAsync(Bench bench, string key, FormattableString arguments, string figure = "ops_per_s") =>
        bench.TryAsync(key, async () => bench.Add(key, (await WhenCompiledAsync(bench, key, () => bench.FloodAsync(arguments)))[figure]));

    /// <summary>How long one request takes, and what a set costs: the servers do nothing else meanwhile.</summary>
    private static async Task OneAtATimeAsync(Bench bench, string mode)
    {
        var arguments = FormattableString.Invariant($"-m {mode} -c 1 -w 1 -d {bench.Settings.Seconds} -q");
        var (figures, used) = await WhenCompiledAsync(bench, $"{mode}-one", async () =>
        {
            var before = Cpu(bench);
            return (await bench.Tools.RunAsync("zkload", bench.Ensemble, arguments), Cpu(bench) - before);
        });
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

    /// <summary>The rate is what ZooKeeper, or the other build, has reached so far: the median of the rounds.</summary>
    private static async Task PacedAsync(Bench bench, string mode)
    {
        double[] reached = [.. bench.Samples.Of("ZooKeeper", mode), .. bench.Samples.Of(ZabEnsemble.OtherBuild, mode)];
        if (reached.Length == 0)
            throw new InvalidOperationException($"the row {mode} must be measured, too: it has the rate");
        var rate = Samples.Median(reached);
        var figures = await WhenCompiledAsync(bench, $"p99-{mode}", () =>
        {
            using var load = new WireLoad(bench.Ensemble.Ports);
            return Task.FromResult(load.Run(mode, rate, TimeSpan.FromSeconds(bench.Settings.Seconds)));
        });
        await Console.Error.WriteLineAsync(FormattableString.Invariant(
            $"{bench.Ensemble.Name} {mode}: {figures.PerSecond:f0} of {rate:f0} offered a second, p50 {figures.P50Ms:f2} ms"));
        bench.Add($"p99-{mode}", figures.P99Ms);
    }
}
