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

    public void Read(string from)
    {
        foreach (var fields in File.ReadLines(from).Select(static line => line.Split('\t')))
        {
            if (fields is [var system, var key, var value])
                all.Add((system, key, double.Parse(value, CultureInfo.InvariantCulture)));
            else if (fields is ["release", var release])
                Releases.Add(release);
        }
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
