using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>The main loads on the set-up of <c>zab init</c>, and on ZooKeeper with mutual TLS on all ports.</summary>
internal static class SecuredRows
{
    private static readonly Row OneSet = new("tls-set-one", "TLS: one set at a time, p50 ms", false, Part.Tls);

    private static readonly (Row Row, string Load)[] Rates =
    [
        Rate("get", "get", "-m get"),
        Rate("mixed", "mixed, 90 % reads", "-m mixed"),
        Rate("set", "set", "-m set"),
        Rate("set-4k", "set of 4 KB", ShortRows.SetsOf4Kb),
        Rate("set-64k", "set of 64 KB", ShortRows.SetsOf64Kb),
    ];

    public static IEnumerable<Row> Rows => [.. Rates.Select(static rate => rate.Row), OneSet];

    /// <summary>Starts the ensemble, and warms it up.</summary>
    public static async Task StartAsync(Bench bench)
    {
        await bench.Ensemble.StartAsync(new Shape { IsSecured = true });
        await bench.FloodAsync($"-m mixed -r 50 -d {bench.Settings.WarmUpSeconds}");
    }

    /// <summary>Measures ensembles that are started.</summary>
    public static async Task RunAsync(IReadOnlyList<Bench> benches, Settings settings)
    {
        var turns = new Turns(benches, settings);
        await turns.TakeAsync(OneSet.Key, async bench => [(OneSet.Key, await OneSetAsync(bench))]);
        foreach (var (row, load) in Rates)
            await ShortRows.FloodAsync(turns, row.Key, $"{load} -d {settings.Seconds}");
    }

    private static async Task<double> OneSetAsync(Bench bench)
    {
        var hosts = bench.Ensemble.Hosts.Split(',');
        var seconds = bench.Settings.Seconds / hosts.Length;
        List<double> medians = [];
        foreach (var host in hosts)
            medians.Add((await bench.FloodAsync($"-s {host} -m set -c 1 -w 1 -k 1 -d {seconds}"))["p50_ms"]);
        return Samples.Median([.. medians.Order()]);
    }

    private static (Row, string) Rate(string key, string what, string load) =>
        (new Row($"tls-{key}", $"TLS: {what}, per second", true, Part.Tls), load);
}
