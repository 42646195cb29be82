using System.Globalization;

namespace Akka.Zab.Client;

/// <summary>Parses durations and sizes with HOCON's units.</summary>
internal static class Quantity
{
    private static readonly (string[] Names, double Value)[] Times =
    [
        (["ms", "milli", "millis", "millisecond", "milliseconds"], 1),
        (["s", "second", "seconds"], 1000),
        (["m", "minute", "minutes"], 60_000),
        (["h", "hour", "hours"], 3_600_000),
        (["d", "day", "days"], 86_400_000),
        (["us", "micro", "micros", "microsecond", "microseconds"], 0.001),
        (["ns", "nano", "nanos", "nanosecond", "nanoseconds"], 0.000_001),
    ];

    private static readonly (string[] Names, double Value)[] Sizes =
    [
        (["b", "B", "byte", "bytes"], 1),
        (["KiB", "K", "k", "Ki", "kibibyte", "kibibytes"], 1L << 10),
        (["MiB", "M", "m", "Mi", "mebibyte", "mebibytes"], 1L << 20),
        (["GiB", "G", "g", "Gi", "gibibyte", "gibibytes"], 1L << 30),
        (["TiB", "T", "t", "Ti", "tebibyte", "tebibytes"], 1L << 40),
        (["kB", "kilobyte", "kilobytes"], 1e3),
        (["MB", "megabyte", "megabytes"], 1e6),
        (["GB", "gigabyte", "gigabytes"], 1e9),
        (["TB", "terabyte", "terabytes"], 1e12),
    ];

    /// <summary>Reads a time such as <c>1.5s</c>; without a unit it is in milliseconds.</summary>
    /// <param name="text">The text.</param>
    /// <param name="milliseconds">The time.</param>
    /// <param name="hint">An explanation if the unit is invalid.</param>
    public static bool TryReadTime(string text, out double milliseconds, out string? hint) =>
        TryRead(text, Times, out milliseconds, out hint)
        || (hint is null ? false : Refine(ref hint, "a time", "ms, s, m, h and d", text, Sizes));

    /// <summary>Reads a size such as <c>1.5MiB</c>; without a unit it is in bytes.</summary>
    /// <param name="text">The text.</param>
    /// <param name="bytes">The size.</param>
    /// <param name="hint">An explanation if the unit is invalid.</param>
    public static bool TryReadSize(string text, out double bytes, out string? hint) =>
        TryRead(text, Sizes, out bytes, out hint)
        || (hint is null ? false : Refine(ref hint, "a size", "b, KiB, MiB and GiB", text, Times));

    private static bool TryRead(
        string text, (string[] Names, double Value)[] units, out double value, out string? unknown)
    {
        (value, unknown) = (0, null);
        text = text.Trim();
        var digits = text.AsSpan().IndexOfAnyExcept("0123456789.");
        var number = digits < 0 ? text : text[..digits];
        if (!double.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out value)) return false;
        var unit = digits < 0 ? "" : text[digits..].Trim();
        if (unit.Length == 0) return true;
        foreach (var (names, factor) in units)
        {
            if (!names.Contains(unit)) continue;
            value *= factor;
            return true;
        }
        if (unit.All(char.IsLetter)) unknown = unit;
        return false;
    }

    private static bool Refine(
        ref string hint, string what, string all, string text, (string[] Names, double Value)[] others)
    {
        var unit = hint;
        var meant = unit.ToLowerInvariant() switch
        {
            _ when TryRead(text, others, out _, out _) => null,
            "kb" => "KiB (1024 bytes) or kB (1000 bytes)",
            "mb" => "MiB (1048576 bytes) or MB (1000000 bytes)",
            "gb" => "GiB (1073741824 bytes) or GB (1000000000 bytes)",
            "sec" or "secs" or "s" => "s",
            "min" or "mins" => "m",
            "hr" or "hrs" or "h" => "h",
            "msec" or "msecs" or "ms" => "ms",
            "kib" => "KiB",
            "mib" => "MiB",
            "gib" => "GiB",
            _ => null,
        };
        hint = meant is null
            ? $"\"{unit}\" is not a unit of {what}; the units are {all}"
            : $"\"{unit}\" is not a unit of {what}; write {meant}";
        return false;
    }
}
