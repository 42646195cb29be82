using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;

namespace Akka.Zab.Client;

/// <summary>
/// A point in an ensemble's history: a zxid or a time. The tree at a zxid includes that transaction; the tree at a time
/// includes every transaction up to that time, by the leader's clock. The default value is zxid 0.
/// </summary>
public readonly record struct HistoryPoint
{
    private readonly long _zxid;

    /// <summary>Creates a point from its properties, as a serializer does.</summary>
    /// <param name="zxid">The zxid, 0 or more; null if the point is a time.</param>
    /// <param name="time">The time; null if the point is a zxid.</param>
    /// <exception cref="ArgumentException">Both or neither are given, or the zxid is negative.</exception>
    [JsonConstructor]
    public HistoryPoint(long? zxid, DateTimeOffset? time)
    {
        if (zxid.HasValue == time.HasValue)
            throw new ArgumentException("A history point needs either a Zxid or a Time, but not both.");
        (_zxid, Time) = (zxid ?? 0, time);
        ArgumentOutOfRangeException.ThrowIfNegative(_zxid, nameof(zxid));
    }

    /// <summary>The zxid; null if the point is a time.</summary>
    public long? Zxid => Time is null ? _zxid : null;

    /// <summary>The time; null if the point is a zxid. A parsed time has the UTC offset that it was read in.</summary>
    public DateTimeOffset? Time { get; }

    /// <summary>Returns the point just after a transaction.</summary>
    /// <param name="zxid">The transaction's zxid; 0 or more.</param>
    /// <exception cref="ArgumentOutOfRangeException">The zxid is negative.</exception>
    public static HistoryPoint FromZxid(long zxid) => new(zxid, null);

    /// <summary>Returns the point at a time.</summary>
    /// <param name="time">The time. Transactions are stamped in whole milliseconds.</param>
    public static HistoryPoint FromTime(DateTimeOffset time) => new(null, time);

    /// <summary>
    /// Parses a point as people type it, in any culture: <c>now</c>, <c>10m</c>, <c>1h30m</c>, <c>10 minutes ago</c>,
    /// <c>14:05</c> (the most recent such time), <c>yesterday 14:05</c>, <c>2026-12-27 14:05</c>, a date (its midnight),
    /// ISO 8601 with or without an offset, or a zxid such as <c>0x10000002a</c> or <c>4294967338</c>.
    /// It also reads <c>2:05 pm</c>, and times as the server's log, the commands and the console show them.
    /// </summary>
    /// <param name="text">The text.</param>
    /// <param name="now">The current time, from which durations and days are counted back.</param>
    /// <param name="zone">The zone of times that have no offset.</param>
    /// <exception cref="FormatException">
    /// The text has none of these forms, or names a local time that a change of the clocks skipped or repeated. The
    /// message says what to write instead.
    /// </exception>
    public static HistoryPoint Parse(string text, DateTimeOffset now, TimeZoneInfo zone)
    {
        ArgumentNullException.ThrowIfNull(text);
        ArgumentNullException.ThrowIfNull(zone);
        return HistoryPointParser.Parse(text, now, zone);
    }

    /// <summary>Like <see cref="Parse"/>, but returns false for invalid text.</summary>
    /// <param name="text">The text.</param>
    /// <param name="now">The current time, from which durations and days are counted back.</param>
    /// <param name="zone">The zone of times that have no offset.</param>
    /// <param name="point">The point.</param>
    /// <param name="error">What is wrong with the text, and what to write instead.</param>
    public static bool TryParse(
        string? text, DateTimeOffset now, TimeZoneInfo zone, out HistoryPoint point, [NotNullWhen(false)] out string? error)
    {
        try
        {
            (point, error) = (Parse(text ?? "", now, zone), null);
            return true;
        }
        catch (FormatException e)
        {
            (point, error) = (default, e.Message);
            return false;
        }
    }

    /// <summary>Returns a hexadecimal zxid, or an ISO 8601 time with its offset. <see cref="Parse"/> reads both.</summary>
    public override string ToString() =>
        Time?.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz", CultureInfo.InvariantCulture) ?? $"0x{_zxid:x}";
}
