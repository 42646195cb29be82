using System.Net;
using Akka.Zab.Admin;
using Akka.Zab.Admin.Security;
using Akka.Zab.Pages.Site;
using Akka.Zab.Sessions;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Zab.Admin.Tests;

/// <summary>The route table of the HTTP port: which policy each route has, and how paths and methods match.</summary>
[Trait("Tier", "System"), Collection(nameof(SharedAdminServer))]
public sealed class RouteTests(SharedAdminServer shared)
{
    private static readonly string _superuser = $"akka.zab.acl.super-digest = \"{DigestId.Of("root:secret"u8)}\"";

    /// <summary>The console and a test's own routes. It keeps the port's route builder, from which the endpoints are read.</summary>
    private sealed class Probe(Action<IEndpointRouteBuilder>? map = null) : IPages
    {
        private IPages _console = null!;
        private IEndpointRouteBuilder _routes = null!;

        public IEnumerable<RouteEndpoint> Endpoints =>
            _routes.ServiceProvider.GetRequiredService<EndpointDataSource>().Endpoints.Cast<RouteEndpoint>();

        public IPages Open(PortContext context)
        {
            _console = ConsolePages.ForOneServer()(context);
            return this;
        }

        public void Map(IEndpointRouteBuilder routes)
        {
            _routes = routes;
            _console.Map(routes);
            map?.Invoke(routes);
        }

        public ValueTask DisposeAsync() => _console.DisposeAsync();
    }

    [Fact]
    public async Task Only_the_health_probes_are_anonymous_and_every_other_route_has_its_policy()
    {
        var probe = new Probe();
        await using var server = await AdminServer.StartAsync(
            "akka.zab.admin { host = \"0.0.0.0\", max-requests-per-second = 10000 }", pages: probe.Open);

        var byPolicy = probe.Endpoints.ToLookup(
            static endpoint => endpoint.Metadata.GetMetadata<IAllowAnonymous>() is not null
                ? "anonymous"
                : Assert.Single(endpoint.Metadata.GetOrderedMetadata<IAuthorizeData>()).Policy,
            static endpoint => $"{MethodOf(endpoint) ?? "*"} {endpoint.RoutePattern.RawText}");

        Assert.Equal(
            ["anonymous", Policies.Login, Policies.Monitor, Policies.Operate, Policies.Read, Policies.Shed, Policies.Snapshot],
            byPolicy.Select(static group => group.Key).Order());
        Assert.Equal(["* /health/live", "* /health/ready"], byPolicy["anonymous"]);
        Assert.Equal(["POST /commands/shed_connections", "POST /commands/shed"], byPolicy[Policies.Shed]);
        Assert.Equal(["* /login", "* /logout"], byPolicy[Policies.Login]);
        Assert.Equal(
            Commands(
                "crst connection_stat_reset orst observer_connection_stat_reset stmk set_trace_mask srst stat_reset"),
            byPolicy[Policies.Operate]);
        Assert.Equal(["GET /commands/snapshot", "GET /commands/snap"], byPolicy[Policies.Snapshot]);
        Assert.Equal(
            [
                .. Commands("dump wchc watches wchp watches_by_path"),
                "GET /znodes/{**path}", "POST /znodes/{**path}", "PUT /znodes/{**path}", "DELETE /znodes/{**path}", "* /znodes/{**path}",
                "* /", "* /tree", "* /sessions", "* /locks", "* /history", "* /_blazor/{**path}", "* /console/{**name:required}",
            ],
            byPolicy[Policies.Read]);
        Assert.All(probe.Endpoints, static endpoint => Assert.NotNull(endpoint.Metadata.GetMetadata<EnableRateLimitingAttribute>()));

        // The port is open to other machines without TLS, so only anonymous routes may answer.
        foreach (var endpoint in probe.Endpoints)
        {
            var path = endpoint.RoutePattern.RawText!.Split('{') is [var prefix, _] ? prefix + "x" : endpoint.RoutePattern.RawText;
            using var response = await SendAsync(server, MethodOf(endpoint) ?? "PATCH", path);
            var expected = path.StartsWith("/health/", StringComparison.Ordinal) ? HttpStatusCode.OK : HttpStatusCode.Forbidden;
            Assert.Equal((path, expected), (path, response.StatusCode));
        }

        static IEnumerable<string> Commands(string names) => names.Split(' ').Select(static name => $"GET /commands/{name}");

        static string? MethodOf(Endpoint endpoint) => endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods[0];
    }

    [Fact]
    public async Task A_route_without_a_policy_is_denied_even_to_the_superuser_on_loopback()
    {
        var probe = new Probe(static routes =>
        {
            RequestDelegate handler = static http => http.Response.WriteAsync("reached");
            routes.Map("/forgotten", handler);
            routes.Map("/unnamed", handler).RequireAuthorization();
            routes.Map("/named", handler).RequireAuthorization(Policies.Monitor);
        });
        await using var server = await AdminServer.StartAsync(_superuser, pages: probe.Open);

        Assert.Equal((HttpStatusCode.OK, "reached"), await server.AskAsync("/named"));
        var denied = (HttpStatusCode.Forbidden, "This route has no authorization policy, so it is denied.\n");
        foreach (var path in (string[])["/forgotten", "/unnamed"])
        {
            Assert.Equal(denied, await server.AskAsync(path));
            Assert.Equal(denied, await server.AskAsync(path, ("Authorization", "digest root:secret")));
        }
    }

    [Fact]
    public async Task Paths_and_methods_keep_their_status_and_headers()
    {
        const string text = "text/plain", json = "application/json";
        var server = shared.Server;
        (string Method, string Path, int Status, string? Type, string Allow)[] expectations =
        [
            ("POST", "/health/live", 200, text, ""), ("GET", "/health/ready//", 200, text, ""), ("GET", "/health", 404, text, ""),
            ("GET", "/HEALTH/live", 404, text, ""), ("HEAD", "/metrics", 200, text, ""), ("GET", "/Metrics", 404, text, ""),
            ("POST", "/metrics", 405, text, "GET, HEAD"), ("DELETE", "/nothing", 405, text, "GET, HEAD"),
            ("GET", "/commands/", 200, "text/html", ""), ("GET", "/commands/ruok/", 200, json, ""),
            ("POST", "/commands/ruok", 405, text, "GET, HEAD"), ("GET", "/commands/shed", 405, text, "POST"),
            ("POST", "/commands/shed", 401, text, ""), ("GET", "/commands/snapshot", 401, json, ""),
            ("POST", "/commands/snapshot", 405, text, "GET, HEAD"), ("PUT", "/commands/rest", 503, json, ""),
            ("GET", "/znodes", 200, json, ""), ("PATCH", "/znodes/a", 405, json, ""), ("GET", "/znodes//a", 400, json, ""),
            ("GET", "/znodesx", 404, text, ""), ("GET", "/login", 401, null, ""), ("GET", "/console/", 404, text, ""),
            ("GET", "/console/console.css", 200, "text/css", ""),
        ];

        foreach (var expected in expectations)
        {
            using var response = await SendAsync(server, expected.Method, expected.Path);
            var headers = response.Content.Headers;
            Assert.Equal(
                expected,
                (expected.Method, expected.Path, (int)response.StatusCode, headers.ContentType?.MediaType,
                    string.Join(", ", headers.Allow)));
            Assert.Equal(
                expected.Status == 401 ? "Basic realm=\"zab\", charset=\"UTF-8\"" : "",
                response.Headers.WwwAuthenticate.ToString());
            Assert.Equal(["nosniff"], response.Headers.GetValues("X-Content-Type-Options"));
        }
    }

    private static async Task<HttpResponseMessage> SendAsync(AdminServer server, string method, string path)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        return await server.Http.SendAsync(request);
    }
}
