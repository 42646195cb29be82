using Akka.Zab.Client.Recipes;
using Cronos;

namespace Akka.Zab.Extensions.Tests.Scheduling;

public sealed class TimeZoneTests
{
    private static readonly DateTimeOffset Year = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("*/15 * * * *", 0.25, 0.25)]
    [InlineData("0 * * * *", 0.25, 1.5)] // Chatham skips from 02:45 to 03:45, when the run for 03:00 starts.
    [InlineData("0 0 * * *", 22, 26)]
    [InlineData("30 1 * * *", 22, 26)]
    [InlineData("30 2 * * *", 22, 26)]
    [InlineData("30 23 * * *", 22, 26)]
    public void Runs_keep_their_distance_across_the_transitions_of_every_zone(string schedule, double min, double max)
    {
        Assert.All(TimeZoneInfo.GetSystemTimeZones(), zone =>
        {
            var planner = CronSchedule.Parse(schedule, zone);
            foreach (var day in TransitionDays(zone))
            {
                for (var run = planner.NextRun(new(day.AddDays(-1))); run < day.AddDays(2);)
                {
                    var next = planner.NextRun(new(run));
                    Assert.InRange((next - run).TotalHours, min, max);
                    run = next;
                }
            }
        });
    }

    [Theory]
    [InlineData("Europe/Dublin", "Europe/London")]
    [InlineData("Europe/Berlin", "Europe/Berlin")]
    [InlineData("America/New_York", "America/New_York")]
    [InlineData("Australia/Sydney", "Australia/Sydney")]
    public void Occurrences_are_those_that_Cronos_finds_in_a_regular_zone(string id, string regularId)
    {
        var regular = Zones.Find(regularId);
        var times = TransitionDays(regular)
            .SelectMany(static day => Enumerable.Range(0, 160).Select(i => day.AddMinutes(10 * i))).ToList();
        Assert.NotEmpty(times);
        string[] schedules = ["@hourly", "@yearly", "30 1,2 * * *", "0 1-3 * * *", "5/20 2 * * *", "0 2 * * 0"];
        Assert.All(schedules, schedule =>
        {
            var planner = CronSchedule.Parse(schedule, Zones.Find(id));
            var cron = CronExpression.Parse(schedule);
            foreach (var time in times)
                Assert.Equal(cron.GetNextOccurrence(time, regular), planner.NextRun(new JobRecord(time)));
        });
    }

    private static IEnumerable<DateTimeOffset> TransitionDays(TimeZoneInfo zone) => Enumerable.Range(0, 365)
        .Select(static day => Year.AddDays(day))
        .Where(day => zone.GetUtcOffset(day) != zone.GetUtcOffset(day.AddDays(1)));
}
