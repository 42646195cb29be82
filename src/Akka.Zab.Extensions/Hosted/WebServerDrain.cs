using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Akka.Zab.Extensions;

/// <summary>
/// Stops the web server, and then the work that its requests may need. The host has no step between the server and the
/// other services, so this does both beforehand. The host's own stop of the server then has nothing left to do.
/// </summary>
internal sealed partial class WebServerDrain(IServiceProvider services) : IHostedLifecycleService
{
    // The rest of Docker's 10 s is for the work's own stop.
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan DefaultShutdownTimeout = TimeSpan.FromSeconds(30);

    private readonly Func<CancellationToken, Task>? _stopServer = FindServerStop(services);
    private readonly ConcurrentQueue<(CoordinatedService Service, TimeSpan Timeout)> _work = [];

    public static void Register(IServiceCollection services)
    {
        if (services.Any(static service => service.ServiceType == typeof(WebServerDrain))) return;
        services.AddSingleton(static all => new WebServerDrain(all));
        // The first service is notified last, so others can still delay the stop for a load balancer.
        services.Insert(
            0, ServiceDescriptor.Singleton<IHostedService>(static all => all.GetRequiredService<WebServerDrain>()));
    }

    /// <summary>Returns the default drain timeout: none if the host has raised its shutdown timeout.</summary>
    public static TimeSpan DefaultTimeout(IServiceProvider services)
    {
        // The hosting abstractions lack HostOptions.
        var type = Type.GetType("Microsoft.Extensions.Hosting.HostOptions, Microsoft.Extensions.Hosting");
        var accessor = Type.GetType(
            "Microsoft.Extensions.Options.IOptions`1[[Microsoft.Extensions.Hosting.HostOptions, "
            + "Microsoft.Extensions.Hosting]], Microsoft.Extensions.Options");
        return accessor is not null && services.GetService(accessor) is IOptions<object> host
            && type?.GetProperty("ShutdownTimeout")?.GetValue(host.Value) is TimeSpan timeout
            && (timeout > DefaultShutdownTimeout || timeout == Timeout.InfiniteTimeSpan)
                ? Timeout.InfiniteTimeSpan
                : ShortTimeout;
    }

    /// <summary>Stops a service after the drain. Returns false if the host has no web server.</summary>
    public bool TryAdd(CoordinatedService service, TimeSpan? timeout)
    {
        if (_stopServer is null) return false;
        _work.Enqueue((service, timeout ?? DefaultTimeout(services)));
        return true;
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        if (_work.IsEmpty) return;
        var hadTime = !cancellationToken.IsCancellationRequested;
        // IHost.StopAsync signals this only afterwards, and long-lived requests such as SignalR's end on it.
        services.GetService<IHostApplicationLifetime>()?.StopApplication();
        try
        {
            var drain = _stopServer!(cancellationToken);
            await Task.WhenAll(_work.Select(work => LimitAsync(drain, work.Service, work.Timeout, cancellationToken)))
                .ConfigureAwait(false);
            await drain.ConfigureAwait(false);
        }
        finally
        {
            // A request that uses up the shutdown timeout must not cost the work its orderly stop.
            var limit = hadTime && cancellationToken.IsCancellationRequested ? default : cancellationToken;
            await Task.WhenAll(_work.Select(work => work.Service.StopWorkAsync(limit))).ConfigureAwait(false);
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Stops the work if the drain outlasts the timeout. The remaining requests are not aborted.</summary>
    private async Task LimitAsync(Task drain, CoordinatedService service, TimeSpan timeout, CancellationToken limit)
    {
        await drain.WaitAsync(timeout, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (drain.IsCompleted) return;
        if (services.GetService<ILogger<WebServerDrain>>() is { } log) LogTimeout(log, timeout, service.Work.Path);
        await service.StopWorkAsync(limit).ConfigureAwait(false);
    }

    [LoggerMessage(LogLevel.Warning,
        "The web server still has requests after {Timeout}, so the work at {Path} stops now. "
        + "End long-lived requests at ApplicationStopping, or raise ZabOptions.DrainTimeout.")]
    private static partial void LogTimeout(ILogger log, TimeSpan timeout, string path);

    private static Func<CancellationToken, Task>? FindServerStop(IServiceProvider services)
    {
        // A reference would make workers need the ASP.NET Core runtime. The trimmer follows constant names.
        var type = Type.GetType(
            "Microsoft.AspNetCore.Hosting.Server.IServer, Microsoft.AspNetCore.Hosting.Server.Abstractions");
        return type is not null && services.GetService(type) is { } server
            ? type.GetMethod("StopAsync")?.CreateDelegate<Func<CancellationToken, Task>>(server)
            : null;
    }
}
