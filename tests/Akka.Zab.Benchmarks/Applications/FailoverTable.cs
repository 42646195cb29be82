using Akka.Zab.Benchmarks.SideBySide;
using Akka.Zab.FailoverApp;

namespace Akka.Zab.Benchmarks.Applications;

/// <summary>What one fault did to one column's actors.</summary>
/// <param name="Subject">The column.</param>
/// <param name="Fault">The row.</param>
/// <param name="Duration">The time until another node answered.</param>
/// <param name="Waits">The wait of each request during the failover; null for a lost one.</param>
/// <param name="Overlaps">The number of pairs of instances that conflict.</param>
internal sealed record FailoverSample(
    Subject Subject, NodeFault Fault, TimeSpan Duration, IReadOnlyList<TimeSpan?> Waits, int Overlaps);

/// <summary>Prints the results of <see cref="AppFailoverRun"/>.</summary>
internal static class FailoverTable
{
    /// <summary>The faults, with the titles of their rows.</summary>
    public static OrderedDictionary<NodeFault, string> Faults { get; } = new()
    {
        [NodeFault.Kill] = "The process crashes",
        [NodeFault.ContainerCrash] = "Its container crashes",
        [NodeFault.Restart] = "It restarts at its address",
        [NodeFault.RestartOnNewPort] = "It restarts on a new port",
        [NodeFault.Isolation] = "Its machine vanishes",
        [NodeFault.Freeze] = "It freezes",
        [NodeFault.CleanStop] = "It stops cleanly",
    };

    public static void Print(IReadOnlyList<FailoverSample> samples)
    {
        Subject[] subjects = [.. AppSetup.All.SelectMany(static setup => setup.Subjects)];
        Console.WriteLine($"| | {string.Join(" | ", subjects.Select(static subject => subject.Title))} |");
        Console.WriteLine($"|---|{string.Concat(subjects.Select(static _ => "---:|"))}");
        foreach (var (fault, title) in Faults)
            PrintRow(title, fault, static cell => Range(cell.Select(static sample => (TimeSpan?)sample.Duration)));
        PrintRow(
            "Longest wait in a clean stop", NodeFault.CleanStop,
            static cell => Range(cell.Select(static sample => sample.Waits.Max())));
        PrintRow(
            "Requests lost in clean stops", NodeFault.CleanStop,
            static cell => $"{cell.Sum(static sample => sample.Waits.Count(static wait => wait is null)):n0} of "
                + $"{cell.Sum(static sample => sample.Waits.Count):n0}");
        PrintRow("Overlaps", null, static cell => $"{cell.Sum(static one => one.Overlaps)} in {cell.Count} faults");
        Console.WriteLine(
            "\nA fault's row has the seconds from the fault until another node answers. "
            + "Times are medians, with their ranges.");

        void PrintRow(string title, NodeFault? fault, Func<List<FailoverSample>, string> describe)
        {
            var cells = subjects.Select(subject => describe(
                [.. samples.Where(sample => sample.Subject == subject && sample.Fault == (fault ?? sample.Fault))]));
            Console.WriteLine($"| {title} | {string.Join(" | ", cells)} |");
        }
    }

    /// <summary>The median and the range in seconds; empty without a value.</summary>
    private static string Range(IEnumerable<TimeSpan?> times)
    {
        double[] seconds = [.. times.OfType<TimeSpan>().Select(static time => time.TotalSeconds).Order()];
        return seconds.Length == 0 ? "" : $"{Samples.Median(seconds):f1} ({seconds[0]:f1}–{seconds[^1]:f1})";
    }
}
