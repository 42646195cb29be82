using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Akka.Zab.Extensions;

/// <summary>
/// Stands for an election for as long as the host runs, and has a service running while it leads. The lead is not let
/// go before the service has stopped; when it was lost, the service is stopped before this stands again.
/// </summary>
/// <param name="path">The znode of the election.</param>
/// <param name="id">What this candidate calls itself.</param>
/// <param name="scopes">Makes a scope for each lead.</param>
/// <param name="clients">Where sessions come from.</param>
/// <param name="time">The clock.</param>
/// <param name="log">The log.</param>
internal sealed partial class LeaderService<T>(
    string path, string id, IServiceScopeFactory scopes, IZabClientProvider clients, TimeProvider time,
    ILogger<LeaderService<T>> log) : BackgroundService where T : class, IHostedService
{
    private bool _serviceFailed;
    private Type? _loggedFailure;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        ZabSessions.RepeatAsync(clients.GetAsync, StandAsync, IsPassing, time, stoppingToken);

    private Task StandAsync(ZabClient zab, CancellationToken stopping) =>
        new ZabElection(zab, path, id).RunWhileLeadingAsync(LeadAsync, stopping);

    private bool IsPassing(Exception failure)
    {
        // Whatever else fails is the way to the ensemble, such as an actor system that is just ending.
        if (_serviceFailed || failure is OperationCanceledException) return false;
        // The connection monitor logs outages and expired sessions.
        if (failure is OperationTimeoutException or SessionExpiredException || failure.GetType() == _loggedFailure) return true;
        _loggedFailure = failure.GetType();
        StandsAgain(log, path, failure.Message);
        return true;
    }

    private async Task LeadAsync(Hold lead, CancellationToken stop)
    {
        _loggedFailure = null;
        Leads(log, path, lead.FencingToken);
        try
        {
            await RunAsync(lead, stop).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // What happens to a service whose lead is gone is no failure of its own. It may know before it is told.
            _serviceFailed = lead.IsHeld;
            if (_serviceFailed) throw;
            FailedAfterLoss(log, e, path);
        }
        finally
        {
            if (lead.Lost.IsCancellationRequested) HasLostLead(log, path);
            else LeadsNoMore(log, path);
        }
    }

    private async Task RunAsync(Hold lead, CancellationToken stop)
    {
        var scope = scopes.CreateAsyncScope();
        await using var _ = scope.ConfigureAwait(false);
        scope.ServiceProvider.GetRequiredService<Leadership>().Lead = lead;
        await HeldService.RunAsync(scope.ServiceProvider.GetRequiredService<T>(), lead, stop).ConfigureAwait(false);
    }

    [LoggerMessage(LogLevel.Information, "This process leads at {Path}, with fencing token {FencingToken}.")]
    private static partial void Leads(ILogger log, string path, long fencingToken);

    [LoggerMessage(LogLevel.Information, "This process no longer leads at {Path}.")]
    private static partial void LeadsNoMore(ILogger log, string path);

    [LoggerMessage(LogLevel.Warning, "This process has lost leadership at {Path}, and its service has stopped.")]
    private static partial void HasLostLead(ILogger log, string path);

    [LoggerMessage(LogLevel.Warning, "The leader service at {Path} failed after it had lost leadership.")]
    private static partial void FailedAfterLoss(ILogger log, Exception e, string path);

    [LoggerMessage(LogLevel.Warning, "This process rejoins the election at {Path} after a failure: {Reason}")]
    private static partial void StandsAgain(ILogger log, string path, string reason);
}
