using System.Globalization;

namespace Akka.Zab;

/// <summary>Formats numbers, times and lists for display.</summary>
internal static class Display
{
    private static readonly CultureInfo _english = CultureInfo.InvariantCulture;

    /// <summary><c>190 ms</c>, <c>41 s</c>, <c>2 min 22 s</c>, <c>5 h 17 min</c>, <c>1 d 2 h</c>.</summary>
    public static string Duration(TimeSpan length)
    {
        if (length < TimeSpan.Zero) length = TimeSpan.Zero;
        return length switch
        {
            { TotalMilliseconds: < 1000 and > 0 } => string.Create(_english, $"{length.TotalMilliseconds:0} ms"),
            { TotalSeconds: < 60 } => string.Create(_english, $"{Math.Floor(length.TotalSeconds):0} s"),
            { TotalMinutes: < 60 } => string.Create(_english, $"{length.Minutes} min {length.Seconds} s"),
            { TotalHours: < 24 } => string.Create(_english, $"{length.Hours} h {length.Minutes} min"),
            _ => string.Create(_english, $"{length.Days} d {length.Hours} h"),
        };
    }

    /// <summary>Formats an elapsed time in whole seconds, for values that update live.</summary>
    public static string Since(DateTimeOffset then, DateTimeOffset now) =>
        Duration(TimeSpan.FromSeconds(Math.Floor((now - then).TotalSeconds)));

    /// <summary><c>0x70004a3f1</c>, as in errors and on the command line.</summary>
    public static string Zxid(long zxid) => $"0x{zxid:x}";

    public static string Number(double number) => number.ToString("N0", _english);

    /// <summary><c>388 MB</c>, <c>3.1 GB</c>.</summary>
    public static string Bytes(long bytes) => bytes switch
    {
        1 => "1 byte",
        < 1000 => string.Create(_english, $"{bytes} bytes"),
        < 1_000_000 => string.Create(_english, $"{bytes / 1e3:0.#} kB"),
        < 1_000_000_000 => string.Create(_english, $"{bytes / 1e6:0} MB"),
        < 100_000_000_000 => string.Create(_english, $"{bytes / 1e9:0.0} GB"),
        < 1_000_000_000_000 => string.Create(_english, $"{bytes / 1e9:0} GB"),
        _ => string.Create(_english, $"{bytes / 1e12:0.0} TB"),
    };

    /// <summary>Formats microseconds as milliseconds.</summary>
    public static string Milliseconds(long microseconds) => microseconds < 0 ? "–" : Milliseconds(microseconds / 1e3);

    public static string Milliseconds(double milliseconds) => string.Create(
        _english, $"{milliseconds.ToString(milliseconds < 1 ? "0.00" : milliseconds < 100 ? "0.0" : "0", _english)} ms");

    /// <summary><c>14:23:07</c>, in UTC.</summary>
    public static string Clock(DateTimeOffset at) => at.UtcDateTime.ToString("HH:mm:ss", _english);

    /// <summary><c>14:23:07</c> on the day of <paramref name="now"/>, and otherwise <c>10 Mar, 14:23:07</c>, in UTC.</summary>
    public static string Time(DateTimeOffset at, DateTimeOffset now, bool withSeconds = true) => at.UtcDateTime.ToString(
        (at.UtcDateTime.Date == now.UtcDateTime.Date ? "" : at.UtcDateTime.Year == now.UtcDateTime.Year ? "d MMM, " : "d MMM yyyy, ")
        + (withSeconds ? "HH:mm:ss" : "HH:mm"),
        _english);

    /// <summary>Cuts text after <paramref name="length"/> characters, never within a surrogate pair.</summary>
    public static string Shorten(string text, int length, string ellipsis = "…") => text.Length <= length
        ? text
        : $"{text.AsSpan(0, char.IsHighSurrogate(text[length - 1]) ? length - 1 : length)}{ellipsis}";

    /// <summary><c>1 server</c>, <c>3 servers</c>.</summary>
    public static string Count(long count, string one, string? many = null) =>
        $"{Number(count)} {(count == 1 ? one : many ?? one + "s")}";

    /// <summary><c>server 1</c>, <c>servers 1 and 3</c>.</summary>
    public static string Servers(IReadOnlyCollection<int> ids) =>
        $"server{(ids.Count == 1 ? "" : "s")} {List(ids.Select(static id => $"{id}"))}";

    public static string Capital(string text) => char.ToUpperInvariant(text[0]) + text[1..];

    /// <summary><c>1, 2 and 3</c>.</summary>
    public static string List(IEnumerable<string> items)
    {
        var all = items.ToArray();
        return all.Length < 2 ? string.Concat(all) : $"{string.Join(", ", all[..^1])} and {all[^1]}";
    }
}
