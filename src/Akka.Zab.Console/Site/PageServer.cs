using Akka.Zab.Admin;
using Akka.Zab.Pages.Ensemble;
using Akka.Zab.Pages.Frame;
using Akka.Zab.Pages.Locks;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MudBlazor;
using MudBlazor.Services;

namespace Akka.Zab.Pages.Site;

/// <summary>
/// The Blazor application. It has no socket: the HTTP port forwards requests to it after authorizing them. It is separate from the
/// port's application so that its services can be loaded on first use.
/// </summary>
internal sealed class PageServer : IAsyncDisposable
{
    // Blazor buffers and parses these outside the budget for uploads. Values are transferred as streams.
    private const int MaxMessageBytes = 64 << 10, MaxFormBytes = 16 << 10;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(1);

    private readonly WebApplication _web;
    private readonly ForwardingServer _server;
    private readonly PageLimit _pages;

    private PageServer(WebApplication web, ForwardingServer server, PageLimit pages) =>
        (_web, _server, _pages) = (web, server, pages);

    public static async Task<PageServer> StartAsync(PortContext context, Recorder recorder)
    {
        var server = new ForwardingServer();
        var pages = new PageLimit(context.Member.Settings.Memory.MaxConsolePages);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Logging.AddProvider(new AkkaLog(context.Log)).SetMinimumLevel(LogLevel.Warning)
            .AddFilter("Microsoft.AspNetCore.DataProtection", LogLevel.Error)
            // Browsers send stale cookies, from another server on this machine or from before a restart.
            .AddFilter("Microsoft.AspNetCore.Antiforgery", LogLevel.Critical);
        var services = builder.Services;
        services.AddSingleton<IServer>(server).AddSingleton(context).AddSingleton(recorder);
        // No protected data outlives the process, so no keys are stored on disk.
        services.AddDataProtection().UseEphemeralDataProtectionProvider();
        services.AddAntiforgery(static forms => forms.Cookie.SecurePolicy = CookieSecurePolicy.SameAsRequest);
        services.AddRazorComponents().AddInteractiveServerComponents(circuits =>
        {
            circuits.DisconnectedCircuitRetentionPeriod = TimeSpan.FromSeconds(30);
            circuits.DisconnectedCircuitMaxRetained = 20;
        }).AddHubOptions(hub =>
        {
            hub.MaximumReceiveMessageSize = MaxMessageBytes;
            hub.AddFilter(pages);
        });
        // At the top, a notification would cover the page's buttons.
        services.AddMudServices(static mud => mud.SnackbarConfiguration.PositionClass = Defaults.Classes.Position.BottomCenter);
        services.AddSingleton(new SharedBoards(TimeProvider.System));
        services.AddScoped(_ => new Live(recorder)).AddScoped<Visitor>().AddScoped<LockCache>().AddScoped<Dialogs>();
        var web = builder.Build();
        web.UseRouting();
        web.UseAntiforgery();
        web.MapRazorComponents<App>().AddInteractiveServerRenderMode();
        await web.StartAsync().ConfigureAwait(false);
        return new PageServer(web, server, pages);
    }

    public Task ForwardAsync(HttpContext http)
    {
        if (_pages.Refusal is { } refusal && !http.Request.Path.StartsWithSegments("/_blazor"))
            return http.WriteTextAsync(StatusCodes.Status503ServiceUnavailable, refusal);
        // A proxy may forward the short form with which a page closes in chunks, without a length.
        if (http.Request.HasFormContentType
            && http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } body)
        {
            body.MaxRequestBodySize = MaxFormBytes;
        }
        if (http.Request is { HasFormContentType: true, ContentLength: > MaxFormBytes })
        {
            return http.WriteTextAsync(
                StatusCodes.Status413PayloadTooLarge, $"A form may have at most {MaxFormBytes} bytes.");
        }
        // Routing skips a request that already has an endpoint, and would run the port's endpoint again.
        http.SetEndpoint(null);
        http.Request.RouteValues = [];
        http.Response.Headers.ContentSecurityPolicy =
            "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; frame-ancestors 'none'; "
            + "base-uri 'self'; form-action 'self'";
        return _server.AnswerAsync(http.Features);
    }

    public async ValueTask DisposeAsync()
    {
        using var limit = new CancellationTokenSource(_timeout);
        await _web.StopAsync(limit.Token).ConfigureAwait(false);
        await _web.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>An in-process server that passes forwarded requests to the application.</summary>
    private sealed class ForwardingServer : IServer
    {
        private Func<IFeatureCollection, Task>? _answer;

        public IFeatureCollection Features { get; } = new FeatureCollection();

        public Task AnswerAsync(IFeatureCollection request)
        {
            // Removing the port's request services makes the application create its own.
            request.Set<IServiceProvidersFeature>(null);
            return _answer!(request);
        }

        public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
            where TContext : notnull
        {
            _answer = async request =>
            {
                var context = application.CreateContext(request);
                try
                {
                    await application.ProcessRequestAsync(context).ConfigureAwait(false);
                    application.DisposeContext(context, null);
                }
                catch (Exception e)
                {
                    application.DisposeContext(context, e);
                    throw;
                }
            };
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public void Dispose()
        {
            // There are no resources to release.
        }
    }
}
