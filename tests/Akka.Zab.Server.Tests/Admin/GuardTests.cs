using System.Net;
using System.Text;
using Akka.Zab.Admin.Security;

namespace Akka.Zab.Server.Tests.Admin;

/// <summary>What is not answered, and whom.</summary>
public class GuardTests
{
    [Theory]
    [InlineData("localhost:8080")]
    [InlineData("LOCALHOST")]
    [InlineData("127.0.0.1:8080")]
    [InlineData("[::1]:8080")]
    [InlineData("[fe80::1]")]
    [InlineData("zab1.example.com:8080")]
    public void A_server_is_called_by_its_names_and_addresses(string host) =>
        Assert.Null(Refuses(new RequestSite("http", host, "", "")));

    [Theory]
    [InlineData("evil.example:8080")]
    [InlineData("zab1.example.com.evil.example")]
    [InlineData("127.0.0.1.evil.example")]
    [InlineData("")]
    [InlineData("[")]
    [InlineData("[::1].evil.example")]
    public void Another_sites_name_does_not_become_this_servers(string host) =>
        Assert.Contains("akka.zab.admin.names", Refuses(new RequestSite("http", host, "", "same-origin")));

    /// <summary>As for Prometheus, which asks for zab7.example.com where the host only calls itself zab7.</summary>
    [Fact]
    public void With_TLS_the_certificate_says_whose_a_name_is()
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
    public void The_servers_own_pages_and_the_address_bar_are_not(string origin, string fetchSite) =>
        Assert.Null(Refuses(new RequestSite("http", "localhost:8080", origin, fetchSite)));

    static string? Refuses(in RequestSite site) => new SiteGuard(["zab1.example.com"]).Refuses(site);

    [Fact]
    public async Task The_port_asks_the_guard()
    {
        await using var server = await AdminServer.StartAsync();

        Assert.Equal(HttpStatusCode.OK, (await server.AskAsync("/metrics")).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await server.AskAsync("/metrics", ("Host", "evil.example"))).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await server.AskAsync("/commands/stat_reset", ("Sec-Fetch-Site", "cross-site"))).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await server.AskAsync("/commands", ("Origin", "http://evil.example"))).Status);
    }

    /// <summary>From a dashboard, say, or a chat.</summary>
    [Fact]
    public async Task A_link_on_another_site_opens_a_page_and_does_nothing_else()
    {
        await using var server = await AdminServer.StartAsync(hasPages: true);

        Assert.Equal(HttpStatusCode.OK, await FollowAsync("/tree?at=/", "navigate", "document"));
        Assert.Equal(HttpStatusCode.Forbidden, await FollowAsync("/tree?at=/", "navigate", "iframe"));
        Assert.Equal(HttpStatusCode.Forbidden, await FollowAsync("/tree?at=/", "no-cors", "image"));
        Assert.Equal(HttpStatusCode.Forbidden, await FollowAsync("/commands/stat_reset", "navigate", "document"));
        Assert.Equal(HttpStatusCode.Forbidden, await FollowAsync("/znodes/", "navigate", "document"));

        async Task<HttpStatusCode> FollowAsync(string path, string mode, string destination) => (await server.AskAsync(
            path, ("Sec-Fetch-Site", "cross-site"), ("Sec-Fetch-Mode", mode), ("Sec-Fetch-Dest", destination))).Status;
    }

    [Fact]
    public async Task Too_many_requests_are_refused_at_once()
    {
        await using var server = await AdminServer.StartAsync("akka.zab.admin.max-requests-per-second = 1");

        // Within one second of the server's clock there are two of three in a row, if they take less than two seconds.
        var statuses = new List<HttpStatusCode>();
        while (!statuses.Contains(HttpStatusCode.TooManyRequests) && statuses.Count < 1000)
            statuses.Add((await server.AskAsync("/health/live")).Status);

        Assert.Contains(HttpStatusCode.TooManyRequests, statuses);
        Assert.Equal(HttpStatusCode.OK, statuses[0]);
    }

    [Fact]
    public async Task A_request_that_is_too_long_is_refused_before_it_has_come()
    {
        await using var server = await AdminServer.StartAsync("akka.zab.admin.max-request = 1KiB");
        using var request = new HttpRequestMessage(HttpMethod.Put, "/metrics") { Content = new ByteArrayContent(new byte[2000]) };

        using var response = await server.Http.SendAsync(request);

        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, response.StatusCode);
        Assert.Contains("akka.zab.admin.max-request", await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task Beyond_this_machine_only_health_is_answered_without_TLS()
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
    }

    static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
