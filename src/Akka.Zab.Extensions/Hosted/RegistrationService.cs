using System.Net;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Akka.Zab.Extensions;

/// <summary>
/// Lists the application in a service registry from when it has started until it begins to stop, so that nobody is sent
/// to one that does not serve yet or any more; and again, when the session that listed it has ended.
/// </summary>
internal sealed partial class RegistrationService(
    IServiceProvider services, Action<IServiceProvider, ZabServiceRegistrationOptions> configure,
    IZabClientProvider clients, IHostApplicationLifetime lifetime, TimeProvider time,
    ILogger<RegistrationService> log) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(
            stoppingToken, lifetime.ApplicationStopping);
        try
        {
            await StartedAsync(stopping.Token).ConfigureAwait(false);
            // Not before: an address may be known only when the application listens.
            var options = new ZabServiceRegistrationOptions();
            configure(services, options);
            await KeepListedAsync(options, Reachable(options.ToInstance()), stopping.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // Off the list.
        }
    }

    private ServiceInstance Reachable(ServiceInstance instance)
    {
        if (instance.Address is not { IsAbsoluteUri: true, Host: "0.0.0.0" or "[::]" } wildcard) return instance;
        var address = new UriBuilder(wildcard) { Host = Dns.GetHostName() }.Uri;
        HasWildcard(log, wildcard.Host, address.Host);
        return instance with { Address = address };
    }

    private async Task KeepListedAsync(
        ZabServiceRegistrationOptions options, ServiceInstance instance, CancellationToken stopping)
    {
        var health = Health(options);
        if (health is not null)
        {
            // The checks may include the client's, which fails until it has connected.
            var policy = new RetryPolicy(RetryScope.All)
            {
                Report = failure => NotListed(log, instance.Id, options.Service, failure.Message),
                ReportsOutages = true,
                Time = time,
            };
            var healthy = await new SessionSource(clients.GetAsync)
                .RetryAsync(_ => health.CheckAsync(stopping), policy, stopping).ConfigureAwait(false);
            instance = instance with { Healthy = healthy };
        }
        var listing = ZabServiceRegistry.Presence(
            clients.GetAsync, options.RegistryPath, options.Service, instance, time);
        var registration = new ServiceRegistration(
            listing.SetDataAsync, listing, CancellationToken.None, instance, health);
        await using var _ = registration.ConfigureAwait(false);
        var wasThere = false;
        ZabClient? followed = null;
        var logged = new FailureFilter();
        await foreach (var (isThere, failure) in listing.ReadStatesAsync(stopping).ConfigureAwait(false))
        {
            if (isThere && health is not null && clients.Current is { } zab && zab != followed)
            {
                followed = zab;
                // The subscription starts with the current state, and ends with the client.
                zab.Session.OnState(state =>
                {
                    if (state == ConnectionState.Connected) health.RequestRecheck();
                });
            }
            if (isThere) Listed(log, instance.Id, options.Service);
            else if (wasThere) Lost(log, instance.Id, options.Service);
            if (failure is null) logged.Reset();
            else if (logged.IsNew(failure)) NotListed(log, instance.Id, options.Service, failure.Message);
            wasThere = isThere;
        }
    }

    private InstanceHealth? Health(ZabServiceRegistrationOptions options)
    {
        if (!options.ReportHealth) return null;
        var checks = services.GetRequiredService<HealthCheckService>();
        return new InstanceHealth(IsHealthyAsync, options.HealthInterval, time, text => Warn(log, text));

        async Task<bool> IsHealthyAsync(CancellationToken cancellation) =>
            (await checks.CheckHealthAsync(cancellation).ConfigureAwait(false)).Status != HealthStatus.Unhealthy;
    }

    private async Task StartedAsync(CancellationToken stopping)
    {
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = lifetime.ApplicationStarted.UnsafeRegister(
            static source => ((TaskCompletionSource)source!).TrySetResult(), started).ConfigureAwait(false);
        await started.Task.WaitAsync(stopping).ConfigureAwait(false);
    }

    [LoggerMessage(LogLevel.Warning,
        "Nobody can dial {Wildcard}, so this instance registers as {Host}. Set its Address to one that others reach.")]
    private static partial void HasWildcard(ILogger log, string wildcard, string host);

    [LoggerMessage(LogLevel.Warning, "{Text}")]
    private static partial void Warn(ILogger log, string text);

    [LoggerMessage(LogLevel.Information, "Instance {Id} of service {Service} is registered.")]
    private static partial void Listed(ILogger log, string id, string service);

    [LoggerMessage(LogLevel.Warning, "Instance {Id} of service {Service} has lost its registration, and registers again.")]
    private static partial void Lost(ILogger log, string id, string service);

    [LoggerMessage(LogLevel.Warning, "Instance {Id} of service {Service} cannot be registered yet: {Reason}")]
    private static partial void NotListed(ILogger log, string id, string service, string reason);
}
