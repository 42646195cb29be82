using System.Globalization;
using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>Prints the comparison in the project's README: medians with their units, the best in bold.</summary>
internal static class ReadmeTable
{
    /// <summary>The name that selects these rows on the command line.</summary>
    public const string Group = "readme";

    private const string BackOff =
        "[longer after recent elections](src/docs/operate/troubleshooting.md#silent-failures)";

    private static readonly Line[] Lines =
    [
        new("get", "Pipelined reads per second, on loopback"),
        new("set", "Pipelined writes per second, on loopback"),
        new("gap", "Writes pause when the leader is killed", " ms"),
        new("freeze", $"Writes pause when it freezes ({BackOff})", " s", Scale: 0.001),
        new("follower-3-10ms", "One write through a follower, 10 ms round trip", " ms"),
        new("ext4-one", "One write on loopback, ext4 with a journal", " ms"),
        new("disk-1ms-4k", "Writes of 4 KB per second, simulated 1 ms disks"),
        new("idle-10min-cpu", "An idle server's share of a core, after ten minutes", " %"),
    ];

    /// <summary>The manual's other main rows, which the group measures too.</summary>
    private static readonly string[] Others = ["mixed", "fleet-join-ms", "disk-1ms-16", "fleet-tls-resident"];

    public static bool Has(string key) => Lines.Any(line => line.Key == key) || Others.Contains(key);

    /// <exception cref="InvalidOperationException">A row lacks samples. The others are printed.</exception>
    public static void Print(Samples samples)
    {
        string[] systems = samples.Has(ZooKeeperEnsemble.Tuned)
            ? [Table.Ours, ZooKeeperEnsemble.Default, ZooKeeperEnsemble.Tuned]
            : [Table.Ours, ZooKeeperEnsemble.Default];
        var headings = systems.Select(system => system == ZooKeeperEnsemble.Default ? samples.ZooKeeperName : system);
        Console.WriteLine($"| | {string.Join(" | ", headings)} |");
        Console.WriteLine($"|---|{string.Concat(systems.Select(static _ => "---:|"))}");
        var byMissing = Lines.ToLookup(
            line => systems.Any(system => samples.Of(system, line.Key).Length == 0));
        foreach (var line in byMissing[false])
            Console.WriteLine($"| {line.Label} | {string.Join(" | ", systems.Select(system => Cell(line, system)))} |");

        if (byMissing[false].Any(line => samples.Mark(line.Key) != ""))
            Console.WriteLine($"\n{Samples.Legend}");
        if (byMissing[true].Select(static line => line.Key).ToArray() is [_, ..] missing)
            throw new InvalidOperationException($"Samples are missing for these rows: {string.Join(", ", missing)}.");

        string Cell(Line line, string system)
        {
            var (shown, best) = (Median(line, system), Median(line, samples.Best(line.Key, systems)));
            var isTie = systems.All(other => Median(line, other) == best);
            return (shown == best && !isTie ? $"**{shown}**" : shown) + samples.Mark(line.Key, system);
        }

        string Median(Line line, string system) =>
            TwoDigits(Samples.Median(samples.Of(system, line.Key)) * line.Scale) + line.Unit;
    }

    /// <summary>Rounds to two significant digits, because the turns differ by more than the third.</summary>
    private static string TwoDigits(double value)
    {
        var rounded = double.Parse(value.ToString("e1", CultureInfo.InvariantCulture), CultureInfo.InvariantCulture);
        var decimals = rounded is > 0 and < 10 ? 1 - (int)Math.Floor(Math.Log10(rounded)) : 0;
        return rounded.ToString($"n{decimals}", CultureInfo.InvariantCulture);
    }

    private sealed record Line(string Key, string Label, string Unit = "", double Scale = 1);
}
