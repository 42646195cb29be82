using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>The time of a start, and of one command of each system's own command-line client.</summary>
internal static class StartRows
{
    private static readonly Row Servers =
        new("start-servers", "three new servers start, until all serve, s", false, Part.Start);

    private static readonly Row OneCommand =
        new("start-command", "one get on the command line, from start to exit, s", false, Part.Start);

    public static IEnumerable<Row> Rows => [Servers, OneCommand];

    public static async Task RunAsync(Bench bench)
    {
        var ensemble = bench.Ensemble;
        // Turn 0 only brings the programs into the page cache.
        for (var turn = 0; turn <= bench.Settings.Turns; turn++)
        {
            await MeasureAsync(Servers, () => ensemble.StartAsync(new Shape()));
            // A server's first session is slower, and that is not the command's time.
            await GetAsync();
            await ensemble.WhenIdleAsync();
            await MeasureAsync(OneCommand, GetAsync);
            await ensemble.StopAsync();

            async Task MeasureAsync(Row row, Func<Task> step)
            {
                var watch = Stopwatch.StartNew();
                await step();
                if (turn > 0 && bench.Settings.Wants(row.Key))
                    bench.Add(row.Key, watch.Elapsed.TotalSeconds);
            }
        }

        Task GetAsync() => ensemble.GetCommand("/zookeeper").OutputAsync();
    }
}
