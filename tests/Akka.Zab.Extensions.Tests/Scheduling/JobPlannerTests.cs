using System.Globalization;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Extensions.Tests.Scheduling;

public sealed class JobPlannerTests
{
    private static readonly JobPlanner Daily = CronSchedule.Parse("0 3 * * *", TimeZoneInfo.Utc);
    private static readonly DateTimeOffset Three = Utc("2030-01-10 03:00");
    private static readonly JobRecord Done = new(Three, new JobRun(Three, RunState.Succeeded, "a", 1));

    [Theory]
    [InlineData("30 2 * * *", "2030-03-30 00:00", 60, "30 01:30, 31 01:00, 01 00:30")]
    [InlineData("30 2 * * *", "2030-10-26 00:00", 60, "26 00:30, 27 00:30, 28 01:30")]
    [InlineData("*/30 * * * *", "2030-10-27 00:00", 2, "27 00:30, 27 01:00, 27 01:30, 27 02:00")]
    public void Daylight_saving_neither_skips_nor_repeats_a_run(string schedule, string from, int hours, string utc)
    {
        var planner = CronSchedule.Parse(schedule, TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin"));
        var (record, runs) = (new JobRecord(Utc(from)), new List<string>());
        for (var now = Utc(from); now <= Utc(from).AddHours(hours); now = now.AddMinutes(1))
        {
            if (planner.Plan(record, now, now, "a", 1) is not { } started) continue;
            Assert.Equal(now, started.Last!.ScheduledAt);
            runs.Add(now.ToString("dd HH:mm", CultureInfo.InvariantCulture));
            record = JobRecord.Parse(started.With(RunState.Succeeded).ToBytes());
        }
        Assert.Equal(utc, string.Join(", ", runs));
    }

    [Fact]
    public void A_new_job_has_no_missed_runs() => Assert.Null(Plan(Plan(null, 1), 2));

    [Fact]
    public void Only_the_latest_of_many_missed_runs_starts_and_is_found_in_few_steps()
    {
        var calls = 0;
        var everySecond = new JobPlanner(after =>
        {
            calls++;
            return DateTimeOffset.FromUnixTimeSeconds(after.ToUnixTimeSeconds() + 1);
        });
        var now = Three.AddYears(3).AddMilliseconds(700);
        Assert.Equal(Three.AddYears(3), everySecond.Plan(Done, now, now, "a", 1)!.Last!.ScheduledAt);
        Assert.InRange(calls, 1, 200);
    }

    [Theory]
    [InlineData(1, 9_000)]
    [InlineData(1, -9_000)]
    [InlineData(-9_000, 1)]
    public void One_wrong_clock_neither_starts_nor_forgets_a_run(int ensembleHours, int localHours) =>
        Assert.Null(Daily.Plan(Done, Three.AddHours(ensembleHours), Three.AddHours(localHours), "b", 2));

    [Fact]
    public void A_run_from_the_future_suppresses_no_other_and_is_not_repeated()
    {
        Assert.Equal(Three.AddHours(-48), Plan(Plan(Done, -50), -48)!.Last!.ScheduledAt);
        Assert.Equal(Done, Plan(Plan(Done, -2), 0));
    }

    [Fact]
    public void Only_crashes_count_towards_the_limit_of_attempts()
    {
        var record = Done;
        for (var i = 0; i < 5; i++) record = Plan(record.With(RunState.Interrupted), 30)!;
        record = Plan(Plan(record, 30), 30)!;
        Assert.Equal(new JobRun(Three, RunState.Running, "b", 2, Attempt: 8, Crashes: 2), record.Last);

        record = Plan(record, 30)!;
        Assert.Equal(RunState.Abandoned, record.Last!.State);
        Assert.Equal(new JobRun(Three.AddDays(1), RunState.Running, "b", 2), Plan(record, 30)!.Last);
    }

    private static JobRecord? Plan(JobRecord? record, int hours) =>
        Daily.Plan(record, Three.AddHours(hours), Three.AddHours(hours), "b", 2);

    private static DateTimeOffset Utc(string text) => DateTimeOffset.Parse($"{text}Z", CultureInfo.InvariantCulture);
}
