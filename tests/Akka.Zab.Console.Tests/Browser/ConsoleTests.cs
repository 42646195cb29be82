using System.Net.Http.Json;
using System.Text.RegularExpressions;
using Akka.Zab.Testing;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>The console in a real browser, Debian's chromium.</summary>
[Trait("Tier", "System"), Collection(nameof(BrowserCollection))]
public sealed partial class ConsoleTests
{
    private static readonly LocatorAssertionsToHaveTextOptions _soon = new() { Timeout = 15_000 };

    /// <summary>One test, because starting an ensemble and a browser costs more than all of its steps.</summary>
    [ToolFact]
    public async Task The_console_shows_a_leader_change_and_the_history()
    {
        SetDefaultExpectTimeout(30_000);
        var chromium = FindBrowser();
        await using var ensemble = await ServerProcesses.StartWithHttpAsync("--no-restart");
        var leader = await ensemble.LeaderAsync();
        var follower = (leader % 3) + 1;
        var address = new Uri($"http://127.0.0.1:{ensemble.HttpPort + follower - 1}/");

        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(new() { ExecutablePath = chromium, Args = ["--no-sandbox"] });
        var page = await browser.NewPageAsync();
        var complaints = new List<string>();
        page.Console += (_, message) => { if (message.Type == "error") complaints.Add(message.Text); };
        page.PageError += (_, error) => complaints.Add(error);

        await page.GotoAsync(address.ToString());
        var heading = page.Locator("h1");
        await Expect(heading).ToHaveTextAsync($"Server {leader} leads", _soon);
        // The prerendered page has that heading too; data-live appears only once the live connection works.
        await Expect(page.Locator("[data-live]")).ToHaveCountAsync(1, new() { Timeout = 15_000 });

        await page.GetByText("Transfer leadership…").ClickAsync();
        await Expect(page.Locator("#needs")).ToContainTextAsync("akka.zab.acl.super-digest");
        await Expect(page.Locator(".effects")).ToContainTextAsync("clients stay connected");
        await Expect(page.Locator(".mud-dialog button.main")).ToBeDisabledAsync();
        await page.ExpectDialogContrastAsync();
        await page.Locator(".mud-dialog").GetByText("Cancel").ClickAsync();

        ensemble.Kill(leader);

        await Expect(heading).ToHaveTextAsync(new Regex($"Server [^{leader}] leads"), _soon);
        await Expect(page.Locator(".ev li").Filter(new() { HasTextRegex = TookOver() })).ToHaveCountAsync(1);
        await Expect(page.Locator(".ev li")).ToContainTextAsync(["became the leader", $"Server {leader}, the leader, was lost"]);
        await page.ExpectContrastAsync("body");

        // Names and data are shown as text, never as HTML.
        const string Name = "<img src=x onerror=alert(1)>";
        using var http = new HttpClient { BaseAddress = address };
        using var created = await http.PostAsJsonAsync($"znodes/{Uri.EscapeDataString(Name)}", new { text = "<b>bold</b>" });
        created.EnsureSuccessStatusCode();
        await page.GotoAsync($"{address}tree?at={Uri.EscapeDataString($"/{Name}")}");
        await Expect(page.Locator("h2.path")).ToContainTextAsync(Name);
        await Expect(page.Locator("pre.code")).ToHaveTextAsync("<b>bold</b>");
        await Expect(page.Locator("[role=treeitem][aria-selected=true]")).ToHaveTextAsync(Name, _soon);

        var history = new HistoryPageChecks(page, address);
        await history.FindAndUndoAsync($"127.0.0.1:{ensemble.Ports[follower - 1]}");

        var (clients, other) = (new ClientPageChecks(page, address), (follower % 3) + 1);
        await clients.FindWatcherAsync($"127.0.0.1:{ensemble.Ports[other - 1]}", other, down: leader);
        await clients.FollowLeaderAsync($"127.0.0.1:{ensemble.Ports[other - 1]}");
        await clients.BreakDeadlockAsync($"127.0.0.1:{ensemble.Ports[other - 1]}");
        await clients.ShowSharedWorkAsync($"127.0.0.1:{ensemble.Ports[other - 1]}");

        ensemble.Kill(other);
        await Expect(page.Locator(".health")).ToContainTextAsync("no writes");
        await clients.ExpectNoQuorumAsync();
        await history.ExpectUnavailableAsync("no quorum");
        await Expect(page.Locator(".alert.stale")).ToContainTextAsync("may be out of date");
        await Expect(page.Locator(".head .acts button:enabled")).ToHaveCountAsync(0);
        await page.Locator(".stale a").ClickAsync();
        await Expect(page.Locator(".big")).ToBeVisibleAsync();
        await page.ExpectContrastAsync("body");

        await using var withoutHistory = await AdminServer.StartAsync("akka.zab.history.retention = 0", hasPages: true);
        await new HistoryPageChecks(page, withoutHistory.Address).ExpectUnavailableAsync("akka.zab.history.retention");
        await TreePageChecks.RunAsync(page, withoutHistory);
        await using var inheriting = await AdminServer.StartAsync("akka.zab.acl.inherit = on", hasPages: true);
        await TreePageChecks.ExpectInheritanceAsync(page, inheriting);
        Assert.Empty(complaints);
    }

    [ToolFact]
    public async Task A_paused_history_is_not_compared_as_the_present()
    {
        await using var server = await AdminServer.StartAsync(hasPages: true);
        await using var zab = await Client.ZabClient.ConnectAsync(server.Clients);
        var then = (await zab.CreateAsync("/port", [1])).Stat.CreatedZxid;
        await server.PauseHistoryAsync();
        await zab.SetDataAsync("/port", [2]);
        using var playwright = await Playwright.CreateAsync();
        await using var browser =
            await playwright.Chromium.LaunchAsync(new() { ExecutablePath = FindBrowser(), Args = ["--no-sandbox"] });
        var page = await browser.NewPageAsync();

        await page.GotoAsync($"{server.Address}history?since=0x{then:x}");

        await Expect(page.Locator("#problem")).ToContainTextAsync("history ends at", new() { Timeout = 30_000 });
    }

    [ToolFact]
    public async Task A_new_server_gets_a_client_address_where_the_others_publish_theirs()
    {
        var (chromium, port) = (FindBrowser(), FreePorts.InARow(4));
        await using var server = await AdminServer.StartAsync(
            $$"""
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
            akka.zab { server-id = 200, reconfig = on, single-server-wait = 0, acl.skip = on }
            {{new MemberList(port) { FirstId = 200, ClientPorts = [port + 1] }.Hocon}}
            """,
            hasPages: true);
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(
            new() { ExecutablePath = chromium, Args = ["--no-sandbox"] });
        var page = await browser.NewPageAsync();
        await page.GotoAsync(server.Address.ToString());
        await page.Locator("[data-live]").WaitForAsync();

        await page.GetByText("Add a server").ClickAsync();
        await page.GetByLabel("Address of its actor system").FillAsync($"127.0.0.1:{port + 2}");
        await page.GetByLabel("Client address").FillAsync($"127.0.0.1:{port + 3}");
        await page.GetByLabel("Voting member").UncheckAsync();
        await page.ExpectDialogContrastAsync();
        await page.GetByText("Add the server").ClickAsync();

        await page.GetByText("Server 201 was added").WaitForAsync();
        await page.ExpectContrastAsync("body");
        Assert.Contains($"observer;127.0.0.1:{port + 3}", (await server.AskAsync("/znodes/zookeeper/config")).Text);
    }

    [ToolFact]
    public Task The_console_works_with_the_keyboard_alone() => InBrowserAsync(KeyboardPageChecks.RunAsync);

    [ToolFact]
    public Task The_tree_is_live_and_follows_its_address() => InBrowserAsync(LiveTreePageChecks.RunAsync);

    [ToolFact]
    public Task A_page_and_its_drafts_survive_a_restart() => InBrowserAsync(RecoveryPageChecks.RestartAsync);

    [ToolFact]
    public Task A_draft_is_restored_only_for_its_author() =>
        // Playwright cancels the browser's prompt once its own password has been refused.
        InBrowserAsync(RecoveryPageChecks.ChangeLoginAsync, new() { Username = "ann", Password = "old" });

    [ToolFact]
    public Task A_page_and_its_draft_survive_a_minute_without_a_quorum() =>
        InBrowserAsync(RecoveryPageChecks.LoseQuorumAsync);

    private static async Task InBrowserAsync(Func<IPage, Task> check, HttpCredentials? login = null)
    {
        await using var browsing = await Browsing.StartAsync();
        await check(await browsing.NewTabAsync(new() { HttpCredentials = login }));
    }

    /// <exception cref="MissingException">Chromium is not installed.</exception>
    internal static string FindBrowser() => SearchPath.Require("chromium");

    [GeneratedRegex("Server [0-9] became the leader")]
    private static partial Regex TookOver();
}
