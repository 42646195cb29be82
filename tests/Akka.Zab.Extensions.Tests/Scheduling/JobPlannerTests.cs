using System.Globalization;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Extensions.Tests.Scheduling;

public sealed class JobPlannerTests
{
    private static readonly JobPlanner Daily = CronSchedule.Parse("0 3 * * *", TimeZoneInfo.Utc);
    private static readonly DateTimeOffset Three = Utc("2030-01-10 03:00");
    private static readonly JobRecord Done = new(Three, new(Three, RunState.Succeeded, "a", 1), Three.AddDays(1));

    [Theory]
    [InlineData("30 2 * * *", "2030-03-30 00:00", 60, "30 01:30, 31 01:00, 01 00:30")]
    [InlineData("30 2 * * *", "2030-10-26 00:00", 60, "26 00:30, 27 00:30, 28 01:30")]
    [InlineData("*/30 * * * *", "2030-10-27 00:00", 2, "27 00:30, 27 01:00, 27 01:30, 27 02:00")]
    public void Daylight_saving_neither_skips_nor_repeats_a_run(string schedule, string from, int hours, string utc)
    {
        var planner = CronSchedule.Parse(schedule, Zones.Find("Europe/Berlin"));
        var (record, runs) = (planner.Plan(null, Utc(from), Utc(from), "a", 1), new List<string>());
        for (var now = Utc(from); now <= Utc(from).AddHours(hours); now = now.AddMinutes(1))
        {
            if (planner.Plan(record, now, now, "a", 1) is not { } started) continue;
            Assert.Equal(now, started.Last!.ScheduledAt);
            runs.Add(now.ToString("dd HH:mm", CultureInfo.InvariantCulture));
            record = JobRecord.Parse(started.With(RunState.Succeeded).ToBytes());
        }
        Assert.Equal(utc, string.Join(", ", runs));
    }

    [Theory]
    [InlineData(-30, -30, 30)]
    [InlineData(-3_630, -30, 30)]
    [InlineData(-3_600, 0, 5)]
    [InlineData(-2, 3_600, 2)]
    [InlineData(-30, -3_600, 30)]
    [InlineData(-200_000, -200_000, 86_400)]
    public void A_clock_that_is_behind_does_not_prolong_the_wait(int ensemble, int local, int seconds) => Assert.Equal(
        TimeSpan.FromSeconds(seconds),
        Daily.TimeToWait(Done, Done.Next!.Value.AddSeconds(ensemble), Done.Next.Value.AddSeconds(local)));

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
        var record = Done with { Next = Three.AddSeconds(1) };
        Assert.Equal(Three.AddYears(3), everySecond.Plan(record, now, now, "a", 1)!.Last!.ScheduledAt);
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

    [Theory]
    [InlineData("0 4 * * *", false, 10, 10, 25)]
    [InlineData("0 4 * * *", true, 10, 10, 25)]
    [InlineData("0 3,4 * * *", false, 10, 10, 24)]
    [InlineData("0 4 * * *", false, -5, 10, 25)] // The old host ran the job while the new one waited.
    [InlineData("0 1 * * *", false, 21, 23, 22)] // The new time passed while the old host led.
    [InlineData("0 3,15 * * *", false, 25, 25, 24)] // Both schedules have the missed time.
    [InlineData("0 0 3 * * ?", false, 30, 30, 24)]
    [InlineData("0 3 * * *", true, 30, 30, 24)]
    public void A_changed_schedule_starts_from_the_change(
        string schedule, bool isOfRelease04, int joinHour, int leadHour, int firstRunHour)
    {
        var planner = CronSchedule.Parse(schedule, TimeZoneInfo.Utc);
        var record = isOfRelease04 ? Done with { Next = null } : Done;
        for (var now = Three.AddHours(leadHour); now < Three.AddDays(2); now = now.AddMinutes(1))
        {
            record = planner.Plan(record, now, now, "b", 2, Three.AddHours(joinHour)) ?? record;
            if (record.Last != Done.Last) break;
        }
        Assert.Equal(Three.AddHours(firstRunHour), record.Last!.ScheduledAt);
    }

    [Fact]
    public void Old_and_new_hosts_that_lead_in_turn_run_nothing_in_the_past()
    {
        JobPlanner[] planners = [CronSchedule.Parse("0 4 * * *", TimeZoneInfo.Utc), Daily];
        var record = Done;
        for (var hour = 2; hour < 24; hour++)
        {
            var now = Three.AddHours(hour);
            record = planners[hour % 2].Plan(record, now, now, "b", 2, Three.AddDays(-1))!;
            Assert.Equal(Done.Last, record.Last);
            Assert.All(planners, planner => Assert.True(planner.NextRun(record) > now));
        }
    }

    [Theory]
    [InlineData("0 3 * * *", true, new[] { 5, 10, 20, 40, 80, 160, 320, 640 })]
    [InlineData("* * * * *", true, new[] { 5, 10, 20 })]
    [InlineData("*/5 * * * * *", true, new int[0])]
    [InlineData("0 3 * * *", false, new int[0])]
    public void A_failed_run_is_retried_with_growing_pauses_before_the_next(string schedule, bool retry, int[] pauses)
    {
        var (planner, now) = (CronSchedule.Parse(schedule, TimeZoneInfo.Utc, retry), Three);
        var record = planner.Fail(new(Three, new(Three, RunState.Running, "a", 1), planner.NextRun(Done)), now);

        foreach (var (failures, pause) in pauses.Index())
        {
            record = JobRecord.Parse(record.ToBytes())!;
            Assert.Null(planner.Plan(record, now, now, "b", 2));
            Assert.Equal(TimeSpan.FromSeconds(pause), planner.TimeToWait(record, now, now));
            now = now.AddSeconds(pause);
            record = planner.Plan(record, now, now, "b", 2)!;
            Assert.Equal(new JobRun(Three, RunState.Running, "b", 2, failures + 2, 0, failures + 1), record.Last);
            record = planner.Fail(record, now);
        }

        Assert.True(record.Last is { State: RunState.Failed, RetryAt: null });
        Assert.Null(planner.Plan(record, now, now, "b", 2));
    }

    [Fact]
    public void A_pending_retry_is_given_up_at_the_next_occurrence_or_by_a_worker_without_retries()
    {
        var (pending, final) = (Daily.Fail(Done, Three), Done.With(RunState.Failed));

        Assert.Equal(final, Plan(pending, 24));
        Assert.Equal(new JobRun(Three.AddDays(1), RunState.Running, "b", 2), Plan(final, 24)!.Last);
        Assert.Equal(
            final, CronSchedule.Parse("0 3 * * *", TimeZoneInfo.Utc, retry: false).Plan(pending, Three, Three, "b", 2));
    }

    [Fact]
    public void A_crash_during_a_retry_keeps_the_count_of_failures() => Assert.Equal(
        new JobRun(Three, RunState.Running, "b", 2, Attempt: 3, Crashes: 1, Failures: 1),
        Plan(Plan(Daily.Fail(Done, Three), 1), 2)!.Last);

    [Fact]
    public void A_failure_that_an_earlier_release_has_recorded_stays_final()
    {
        var record = JobRecord.Parse("""
            {"after":"2030-01-10T03:00:00+00:00","last":{"scheduledAt":"2030-01-10T03:00:00+00:00","state":"Failed",
            "worker":"a","fencingToken":1,"attempt":1,"crashes":0},"next":"2030-01-11T03:00:00+00:00"}
            """u8.ToArray());

        Assert.Equal(Done.With(RunState.Failed), record);
        Assert.Null(Plan(record, 1));
    }

    private static JobRecord? Plan(JobRecord? record, int hours) =>
        Daily.Plan(record, Three.AddHours(hours), Three.AddHours(hours), "b", 2);

    private static DateTimeOffset Utc(string text) => DateTimeOffset.Parse($"{text}Z", CultureInfo.InvariantCulture);
}
