using Akka.Zab.Client;
using Akka.Zab.Sessions;
using Akka.Zab.Testing;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>The HTTPS console of three servers from <c>zab init</c>, in a browser.</summary>
[Trait("Tier", "System"), Collection(nameof(BrowserCollection))]
public sealed class SecuredConsoleTests
{
    [ToolFact]
    public async Task Each_login_gets_what_its_role_allows()
    {
        await using var browser = await Browsing.StartAsync();
        await using var servers = new SecuredEnsemble();
        await servers.StartAsync();
        var address = $"https://127.0.0.1:{servers.HttpPort}/";
        await AddReaderAsync(servers);
        await servers.CloseRootAsync();
        await using var orders = await ZabClient.ConnectAsync(
            $"127.0.0.1:{servers.ClientPort}",
            new() { Tls = servers.Tls("clients/orders.p12"), SessionTimeout = TimeSpan.FromSeconds(40) });
        await orders.SyncAsync();
        await orders.CreateAsync("/orders/limit", "classified"u8.ToArray());
        await orders.DeleteAsync("/orders/limit");

        Assert.Equal(401, await StatusAsync(Login("admin", "guess")));
        Assert.Equal(403, await StatusAsync(Login("prometheus", PasswordIn("monitoring"))));
        Assert.Equal(403, await StatusAsync(Certificate("clients/app.p12")));

        var admin = await browser.OpenAsync($"{address}history", Login("admin", PasswordIn("admin")));
        await Expect(admin.Locator("nav")).ToContainTextAsync("You are admin. Role: operate.");
        await Expect(admin.Locator("#diff .m")).ToHaveTextAsync("classified");
        await admin.GetByText("Undo…").ClickAsync();
        await admin.GetByRole(AriaRole.Button, new() { Name = "Undo the change", Exact = true }).ClickAsync();
        await Expect(admin.Locator(".mud-snackbar")).ToContainTextAsync("Restored /orders/limit");
        Assert.Equal("classified"u8.ToArray(), (await orders.GetDataAsync("/orders/limit")).Data);

        var reader = await browser.OpenAsync($"{address}history?path=/orders", Login("ann", "secret"));
        await Expect(reader.Locator("nav")).ToContainTextAsync("You are ann. Role: read.");
        await Expect(reader.Locator("#problem")).ToContainTextAsync("You may not read /orders");
        Assert.DoesNotContain("classified", await reader.ContentAsync());

        var session = $"{address}sessions?session=0x{orders.SessionId:x}";
        await reader.GotoAsync(session);
        await Expect(reader.Locator(".facts")).ToContainTextAsync("Closing a session needs the role operate.");
        await Expect(reader.Locator(".facts")).Not.ToContainTextAsync("CN=orders");
        await admin.GotoAsync(session);
        await Expect(admin.Locator(".facts")).ToContainTextAsync("CN=orders");
        await Expect(admin.GetByText("Close this session…")).ToBeEnabledAsync();

        string PasswordIn(string folder) => File.ReadAllText(servers.PathOf($"{folder}/password")).Trim();

        async Task<int> StatusAsync(BrowserNewPageOptions visitor)
        {
            var page = await browser.NewPageAsync(visitor);
            var status = (await page.GotoAsync(address))!.Status;
            await Expect(page.Locator("nav")).ToHaveCountAsync(0);
            return status;
        }

        BrowserNewPageOptions Certificate(string file) => new()
        {
            IgnoreHTTPSErrors = true,
            ClientCertificates = [new() { Origin = address.TrimEnd('/'), PfxPath = servers.PathOf(file) }],
        };
    }

    /// <summary>Gives the first server a user with the role read, which <c>zab init</c> does not create.</summary>
    private static async Task AddReaderAsync(SecuredEnsemble servers)
    {
        var file = servers.PathOf("server-1/zab.conf");
        var users = $"users = [\"{DigestId.Of("ann:secret"u8)}\", ";
        var settings = (await File.ReadAllTextAsync(file)).Replace("users = [", users, StringComparison.Ordinal);
        await File.WriteAllTextAsync(file, $"{settings}akka.zab.admin.roles.read = [\"digest:ann\"]\n");
        await servers.KillAsync(1);
        await servers.StartAsync(1);
    }

    // The browser does not trust the private CA.
    private static BrowserNewPageOptions Login(string user, string password) =>
        new() { IgnoreHTTPSErrors = true, HttpCredentials = new() { Username = user, Password = password } };
}
