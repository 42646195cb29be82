using System.Globalization;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>
/// Every result that was measured, written to a file as it comes, so that what was interrupted is not lost and the
/// files of several runs make one table.
/// </summary>
internal sealed class Samples(string? file)
{
    private readonly List<(string System, string Key, double Value)> all = [];

    /// <summary>The ZooKeeper releases that were measured.</summary>
    public SortedSet<string> Releases { get; } = new(StringComparer.Ordinal);

    public void Add(string system, string key, double value)
    {
        // Idle servers are measured all at once.
        lock (all)
        {
            all.Add((system, key, value));
            Write(FormattableString.Invariant($"{system}\t{key}\t{value:0.####}"));
        }
    }

    public void AddRelease(string release)
    {
        Releases.Add(release);
        Write($"release\t{release}");
    }

    /// <exception cref="FormatException">A line is not a sample.</exception>
    public void Read(string from)
    {
        foreach (var (index, line) in File.ReadLines(from).Index())
        {
            var fields = line.Split('\t');
            if (fields is [var system, var key, var text] && Parse(text) is { } value)
                all.Add((system, key, value));
            else if (fields is ["release", var release])
                Releases.Add(release);
            else if (!string.IsNullOrWhiteSpace(line))
                throw new FormatException($"{from}, line {index + 1}: expected a system, a row and a number like 1.5.");
        }

        static double? Parse(string text) =>
            double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var value)
            && double.IsFinite(value) ? value : null;
    }

    public double[] Of(string system, string key) =>
        [.. all.Where(sample => sample.System == system && sample.Key == key).Select(sample => sample.Value).Order()];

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
