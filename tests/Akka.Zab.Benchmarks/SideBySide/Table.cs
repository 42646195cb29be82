using System.Globalization;
using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>Prints the samples as a Markdown table of medians, ranges and ratios.</summary>
internal static class Table
{
    public const string Ours = "Akka.Zab";

    /// <summary>Prints the samples of this run, below its date, machine and method.</summary>
    public static void Print(Samples samples, string how)
    {
        Console.WriteLine(FormattableString.Invariant(
            $"{DateTime.UtcNow:yyyy-MM-dd}, {Environment.ProcessorCount} × {Processor()}, {how}"));
        Console.WriteLine();
        Print(samples);
    }

    public static void Print(Samples samples)
    {
        var (isBuild, hasTuned) = (samples.Has(ZabEnsemble.OtherBuild), samples.Has(ZooKeeperEnsemble.Tuned));
        var beside = isBuild ? ZabEnsemble.OtherBuild : ZooKeeperEnsemble.Default;
        var heading = isBuild ? beside : samples.ZooKeeperName;
        Console.WriteLine($"| | Akka.Zab | {heading} | ratio |{(isBuild ? " |" : hasTuned ? " tuned | ratio |" : "")}");
        Console.WriteLine($"|---|---:|---:|---:|{(isBuild ? "---|" : hasTuned ? "---:|---:|" : "")}");
        foreach (var row in Row.All)
        {
            var (ours, theirs) = (samples.Of(Ours, row.Key), samples.Of(beside, row.Key));
            var tuned = samples.Of(ZooKeeperEnsemble.Tuned, row.Key);
            if (ours.Length + theirs.Length + tuned.Length == 0)
                continue;
            var more = isBuild ? row.IsWorse(ours, theirs) ? " **worse** |" : " |"
                : tuned.Length > 0 ? Compared(ZooKeeperEnsemble.Tuned, tuned) : "";
            Console.WriteLine(
                $"| {row.What} | {Cell(ours)}{samples.Mark(row.Key, Ours)} |{Compared(beside, theirs)}{more}");

            string Compared(string system, double[] results) =>
                $" {Cell(results)}{samples.Mark(row.Key, system)} | {Number(Samples.Ratio(ours, results))} |";
        }

        if (Row.All.Any(row => samples.Mark(row.Key) != ""))
            Console.WriteLine($"\n{Samples.Legend}");
    }

    private static string Cell(double[] sorted) => sorted.Length switch
    {
        0 => "",
        1 => Number(sorted[0]),
        _ => $"{Number(Samples.Median(sorted))} ({Number(sorted[0])} to {Number(sorted[^1])})",
    };

    public static string Number(double value) => value switch
    {
        double.NaN or double.PositiveInfinity => "",
        >= 10_000 => (Math.Round(value / 100) * 100).ToString("n0", CultureInfo.InvariantCulture),
        >= 100 => value.ToString("n0", CultureInfo.InvariantCulture),
        >= 10 => value.ToString("n1", CultureInfo.InvariantCulture),
        >= 1 => value.ToString("n2", CultureInfo.InvariantCulture),
        _ => value.ToString("0.###", CultureInfo.InvariantCulture),
    };

    private static string Processor()
    {
        const string info = "/proc/cpuinfo";
        var line = File.Exists(info)
            ? File.ReadLines(info).FirstOrDefault(line => line.StartsWith("model name", StringComparison.Ordinal)) : null;
        return line?[(line.IndexOf(':', StringComparison.Ordinal) + 1)..].Trim() ?? "unknown processor";
    }
}
