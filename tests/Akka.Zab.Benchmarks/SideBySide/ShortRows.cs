using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.Wire;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>One round: a fresh ensemble of three of each system, warmed up, then all short measurements.</summary>
internal static class ShortRows
{
    public const string SetsOf4Kb = "-m set -v 4096 -c 12 -w 16";
    public const string SetsOf64Kb = "-m set -v 65536 -c 6 -w 4 -k 8";

    private const int WatchRounds = 5;

    /// <summary>A number and no time, or the faster system would have the larger tree in all rows.</summary>
    private const int WarmUpCreates = 30_000;

    /// <summary>The loads that leave the tree about as they found it.</summary>
    private static readonly string[] Modes = ["get", "exists", "children", "mixed", "set", "multi"];

    /// <summary>Starts the ensemble, and gives it each of the loads with many requests in flight for its share of the time.</summary>
    public static async Task StartAsync(Bench bench)
    {
        await bench.Ensemble.StartAsync(new Shape());
        var share = bench.Settings.WarmUpSeconds / (Modes.Length + 1);
        List<FormattableString> loads = [.. Modes.Select(FormattableString (mode) => $"-m {mode} -d {share}")];
        loads.Add($"-m create -d {share} -n {WarmUpCreates}");
        if (bench.Settings.Wants("watch"))
            loads.Add(Watchers(bench.Settings));
        if (bench.Settings.Wants("sessions"))
            loads.Add(Sessions(bench.Settings));
        foreach (var load in loads)
            await bench.TryAnywayAsync("warm-up", () => bench.FloodAsync(load));
    }

    /// <summary>Starts the ensemble, and warms it up with single writes through every server.</summary>
    public static async Task StartForSingleWritesAsync(Bench bench, Shape shape)
    {
        await bench.Ensemble.StartAsync(shape);
        await bench.FloodAsync($"-m set -c {shape.Servers} -w 1 -d {bench.Settings.WarmUpSeconds}");
    }

    /// <summary>Measures ensembles that are started.</summary>
    public static async Task RunAsync(IReadOnlyList<Bench> benches, Settings settings)
    {
        var turns = new Turns(benches, settings);
        var seconds = settings.Seconds;
        foreach (var one in (string[])["set", "get"])
        {
            await turns.TakeAsync($"{one}-one", bench => OneAtATimeAsync(bench, one));
            await FloodAsync(turns, $"{one}-waiting", $"-m {one} -c 256 -w 1 -d {seconds}");
        }

        foreach (var mode in Modes)
            await FloodAsync(turns, mode, $"-m {mode} -d {seconds}");
        foreach (var mode in (string[])["get", "set", "mixed"])
            await turns.TakeAsync($"p99-{mode}", bench => PacedAsync(bench, mode));
        await FloodAsync(turns, "watch", Watchers(settings), "mean_ms");
        await FloodAsync(turns, "sessions", Sessions(settings), "open_secs");
        await turns.TakeAsync(
            "lock", async bench => [("lock", await ContendedLock.RunAsync(bench.Ensemble.Ports, TimeSpan.FromSeconds(seconds)))]);
        await StaleReadRows.OnLoopback.RunAsync(turns, TimeSpan.FromSeconds(seconds));
        if (settings.Wants("takeover"))
        {
            await new Turns(benches, settings with { Turns = 1 }).EachAsync(
                "takeover", (bench, _) => CrashedHolders.RunAsync(bench.Ensemble, ms => bench.Add("takeover", ms)));
        }

        await FloodAsync(turns, "get-4k", $"-m get -v 4096 -k 8 -d {seconds}");
        await FloodAsync(turns, "get-100k", $"-m get -v 100000 -c 1 -w 1 -k 1 -d {seconds}");
        await FloodAsync(turns, "set-4k", $"{SetsOf4Kb} -d {seconds}");
        await FloodAsync(turns, "set-64k", $"{SetsOf64Kb} -d {seconds}");
        // Creates come late, because they leave the faster system with the larger tree.
        foreach (var mode in (string[])["ephemeral", "create"])
            await FloodAsync(turns, mode, $"-m {mode} -d {seconds}");
        // Each attempt leaves its znodes, and ZooKeeper's heap has no room for many.
        var once = new Turns(benches, settings with { Attempts = 1 });
        await FloodAsync(once, "set-spread", $"-m set -k 10000 -d {seconds}");
        await once.TakeAsync("set-beside", async bench => [("set-beside", await BesideLargeWritersAsync(bench))]);
    }

    private static async Task<double> BesideLargeWritersAsync(Bench bench)
    {
        var large = bench.FloodAsync($"-m set -v 100000 -c 100 -w 4 -k 1 -d {bench.Settings.Seconds + 4}");
        await Task.Delay(TimeSpan.FromSeconds(2));
        var small = bench.FloodAsync($"-m set -c 1 -w 1 -k 1 -d {bench.Settings.Seconds}");
        return (await Task.WhenAll(small, large))[0]["p50_ms"];
    }

    private static FormattableString Watchers(Settings settings) => $"-m watch -c {settings.Clients} -w 4 -n {WatchRounds}";

    private static FormattableString Sessions(Settings settings) => $"-m sessions -c {settings.Clients} -w 4 -d 0";

    public static Task FloodAsync(Turns turns, string key, FormattableString load, string result = "ops_per_s") =>
        turns.TakeAsync(key, async bench => [(key, (await bench.FloodAsync(load))[result])]);

    /// <summary>
    /// How long one request takes, and what it costs: the servers do nothing else meanwhile. The time is the median over the
    /// servers, for the leader answers a write sooner than the others.
    /// </summary>
    private static async Task<(string, double)[]> OneAtATimeAsync(Bench bench, string mode)
    {
        var before = bench.Ensemble.Cpu();
        var (medianMs, requests) = await OneAtATimeAsync(bench, mode, bench.Ensemble.Hosts.Split(','));
        return [($"{mode}-one", medianMs), ($"{mode}-cpu", (bench.Ensemble.Cpu() - before).TotalMilliseconds / requests)];
    }

    /// <summary>Sends single requests to one host after the other. The latency is the median of the hosts' medians.</summary>
    public static async Task<(double MedianMs, double Requests)> OneAtATimeAsync(Bench bench, string mode, string[] hosts)
    {
        var load = FormattableString.Invariant($"-m {mode} -c 1 -w 1 -k 1 -d {bench.Settings.Seconds / hosts.Length} -q");
        List<IReadOnlyDictionary<string, double>> runs = [];
        foreach (var host in hosts)
            runs.Add(await bench.Tools.RunAsync("zkload", host, load));
        return (Samples.Median([.. runs.Select(static run => run["p50_ms"]).Order()]), runs.Sum(static run => run["ops"]));
    }

    /// <summary>Offers the median rate that the default ZooKeeper, or the other build, has reached so far.</summary>
    private static async Task<(string, double)[]> PacedAsync(Bench bench, string mode)
    {
        double[] reached =
            [.. bench.Samples.Of(ZooKeeperEnsemble.Default, mode), .. bench.Samples.Of(ZabEnsemble.OtherBuild, mode)];
        if (reached.Length == 0)
            throw new InvalidOperationException($"Select the row {mode} too: it determines the offered rate.");
        var rate = Samples.Median(reached);
        using var load = new WireLoad(bench.Ensemble.Ports);
        var results = load.Run(mode, rate, TimeSpan.FromSeconds(bench.Settings.Seconds));
        await Console.Error.WriteLineAsync(FormattableString.Invariant(
            $"{bench.Ensemble.Name} {mode}: {results.PerSecond:f0} of {rate:f0} offered a second, p50 {results.P50Ms:f2} ms"));
        return [($"p99-{mode}", results.P99Ms)];
    }
}
