using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Akka.Zab.Extensions;

/// <summary>Runs a worker for as long as the host runs, with one scoped service for each partition it owns.</summary>
internal sealed partial class PartitionedService<T>(
    PartitionSettings settings, IServiceScopeFactory scopes, IZabClientProvider clients, TimeProvider time,
    ILogger<PartitionedService<T>> log) : BackgroundService where T : class, IHostedService
{
    private Type? _loggedFailure;

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var partitions = new ZabPartitions(
            new SessionSource(clients.GetAsync),
            settings with { OnProblem = problem => LogProblem(log, problem.Exception, problem.Message) });
        return ZabSessions.RepeatAsync(
            clients.GetAsync, (_, token) => partitions.RunAsync(RunAsync, token), ShouldRetry, time, stoppingToken);
    }

    private bool ShouldRetry(Exception failure)
    {
        // A differing partition count is a mistake in the deployment, which must fail the host.
        if (failure is OperationCanceledException || PartitionSettings.IsCountMismatch(failure)) return false;
        // The connection monitor logs outages and expired sessions.
        if (failure is OperationTimeoutException or SessionExpiredException) return true;
        if (failure.GetType() != _loggedFailure) LogRejoin(log, settings.Path, failure.Message);
        _loggedFailure = failure.GetType();
        return true;
    }

    private async Task RunAsync(int partition, Hold hold, CancellationToken stop)
    {
        _loggedFailure = null;
        LogStart(log, partition, settings.Path, hold.FencingToken);
        try
        {
            var scope = scopes.CreateAsyncScope();
            await using var _ = scope.ConfigureAwait(false);
            scope.ServiceProvider.GetRequiredService<ScopedPartition>().Set(partition, hold);
            await HeldService.RunAsync(scope.ServiceProvider.GetRequiredService<T>(), hold, stop).ConfigureAwait(false);
        }
        finally
        {
            if (hold.Lost.IsCancellationRequested) LogLoss(log, partition, settings.Path);
            else LogStop(log, partition, settings.Path);
        }
    }

    [LoggerMessage(LogLevel.Information, "Partition {Partition} of {Path} starts, with fencing token {FencingToken}.")]
    private static partial void LogStart(ILogger log, int partition, string path, long fencingToken);

    [LoggerMessage(LogLevel.Information, "Partition {Partition} of {Path} has stopped.")]
    private static partial void LogStop(ILogger log, int partition, string path);

    [LoggerMessage(LogLevel.Warning, "Partition {Partition} of {Path} was lost, and its service has stopped.")]
    private static partial void LogLoss(ILogger log, int partition, string path);

    [LoggerMessage(LogLevel.Warning, "{Problem}")]
    private static partial void LogProblem(ILogger log, Exception? cause, string problem);

    [LoggerMessage(LogLevel.Warning, "This process rejoins the workers at {Path} after a failure: {Reason}")]
    private static partial void LogRejoin(ILogger log, string path, string reason);
}
