using System.Globalization;
using System.Text.RegularExpressions;

namespace Akka.Zab.Testing;

/// <summary>Reads a server's log in Akka.NET's text format.</summary>
public static partial class TextLog
{
    /// <summary>Returns the first line of each entry above DEBUG, with its time in UTC.</summary>
    public static IEnumerable<(DateTime At, string Text)> Entries(string log) => Entry().Matches(log).Select(entry =>
        (DateTime.Parse(entry.Groups["time"].Value, CultureInfo.InvariantCulture), entry.Groups["text"].Value));

    /// <summary>True if an entry at or after a time in UTC contains the text.</summary>
    public static bool Contains(string log, string text, DateTime since) =>
        Entries(log).Any(entry => entry.At >= since && entry.Text.Contains(text, StringComparison.Ordinal));

    [GeneratedRegex(@"^\[(INFO|WARNING|ERROR)\]\[(?<time>[\d/]+ [\d:.]+)Z\](?<text>.*)", RegexOptions.Multiline)]
    private static partial Regex Entry();
}
