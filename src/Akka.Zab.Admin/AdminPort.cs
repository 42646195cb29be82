using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Admin.Metrics;
using Akka.Zab.Admin.Pipeline;
using Akka.Zab.Admin.Security;
using Akka.Zab.Admin.Znodes;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Sessions;
using Akka.Zab.ZooKeeper;
using Akka.Zab.ZooKeeper.Connections;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Akka.Zab.Admin;

/// <summary>A server's HTTP port: the Kestrel host, from the member's start to its stop. <see cref="Routes"/> lists what it serves.</summary>
internal sealed class AdminPort : IAsyncDisposable
{
    static readonly TimeSpan _timeout = TimeSpan.FromSeconds(10);

    readonly WebApplication _web;
    readonly IPages? _pages;

    AdminPort(WebApplication web, PortContext context, IPages? pages) => (_web, Context, _pages) = (web, context, pages);

    public PortContext Context { get; }

    /// <summary>The listen address, such as <c>http://127.0.0.1:8080</c>.</summary>
    public string Address { get; private set; } = "";

    /// <summary>Opens the port of a started member.</summary>
    /// <param name="system">The member's actor system.</param>
    /// <param name="metrics">The member's metrics. The port takes ownership of them.</param>
    /// <param name="createPages">Creates the console; null for none.</param>
    /// <exception cref="IOException">The port cannot be opened; the message is one sentence.</exception>
    public static async Task<AdminPort> OpenAsync(ActorSystem system, MetricsRegistry metrics, Func<PortContext, IPages>? createPages = null)
    {
        var member = Zab.Get(system);
        var settings = member.Settings.Admin!;
        var log = Logging.GetLogger(system, typeof(AdminPort));
        AdminPort? port = null;
        try
        {
            var (capacity, security) = (new PortCapacity(), new SecurityLog(log, AuditLog.Of(system, member.Settings)));
            var web = await BuildAsync(system, member.Settings, capacity, security, log).ConfigureAwait(false);
            var sessions = new CallerSessions(system, await member.Actors.ConfigureAwait(false));
            var context = new PortContext(system, member, ZooKeeperPort.Get(system), metrics, sessions, log, security);
            port = new AdminPort(web, context, createPages?.Invoke(context));
            var routes = RequestPipeline.Use(web, settings, capacity, log);
            Routes.Map(routes, context);
            port._pages?.Map(routes);
            await web.StartAsync().ConfigureAwait(false);
            port.Address = web.Urls.First();
            return port;
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            if (port is null) metrics.Dispose();
            else await port.DisposeAsync().ConfigureAwait(false);
            var reason = e.InnerException is AddressInUseException ? "it is taken" : e.GetBaseException().Message.TrimEnd('.');
            throw new IOException($"The HTTP port {settings.Host}:{settings.Port} cannot be opened: {reason}.", e);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_pages is not null) await _pages.DisposeAsync().ConfigureAwait(false);
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        await _web.StopAsync(limit.Token).ConfigureAwait(false);
        await _web.DisposeAsync().ConfigureAwait(false);
        await Context.Sessions.DisposeAsync().ConfigureAwait(false);
        Context.Metrics.Dispose();
    }

    static async Task<WebApplication> BuildAsync(ActorSystem system, ZabSettings settings, PortCapacity capacity, SecurityLog security, ILoggingAdapter log)
    {
        var admin = settings.Admin!;
        var addresses = await ListenAddresses.OfAsync(admin.Host).ConfigureAwait(false);
        var isLocal = !admin.IsAlwaysSecure && Array.TrueForAll(addresses, IPAddress.IsLoopback);
        var tls = isLocal ? null : await ReadTlsAsync(settings, system, log).ConfigureAwait(false);
        var exposure = isLocal ? Exposure.Loopback : tls is null ? Exposure.PlainText : Exposure.Tls;
        if (exposure == Exposure.PlainText)
            log.Warning(
                "akka.zab.admin.{0}, but {1}.certificate.path is empty. Without TLS, the HTTP port serves only /health.",
                admin.IsAlwaysSecure ? "secure is on" : $"host is {admin.Host}", TlsSettings.Path);

        // The empty builder reads no configuration from environment variables or the working directory.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestBodySize = admin.MaxRequestBytes;
            kestrel.Limits.RequestHeadersTimeout = _timeout;
            Listen(kestrel, addresses, admin.Port, listen =>
            {
                listen.Use(next => connection => capacity.ServeAsync(connection, next));
                Secure(listen, tls);
            });
        });
        RequestPipeline.AddServices(builder.Services, settings, exposure, security);
        return builder.Build();
    }

    /// <summary>Returns TLS options with Akka.Remote's certificate; null if there is none.</summary>
    static async Task<TlsOptions?> ReadTlsAsync(ZabSettings settings, ActorSystem system, ILoggingAdapter log)
    {
        var ssl = TlsSettings.Read(system.Settings.Config.GetConfig(TlsSettings.Path), system.Settings);
        if (ssl.Own is null) return null;
        var (admin, clients) = (settings.Admin!, settings.TlsPort);
        // Anyone can get a certificate that the machine trusts, or that passes without validation, so those are no logins.
        var hasLogins = clients is { Authorities.Length: > 0 } && !ssl.SuppressValidation;
        if (!hasLogins && (settings.Sessions.SuperCertificate.Length > 0
            || admin.Roles.Listed.Keys.Any(static login => login.StartsWith("x509:", StringComparison.Ordinal))))
            log.Warning(
                "The HTTP port accepts no client certificates. They need akka.zab.client-port.tls with enabled = on and authorities, "
                + "and {0}.suppress-validation = off.", TlsSettings.Path);
        return await TlsOptions.ReadAsync(
            new TlsPortSettings(
                admin.Host, admin.Port, hasLogins ? ClientCertificates.Optional : ClientCertificates.None, clients?.Authorities ?? "",
                clients?.Revoked ?? "")
            {
                AuthoritiesPassword = clients?.AuthoritiesPassword ?? "",
            },
            system, log, "the HTTP port").ConfigureAwait(false);
    }

    static void Listen(KestrelServerOptions kestrel, IPAddress[] addresses, int port, Action<ListenOptions> configure)
    {
        // ListenLocalhost and ListenAnyIP fall back to IPv4 where IPv6 is disabled.
        if (port != 0 && isLocalhost()) kestrel.ListenLocalhost(port, configure);
        else if (addresses is [var any] && any.Equals(IPAddress.IPv6Any)) kestrel.ListenAnyIP(port, configure);
        // With port 0, each address would get a different port, so only the first is used.
        else foreach (var address in port == 0 ? addresses[..1] : addresses) kestrel.Listen(address, port, configure);

        bool isLocalhost() => addresses.Length == 2 && Array.TrueForAll(addresses, IPAddress.IsLoopback);
    }

    static void Secure(ListenOptions listen, TlsOptions? tls)
    {
        listen.Protocols = HttpProtocols.Http1;
        if (tls is null) return;
        listen.Use(static next => connection => PlainHttpRejection.RefuseAsync(connection, next));
        listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            HandshakeTimeout = _timeout,
            OnConnection = context => ValueTask.FromResult(tls.ForHandshake(
                reason => tls.TellRefused($"{context.Connection.RemoteEndPoint}", reason))),
        });
    }
}
