using Cronos;

namespace Akka.Zab.Extensions;

/// <summary>
/// Finds the occurrences of a cron expression in a time zone, from the zone's UTC offsets alone. Cronos' own conversion
/// does not always advance where daylight saving is negative, as in Dublin. Numbers are Unix seconds.
/// </summary>
/// <param name="cron">The expression.</param>
/// <param name="isInterval">True if a local time that occurs twice is due both times.</param>
/// <param name="zone">The time zone.</param>
internal sealed class ZonedSchedule(CronExpression cron, bool isInterval, TimeZoneInfo zone)
{
    private const long Day = 86_400;

    /// <summary>Returns the first occurrence after a time, in UTC, or the maximum value if there is none.</summary>
    public DateTimeOffset Next(DateTimeOffset after)
    {
        if (after.Year == DateTimeOffset.MaxValue.Year) return DateTimeOffset.MaxValue;
        var from = after.ToUnixTimeSeconds() + 1;
        var offset = OffsetAt(from - 1);
        while (cron.GetNextOccurrence(Utc(from + offset), TimeZoneInfo.Utc, inclusive: true) is { } local)
        {
            var due = local.ToUnixTimeSeconds() - offset;
            if (FindTransition(from, due, offset) is { } transition)
            {
                (from, offset) = (transition, OffsetAt(transition));
                var isSkipped = local.ToUnixTimeSeconds() < transition + offset;
                if (isSkipped) return Utc(transition);
            }
            else
            {
                if (isInterval || !IsRepeated(due)) return Utc(due);
                from = due + 1;
            }
        }
        return DateTimeOffset.MaxValue;
    }

    private static DateTimeOffset Utc(long time) => DateTimeOffset.FromUnixTimeSeconds(time);

    private long OffsetAt(long time) => (long)zone.GetUtcOffset(Utc(time)).TotalSeconds;

    private bool IsRepeated(long time)
    {
        var earlier = OffsetAt(time - Day);
        var setBack = earlier - OffsetAt(time);
        return setBack > 0 && OffsetAt(time - setBack) == earlier;
    }

    /// <summary>Returns the first time in a closed range that has another offset.</summary>
    private long? FindTransition(long from, long to, long offset)
    {
        var (same, other) = (from - 1, from);
        for (; OffsetAt(other) == offset; (same, other) = (other, Math.Min(other + Day, to)))
            if (other == to) return null;
        while (other - same > 1)
        {
            var middle = (same + other) / 2;
            if (OffsetAt(middle) == offset) same = middle;
            else other = middle;
        }
        return other;
    }
}
