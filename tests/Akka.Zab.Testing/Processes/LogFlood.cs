using System.Globalization;
using System.Text.RegularExpressions;

namespace Akka.Zab.Testing;

/// <summary>
/// Finds a flood in a server's text log: entries that differ only in numbers, more often than twice a second for a
/// minute. The bound is a rate by the log's own timestamps, so a slow machine only moves further away from it.
/// </summary>
public static partial class LogFlood
{
    public const int MaxPerMinute = 150;

    /// <summary>Describes the first flood; null if there is none.</summary>
    public static string? Find(string log)
    {
        var recent = new Dictionary<string, Queue<DateTime>>();
        foreach (Match entry in Entry().Matches(log))
        {
            var text = entry.Groups["text"].Value;
            if (OnePerEvent().IsMatch(text)) continue;
            var at = DateTime.Parse(entry.Groups["time"].Value, CultureInfo.InvariantCulture);
            var shape = Number().Replace(text, "#");
            if (!recent.TryGetValue(shape, out var times)) recent[shape] = times = [];
            times.Enqueue(at);
            while (at - times.Peek() > TimeSpan.FromMinutes(1)) times.Dequeue();
            if (times.Count > MaxPerMinute) return $"Over {MaxPerMinute} log entries in a minute are like: {entry}";
        }
        return null;
    }

    /// <summary>Throws if one of the logs has a flood.</summary>
    public static void AssertNone(params IEnumerable<string> logs)
    {
        foreach (var log in logs)
            if (Find(log) is { } flood) throw new InvalidOperationException(flood);
    }

    [GeneratedRegex(@"^\[(INFO|WARNING|ERROR)\]\[(?<time>[\d/]+ [\d:.]+)Z\](?<text>.*)", RegexOptions.Multiline)]
    private static partial Regex Entry();

    [GeneratedRegex(@"\]\[audit\b|[Ss]ession 0x.* has expired")]
    private static partial Regex OnePerEvent();

    [GeneratedRegex(@"0x[0-9a-f]+|\d+")]
    private static partial Regex Number();
}
