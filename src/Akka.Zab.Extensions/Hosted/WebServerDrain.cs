using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Extensions;

/// <summary>
/// Stops the web server, and then the work that its requests may need. The host has no step between the server and the
/// other services, so this does both beforehand. The host's own stop of the server then has nothing left to do.
/// </summary>
internal sealed class WebServerDrain(IServiceProvider services) : IHostedLifecycleService
{
    private readonly Func<CancellationToken, Task>? _stopServer = FindServerStop(services);
    private readonly ConcurrentQueue<CoordinatedService> _work = [];

    public static void Register(IServiceCollection services)
    {
        if (services.Any(static service => service.ServiceType == typeof(WebServerDrain))) return;
        services.AddSingleton(static all => new WebServerDrain(all));
        // The first service is notified last, so others can still delay the stop for a load balancer.
        services.Insert(
            0, ServiceDescriptor.Singleton<IHostedService>(static all => all.GetRequiredService<WebServerDrain>()));
    }

    /// <summary>Stops a service after the drain. Returns false if the host has no web server.</summary>
    public bool TryAdd(CoordinatedService service)
    {
        if (_stopServer is null) return false;
        _work.Enqueue(service);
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
            await _stopServer!(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            // A request that uses up the shutdown timeout must not cost the work its orderly stop.
            var limit = hadTime && cancellationToken.IsCancellationRequested ? default : cancellationToken;
            await Task.WhenAll(_work.Select(service => service.StopWorkAsync(limit))).ConfigureAwait(false);
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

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
