using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Akka.Zab.Extensions;

/// <summary>The arguments of <c>AddScheduledService</c>.</summary>
internal sealed record JobSettings(
    string Path, string Client, string Id, string Schedule, TimeZoneInfo TimeZone, JobPlanner Planner);

/// <summary>Runs a <see cref="ScheduledJob"/> in one session after another, and logs its runs.</summary>
internal sealed partial class ScheduledService<T> : CoordinatedService where T : class, IScheduledService
{
    private readonly TimeZoneInfo _timeZone;
    private readonly ScheduledJob _job;

    public ScheduledService(JobSettings settings, IServiceProvider services, ILogger log)
        : base(services, settings.Client, new WorkTracker("job", settings.Path), WorkTimeouts.Default, log)
    {
        var time = ZabServiceCollectionExtensions.TimeOf(services);
        _timeZone = settings.TimeZone;
        if (CronSchedule.HasQuartzWeekdays(settings.Schedule)) LogQuartz(log, settings.Schedule, settings.Path);
        // The job reads the clock here, before the host's start returns and a test advances it.
        _job = new ScheduledJob(settings.Path, settings.Id, settings.Planner, PerformAsync, time)
        {
            UsesLocalClock = time != TimeProvider.System,
            Ended = OnEnded,
            Overdue = OnOverdue,
            Retrying = ReportRetry,
            Rescheduled = OnRescheduled,
            Skipped = (first, run) => LogSkipped(log, settings.Path, first, run),
        };
        Work.LastRun = () => _job.Current;
    }

    protected override Task RunAsync(CancellationToken stopping) =>
        Sessions.RepeatAsync(_job.RunAsync, Retries, stopping);

    protected override void ReportRetry(Exception failure) => LogBlocked(Log, Work.Path, failure.Message);

    private Task PerformAsync(JobRun run, CancellationToken stop)
    {
        Retries.Reset();
        LogStarted(Log, Work.Path, run.ScheduledAt, run.Attempt);
        var scheduledAt = TimeZoneInfo.ConvertTime(run.ScheduledAt, _timeZone);
        var attempt = new ScheduledRun(scheduledAt, run.FencingToken, run.Attempt);
        return RunWorkAsync(RunJobAsync, stop);

        async Task RunJobAsync(IServiceProvider scope)
        {
            await scope.GetRequiredService<T>().RunAsync(attempt, stop).ConfigureAwait(false);
            // The run will be repeated, so the metrics must not count it as a success.
            stop.ThrowIfCancellationRequested();
        }
    }

    private IDisposable OnOverdue(JobRun run)
    {
        LogOverdue(Log, Work.Path, run.ScheduledAt);
        return Work.MarkOverdue();
    }

    private void OnRescheduled(JobRecord old, JobRecord current)
    {
        LogRescheduled(Log, Work.Path, current.Next);
        if (old.Next <= current.After) LogDropped(Log, Work.Path, old.Next);
    }

    private void OnEnded(JobRun run, Exception? failure)
    {
        var (level, outcome) = run.State switch
        {
            RunState.Succeeded => (LogLevel.Information, "has succeeded"),
            RunState.Interrupted => (LogLevel.Warning, "was interrupted, and will be repeated"),
            RunState.Failed when run.RetryAt is { } retryAt =>
                (LogLevel.Warning, $"has failed, and will be retried at {retryAt:u}"),
            RunState.Failed => (LogLevel.Error, "has failed, and will not be repeated"),
            _ => (LogLevel.Error, $"is abandoned, because {JobPlanner.MaxCrashes} attempts ended without an outcome"),
        };
        if (run.State == RunState.Interrupted && failure is OperationCanceledException) failure = null;
        if (run.State == RunState.Abandoned) Work.Count(WorkTracker.Abandoned);
        LogEnded(Log, level, failure, Work.Path, run.ScheduledAt, outcome, run.Attempt);
    }

    [LoggerMessage(LogLevel.Warning,
        "If the schedule \"{Schedule}\" of {Path} comes from Quartz, it runs a day late: Sunday is 1 there, "
        + "and 0 here. Write the weekdays by name, such as MON-FRI.")]
    private static partial void LogQuartz(ILogger log, string schedule, string path);

    [LoggerMessage(LogLevel.Warning,
        "The run of {Path} for {ScheduledAt:u} has not ended, and the next is due. That one waits for it.")]
    private static partial void LogOverdue(ILogger log, string path, DateTimeOffset scheduledAt);

    [LoggerMessage(LogLevel.Information, "The schedule of {Path} has changed. Its next run is at {Next:u}.")]
    private static partial void LogRescheduled(ILogger log, string path, DateTimeOffset? next);

    [LoggerMessage(LogLevel.Warning, "{Path} skips the missed run for {Missed:u}, which its new schedule lacks.")]
    private static partial void LogDropped(ILogger log, string path, DateTimeOffset? missed);

    [LoggerMessage(LogLevel.Information, "The run of {Path} for {ScheduledAt:u} starts (attempt {Attempt}).")]
    private static partial void LogStarted(ILogger log, string path, DateTimeOffset scheduledAt, int attempt);

    [LoggerMessage("The run of {Path} for {ScheduledAt:u} {Outcome} (attempt {Attempt}).")]
    private static partial void LogEnded(
        ILogger log, LogLevel level, Exception? failure, string path, DateTimeOffset scheduledAt, string outcome,
        int attempt);

    [LoggerMessage(LogLevel.Warning, "{Path} has missed its runs since {First:u}; only that for {Latest:u} starts.")]
    private static partial void LogSkipped(ILogger log, string path, DateTimeOffset first, DateTimeOffset latest);

    [LoggerMessage(LogLevel.Error, "This process cannot run the job at {Path}, and keeps trying: {Reason}")]
    private static partial void LogBlocked(ILogger log, string path, string reason);
}
