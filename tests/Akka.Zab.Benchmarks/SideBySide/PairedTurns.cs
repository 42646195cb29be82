using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>
/// Two ensembles, with a feature on and off, run at once and take turns at each load. Only the results of one round are
/// compared, because the machine's speed drifts.
/// </summary>
internal sealed class PairedTurns(Ensemble on, Ensemble off, int rounds)
{
    /// <summary>Rounds that are not counted, because the JIT compilers are still busy.</summary>
    private const int WarmUpRounds = 3;

    public async Task StartAsync()
    {
        await on.StartAsync(new Shape());
        await off.StartAsync(new Shape());
        Console.WriteLine($"{rounds} rounds. CPU includes the background work after each load.\n");
        Console.WriteLine("| | off | on | on / off, median (range) | on / off, all rounds |");
        Console.WriteLine("|---|---:|---:|---:|---:|");
    }

    /// <summary>Measures a load, which returns its rate and its number of sets, and prints two rows.</summary>
    public async Task CompareAsync(string title, Func<Ensemble, Task<(double PerSecond, double Sets)>> load)
    {
        List<(Turn On, Turn Off)> pairs = [];
        for (var round = -Math.Min(WarmUpRounds, rounds); round < rounds; round++)
        {
            var isOnFirst = round % 2 == 0;
            var first = await TakeAsync(isOnFirst ? on : off);
            var second = await TakeAsync(isOnFirst ? off : on);
            if (round >= 0)
                pairs.Add(isOnFirst ? (first, second) : (second, first));
        }

        Print($"sets/s, {title}", "n0", [.. pairs.Select(pair => (pair.On.PerSecond, pair.Off.PerSecond))]);
        Print(
            "CPU of all servers per set, µs", "f1",
            [.. pairs.Select(pair => (pair.On.CpuMicroseconds, pair.Off.CpuMicroseconds))]);

        async Task<Turn> TakeAsync(Ensemble servers)
        {
            await servers.WhenIdleAsync();
            var before = servers.Cpu();
            var (perSecond, sets) = await load(servers);
            await servers.WhenIdleAsync();
            return new Turn(perSecond, (servers.Cpu() - before).TotalMicroseconds / sets);
        }
    }

    private static void Print(string title, string format, (double On, double Off)[] pairs)
    {
        double[] ratios = [.. pairs.Select(static pair => pair.On / pair.Off).Order()];
        Console.WriteLine(
            $"| {title} | {Median(pairs.Select(static pair => pair.Off))} "
            + $"| {Median(pairs.Select(static pair => pair.On))} "
            + $"| {Samples.Median(ratios):f3} ({ratios[0]:f3} to {ratios[^1]:f3}) "
            + $"| {pairs.Sum(static pair => pair.On) / pairs.Sum(static pair => pair.Off):f3} |");

        string Median(IEnumerable<double> values) =>
            Samples.Median([.. values.Order()]).ToString(format, System.Globalization.CultureInfo.InvariantCulture);
    }

    private sealed record Turn(double PerSecond, double CpuMicroseconds);
}
