using System.Globalization;
using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>
/// Every result that was measured, written to a file as it comes, so that what was interrupted is not lost and the
/// files of several runs make one table.
/// </summary>
internal sealed class Samples(string? file)
{
    private const string Dagger = "†", BusyField = "jit-busy";

    private readonly List<(string System, string Key, double Value, bool IsJitBusy)> all = [];

    /// <summary>The explanation of <see cref="Mark"/>.</summary>
    public const string Legend = $"{Dagger} One of the measurements ran while that system was still warming up.";

    /// <summary>The ZooKeeper releases that were measured.</summary>
    public SortedSet<string> Releases { get; } = new(StringComparer.Ordinal);

    public string ZooKeeperName => string.Join(" and ", Releases.DefaultIfEmpty(ZooKeeperEnsemble.Default));

    public void Add(string system, string key, double value, bool isJitBusy = false)
    {
        // The table of this run must equal the one that is later printed from the file.
        value = Math.Round(value, 4);
        // Idle servers are measured all at once.
        lock (all)
        {
            all.Add((system, key, value, isJitBusy));
            Write(FormattableString.Invariant($"{system}\t{key}\t{value:0.####}{(isJitBusy ? $"\t{BusyField}" : "")}"));
        }
    }

    public void AddRelease(string release)
    {
        Releases.Add(release);
        Write($"release\t{release}");
    }

    /// <exception cref="FormatException">A line is not a sample, or the file has none.</exception>
    public void Read(string from)
    {
        var before = all.Count;
        foreach (var (index, line) in File.ReadLines(from).Index())
        {
            var fields = line.TrimEnd().Split('\t');
            if (fields is [_, var name, _, ..] && Row.All.All(row => row.Key != name))
                Console.Error.WriteLine($"{from}, line {index + 1}: the row {name} is unknown, and is left out.");
            if (fields is [var system, var key, var text, .. [] or [BusyField]] && Parse(text) is { } value)
                all.Add((system, key, value, fields[^1] == BusyField));
            else if (fields is ["release", var release])
                Releases.Add(release);
            else if (!string.IsNullOrWhiteSpace(line))
                throw new FormatException($"{from}, line {index + 1}: expected a system, a row and a number like 1.5.");
        }

        if (all.Count == before)
            throw new FormatException($"{from} has no samples.");

        static double? Parse(string text) =>
            double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var value)
            && double.IsFinite(value) ? value : null;
    }

    public bool Has(string system) => all.Exists(sample => sample.System == system);

    public double[] Of(string system, string key) =>
        [.. all.Where(sample => sample.System == system && sample.Key == key).Select(sample => sample.Value).Order()];

    /// <summary>The suffix of a result: a dagger if JIT compilers were busy in one of its turns, else empty.</summary>
    /// <param name="key">The row.</param>
    /// <param name="system">The system; null for any.</param>
    public string Mark(string key, string? system = null) =>
        all.Any(sample => sample.IsJitBusy && sample.Key == key && (system is null || sample.System == system))
            ? $" {Dagger}" : "";

    /// <summary>
    /// The ratio of the medians, above 1 where Akka.Zab beats the better ZooKeeper; NaN if either has no samples.
    /// </summary>
    public double Advantage(string key)
    {
        var ratio = Ratio(Of(Table.Ours, key), Of(Best(key, ZooKeeperEnsemble.Default, ZooKeeperEnsemble.Tuned), key));
        return Row.Named(key).HigherIsBetter ? ratio : 1 / ratio;
    }

    /// <summary>The system with the best median; the first if none has samples.</summary>
    public string Best(string key, params string[] systems) => systems
        .Where(system => Of(system, key).Length > 0)
        .OrderBy(system => Median(Of(system, key)) * (Row.Named(key).HigherIsBetter ? -1 : 1))
        .FirstOrDefault(systems[0]);

    public static double Median(double[] sorted) =>
        (sorted[sorted.Length / 2] + sorted[(sorted.Length - 1) / 2]) / 2;

    /// <summary>The ratio of the medians of two sorted lists; NaN if one is empty.</summary>
    public static double Ratio(double[] ours, double[] theirs) =>
        ours.Length > 0 && theirs.Length > 0 ? Median(ours) / Median(theirs) : double.NaN;

    private void Write(string line)
    {
        Console.Error.WriteLine(line);
        if (file is not null)
            File.AppendAllText(file, line + "\n");
    }
}
