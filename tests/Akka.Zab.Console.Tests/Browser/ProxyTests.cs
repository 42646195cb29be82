using System.Net;
using System.Net.WebSockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Akka.Zab.Sessions;
using Akka.Zab.Testing;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>The console in Chromium, behind Debian's nginx with the manual's configuration.</summary>
[Trait("Tier", "System"), Collection(nameof(BrowserCollection))]
public sealed class ProxyTests : IDisposable
{
    private const string Login = "ann:secret";

    private static readonly LocatorAssertionsToBeVisibleOptions Soon = new() { Timeout = 30_000 };

    private readonly Authority _authority = new();
    private readonly int _port = FreePorts.One();

    public void Dispose() => _authority.Dispose();

    [ToolFact]
    public async Task The_console_is_live_under_a_listed_name_and_says_when_it_is_not()
    {
        var (chromium, program) = (ConsoleTests.FindBrowser(), SearchPath.Require("nginx", "/usr/sbin"));
        using var certificate = _authority.Sign("CN=127.0.0.1");
        await using var server = await AdminServer.StartAsync(
            $$"""
            akka.remote.dot-netty.tcp.ssl.certificate { {{Authority.Settings(_authority.File(certificate))}} }
            akka.zab.admin {
              secure = on, names = [localhost], users = ["{{DigestId.Of(Encoding.UTF8.GetBytes(Login))}}"]
            }
            """,
            hasPages: true);
        await using var nginx = ZabProcess.StartProgram(program, "-e", "stderr", "-c", Configure(server, certificate));
        await nginx.LineAsync("nginx/");
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(
            new() { ExecutablePath = chromium, Args = ["--no-sandbox"] });
        var context = await browser.NewContextAsync(
            new() { IgnoreHTTPSErrors = true, HttpCredentials = new() { Username = "ann", Password = "secret" } });
        var (listed, unlisted) = (await context.NewPageAsync(), await context.NewPageAsync());

        await unlisted.GotoAsync($"https://127.0.0.1:{_port}/");
        await listed.GotoAsync($"https://localhost:{_port}/");

        await Expect(listed.Locator("[data-live]")).ToBeVisibleAsync(Soon);
        await Expect(unlisted.GetByText("This page is not live")).ToBeVisibleAsync(Soon);
        await Expect(unlisted.Locator(".health")).ToBeHiddenAsync();
        await unlisted.ExpectContrastAsync("#components-reconnect-modal");
        await Expect(listed.Locator(".health")).ToBeVisibleAsync(Soon);
        await Expect(listed.GetByText("This page is not live")).ToBeHiddenAsync();
        await listed.GetByLabel("Pause live updates").ClickAsync();
        await Expect(listed.Locator(".health").GetByText("Updates paused")).ToBeVisibleAsync(Soon);
        await listed.ExpectContrastAsync("header");

        Assert.Equal(HttpStatusCode.SwitchingProtocols, await UpgradeAsync($"https://localhost:{_port}"));
        Assert.Equal(HttpStatusCode.Forbidden, await UpgradeAsync("https://other.example"));
    }

    private string Configure(AdminServer server, X509Certificate2 certificate)
    {
        using var key = certificate.GetECDsaPrivateKey()!;
        var pem = _authority.Write(
            "proxy.pem",
            Encoding.ASCII.GetBytes($"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}"));
        var example = MarkdownPage.Read("src/docs/operate/security.md").CodeBlocks
            .Single(static block => block.Contains("proxy_pass"))
            .Replace("listen 443", $"listen 127.0.0.1:{_port}")
            .Replace("zab1.example.com:8443", server.Address.Authority)
            .Replace("/etc/nginx/console.pem", pem)
            .Replace("/etc/zab/ca.pem", _authority.PemFile());
        var folder = Path.GetDirectoryName(pem);
        string[] spools = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
        return _authority.Write("nginx.conf", Encoding.UTF8.GetBytes($$"""
            daemon off; master_process off; pid {{folder}}/nginx.pid; error_log stderr notice; events {}
            http {
              access_log off;
              {{string.Concat(spools.Select(kind => $"{kind}_temp_path {folder}/spool;"))}}
              {{example}}
            }
            """));
    }

    /// <summary>Opens the console's WebSocket as a browser does: with the login, but without Sec-Fetch-Site.</summary>
    private async Task<HttpStatusCode> UpgradeAsync(string origin)
    {
        using var socket = new ClientWebSocket();
        socket.Options.CollectHttpResponseDetails = true;
        socket.Options.RemoteCertificateValidationCallback = (_, shown, _, _) => shown?.Subject == "CN=127.0.0.1";
        socket.Options.SetRequestHeader("Origin", origin);
        socket.Options.SetRequestHeader("Authorization", $"digest {Login}");
        await Record.ExceptionAsync(() => socket.ConnectAsync(new Uri($"wss://localhost:{_port}/_blazor"), default));
        return socket.HttpStatusCode;
    }
}
