using System.Net;
using System.Threading.RateLimiting;
using Akka.Event;
using Akka.Zab.Admin.Security;
using Akka.Zab.Admin.Transfers;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Zab.Admin.Pipeline;

/// <summary>Marks an endpoint that never reads the request body, and so is exempt from the size limit.</summary>
internal sealed class IgnoresBody;

/// <summary>Marks a request whose path has ended with a slash.</summary>
internal sealed class TrailingSlash;

/// <summary>The middleware that every request passes before its endpoint runs.</summary>
internal static class AdminPipeline
{
    /// <summary>The name of the rate limit that applies to all routes.</summary>
    public const string PerAddress = "per-address";

    public static void AddServices(
        IServiceCollection services, ZabSettings settings, Exposure exposure, Func<SecurityLog> security)
    {
        services.AddRoutingCore().AddSingleton<MatcherPolicy>(new CaseSensitiveRoutes());
        // AddAuthentication would also add Data Protection, which writes keys to the home folder at startup.
        services.AddSingleton(new CallerResolver(settings, exposure)).AddAuthenticationCore(static options =>
        {
            options.AddScheme<CallerAuthentication>(CallerAuthentication.Scheme, displayName: null);
            options.DefaultScheme = CallerAuthentication.Scheme;
        });
        services.AddSingleton<IAuthorizationMiddlewareResultHandler>(new DenialWriter(security))
            .AddAuthorization(options => Policies.Configure(options, exposure));
        var (memory, time) = (settings.Memory.Available, TimeProvider.System);
        services.AddSingleton(new ResponseBudget(memory / 8, time, http => security().Dropped(http, "response")))
            .AddSingleton(new UploadBudget(memory / 32, time, http => security().Dropped(http, "upload")));
        services.AddRateLimiter(options => ConfigureRateLimit(options, settings.Admin!.MaxRequestsPerSecond, security));
    }

    /// <summary>Adds the middleware, and returns the table in which all routes must be mapped.</summary>
    public static RouteTable Use(
        WebApplication app, AdminSettings settings, PortCapacity capacity, Func<ILoggingAdapter> log,
        Func<SecurityLog> security)
    {
        var sites = new SiteGuard(settings.Names, settings.Host, Dns.GetHostName());
        app.Use((http, next) => HandleErrorsAsync(http, next, log()));
        app.Use(AddCommonHeaders);
        app.Use(CheckHost);
        app.Use(TrimTrailingSlashes);
        app.UseRouting();
        app.UseRateLimiter();
        app.Use((http, next) => LimitSize(http, next, settings.MaxRequestBytes, security()));
        app.Use((http, next) => sites.Refuses(http) is { } reason
            ? security().RejectAsync(http, StatusCodes.Status403Forbidden, reason)
            : next(http));
        app.UseAuthentication();
        app.UseAuthorization();
        app.Use(Preconditions.InvokeAsync);
        app.Use(capacity.InvokeAsync);
        var routes = new RouteTable(app);
        ((IEndpointRouteBuilder)app).DataSources.Add(routes);
        return routes;
    }

    private static void ConfigureRateLimit(RateLimiterOptions options, int perSecond, Func<SecurityLog> security)
    {
        var window = new FixedWindowRateLimiterOptions
        {
            PermitLimit = perSecond,
            Window = TimeSpan.FromSeconds(1),
            AutoReplenishment = false,
        };
        // A probe that checks passwords cannot be unlimited, so it has a limit of its own.
        options.AddPolicy(PerAddress, http => RateLimitPartition.GetFixedWindowLimiter(
            (http.Connection.RemoteIpAddress ?? IPAddress.None, HealthProbe.Is(http)), _ => window));
        options.OnRejected = (rejected, _) =>
        {
            rejected.HttpContext.Response.Headers.RetryAfter = "1";
            return new ValueTask(security().RejectAsync(
                rejected.HttpContext, StatusCodes.Status429TooManyRequests,
                $"Too many requests: one address may make {perSecond} a second (akka.zab.admin.max-requests-per-second)."));
        };
    }

    private static async Task HandleErrorsAsync(HttpContext http, RequestDelegate next, ILoggingAdapter log)
    {
        try
        {
            await next(http).ConfigureAwait(false);
        }
        catch (BadHttpRequestException e)
        {
            await http.WriteTextAsync(e.StatusCode, e.Message).ConfigureAwait(false);
        }
        catch (Exception e) when (!http.RequestAborted.IsCancellationRequested && !http.Response.HasStarted)
        {
            log.Error(e, "The HTTP request {0} {1} failed", http.Request.Method, http.Request.Path);
            await http.WriteTextAsync(
                StatusCodes.Status500InternalServerError, "The request failed; the server's log has the cause.")
                .ConfigureAwait(false);
        }
    }

    private static Task AddCommonHeaders(HttpContext http, RequestDelegate next)
    {
        http.Response.Headers.CacheControl = "no-store";
        http.Response.Headers.XContentTypeOptions = "nosniff";
        return next(http);
    }

    /// <summary>Kestrel accepts a name with invalid Punycode, which every reader of the host fails to decode.</summary>
    private static Task CheckHost(HttpContext http, RequestDelegate next)
    {
        try
        {
            _ = http.Request.Host;
        }
        catch (ArgumentException)
        {
            return http.WriteTextAsync(StatusCodes.Status400BadRequest, "The Host header is not a valid name.");
        }
        return next(http);
    }

    /// <summary>Routing ignores one trailing slash; this port ignores any number.</summary>
    private static Task TrimTrailingSlashes(HttpContext http, RequestDelegate next)
    {
        if (http.Request.Path.Value is not ([_, .., '/'] and var path)) return next(http);
        http.Request.Path = new PathString("/" + path[1..].TrimEnd('/'));
        http.Features.Set(new TrailingSlash());
        return next(http);
    }

    /// <summary>Refuses a request by its Content-Length. Kestrel enforces the same limit, but only while the body is read.</summary>
    private static Task LimitSize(HttpContext http, RequestDelegate next, int maxBytes, SecurityLog security) =>
        http.Request.ContentLength > maxBytes && http.GetEndpoint()?.Metadata.GetMetadata<IgnoresBody>() is null
            ? security.RejectAsync(
                http, StatusCodes.Status413PayloadTooLarge,
                $"The request is too large: the limit is {maxBytes} bytes (akka.zab.admin.max-request).")
            : next(http);
}
