using System.Net;
using System.Text;
using Akka.Zab.Admin.Security;
using Akka.Zab.Client;

namespace Akka.Zab.Admin.Tests;

/// <summary>Requests that the port refuses: from other sites, too many, too large, or without TLS.</summary>
[Trait("Tier", "System"), Collection(nameof(SharedAdminServer))]
public class GuardTests(SharedAdminServer shared)
{
    [Theory]
    [InlineData("localhost:8080")]
    [InlineData("LOCALHOST")]
    [InlineData("127.0.0.1:8080")]
    [InlineData("[::1]:8080")]
    [InlineData("[fe80::1]")]
    [InlineData("zab1.example.com:8080")]
    public void The_servers_own_names_and_addresses_are_accepted(string host) =>
        Assert.Null(Refuses(new RequestSite("http", host, "", "")));

    [Theory]
    [InlineData("evil.example:8080")]
    [InlineData("zab1.example.com.evil.example")]
    [InlineData("127.0.0.1.evil.example")]
    [InlineData("")]
    [InlineData("[")]
    [InlineData("[::1].evil.example")]
    public void Other_host_names_are_refused(string host) =>
        Assert.Contains("akka.zab.admin.names", Refuses(new RequestSite("http", host, "", "same-origin")));

    /// <summary>Prometheus may use zab7.example.com for a host that knows itself only as zab7.</summary>
    [Fact]
    public void With_TLS_any_host_name_is_accepted()
    {
        Assert.Null(Refuses(new RequestSite("https", "zab7.example.com:8443", "", "")));
        Assert.Null(Refuses(new RequestSite("https", "zab7.example.com:8443", "https://zab7.example.com:8443", "same-origin")));
        Assert.NotNull(Refuses(new RequestSite("https", "zab7.example.com:8443", "https://evil.example", "cross-site")));
    }

    [Theory]
    [InlineData("http://evil.example", "")]
    [InlineData("http://localhost:3000", "")]
    [InlineData("https://localhost:8080", "")]
    [InlineData("null", "")]
    [InlineData("", "cross-site")]
    [InlineData("", "same-site")]
    public void A_page_of_another_site_is_refused(string origin, string fetchSite) =>
        Assert.Contains("another site", Refuses(new RequestSite("http", "localhost:8080", origin, fetchSite)));

    [Theory]
    [InlineData("http://localhost:8080", "same-origin")]
    [InlineData("", "none")]
    public void Same_origin_and_address_bar_requests_are_accepted(string origin, string fetchSite) =>
        Assert.Null(Refuses(new RequestSite("http", "localhost:8080", origin, fetchSite)));

    private static string? Refuses(in RequestSite site) => new SiteGuard(["zab1.example.com"]).Refuses(site);

    [Fact]
    public async Task The_port_applies_the_site_guard()
    {
        var server = shared.Server;

        Assert.Equal(HttpStatusCode.OK, (await server.AskAsync("/metrics")).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await server.AskAsync("/metrics", ("Host", "evil.example"))).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await server.AskAsync("/commands/stat_reset", ("Sec-Fetch-Site", "cross-site"))).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await server.AskAsync("/commands", ("Origin", "http://evil.example"))).Status);
    }

    /// <summary>Such links appear in dashboards and chats.</summary>
    [Fact]
    public async Task A_link_on_another_site_opens_a_page_and_does_nothing_else()
    {
        var server = shared.Server;

        Assert.Equal(HttpStatusCode.OK, await FollowAsync("/tree?at=/", "navigate", "document"));
        Assert.Equal(HttpStatusCode.Forbidden, await FollowAsync("/tree?at=/", "navigate", "iframe"));
        Assert.Equal(HttpStatusCode.Forbidden, await FollowAsync("/tree?at=/", "no-cors", "image"));
        Assert.Equal(HttpStatusCode.Forbidden, await FollowAsync("/commands/stat_reset", "navigate", "document"));
        Assert.Equal(HttpStatusCode.Forbidden, await FollowAsync("/znodes/", "navigate", "document"));
        var form = await server.SendAsync(
            "POST /tree", new { },
            ("Sec-Fetch-Site", "cross-site"), ("Sec-Fetch-Mode", "navigate"), ("Sec-Fetch-Dest", "document"));
        Assert.Equal((403, "This request comes from a page of another site, and is refused.\n"), form);

        async Task<HttpStatusCode> FollowAsync(string path, string mode, string destination) => (await server.AskAsync(
            path, ("Sec-Fetch-Site", "cross-site"), ("Sec-Fetch-Mode", mode), ("Sec-Fetch-Dest", destination))).Status;
    }

    [Fact]
    public async Task Too_many_requests_are_refused_at_once_but_health_probes_are_not()
    {
        await using var server = await AdminServer.StartAsync("akka.zab.admin.max-requests-per-second = 1");

        Assert.Equal(HttpStatusCode.OK, (await server.AskAsync("/commands")).Status);

        // Sooner or later, two consecutive requests fall into the same one-second window.
        for (var i = 0; i < 1000; i++)
        {
            using var response = await server.Http.GetAsync("/commands");
            if (response.IsSuccessStatusCode) continue;
            Assert.Equal(HttpStatusCode.TooManyRequests, response.StatusCode);
            Assert.Equal(TimeSpan.FromSeconds(1), response.Headers.RetryAfter?.Delta);
            Assert.Contains("akka.zab.admin.max-requests-per-second", await response.Content.ReadAsStringAsync());
            Assert.Equal(HttpStatusCode.OK, (await server.AskAsync("/commands/ruok")).Status);
            for (var probe = 0; probe < 20; probe++)
                Assert.Equal(HttpStatusCode.OK, (await server.AskAsync(probe % 2 == 0 ? "/health/live" : "/health/ready")).Status);
            return;
        }
        Assert.Fail("No request was refused.");
    }

    [Fact]
    public async Task An_oversized_request_is_refused_before_its_body_is_read()
    {
        await using var server = await AdminServer.StartAsync("akka.zab.admin.max-request = 1KiB");
        using var request = new HttpRequestMessage(HttpMethod.Put, "/metrics") { Content = new ByteArrayContent(new byte[2000]) };

        using var response = await server.Http.SendAsync(request);

        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, response.StatusCode);
        Assert.Contains("akka.zab.admin.max-request", await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task A_public_port_without_TLS_serves_only_health()
    {
        await using var server = await AdminServer.StartAsync("akka.zab.admin.host = \"0.0.0.0\"");

        Assert.Equal(HttpStatusCode.OK, (await server.AskAsync("/health/live")).Status);
        Assert.Equal(HttpStatusCode.OK, (await server.AskAsync("/health/ready")).Status);
        foreach (var path in (string[])["/", "/metrics", "/commands", "/commands/ruok"])
        {
            var (status, text) = await server.AskAsync(path, ("Authorization", "Basic " + Base64("root:secret")));
            Assert.Equal(HttpStatusCode.Forbidden, status);
            Assert.Contains("TLS", text);
        }
        Assert.Equal(403, (await server.SendAsync("POST /znodes/a", new { })).Status);
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        Assert.Null(await zab.ExistsAsync("/a"));
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
