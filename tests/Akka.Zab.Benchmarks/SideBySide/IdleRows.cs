using System.Diagnostics;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>The CPU time and memory of servers without clients, some time after their warm-up.</summary>
internal static class IdleRows
{
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(10);

    private static readonly Age[] Ages = [new("idle-90s", "90 s", 90), new("idle-10min", "10 minutes", 600)];

    private static readonly (string Name, string What)[] Results =
    [
        ("cpu", "% of a core"), ("resident", "resident memory, MiB"), ("anonymous", "without mapped files, MiB"),
    ];

    public static IEnumerable<Row> Rows =>
        from age in Ages
        from result in Results
        let key = $"{age.Group}-{result.Name}"
        select new Row(key, $"idle for {age.What}: {result.What}", false, Part.Idle, age.Group)
        {
            IsMemory = result.Name != "cpu",
        };

    /// <summary>Starts and measures all systems in the same seconds, because the results depend on their age.</summary>
    public static async Task RunAsync(IReadOnlyList<Bench> benches, Settings settings)
    {
        await AllAsync(ShortRows.StartAsync);
        var idle = Stopwatch.StartNew();
        foreach (var age in Ages.Where(age => settings.Rows.Any(row => row.Group == age.Group)))
        {
            await Task.Delay(TimeSpan.FromSeconds(Math.Max(0, age.Seconds - idle.Elapsed.TotalSeconds)));
            for (var turn = 0; turn < settings.Turns; turn++)
                await AllAsync(bench => bench.TakeTurnAsync(inTurn => MeasureAsync(inTurn, age)));
        }

        await AllAsync(static bench => bench.Ensemble.StopAsync());

        Task AllAsync(Func<Bench, Task> step) =>
            Task.WhenAll(benches.Select(bench => bench.TryAnywayAsync("idle", () => step(bench))));
    }

    private static async Task MeasureAsync(Bench bench, Age age)
    {
        var servers = bench.Ensemble;
        var (before, watch) = (servers.Cpu(), Stopwatch.StartNew());
        await Task.Delay(Turn);
        bench.Add(age.Group, new Dictionary<string, double>
        {
            ["cpu"] = 100 * (servers.Cpu() - before) / watch.Elapsed / servers.Shape.Servers,
            ["resident"] = servers.MeanMebibytes("VmRSS"),
            ["anonymous"] = servers.MeanMebibytes("RssAnon"),
        });
    }

    private sealed record Age(string Group, string What, int Seconds);
}
