using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>
/// Runs all systems at once and gives each load to one after the other. A machine's speed drifts within minutes, so only results
/// that are seconds apart can be compared.
/// </summary>
internal sealed class Turns(IReadOnlyList<Bench> benches, Settings settings)
{
    /// <summary>The cores that all systems together may still use when a turn begins.</summary>
    private const double LittleWork = 0.1;

    private static readonly TimeSpan Glance = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(15);

    private readonly Dictionary<Ensemble, TimeSpan> _retried = [];

    private int taken;
    private int _rows;

    /// <summary>
    /// How long each system may spend on repeated turns, for each row; null for no limit. Later rows get what is left.
    /// </summary>
    public TimeSpan? RetryTimePerRow { get; init; }

    /// <summary>Measures each system as often as the settings say, and adds the results to the samples.</summary>
    /// <param name="key">The row.</param>
    /// <param name="measure">One measurement, which returns a result for this row and possibly for others.</param>
    public Task TakeAsync(string key, Func<Bench, Task<(string Key, double Value)[]>> measure)
    {
        _rows++;
        return AlternateAsync(
            [.. benches.Where(bench => bench.Settings.Wants(key))], key, (bench, _) => TakeAsync(bench, key, measure));
    }

    /// <summary>Gives each running system its turns, numbered from 1, without repeating any.</summary>
    public Task EachAsync(string what, Func<Bench, int, Task> take) =>
        AlternateAsync(benches, what, (bench, turn) => bench.TakeTurnAsync(inTurn => take(inTurn, turn)));

    private async Task AlternateAsync(IReadOnlyList<Bench> measured, string what, Func<Bench, int, Task> take)
    {
        for (var turn = 1; measured.Count > 0 && turn <= settings.Turns; turn++)
        {
            // The systems take turns at going first, which may be an advantage.
            var first = taken++ % measured.Count;
            foreach (var bench in measured.Skip(first).Concat(measured.Take(first)).Where(Runs))
            {
                await bench.TryAnywayAsync(what, async () =>
                {
                    await WhenQuietAsync();
                    await take(bench, turn);
                });
            }
        }
    }

    private static bool Runs(Bench bench) => bench.Ensemble.Runs;

    /// <summary>
    /// Repeats the measurement until the JIT compilers are nearly idle, since each new load gives them work. The results do not
    /// affect that decision.
    /// </summary>
    private async Task TakeAsync(Bench bench, string key, Func<Bench, Task<(string Key, double Value)[]>> measure)
    {
        for (var attempt = 1; ; attempt++)
        {
            using var compilers = bench.MeasureCompilers();
            var watch = Stopwatch.StartNew();
            var results = await measure(bench);
            var isJitBusy = compilers.WereBusy();
            if (isJitBusy && attempt < settings.Attempts && TrySpend(bench.Ensemble, watch.Elapsed))
                continue;
            if (attempt > 1)
                await Console.Error.WriteLineAsync($"{bench.Ensemble.Name} {key}: attempt {attempt}");
            foreach (var (row, value) in results.Where(result => bench.Settings.Wants(result.Key)))
                bench.Samples.Add(bench.Ensemble.Name, row, value, isJitBusy);
            return;
        }
    }

    private bool TrySpend(Ensemble system, TimeSpan attempt)
    {
        var retried = _retried.GetValueOrDefault(system) + attempt;
        if (retried > RetryTimePerRow * _rows) return false;
        _retried[system] = retried;
        return true;
    }

    /// <summary>Waits for the previous system to finish its snapshot, GC or compilation.</summary>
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

    private TimeSpan Used() => benches.Where(Runs).Aggregate(TimeSpan.Zero, (sum, bench) => sum + bench.Ensemble.Cpu());
}
