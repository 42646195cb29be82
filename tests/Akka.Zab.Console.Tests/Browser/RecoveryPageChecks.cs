using System.Diagnostics;
using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Sessions;
using Akka.Zab.Testing;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>An open page through outages of its server.</summary>
internal sealed class RecoveryPageChecks(IPage page) : IAsyncDisposable
{
    private readonly TestFolder _data = new();
    private readonly int _port = FreePorts.One();
    private AdminServer? _server;

    private ILocator Editor => page.Locator("main textarea");

    private ILocator Notice => page.GetByText("This page is not live");

    private string Url => $"http://127.0.0.1:{_port}/tree?at=/value";

    public static async Task RestartAsync(IPage page)
    {
        await using var checks = new RecoveryPageChecks(page);
        await checks.StartAsync();
        await checks.UseAsync(static zab => zab.CreateAsync("/value", Bytes("one\r\ntwo")));
        await page.OpenLiveAsync(checks.Url);
        await checks.AShortInterruptionNeedsNoReloadAsync();
        await checks.DraftsAreRestoredAsync();
        await checks.ARestoredDraftOverwritesNothingAsync();
        await checks.AnEditedDialogDelaysTheReloadAsync();
        await checks.AMenuClickStaysInTheConsoleAsync();
    }

    public static async Task ChangeLoginAsync(IPage page)
    {
        await using var checks = new RecoveryPageChecks(page);
        await checks.StartAsync("ann:old");
        await checks.UseAsync(static zab => zab.CreateAsync("/value", null));
        var other = await page.Context.NewPageAsync();
        await checks.LogInAsync(other, "ann:old");
        await page.OpenLiveAsync(checks.Url);
        await checks.EditAsync("Ann's draft");

        await checks.StopAsync();
        await checks.StartAsync("ann:new");
        await Expect(page.GetByText("The server refuses your login")).ToBeVisibleAsync();
        await page.ExpectContrastAsync("#components-reconnect-modal");
        // The browser has dropped the refused password, and a loopback port admits it without one.
        await page.ButtonNamed("Try again").ClickAsync();
        await Expect(page.GetByText("Your login has changed")).ToBeVisibleAsync();
        await checks.ExpectNothingStoredAsync();

        await checks.LogInAsync(other, "ann:new");
        await checks.ExpectReloadAsync(() => page.ButtonNamed("try again").ClickAsync());
        await Expect(checks.Editor).ToHaveValueAsync("Ann's draft");

        await checks.Editor.PressAsync("!");
        await checks.ExpectReloadAsync(() => other.GotoAsync(new Uri(checks._server!.Address, "logout").ToString()));
        await Expect(page.Locator("nav")).ToContainTextAsync("You are not logged in.");
        await Expect(checks.Editor).ToHaveCountAsync(0);
    }

    /// <summary>
    /// The outage outlasts a session, a request, and the time for which a server keeps a lost page. The Akka cluster
    /// removes the page's server meanwhile, so that server restarts its actor system once it has a quorum again.
    /// </summary>
    public static async Task LoseQuorumAsync(IPage page)
    {
        await using var checks = new RecoveryPageChecks(page);
        await using var ensemble = new ServerProcesses { HasShippedTimes = true };
        ensemble.Settings = "akka.cluster.split-brain-resolver.stable-after = 20s\n";
        ensemble.Start(2, 3);
        var withoutConsole = ensemble.Settings;
        ensemble.Settings += $"akka.zab.admin {{ host = \"127.0.0.1\", port = {checks._port} }}";
        ensemble.Start(1);
        ensemble.Settings = withoutConsole;
        await ensemble.ServeAsync(1, 2, 3);
        await using (var application = await Application.JoinAsync(ensemble.Address(1)))
            await application.WaitForNodesAsync([.. ensemble.Addresses]);
        await UseAsync(ensemble.Hosts, static zab => zab.CreateAsync("/value", null));
        await page.OpenLiveAsync(checks.Url);
        await checks.EditAsync("draft");
        var second = await page.Context.NewPageAsync();
        await using var owner = await ZabClient.ConnectAsync(
            ensemble.ClientAddress(1), new() { SessionTimeout = TimeSpan.FromSeconds(10) });
        await owner.CreateAsync("/owned", null, CreateMode.Ephemeral);
        await second.OpenLiveAsync($"http://127.0.0.1:{checks._port}/sessions?session=0x{owner.SessionId:x}");
        await second.ButtonNamed("Close this session…").ClickAsync();
        await Expect(second.Locator("dialog")).ToBeVisibleAsync();

        await ensemble.KillAsync(2, 3);
        var outage = Stopwatch.StartNew();
        await Expect(page.Locator(".health")).ToContainTextAsync("no writes");
        await page.ButtonNamed("Save").ClickAsync();
        await Expect(page.Locator(".note[role=alert]")).ToBeVisibleAsync();
        await second.ButtonNamed("Close the session").ClickAsync();
        await Expect(second.Locator(".mud-snackbar")).ToContainTextAsync("may or may not have been closed");
        await second.Locator(".stale a").ClickAsync();
        await Expect(second.Locator(".can")).ToContainTextAsync("a client may give up its session");
        await Poll.UntilAsync(() => outage.Elapsed > TimeSpan.FromSeconds(60), Hang.Limit, intervalMs: 500);
        await checks.ExpectReloadAsync(async () =>
        {
            ensemble.Start(2, 3);
            await ensemble[1].LineAsync("restarts with a new actor system");
            await ensemble.ServeAsync(1, 2, 3);
        });

        await Expect(page.Locator(".health").GetByText("3 of 3 servers up", new() { Exact = true })).ToBeVisibleAsync();
        await Expect(checks.Editor).ToHaveValueAsync("draft");
        await checks.SaveAsync(ensemble.Hosts, "draft");

        await second.CloseAsync();
        await page.Locator("nav a[href='']").ClickAsync();
        await Expect(page.Locator(".ev")).ToContainTextAsync("Server 1 restarted its actor system.");
        await Expect(page.Locator(".ev")).ToContainTextAsync("Writes have stopped");
        await Expect(page.Locator("#strip")).ToContainTextAsync("1 up, servers 2 and 3 down");
    }

    private async Task AMenuClickStaysInTheConsoleAsync()
    {
        await page.ButtonNamed("Cancel").ClickAsync();
        await page.ButtonNamed("Discard").ClickAsync();
        await Expect(Editor).ToHaveCountAsync(0);
        await StopAsync();

        var probe = page.WaitForRequestAsync("**/locks");
        await page.Locator("nav a[href=locks]").ClickAsync();

        Assert.False((await probe).IsNavigationRequest);
        await ExpectReloadAsync(() => StartAsync());
    }

    private async Task AShortInterruptionNeedsNoReloadAsync()
    {
        await EditAsync("one\ntwo\nthree 😀");
        await page.EvaluateAsync("() => { window.isOld = true; return Blazor._internal.forceCloseConnection(); }");
        await UseAsync(static zab => zab.CreateAsync("/later", null));
        await Expect(page.TreeRow("/later")).ToBeVisibleAsync();
        await Expect(Notice).ToBeHiddenAsync();
        Assert.True(await page.EvaluateAsync<bool>("'isOld' in window"));
    }

    private async Task DraftsAreRestoredAsync()
    {
        await page.ButtonNamed("New child…").ClickAsync();
        await page.Locator("#name").FillAsync("job-");
        await page.Locator("#data").FillAsync("payload");
        await page.GetByLabel("Append a sequence number").CheckAsync();

        await StopAsync();
        await page.Locator("#name").PressAsync("Enter");
        await ExpectNothingStoredAsync();
        await ExpectReloadAsync(() => StartAsync());

        await Expect(page.Locator("#name")).ToHaveValueAsync("job-");
        await Expect(Editor).ToHaveValueAsync("one\ntwo\nthree 😀");
        await page.ButtonNamed("Create").ClickAsync();
        await Expect(page.Locator("dialog")).ToContainTextAsync("Discard your edit?");
        await page.Keyboard.PressAsync("Escape");
        Assert.Equal(Bytes("payload"), (await UseAsync(static zab => zab.GetDataAsync("/value/job-0000000000"))).Data);
        await SaveAsync(_server!.Clients, "one\r\ntwo\r\nthree 😀");
    }

    private async Task ARestoredDraftOverwritesNothingAsync()
    {
        await EditAsync("mine");
        await UseAsync(static zab => zab.SetDataAsync("/value", Bytes("theirs")));
        await StopAsync();
        await ExpectReloadAsync(() => StartAsync());

        await Expect(Editor).ToHaveValueAsync("mine");
        await page.ButtonNamed("Save").ClickAsync();
        await Expect(page.Locator(".note[role=alert]")).ToContainTextAsync("changed the data since version 1");
        Assert.Equal(Bytes("theirs"), (await UseAsync(static zab => zab.GetDataAsync("/value"))).Data);
    }

    private async Task AnEditedDialogDelaysTheReloadAsync()
    {
        await page.ButtonNamed("Change the ACL").ClickAsync();
        await page.GetByLabel("Write").UncheckAsync();
        await StopAsync();
        await StartAsync();

        await Expect(page.GetByText("This dialog has lost its connection")).ToBeVisibleAsync();
        await page.ExpectDialogContrastAsync();
        await ExpectReloadAsync(() => page.Locator("dialog [data-close]").ClickAsync());
        await Expect(Editor).ToHaveValueAsync("mine");
    }

    private async Task EditAsync(string text)
    {
        await page.ButtonNamed("Edit").ClickAsync();
        await Editor.FillAsync(text);
    }

    private async Task SaveAsync(string hosts, string expected)
    {
        await page.ButtonNamed("Save").ClickAsync();
        await Expect(Editor).ToHaveCountAsync(0);
        var saved = await UseAsync(hosts, static zab => zab.GetDataAsync("/value", ReadConsistency.Linearizable));
        Assert.Equal(Bytes(expected), saved.Data);
    }

    private async Task ExpectReloadAsync(Func<Task> cause)
    {
        await page.EvaluateAsync("document.body.dataset.old = ''");
        await cause();
        await Expect(page.Locator("[data-fresh] body:not([data-old]) [data-live]")).ToHaveCountAsync(1);
        await ExpectNothingStoredAsync();
    }

    private async Task ExpectNothingStoredAsync() =>
        Assert.Equal(0, await page.EvaluateAsync<int>("sessionStorage.length + localStorage.length"));

    /// <summary>A password in the URL enters the browser's cache as a typed one does.</summary>
    private async Task LogInAsync(IPage tab, string login)
    {
        await tab.GotoAsync($"http://{login}@127.0.0.1:{_port}/login");
        await tab.GotoAsync("about:blank");
    }

    private async Task StartAsync(string login = "nobody:unused") => _server = await AdminServer.StartAsync(
        $$"""
        akka.zab {
          server-id = 202, data-dir = "{{((string)_data).Escaped()}}"
          admin { port = {{_port}}, users = ["{{DigestId.Of(Bytes(login))}}"] }
        }
        """,
        hasPages: true);

    private async Task StopAsync()
    {
        await _server!.DisposeAsync();
        _server = null;
        await Expect(Notice).ToBeVisibleAsync();
    }

    private Task<T> UseAsync<T>(Func<ZabClient, Task<T>> use) => UseAsync(_server!.Clients, use);

    private static async Task<T> UseAsync<T>(string hosts, Func<ZabClient, Task<T>> use)
    {
        await using var zab = await ZabClient.ConnectAsync(hosts);
        return await use(zab);
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    public async ValueTask DisposeAsync()
    {
        if (_server is not null) await _server.DisposeAsync();
        _data.Dispose();
    }
}
