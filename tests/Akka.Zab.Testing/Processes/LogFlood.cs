using System.Text.RegularExpressions;

namespace Akka.Zab.Testing;

/// <summary>
/// Finds a flood in a server's text log: entries that differ only in numbers, nearly every second for a
/// minute. The bound is a rate by the log's own timestamps, so a slow machine only moves further away from it.
/// </summary>
public static partial class LogFlood
{
    public const int MaxPerMinute = 50;

    /// <summary>Describes the first flood; null if there is none.</summary>
    public static string? Find(string log)
    {
        var recent = new Dictionary<string, Queue<DateTime>>();
        foreach (var (at, text) in TextLog.Entries(log))
        {
            if (OnePerEvent().IsMatch(text)) continue;
            var shape = Number().Replace(text, "#");
            if (!recent.TryGetValue(shape, out var times)) recent[shape] = times = [];
            times.Enqueue(at);
            while (at - times.Peek() > TimeSpan.FromMinutes(1)) times.Dequeue();
            if (times.Count > MaxPerMinute) return $"Over {MaxPerMinute} log entries in a minute are like: {text}";
        }
        return null;
    }

    /// <summary>Throws if one of the logs has a flood.</summary>
    public static void AssertNone(params IEnumerable<string> logs)
    {
        foreach (var log in logs)
            if (Find(log) is { } flood) throw new InvalidOperationException(flood);
    }

    [GeneratedRegex(@"\]\[audit\b|[Ss]ession 0x.* has expired")]
    private static partial Regex OnePerEvent();

    [GeneratedRegex(@"0x[0-9a-f]+|\d+")]
    private static partial Regex Number();
}
