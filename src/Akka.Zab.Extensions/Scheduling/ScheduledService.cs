using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Akka.Zab.Extensions;

/// <summary>The arguments of <c>AddScheduledService</c>.</summary>
internal sealed record JobSettings(string Path, string Client, string Id, TimeZoneInfo TimeZone, JobPlanner Planner);

/// <summary>Runs a <see cref="ScheduledJob"/> in one session after another, and logs its runs.</summary>
internal sealed partial class ScheduledService<T>(JobSettings settings, IServiceProvider services, ILogger log)
    : BackgroundService where T : class, IScheduledService
{
    private readonly IZabClientProvider _clients =
        services.GetRequiredKeyedService<IZabClientProvider>(settings.Client);

    private Type? _loggedFailure;

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var time = ZabServiceCollectionExtensions.TimeOf(services);
        var job = new ScheduledJob(settings.Path, settings.Id, settings.Planner, RunAsync, time)
        {
            UsesLocalClock = time != TimeProvider.System,
            Ended = OnEnded,
            Skipped = (first, run) => LogSkipped(log, settings.Path, first, run),
        };
        return ZabSessions.RepeatAsync(_clients.GetAsync, job.RunAsync, ShouldRetry, time, stoppingToken);
    }

    private async Task RunAsync(JobRun run, CancellationToken stop)
    {
        _loggedFailure = null;
        LogStarted(log, settings.Path, run.ScheduledAt, run.Attempt);
        var scope = services.CreateAsyncScope();
        await using var _ = scope.ConfigureAwait(false);
        var scheduledAt = TimeZoneInfo.ConvertTime(run.ScheduledAt, settings.TimeZone);
        await scope.ServiceProvider.GetRequiredService<T>()
            .RunAsync(new ScheduledRun(scheduledAt, run.FencingToken, run.Attempt), stop).ConfigureAwait(false);
    }

    private void OnEnded(JobRun run, Exception? failure)
    {
        var (level, outcome) = run.State switch
        {
            RunState.Succeeded => (LogLevel.Information, "has succeeded"),
            RunState.Interrupted => (LogLevel.Warning, "was interrupted, and will be repeated"),
            RunState.Failed => (LogLevel.Error, "has failed, and will not be repeated"),
            _ => (LogLevel.Error, $"is abandoned, because {JobPlanner.MaxCrashes} attempts ended without an outcome"),
        };
        if (run.State == RunState.Interrupted && failure is OperationCanceledException) failure = null;
        LogEnded(log, level, failure, settings.Path, run.ScheduledAt, outcome, run.Attempt);
    }

    private bool ShouldRetry(Exception failure)
    {
        // The connection monitor logs outages and expired sessions.
        if (failure is OperationTimeoutException or SessionExpiredException) return true;
        if (failure.GetType() != _loggedFailure) LogBlocked(log, settings.Path, failure.Message);
        _loggedFailure = failure.GetType();
        return true;
    }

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
