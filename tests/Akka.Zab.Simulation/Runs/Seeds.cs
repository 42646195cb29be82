using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using Akka.Zab.Simulation.Worlds;

namespace Akka.Zab.Simulation.Runs;

/// <summary>What came of a set of seeds.</summary>
internal sealed class Seeds
{
    private const int ChartLines = 80;
    private const int FailuresShown = 200;

    private readonly SortedList<int, Failure> failures = [];
    private readonly Lock gate = new();
    private readonly SortedDictionary<string, long> hits = new(StringComparer.Ordinal);
    private double simulated;
    private TimeSpan cpu;
    private TimeSpan wall;
    private int count;

    /// <summary>Seconds of faults in a run; SIMULATION_SECONDS.</summary>
    public static int SecondsOfFaults => Setting("SIMULATION_SECONDS", 30);

    /// <summary>The seeds that failed.</summary>
    public IList<int> Failures => failures.Keys;

    /// <summary>How often everything happened that <see cref="Coverage"/> counts.</summary>
    public IReadOnlyDictionary<string, long> Hits => hits;

    /// <summary>A number in the environment.</summary>
    public static int Setting(string name, int otherwise) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out var value)
            ? value : otherwise;

    public static Seeds RunAll(IEnumerable<int> seeds)
    {
        var all = new Seeds();
        var watch = Stopwatch.StartNew();
        var cpuBefore = Environment.CpuUsage.TotalTime;
        var progress = Environment.GetEnvironmentVariable("SIMULATION_PROGRESS");
        Parallel.ForEach(
            Partitioner.Create(seeds, EnumerablePartitionerOptions.NoBuffering),
            new ParallelOptions { MaxDegreeOfParallelism = Setting("SIMULATION_THREADS", 1) },
            seed => all.RunOne(seed, progress));

        all.cpu = Environment.CpuUsage.TotalTime - cpuBefore;
        all.wall = watch.Elapsed;
        return all;
    }

    /// <summary>How fast it went.</summary>
    public string Speed() => string.Create(
        CultureInfo.InvariantCulture,
        $"{count} seeds, {simulated:F0} simulated seconds in {wall.TotalSeconds:F0} s: "
        + $"{simulated / wall.TotalSeconds:F0} times real time, {simulated / cpu.TotalSeconds:F0} times by CPU time");

    /// <summary>The failures, one on a line, and the chart of the first; empty if there are none.</summary>
    public string Report() => failures.Count == 0 ? "" : string.Join(
        '\n',
        [
            $"{failures.Count} seeds failed.",
            .. failures.Values.Take(FailuresShown).Select(static failure => failure.Summary),
            $"Again: SIMULATION_SEED={failures.Keys[0]} SIMULATION_SECONDS={SecondsOfFaults} "
                + "dotnet test tests/Akka.Zab.Simulation --filter A_seed_runs_again",
            failures.Values[0].Chart,
        ]);

    /// <summary>What happened, and how often.</summary>
    public string Counts()
    {
        var text = new StringBuilder();
        foreach (var (what, times) in hits)
            text.Append(CultureInfo.InvariantCulture, $"{times,10}  {what}\n");
        return text.ToString();
    }

    private void RunOne(int seed, string? progress)
    {
        using var run = new Run(seed);
        var failure = FailureOf(run);
        lock (gate)
        {
            if (failure is not null)
                failures.Add(seed, failure);
            simulated += run.World.Now / 1e6;
            foreach (var (what, times) in run.World.Coverage.Hits)
                hits[what] = hits.GetValueOrDefault(what) + times;
            if (++count % 100 == 0 && progress is { Length: > 0 })
                File.WriteAllText(progress, $"{count} seeds up to {seed}\n{Report()}\n");
        }
    }

    private static Failure? FailureOf(Run run)
    {
        try
        {
            run.Complete(TimeSpan.FromSeconds(SecondsOfFaults));
            return null;
        }
        catch (SimulationFailedException failed)
        {
            return new Failure(
                $"Seed {run.Seed}, at {Trace.Seconds(run.World.Now)} s: {failed.Message}",
                Chart.Of(run.World, ChartLines));
        }
    }

    private sealed record Failure(string Summary, string Chart);
}
