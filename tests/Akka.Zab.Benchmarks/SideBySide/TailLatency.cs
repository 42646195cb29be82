using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>The slowest of many single writes: in a warm ensemble, after leader kills, and with a large tree.</summary>
internal static class TailLatency
{
    private const int Kills = 3;

    public static async Task RunAsync(Bench bench)
    {
        await ShortRows.StartForSingleWritesAsync(bench, new Shape());
        if (Wants(bench, "set"))
            await MeasureAsync(bench, "set");
        if (Wants(bench, "after-kills"))
        {
            for (var kill = 0; kill < Kills; kill++)
            {
                var leader = await bench.Ensemble.LeaderAsync();
                bench.Ensemble.Kill(leader);
                await bench.Ensemble.LeaderAsync();
                await bench.Ensemble.RejoinAsync(leader);
            }

            await MeasureAsync(bench, "after-kills");
        }

        if (Wants(bench, "million"))
        {
            await bench.FloodAsync($"-m fill -n {bench.Settings.Znodes}");
            await MeasureAsync(bench, "million");
        }

        await bench.Ensemble.StopAsync();
    }

    private static bool Wants(Bench bench, string name) => bench.Settings.Wants($"p999-{name}") || bench.Settings.Wants($"max-{name}");

    private static Task MeasureAsync(Bench bench, string name) =>
        bench.TakeTurnAsync(inTurn => WriteAsync(inTurn, name));

    /// <summary>Sends each write to the next server. The loop allocates nothing, so no client GC pause is measured.</summary>
    private static Task WriteAsync(Bench bench, string name) => bench.TryAnywayAsync(name, async () =>
    {
        List<WireConnection> connections = [];
        try
        {
            foreach (var port in bench.Ensemble.Ports)
                connections.Add(WireConnection.Open(port, window: 1));
            var value = new byte[128];
            var set = WireConnection.Set($"/{name}", value);
            Call(connections[0], WireConnection.Create($"/{name}", value));
            var latencies = new Histogram();
            var (writes, longest, longestAt) = (0, 0L, TimeSpan.Zero);
            for (var watch = Stopwatch.StartNew(); watch.Elapsed.TotalSeconds < bench.Settings.TailSeconds; writes++)
            {
                var ticks = Call(connections[writes % connections.Count], set);
                latencies.Add(ticks);
                if (ticks > longest)
                    (longest, longestAt) = (ticks, watch.Elapsed);
            }

            var longestMs = Stopwatch.GetElapsedTime(0, longest).TotalMilliseconds;
            await Console.Error.WriteLineAsync(
                $"{bench.Ensemble.Name} {name}: {writes} writes, the slowest after {longestAt.TotalSeconds:f1} s");
            // The histogram rounds up.
            bench.Add($"p999-{name}", Math.Min(longestMs, Histogram.Quantile([latencies], 0.999)));
            bench.Add($"max-{name}", longestMs);
        }
        finally
        {
            foreach (var connection in connections)
                connection.Dispose();
        }
    });

    /// <summary>Returns the latency in Stopwatch ticks.</summary>
    private static long Call(WireConnection connection, byte[] request)
    {
        var began = Stopwatch.GetTimestamp();
        connection.Append(request);
        connection.Finish();
        return Stopwatch.GetTimestamp() - began;
    }
}
