using System.Globalization;
using System.Text.RegularExpressions;

namespace Akka.Zab.Admin.Tests;

/// <summary>Prometheus' text format, read as strictly as Prometheus' own tools do.</summary>
internal static partial class PrometheusText
{
    /// <summary>Lists the format errors in a text.</summary>
    public static List<string> Faults(string text)
    {
        List<string> faults = [];
        if (!text.EndsWith('\n')) faults.Add("The last line does not end.");
        var types = new Dictionary<string, string>(StringComparer.Ordinal);
        var series = new HashSet<string>(StringComparer.Ordinal);
        var buckets = new Dictionary<string, double>(StringComparer.Ordinal);
        var (family, type) = ("", "");
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if (Comment().Match(line) is { Success: true } comment)
            {
                (var kind, var name) = (comment.Groups["kind"].Value, comment.Groups["name"].Value);
                if (kind == "HELP") continue;
                if (!types.TryAdd(name, type = comment.Groups["text"].Value)) faults.Add($"A second type: {line}");
                if (type is not ("counter" or "gauge" or "summary" or "histogram")) faults.Add($"No type: {line}");
                family = name;
            }
            else if (Sample().Match(line) is { Success: true } sample)
            {
                var (name, labels) = (sample.Groups["name"].Value, sample.Groups["labels"].Value);
                if (!series.Add(name + labels)) faults.Add($"A second value: {line}");
                var suffix = name.StartsWith(family, StringComparison.Ordinal) ? name[family.Length..] : "none";
                var fits = suffix switch
                {
                    "" => type != "histogram" && type == "summary" == labels.Contains("quantile=", StringComparison.Ordinal),
                    "_sum" or "_count" => type is "summary" or "histogram",
                    "_bucket" => type == "histogram" && labels.Contains("le=", StringComparison.Ordinal),
                    _ => false,
                };
                if (!fits) faults.Add($"Not of the family {family}, a {type}: {line}");
                if (!double.TryParse(sample.Groups["value"].Value.Replace("Inf", "Infinity"), CultureInfo.InvariantCulture, out var value))
                    faults.Add($"No number: {line}");
                if (suffix != "_bucket") continue;
                // Buckets are cumulative.
                var of = family + BucketLabel().Replace(labels, "");
                if (value < buckets.GetValueOrDefault(of)) faults.Add($"Less than in the bucket before: {line}");
                buckets[of] = value;
            }
            else
            {
                faults.Add($"Neither a comment nor a value: {line}");
            }
        }
        return faults;
    }

    [GeneratedRegex("""^# (?<kind>HELP|TYPE) (?<name>[a-zA-Z_:][a-zA-Z0-9_:]*) (?<text>([^\\]|\\\\|\\n)+)$""")]
    private static partial Regex Comment();

    [GeneratedRegex(
        """^(?<name>[a-zA-Z_:][a-zA-Z0-9_:]*)(?<labels>\{([a-zA-Z_][a-zA-Z0-9_]*="([^"\\]|\\\\|\\"|\\n)*",?)+\})? (?<value>\S+)$""")]
    private static partial Regex Sample();

    [GeneratedRegex(""",?le="[^"]*"|\{\}""")]
    private static partial Regex BucketLabel();
}
