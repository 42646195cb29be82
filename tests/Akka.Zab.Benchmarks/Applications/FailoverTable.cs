using Akka.Zab.Benchmarks.SideBySide;
using Akka.Zab.FailoverApp;

namespace Akka.Zab.Benchmarks.Applications;

/// <summary>What one fault did to one row's actors.</summary>
/// <param name="Subject">The row.</param>
/// <param name="Fault">The column.</param>
/// <param name="Duration">The time until another node answered.</param>
/// <param name="Waits">The wait of each request during the failover; null for a lost one.</param>
/// <param name="Overlaps">The number of pairs of instances that conflict.</param>
internal sealed record FailoverSample(
    Subject Subject, NodeFault Fault, TimeSpan Duration, IReadOnlyList<TimeSpan?> Waits, int Overlaps);

/// <summary>Prints the results of <see cref="AppFailoverRun"/>.</summary>
internal static class FailoverTable
{
    /// <summary>The faults, in the order of their columns.</summary>
    public static IReadOnlyList<NodeFault> Faults { get; } =
        [NodeFault.Kill, NodeFault.Freeze, NodeFault.Isolation, NodeFault.CleanStop];

    public static void Print(IReadOnlyList<FailoverSample> samples)
    {
        Console.WriteLine(
            "| | kill, s | freeze, s | isolation, s | clean stop, s | longest wait in a clean stop, s "
            + "| requests lost in clean stops | overlaps | faults |");
        Console.WriteLine("|---|---:|---:|---:|---:|---:|---:|---:|---:|");
        foreach (var subject in AppSetup.All.SelectMany(static setup => setup.Subjects))
        {
            var row = samples.Where(sample => sample.Subject == subject).ToList();
            var byFault = row.ToLookup(static sample => sample.Fault);
            var durations = Faults.Select(fault => Range(byFault[fault].Select(sample => (TimeSpan?)sample.Duration)));
            var stops = byFault[NodeFault.CleanStop].Select(static sample => sample.Waits).ToList();
            var waits = stops.SelectMany(static stop => stop).ToList();
            Console.WriteLine(
                $"| {subject.Title} | {string.Join(" | ", durations)} | {Range(stops.Select(stop => stop.Max()))} "
                + $"| {waits.Count(static wait => wait is null):n0} of {waits.Count:n0} "
                + $"| {row.Sum(static sample => sample.Overlaps)} | {row.Count} |");
        }
        Console.WriteLine(
            "\nThe first four columns have the time from the fault until another node answers. "
            + "Times are medians, with their ranges.");
    }

    /// <summary>The median and the range in seconds; empty without a value.</summary>
    private static string Range(IEnumerable<TimeSpan?> times)
    {
        double[] seconds = [.. times.OfType<TimeSpan>().Select(static time => time.TotalSeconds).Order()];
        return seconds.Length == 0 ? "" : $"{Samples.Median(seconds):f1} ({seconds[0]:f1}–{seconds[^1]:f1})";
    }
}
