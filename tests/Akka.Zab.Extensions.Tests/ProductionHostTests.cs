using System.Collections.Concurrent;
using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Akka.Zab.Extensions.Tests;

/// <summary>A web application that combines the manual's samples, with a client certificate and a chroot.</summary>
[Trait("Tier", "System")]
public sealed class ProductionHostTests : IDisposable
{
    private readonly Authority _authority = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly ConcurrentQueue<string> _events = [];
    private readonly LogOfAll _log = new();
    private readonly int _port = FreePorts.One();

    public void Dispose()
    {
        _http.Dispose();
        _authority.Dispose();
    }

    [Fact]
    public async Task It_starts_survives_a_wrong_setting_and_is_replaced_while_an_event_stream_is_open()
    {
        await using var server = await OneServer.StartAsync($$"""
            akka.zab.client-port.tls {
              enabled = on, host = "127.0.0.1", port = {{_port}}, authorities = "{{_authority.PemFile().Escaped()}}"
              certificate { {{Authority.Settings(_authority.File(_authority.Sign("CN=server")))}} }
            }
            """);
        var certificate = _authority.File(_authority.Sign("CN=orders"), "orders.p12");
        var tls = new ZabTlsOptions(_authority.PemFile(), certificate, certificatePassword: Authority.Password);
        Acl[] acl = [new(Permissions.All, "x509", "CN=orders")];
        await using (var admin = await ZabClient.ConnectAsync(server.Address))
            await admin.CreateAsync("/orders", [], acl: acl);
        await using var zab = await ZabClient.ConnectAsync(
            $"127.0.0.1:{_port}/orders", new ZabClientOptions { Tls = tls, DefaultAcl = acl });
        await zab.CreatePathAsync("/config/Zab/SessionTimeout");
        await SetTimeoutAsync("00:00:11");
        var registry = new ZabServiceRegistry(zab, "/services");

        await using var old = await StartAsync("old", certificate);
        var url = old.Urls.Single();
        Assert.Equal("00:00:11", old.Configuration["Zab:SessionTimeout"]);
        await OneServer.UntilAsync(() => _events.Contains("old leads") && _events.Contains("old runs the job"));
        await OneServer.UntilAsync(async () => await ListedAsync() == "old");

        await SetTimeoutAsync("11s");
        await OneServer.UntilAsync(() => IsLogged("keeps its last valid options") && IsLogged("at /config"));
        Assert.Equal("Healthy", await _http.GetStringAsync($"{url}/health"));
        Assert.Equal("old", await ListedAsync());
        await SetTimeoutAsync("00:00:12");
        await OneServer.UntilAsync(() => old.Configuration["Zab:SessionTimeout"] == "00:00:12");

        await using var successor = await StartAsync("new", certificate);
        var stream = await _http.GetStreamAsync($"{url}/events");
        var (brief, slow) = (_http.GetStringAsync($"{url}/order/2"), _http.GetStringAsync($"{url}/order/8"));
        await OneServer.UntilAsync(() => _events.Count(static happened => happened == "request") == 2);
        var stopped = old.StopAsync();

        Assert.Equal("with the work", await brief);
        await OneServer.UntilAsync(() => _events.Contains("new leads") && _events.Contains("new runs the job"));
        Assert.Equal("without the work", await slow);
        Assert.False(stopped.IsCompleted);
        Assert.True(IsLogged("DrainTimeout"));
        Assert.Equal(
            ["old leads", "old resigns", "new leads"],
            _events.Where(static happened => happened.Split(' ') is [_, "leads" or "resigns"]));
        Assert.Equal("new", await ListedAsync());
        await stream.DisposeAsync();
        await stopped;
        await successor.StopAsync();

        Task SetTimeoutAsync(string text) =>
            zab.SetDataAsync("/config/Zab/SessionTimeout", Encoding.UTF8.GetBytes(text));

        async Task<string> ListedAsync() => string.Join(
            ',', (await registry.GetInstancesAsync("orders")).Select(one => one.Healthy ? one.Id : "unhealthy"));
    }

    private bool IsLogged(string text) => _log.Lines.Any(line => line.Contains(text, StringComparison.Ordinal));

    private async Task<WebApplication> StartAsync(string name, string certificate)
    {
        var url = $"http://127.0.0.1:{FreePorts.One()}";
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls(url);
        builder.Logging.ClearProviders().AddProvider(_log);
        builder.Configuration.AddInMemoryCollection(
        [
            new("Zab:ConnectionString", $"127.0.0.1:{_port}/orders"), new("Zab:Tls", "true"),
            new("Zab:TlsAuthorities", _authority.PemFile()), new("Zab:TlsCertificate", certificate),
            new("Zab:TlsCertificatePassword", Authority.Password),
        ]);

        builder.Services.AddZabClient(builder.Configuration.GetSection("Zab"));
        builder.AddZabConfiguration("/config", optional: true);

        builder.Services.AddSingleton(new Reporter(name, _events)).AddHealthChecks().AddZab();
        builder.Services.AddZabServiceRegistration((_, me) =>
            (me.Service, me.Id, me.Address, me.ReportHealth) = ("orders", name, new Uri(url), true));
        builder.Services.AddLeaderService<Billing>("/leaders/billing");
        builder.Services.AddScheduledService<Report>("/jobs/report", "* * * * * *");
        var app = builder.Build();
        app.MapHealthChecks("/health");
        app.MapGet("/events", async context =>
        {
            await context.Response.WriteAsync("data: open\n\n");
            await Task.Delay(Timeout.Infinite, context.RequestAborted);
        });
        app.MapGet("/order/{seconds}", async (int seconds) =>
        {
            _events.Enqueue("request");
            await Task.Delay(Timeout.Infinite, app.Lifetime.ApplicationStopping).ContinueWith(
                _ => Task.Delay(TimeSpan.FromSeconds(seconds)), TaskScheduler.Default).Unwrap();
            return _events.Contains($"{name} resigns") ? "without the work" : "with the work";
        });
        await app.StartAsync();
        return app;
    }

    private sealed class Reporter(string name, ConcurrentQueue<string> events)
    {
        public void Add(string action) => events.Enqueue($"{name} {action}");
    }

    private sealed class Billing(Reporter events) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            events.Add("leads");
            await Task.Delay(Timeout.Infinite, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            events.Add("resigns");
        }
    }

    private sealed class Report(Reporter events) : IScheduledService
    {
        public Task RunAsync(ScheduledRun run, CancellationToken cancellationToken)
        {
            events.Add("runs the job");
            return Task.CompletedTask;
        }
    }
}
