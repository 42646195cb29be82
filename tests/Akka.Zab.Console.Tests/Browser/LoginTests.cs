using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Akka.Zab.Sessions;
using Akka.Zab.Testing;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>TLS and logins on a secure port.</summary>
[Trait("Tier", "System"), Collection(nameof(BrowserCollection))]
public sealed class LoginTests : IDisposable
{
    private readonly Authority _authority = new();

    public void Dispose() => _authority.Dispose();

    [Fact]
    public async Task Without_a_login_only_health_is_served()
    {
        await using var server = await StartAsync("akka.zab.admin { secure = auto, host = \"0.0.0.0\" }");

        Assert.Equal(HttpStatusCode.OK, await AskAsync(server, "/health/live"));
        Assert.Equal(HttpStatusCode.OK, await AskAsync(server, "/health/ready"));
        foreach (var path in (string[])["/", "/metrics", "/commands", "/commands/dump"])
        {
            Assert.Equal(HttpStatusCode.Unauthorized, await AskAsync(server, path));
            // No user is configured, so neither invented nor empty credentials match.
            foreach (var credentials in (string[])["", ":", "root:", "root:guess", "super:"])
                Assert.Equal(HttpStatusCode.Unauthorized, await AskAsync(server, path, credentials));
        }
    }

    [Fact]
    public async Task The_superuser_and_the_users_of_the_settings_log_in()
    {
        await using var server = await StartAsync($$"""
            akka.zab.acl.super-digest = "{{Id("root:secret")}}"
            akka.zab.admin.users = ["{{Id("prometheus:scrape")}}"]
            """);

        Assert.Equal(HttpStatusCode.OK, await AskAsync(server, "/metrics", "root:secret"));
        Assert.Equal(HttpStatusCode.OK, await AskAsync(server, "/metrics", "prometheus:scrape"));
        Assert.Equal(HttpStatusCode.Unauthorized, await AskAsync(server, "/metrics", "prometheus:secret"));
        Assert.Equal(HttpStatusCode.Unauthorized, await AskAsync(server, "/metrics", "root:scrape"));
    }

    [Fact]
    public async Task No_password_is_accepted_when_the_digest_scheme_is_off()
    {
        await using var server = await StartAsync($$"""
            akka.zab.acl { digest = off, super-digest = "{{Id("root:secret")}}" }
            """);

        Assert.Equal(HttpStatusCode.Unauthorized, await AskAsync(server, "/metrics", "root:secret"));
    }

    [Fact]
    public async Task A_certificate_is_a_login_if_the_CA_signed_it()
    {
        await using var server = await StartAsync("");
        using var client = _authority.Sign("CN=prometheus");
        using var otherCa = new Authority("CN=Other");
        using var untrusted = otherCa.Sign("CN=prometheus");

        Assert.Equal(HttpStatusCode.OK, await AskAsync(server, "/metrics", certificate: client));
        await Assert.ThrowsAsync<HttpRequestException>(() => AskAsync(server, "/metrics", certificate: untrusted));
    }

    [Fact]
    public async Task A_refused_client_is_logged_by_its_address_so_that_its_retries_count_as_one()
    {
        await using var server = await StartAsync("");
        using var otherCa = new Authority("CN=Other");
        using var untrusted = otherCa.Sign("CN=scraper");
        var inbox = Actor.Inbox.Create(server.System);
        server.System.EventStream.Subscribe(inbox.Receiver, typeof(Event.Warning));

        await Assert.ThrowsAsync<HttpRequestException>(() => AskAsync(server, "/metrics", certificate: untrusted));

        var line = inbox.ReceiveWhere(static it => $"{it}".Contains("CN=scraper"), Hang.Limit);
        Assert.Contains("A client from 127.0.0.1 was refused", $"{line}");
    }

    [Fact]
    public async Task A_certificate_has_the_role_of_its_subject()
    {
        await using var server = await StartAsync("""
            akka.zab { admin.roles.operate = ["x509:CN=ops"], acl.super-certificate = "CN=admin \\#1" }
            """);
        using var listed = _authority.Sign("CN=ops");
        using var other = _authority.Sign("CN=app");
        using var super = _authority.Sign("CN=\"admin #1\"");

        Assert.Equal(HttpStatusCode.OK, await AskAsync(server, "/commands/srst", certificate: super));
        Assert.Equal(HttpStatusCode.OK, await AskAsync(server, "/commands/srst", certificate: listed));
        Assert.Equal(HttpStatusCode.Forbidden, await AskAsync(server, "/commands/srst", certificate: other));
    }

    [Theory]
    [InlineData("akka.zab.client-port.tls { authorities = \"\", require-authorities = off }")]
    [InlineData("akka.remote.dot-netty.tcp.ssl.suppress-validation = on")]
    public async Task No_certificate_is_a_login_unless_a_configured_CA_verifies_it(string settings)
    {
        await using var server = await StartAsync(settings);
        using var otherCa = new Authority("CN=Other");
        using var client = otherCa.Sign("CN=prometheus");

        Assert.Equal(HttpStatusCode.Unauthorized, await AskAsync(server, "/metrics", certificate: client));
    }

    [ToolFact]
    public async Task Logging_out_reaches_every_tab_and_makes_the_browser_forget_the_password()
    {
        var chromium = ConsoleTests.FindBrowser();
        SetDefaultExpectTimeout(30_000);
        await using var server = await AdminServer.StartAsync(
            $$"""akka.zab { name = "<orders>", admin.users = ["{{Id("ann:secret")}}"] }""", hasPages: true);
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(new() { ExecutablePath = chromium, Args = ["--no-sandbox"] });
        await using var context = await browser.NewContextAsync();
        var (page, other) = (await context.NewPageAsync(), await context.NewPageAsync());
        await LogInAsync();
        await other.GotoAsync(server.Address.ToString());
        await Expect(other.Locator("nav")).ToContainTextAsync("You are ann.");
        await Expect(other.Locator("#ensemble-name")).ToHaveTextAsync("<orders>");

        await LogOutAsync();
        await Expect(other.Locator("nav")).ToContainTextAsync("You are not logged in.");
        await LogInAsync();
        await LogOutAsync();
        await context.ClearCookiesAsync();
        await page.GotoAsync(server.Address.ToString());
        await Expect(page.Locator("nav")).ToContainTextAsync("You are not logged in.");

        async Task LogInAsync()
        {
            // A password in the URL enters the browser's cache as a typed one does.
            await page.GotoAsync($"http://ann:secret@{server.Address.Authority}/login");
            await page.GotoAsync(server.Address.ToString());
            await Expect(page.Locator("[data-live]")).ToHaveCountAsync(1);
            await Expect(page.Locator("nav")).ToContainTextAsync("You are ann.");
        }

        async Task LogOutAsync()
        {
            await page.Locator("nav").GetByText("Log out").ClickAsync();
            await Expect(page.Locator("[data-forgotten=true]")).ToHaveCountAsync(1);
            await page.ExpectContrastAsync("body");
        }
    }

    [Fact]
    public async Task A_password_that_a_browser_still_sends_after_logout_is_ignored()
    {
        await using var server = await AdminServer.StartAsync($$"""akka.zab.acl.super-digest = "{{Id("root:secret")}}" """, hasPages: true);
        using var http = server.Client(new SocketsHttpHandler());
        http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", "digest root:secret");
        Assert.Contains("You are root.", await http.GetStringAsync("/"));

        await http.GetStringAsync("/logout");

        Assert.Contains("You are not logged in.", await http.GetStringAsync("/"));
    }

    [Fact]
    public async Task A_login_returns_only_to_a_page_of_the_console()
    {
        await using var server = await AdminServer.StartAsync(hasPages: true);
        using var http = server.Client(new SocketsHttpHandler { AllowAutoRedirect = false });
        http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", "digest ann:secret");
        (string Login, string? From, string To)[] cases =
        [
            ("/login", $"{server.Address}tree?at=%2Fa%20b", "./tree?at=%2Fa%20b"),
            ("/login", "https://proxy.example/zab/history?since=10m", "./history?since=10m"),
            ("/login", "https://other.example//other.example/locks", "./locks"),
            ("/login", $"{server.Address}commands/srst", "./"),
            ("/login", $"{server.Address}logout", "./"),
            ("/login", "not an address", "./"),
            ("/login", null, "./"),
            ("/login/", null, "../"),
        ];

        foreach (var (login, from, to) in cases)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, login);
            if (from is not null) request.Headers.TryAddWithoutValidation("Referer", from);
            using var response = await http.SendAsync(request);
            Assert.Equal((from, to), (from, response.Headers.Location?.OriginalString));
        }
    }

    [ToolFact]
    public async Task Logging_in_returns_to_the_page_that_needed_it()
    {
        await using var server = await AdminServer.StartAsync(hasPages: true);
        await using var zab = await Client.ZabClient.ConnectAsync(server.Clients);
        await zab.CreateAsync(
            "/plan", "dinner"u8.ToArray(), acl: [new(Client.Permissions.All, "digest", Id("ann:secret"))]);
        await using var browser = await Browsing.StartAsync();
        var page = await browser.OpenAsync(
            $"{server.Address}tree", new() { HttpCredentials = new() { Username = "ann", Password = "secret" } });
        await page.Locator("[role=treeitem][title='/plan']").ClickAsync();
        await Expect(page.Locator("main")).ToContainTextAsync("You may not read this znode.");

        await page.Locator("nav").GetByText("Log in", new() { Exact = true }).ClickAsync();

        await Expect(page.Locator("pre.code")).ToHaveTextAsync("dinner");
    }

    private static string Id(string credentials) => DigestId.Of(Encoding.UTF8.GetBytes(credentials));

    [Fact]
    public async Task Pages_and_their_connection_ask_for_the_same_login()
    {
        await using var server = await StartAsync($$"""akka.zab.acl.super-digest = "{{Id("root:secret")}}" """, hasPages: true);

        foreach (var path in (string[])["/", "/tree", "/login", "/console/console.css", "/_blazor", "/_blazor/initializers"])
        {
            Assert.Equal(HttpStatusCode.Unauthorized, await AskAsync(server, path));
            Assert.Equal(HttpStatusCode.Unauthorized, await AskAsync(server, path, "root:guess"));
        }
        using var page = await SendAsync(server, "/", "root:secret");
        Assert.Equal(HttpStatusCode.OK, page.StatusCode);
        // Cookies set over TLS must never be sent without it.
        Assert.All(page.Headers.GetValues("Set-Cookie"), static cookie => Assert.Contains("; secure", cookie));
        Assert.Equal(HttpStatusCode.OK, await AskAsync(server, "/_blazor/initializers", "root:secret"));
    }

    /// <summary>Covers the page's live connection as well as its prerendering.</summary>
    [ToolFact]
    public async Task A_browser_logs_in_with_a_password_or_a_certificate()
    {
        var chromium = ConsoleTests.FindBrowser();
        await using var server = await StartAsync($$"""akka.zab.admin.users = ["{{Id("ann:secret")}}"]""", hasPages: true);
        using var bob = _authority.Sign("CN=bob");
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(new() { ExecutablePath = chromium, Args = ["--no-sandbox"] });

        // The browser does not trust the test CA, as is usual with a private CA.
        await ExpectAsync("You are ann.", new() { HttpCredentials = new() { Username = "ann", Password = "secret" } });
        await ExpectAsync("You are CN=bob.", new()
        {
            ClientCertificates =
            [
                new()
                {
                    Origin = server.Address.GetLeftPart(UriPartial.Authority),
                    PfxPath = _authority.File(bob),
                    Passphrase = Authority.Password,
                },
            ],
        });

        async Task ExpectAsync(string greeting, BrowserNewContextOptions visitor)
        {
            visitor.IgnoreHTTPSErrors = true;
            await using var context = await browser.NewContextAsync(visitor);
            var page = await context.NewPageAsync();
            await page.GotoAsync(server.Address.ToString());
            await Expect(page.Locator("[data-live]")).ToHaveCountAsync(1, new() { Timeout = 15_000 });
            await Expect(page.Locator("nav")).ToContainTextAsync(greeting);
        }
    }

    [Fact]
    public async Task A_page_shows_what_its_visitor_may_read()
    {
        await using var server = await AdminServer.StartAsync(hasPages: true);
        using var created = await server.Http.PostAsJsonAsync("/znodes/plan", new
        {
            text = "dinner at eight",
            acl = new[] { new { permissions = "r", scheme = "digest", id = Id("bob:secret") } },
        });
        created.EnsureSuccessStatusCode();

        static (string, string) login(string credentials) =>
            ("Authorization", "Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes(credentials)));
        Assert.Contains("dinner at eight", (await server.AskAsync("/tree?at=/plan", login("bob:secret"))).Text);
        foreach (var other in (string[])["bob:guess", "alice:secret"])
        {
            var (_, text) = await server.AskAsync("/tree?at=/plan", login(other));
            Assert.Contains("You may not read this znode.", text);
            Assert.DoesNotContain("dinner", text);
        }
        Assert.DoesNotContain("dinner", (await server.AskAsync("/tree?at=/plan")).Text);
    }

    [Fact]
    public async Task Plain_HTTP_on_a_TLS_port_gets_a_hint()
    {
        await using var server = await StartAsync("");
        using var http = new HttpClient();

        using var response = await http.GetAsync(new UriBuilder(server.Address) { Scheme = "http", Path = "/health/live" }.Uri);

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains("https://", await response.Content.ReadAsStringAsync());
    }

    private Task<AdminServer> StartAsync(string settings, bool hasPages = false)
    {
        using var own = _authority.Sign("CN=server");
        return AdminServer.StartAsync($$"""
            akka.remote.dot-netty.tcp.ssl.certificate { path = "{{_authority.File(own)}}", password = "{{Authority.Password}}" }
            akka.zab.client-port.tls { enabled = on, host = "127.0.0.1", port = 0, authorities = "{{_authority.PemFile()}}" }
            akka.zab.admin.secure = on
            {{settings}}
            """, hasPages);
    }

    private static async Task<HttpStatusCode> AskAsync(
        AdminServer server, string path, string? credentials = null, X509Certificate2? certificate = null)
    {
        using var response = await SendAsync(server, path, credentials, certificate);
        return response.StatusCode;
    }

    private static async Task<HttpResponseMessage> SendAsync(
        AdminServer server, string path, string? credentials = null, X509Certificate2? certificate = null)
    {
        var handler = new SocketsHttpHandler();
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => shown?.Subject == "CN=server";
        if (certificate is not null) handler.SslOptions.ClientCertificates = [certificate];
        using var http = server.Client(handler);
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        if (credentials is not null)
            request.Headers.TryAddWithoutValidation(
                "Authorization", "Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes(credentials)));
        return await http.SendAsync(request);
    }
}
