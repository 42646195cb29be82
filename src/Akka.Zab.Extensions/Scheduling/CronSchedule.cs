using Akka.Zab.Client.Recipes;
using Cronos;

namespace Akka.Zab.Extensions;

/// <summary>Parses cron expressions.</summary>
internal static class CronSchedule
{
    /// <exception cref="ArgumentException">The expression is invalid, or never occurs.</exception>
    public static JobPlanner Parse(string schedule, TimeZoneInfo timeZone, bool retry = true)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(schedule);
        var fields = schedule.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        CronExpression cron;
        try
        {
            var format = fields.Length == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard;
            cron = CronExpression.Parse(string.Join(' ', fields), format);
        }
        catch (Exception e) when (e is CronFormatException or MissingSeedException)
        {
            throw new ArgumentException(
                $"\"{schedule}\" is not a cron expression of five fields, or six with seconds. {e.Message}",
                nameof(schedule), e);
        }
        if (cron.GetNextOccurrence(DateTimeOffset.UnixEpoch, TimeZoneInfo.Utc) is null)
            throw new ArgumentException(
                $"The schedule \"{schedule}\" names a day that never occurs.", nameof(schedule));
        return new JobPlanner(new ZonedSchedule(cron, IsInterval(fields), timeZone).Next) { Retries = retry };
    }

    /// <summary>True if a valid schedule has Quartz's <c>?</c>, and gives a weekday by its number.</summary>
    public static bool HasQuartzWeekdays(string schedule) => schedule.Contains('?', StringComparison.Ordinal)
        && schedule.TrimEnd().Split()[^1].Split(',').Any(static day => day.Split('#', '/')[0].Any(char.IsAsciiDigit));

    /// <summary>Applies Cronos' rule: the second, minute or hour has a wildcard, a range or a step.</summary>
    private static bool IsInterval(string[] fields) => fields is [var macro]
        ? macro.ToUpperInvariant() is "@HOURLY" or "@EVERY_MINUTE" or "@EVERY_SECOND"
        : fields.SkipLast(3).Any(static field => field.Any(static c => c is '*' or '?' or '-' or '/'));
}
