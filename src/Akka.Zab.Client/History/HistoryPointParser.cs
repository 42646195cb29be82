using System.Globalization;
using System.Text.RegularExpressions;

namespace Akka.Zab.Client;

/// <summary>The grammar of <see cref="HistoryPoint.Parse"/>.</summary>
internal static partial class HistoryPointParser
{
    private const int MaxLength = 100;

    private const string Examples =
        "Write 10m or 1h30m (that long ago), 14:05, \"yesterday 14:05\", \"2026-12-27 14:05\", 2026-12-27T14:05:00Z, "
        + "or a zxid such as 0x10000002a.";

    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    /// <exception cref="FormatException">The text is not a point.</exception>
    public static HistoryPoint Parse(string text, DateTimeOffset now, TimeZoneInfo zone)
    {
        text = text.Trim();
        if (text is ['[', .. var logged, ']']) text = logged;
        try
        {
            if (text.Length <= MaxLength)
            {
                if (ParseZxid(text) is { } zxid) return HistoryPoint.FromZxid(zxid);
                if (TimeWithZxidPattern().Match(text) is { Success: true, Groups: var both }
                    && ParseTime(both["time"].Value, now, TimeZoneInfo.Utc) is not null
                    && ParseZxid(both["zxid"].Value) is { } exact)
                {
                    return HistoryPoint.FromZxid(exact);
                }
                if (ParseAge(text) is { } age) return HistoryPoint.FromTime(TimeZoneInfo.ConvertTime(now - age, zone));
                if (ParseTime(text, now, zone) is { } time) return HistoryPoint.FromTime(time);
            }
        }
        catch (Exception e) when (e is ArgumentException or OverflowException)
        {
            throw new FormatException($"{Quote(text)} is out of range. {Examples}", e);
        }
        throw new FormatException($"{Quote(text)} is not a time or a zxid. {Examples}");
    }

    private static long? ParseZxid(string text)
    {
        if (ZxidPattern().Match(text) is not { Success: true, Groups: var parts }) return null;
        if (parts["hex"].Success) return long.Parse(parts["hex"].ValueSpan, NumberStyles.AllowHexSpecifier, Invariant);
        if (parts["decimal"].Success) return long.Parse(parts["decimal"].ValueSpan, Invariant);
        return ((long)int.Parse(parts["epoch"].ValueSpan, Invariant) << 32)
            | uint.Parse(parts["counter"].ValueSpan, NumberStyles.AllowThousands, Invariant);
    }

    private static TimeSpan? ParseAge(string text)
    {
        if (text.Equals("now", StringComparison.OrdinalIgnoreCase)) return TimeSpan.Zero;
        if (AgePattern().Match(text) is not { Success: true, Groups: var parts }) return null;
        var age = TimeSpan.Zero;
        foreach (var (count, name) in parts["count"].Captures.Zip(parts["unit"].Captures))
        {
            if (Unit(name.Value) is not { } unit) return null;
            age += unit * double.Parse(count.ValueSpan, Invariant);
        }
        return age;
    }

    // A capital M is refused, because it may mean months.
    private static TimeSpan? Unit(string name) => name == "M" ? null : name.ToLowerInvariant() switch
    {
        "ms" or "millisecond" or "milliseconds" => TimeSpan.FromMilliseconds(1),
        "s" or "sec" or "secs" or "second" or "seconds" => TimeSpan.FromSeconds(1),
        "m" or "min" or "mins" or "minute" or "minutes" => TimeSpan.FromMinutes(1),
        "h" or "hr" or "hrs" or "hour" or "hours" => TimeSpan.FromHours(1),
        "d" or "day" or "days" => TimeSpan.FromDays(1),
        "w" or "week" or "weeks" => TimeSpan.FromDays(7),
        _ => null,
    };

    private static DateTimeOffset? ParseTime(string text, DateTimeOffset now, TimeZoneInfo zone)
    {
        var match = TimePattern().Match(text);
        if (!match.Success) match = BasicTimePattern().Match(text);
        if (!match.Success) match = UnixDatePattern().Match(text);
        if (!match.Success || text.Length == 0) return null;
        var parts = match.Groups;
        int Number(string name) => parts[name].Success ? int.Parse(parts[name].ValueSpan, Invariant) : 0;

        // Only the log writes the month first, and its times would be hours off in the local zone.
        if (parts["logged"].Success && !parts["offset"].Success)
        {
            throw new FormatException(
                $"{Quote(text)} is ambiguous. Copy a time from the log with its Z, as in \"12/27/2026 14:05:00.000Z\". "
                + Examples);
        }
        var hour = Number("hour");
        if (parts["half"].Success)
        {
            if (hour is 0 or > 12) return null;
            hour = (hour % 12) + (parts["half"].Value is "p" or "P" ? 12 : 0);
        }
        if (parts["offset"].Success)
        {
            var offset = new TimeSpan(Number("offsetHour"), Number("offsetMinute"), 0) * (parts["sign"].Value == "-" ? -1 : 1);
            zone = TimeZoneInfo.CreateCustomTimeZone("offset", offset, null, null);
        }

        var ticks = long.Parse(parts["fraction"].Value.PadRight(7, '0').AsSpan(0, 7), Invariant);
        var clock = new TimeOnly(hour, Number("minute"), Number("second")).ToTimeSpan() + TimeSpan.FromTicks(ticks);
        var today = TimeZoneInfo.ConvertTime(now, zone).Date;
        var month = parts["monthName"].Success
            ? Array.IndexOf(Months.Split('|'), parts["monthName"].Value.ToLowerInvariant()) + 1
            : Number("month");
        var day = parts["year"].Success ? new DateTime(Number("year"), month, Number("day"))
            : parts["day"].Success ? MostRecent(month, Number("day"), today)
            : parts["today"].Success ? today
            : parts["yesterday"].Success || IsAhead(today + clock, now, zone) ? today.AddDays(-1)
            : today;
        return Resolve(day + clock, zone);
    }

    // A date from the console is in UTC, where it may already be tomorrow.
    private static DateTime MostRecent(int month, int day, DateTime today)
    {
        var latest = today.AddDays(1);
        return new DateTime(latest.Year - ((month, day).CompareTo((latest.Month, latest.Day)) > 0 ? 1 : 0), month, day);
    }

    /// <summary>True if the clocks of the zone have not yet shown a time, not even in an hour that they repeat.</summary>
    private static bool IsAhead(DateTime local, DateTimeOffset now, TimeZoneInfo zone) => zone.IsAmbiguousTime(local)
        ? new DateTimeOffset(local, zone.GetAmbiguousTimeOffsets(local).Max()) > now
        : local > TimeZoneInfo.ConvertTime(now, zone).DateTime;

    private static DateTimeOffset Resolve(DateTime local, TimeZoneInfo zone)
    {
        var shown = local.ToString("yyyy-MM-dd HH:mm", Invariant);
        HistoryPoint With(TimeSpan offset) => HistoryPoint.FromTime(new DateTimeOffset(local, offset));
        if (zone.IsInvalidTime(local))
        {
            throw new FormatException(
                $"{shown} does not exist in {zone.Id}, because the clocks were set forward. "
                + $"Write another time, or add an offset, as in {With(zone.GetUtcOffset(local))}.");
        }
        if (zone.IsAmbiguousTime(local))
        {
            throw new FormatException(
                $"{shown} occurs twice in {zone.Id}, because the clocks were set back. "
                + $"Write {string.Join(" or ", zone.GetAmbiguousTimeOffsets(local).OrderDescending().Select(With))}.");
        }
        return new DateTimeOffset(local, zone.GetUtcOffset(local));
    }

    private static string Quote(string text) =>
        $"\"{ControlCharacters.Replace(text.Take(MaxLength), '?')}\"";

    // The last form is how the console shows a zxid.
    [GeneratedRegex(
        @"^(zxid )?(0x(?<hex>[0-9a-f]+)|(?<decimal>[0-9]+)|(?<epoch>[0-9]+)·(?<counter>[0-9][0-9,]*))\z", Options)]
    private static partial Regex ZxidPattern();

    [GeneratedRegex(@"^-?((?<count>[0-9]+(\.[0-9]+)?) *(?<unit>[a-z]+) *)+( ago)?\z", Options)]
    private static partial Regex AgePattern();

    [GeneratedRegex(@"^(?<time>.+?)(, (?<zxid>zxid \S+)| \((?<zxid>zxid \S+)\))\z", Options)]
    private static partial Regex TimeWithZxidPattern();

    // The four-letter word dump and date(1) write the year last.
    [GeneratedRegex("^" + Weekday + MonthName + " +" + Day + " " + Clock + Offset + " " + Year + @"\z", Options)]
    private static partial Regex UnixDatePattern();

    [GeneratedRegex("^(" + Date + @"(\z|(T|,? +)(?=[0-9])))?(" + Clock + Offset + @")?\z", Options)]
    private static partial Regex TimePattern();

    [GeneratedRegex(
        "^(?<year>[0-9]{4})(?<month>[0-9]{2})(?<day>[0-9]{2})T(?<hour>[0-9]{2})(?<minute>[0-9]{2})"
        + "((?<second>[0-9]{2})" + Fraction + ")?" + Offset + @"\z", Options)]
    private static partial Regex BasicTimePattern();

    private const string Fraction = "([.,](?<fraction>[0-9]+))?";

    private const string Months = "jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec";
    private const string MonthName = "(?<monthName>" + Months + ")";
    private const string Weekday = "((mon|tue|wed|thu|fri|sat|sun),? )?";
    private const string Year = "(?<year>[0-9]{4})";
    private const string Day = "(?<day>[0-9]{1,2})";

    // The forms are those of the commands, the text log, the console and journalctl.
    private const string Date =
        "(" + Weekday + Year + "-(?<month>[0-9]{2})-(?<day>[0-9]{2})"
        + "|(?<logged>(?<month>[0-9]{2})/(?<day>[0-9]{2})/" + Year + ")"
        + "|" + Weekday + "(" + Day + " " + MonthName + "|" + MonthName + " +" + Day + ")(,? " + Year + ")?"
        + "|(?<today>today)|(?<yesterday>yesterday))";

    private const string HalfOfDay = @"(\s*(?<half>[ap])(m|\.m\.))";

    private const string Clock =
        "(?<hour>[0-9]{1,2})(:(?<minute>[0-9]{2})(:(?<second>[0-9]{2})" + Fraction + ")?" + HalfOfDay + "?"
        + "|" + HalfOfDay + ")";

    private const string SignedOffset = "(?<sign>[+-])(?<offsetHour>[0-9]{2})(:?(?<offsetMinute>[0-5][0-9]))?";

    // The commands name the zone before its offset: Europe/Berlin (UTC+01:00).
    private const string Offset =
        "(?<offset> *(Z|UTC|GMT|(UTC)?" + SignedOffset + @")| +([a-z/].* )?\(UTC" + SignedOffset + @"\))?";
}
