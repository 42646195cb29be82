using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;

namespace Akka.Zab.Admin.Pipeline;

/// <summary>The port's routes, which are replaced as a whole while the port stays open.</summary>
internal sealed class RouteTable(IEndpointRouteBuilder application) : EndpointDataSource
{
    private volatile Endpoint[] _endpoints = [];
    private ConfigurationReloadToken _replaced = new();

    public override IReadOnlyList<Endpoint> Endpoints => _endpoints;

    public override IChangeToken GetChangeToken() => Volatile.Read(ref _replaced);

    /// <summary>Replaces all routes. Requests in flight finish on their old route.</summary>
    public void Replace(Action<IEndpointRouteBuilder> map)
    {
        var routes = new Builder(application);
        // A global limiter would do the same, but adds a second timer that wakes an idle server ten times a second.
        map(routes.MapGroup("").RequireRateLimiting(AdminPipeline.PerAddress));
        _endpoints = [.. routes.DataSources.SelectMany(static source => source.Endpoints)];
        Interlocked.Exchange(ref _replaced, new ConfigurationReloadToken()).OnReload();
    }

    private sealed class Builder(IEndpointRouteBuilder application) : IEndpointRouteBuilder
    {
        public IServiceProvider ServiceProvider => application.ServiceProvider;

        public ICollection<EndpointDataSource> DataSources { get; } = [];

        public IApplicationBuilder CreateApplicationBuilder() => application.CreateApplicationBuilder();
    }
}
