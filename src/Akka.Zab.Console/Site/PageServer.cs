using Akka.Zab.Admin;
using Akka.Zab.Pages.Ensemble;
using Akka.Zab.Pages.Frame;
using Akka.Zab.Pages.Locks;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MudBlazor;
using MudBlazor.Services;

namespace Akka.Zab.Pages.Site;

/// <summary>
/// An ASP.NET application without a port of its own: it gets the requests for pages from the server's HTTP port, which has
/// judged them already.
/// </summary>
internal sealed class PageServer : IAsyncDisposable
{
    static readonly TimeSpan _patience = TimeSpan.FromSeconds(1);

    readonly WebApplication _web;
    readonly Door _door;

    PageServer(WebApplication web, Door door) => (_web, _door) = (web, door);

    public static async Task<PageServer> StartAsync(PortContext context, Recorder recorder)
    {
        var door = new Door();
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Logging.AddProvider(new AkkaLog(context.Log)).SetMinimumLevel(LogLevel.Warning)
            .AddFilter("Microsoft.AspNetCore.DataProtection", LogLevel.Error)
            // A browser shows the cookie of another server on this machine, or of this one before it was started anew.
            .AddFilter("Microsoft.AspNetCore.Antiforgery", LogLevel.Critical);
        var services = builder.Services;
        services.AddSingleton<IServer>(door).AddSingleton(context).AddSingleton(recorder);
        // Nothing that was protected outlives the process, so no keys are kept on disk.
        services.AddDataProtection().UseEphemeralDataProtectionProvider();
        services.AddAntiforgery(static forms => forms.Cookie.SecurePolicy = CookieSecurePolicy.SameAsRequest);
        services.AddRazorComponents().AddInteractiveServerComponents(circuits =>
        {
            circuits.DisconnectedCircuitRetentionPeriod = TimeSpan.FromSeconds(30);
            circuits.DisconnectedCircuitMaxRetained = 20;
        }).AddHubOptions(hub => hub.MaximumReceiveMessageSize = context.Member.Settings.Admin!.MaxRequestBytes);
        // Above, a message would lie over the buttons of a page.
        services.AddMudServices(static mud => mud.SnackbarConfiguration.PositionClass = Defaults.Classes.Position.BottomCenter);
        services.AddScoped(_ => new Live(recorder)).AddScoped<Visitor>().AddScoped<LockWatch>();
        var web = builder.Build();
        web.UseRouting();
        web.UseAntiforgery();
        web.MapRazorComponents<App>().AddInteractiveServerRenderMode();
        await web.StartAsync().ConfigureAwait(false);
        return new PageServer(web, door);
    }

    public Task ForwardAsync(HttpContext http)
    {
        // Routing skips a request that already has an endpoint, and would run the port's endpoint again.
        http.SetEndpoint(null);
        http.Request.RouteValues = [];
        http.Response.Headers.ContentSecurityPolicy =
            "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; frame-ancestors 'none'; base-uri 'self'; form-action 'self'";
        return _door.AnswerAsync(http.Features);
    }

    public async ValueTask DisposeAsync()
    {
        using var limit = new CancellationTokenSource(_patience);
        await _web.StopAsync(limit.Token).ConfigureAwait(false);
        await _web.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Where requests come in.</summary>
    sealed class Door : IServer
    {
        Func<IFeatureCollection, Task>? _answer;

        public IFeatureCollection Features { get; } = new FeatureCollection();

        public Task AnswerAsync(IFeatureCollection request)
        {
            // Pages have services of their own.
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
            // It has nothing.
        }
    }
}
