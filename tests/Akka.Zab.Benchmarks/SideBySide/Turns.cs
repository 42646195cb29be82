using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>
/// The systems run at the same time and take turns at each load. A machine's speed changes from one minute to the next, so
/// only figures that are seconds apart have a ratio that means something.
/// </summary>
internal sealed class Turns(IReadOnlyList<Bench> benches, Settings settings)
{
    private const int MostAttempts = 10;

    /// <summary>Of a core: what the compilers of all servers may take during a measurement.</summary>
    private const double LittleCompiling = 0.05;

    /// <summary>Of a core: what all systems together may still take when a turn begins.</summary>
    private const double LittleWork = 0.1;

    private static readonly TimeSpan Glance = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(15);

    private int taken;

    /// <summary>Has each system measured as often as the settings say, and adds the figures to the samples.</summary>
    /// <param name="key">The row.</param>
    /// <param name="measure">One measurement: a figure for this row, and perhaps some for others.</param>
    public async Task TakeAsync(string key, Func<Bench, Task<(string Key, double Value)[]>> measure)
    {
        for (var turn = 0; benches.Count > 0 && turn < settings.Turns; turn++)
        {
            // Each time another system begins, for what comes first may have an advantage.
            var first = taken++ % benches.Count;
            foreach (var bench in benches.Skip(first).Concat(benches.Take(first)))
                await bench.TryAsync(key, () => TakeAsync(bench, key, measure));
        }
    }

    /// <summary>
    /// Measures again until the servers' compilers have little to do, for each new kind of load gives them work. What was
    /// measured has no part in that decision.
    /// </summary>
    private async Task TakeAsync(Bench bench, string key, Func<Bench, Task<(string Key, double Value)[]>> measure)
    {
        await WhenQuietAsync();
        for (var attempt = 1; ; attempt++)
        {
            var compilers = new CompilerTime(bench.Ensemble.Processes);
            var figures = await measure(bench);
            var cores = compilers.Cores();
            if (cores > LittleCompiling && attempt < MostAttempts)
                continue;
            if (attempt > 1)
                await Console.Error.WriteLineAsync($"{bench.Ensemble.Name} {key}: attempt {attempt}, compilers at {cores:f2} cores");
            foreach (var (row, value) in figures.Where(figure => settings.Wants(figure.Key)))
                bench.Add(row, value);
            return;
        }
    }

    /// <summary>The system before may still write a snapshot, collect or compile.</summary>
    private async Task WhenQuietAsync()
    {
        for (var waited = Stopwatch.StartNew(); waited.Elapsed < LongestWait;)
        {
            var before = Used();
            await Task.Delay(Glance);
            if (Used() - before < Glance * LittleWork)
                return;
        }

        await Console.Error.WriteLineAsync($"The servers are still busy after {LongestWait.TotalSeconds} s without load.");
    }

    private TimeSpan Used() => benches.Aggregate(TimeSpan.Zero, (sum, bench) => sum + bench.Ensemble.Cpu());
}
