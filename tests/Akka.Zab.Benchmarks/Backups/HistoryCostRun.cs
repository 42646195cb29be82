using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.SideBySide;

namespace Akka.Zab.Benchmarks.Backups;

/// <summary>
/// What the history costs writes: two ensembles of three, with the history on and off, run at once and take turns at each load.
/// Only the results of one round are compared, because the machine's speed drifts.
/// </summary>
internal static class HistoryCostRun
{
    /// <summary>Rounds that are not counted, because the JIT compilers are still busy.</summary>
    private const int WarmUpRounds = 3;

    // A turn has a fixed number of writes, so that both ensembles take their snapshots in the same rounds.
    private static readonly (string Title, string Load, int PerSecond)[] Loads =
    [
        ("pipelined", "-m set", 50_000), ("256 clients that each wait", "-m set -c 256 -w 1", 10_000), ("one at a time", "-m set -c 1 -w 1", 500),
    ];

    /// <param name="rounds">How often each load is measured.</param>
    /// <param name="seconds">The approximate duration of each measurement.</param>
    /// <param name="work">A folder for the servers' data.</param>
    public static async Task RunAsync(int rounds, int seconds, string work)
    {
        var tools = await LoadTools.CompileAsync(Path.Combine(work, "tools"));
        await using var on = new ZabEnsemble(Path.Combine(work, "on"));
        await using var off = new ZabEnsemble(Path.Combine(work, "off"), shift: 10) { MoreSettings = "akka.zab.history { retention = 0, authors = off }" };
        await on.StartAsync(new Shape());
        await off.StartAsync(new Shape());
        Console.WriteLine("| | off | on | on / off, median (range) | on / off, all rounds |\n|---|---:|---:|---:|---:|");
        foreach (var (title, mode, perSecond) in Loads)
        {
            var load = $"{mode} -n {perSecond * seconds} -d 3600";
            List<(Turn On, Turn Off)> pairs = [];
            for (var round = -Math.Min(WarmUpRounds, rounds); round < rounds; round++)
            {
                var isOnFirst = round % 2 == 0;
                var first = await TakeAsync(isOnFirst ? on : off, tools, load);
                var second = await TakeAsync(isOnFirst ? off : on, tools, load);
                if (round >= 0)
                    pairs.Add(isOnFirst ? (first, second) : (second, first));
            }

            Print($"sets/s, {title}", "n0", [.. pairs.Select(pair => (pair.On.PerSecond, pair.Off.PerSecond))]);
            Print("CPU of all servers per set, µs", "f1", [.. pairs.Select(pair => (pair.On.CpuMicroseconds, pair.Off.CpuMicroseconds))]);
        }

        Console.WriteLine($"\n{rounds} rounds of about {seconds} s. CPU includes the background work after each load.");
    }

    private static async Task<Turn> TakeAsync(Ensemble servers, LoadTools tools, string load)
    {
        await servers.WhenIdleAsync();
        var before = servers.Cpu();
        var result = await tools.RunAsync("zkflood", servers, load);
        await servers.WhenIdleAsync();
        return new Turn(result["ops_per_s"], (servers.Cpu() - before).TotalMicroseconds / result["ops"]);
    }

    private static void Print(string title, string format, (double On, double Off)[] pairs)
    {
        double[] ratios = [.. pairs.Select(static pair => pair.On / pair.Off).Order()];
        Console.WriteLine(
            $"| {title} | {Median(pairs.Select(static pair => pair.Off))} | {Median(pairs.Select(static pair => pair.On))} "
            + $"| {Samples.Median(ratios):f3} ({ratios[0]:f3} to {ratios[^1]:f3}) "
            + $"| {pairs.Sum(static pair => pair.On) / pairs.Sum(static pair => pair.Off):f3} |");

        string Median(IEnumerable<double> values) => Samples.Median([.. values.Order()]).ToString(format, System.Globalization.CultureInfo.InvariantCulture);
    }

    private sealed record Turn(double PerSecond, double CpuMicroseconds);
}
