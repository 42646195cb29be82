using System.Text;
using System.Text.RegularExpressions;
using Akka.Zab.Client;
using Akka.Zab.Testing;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>The Tree page follows other clients' changes, and its own address.</summary>
internal sealed class LiveTreePageChecks(IPage page, Uri address, ZabClient zab)
{
    private ILocator Search => page.GetByLabel("Find a name or path");

    private ILocator Tree => page.GetByRole(AriaRole.Tree);

    public static async Task RunAsync(IPage page)
    {
        await using var server = await AdminServer.StartAsync(hasPages: true);
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        var checks = new LiveTreePageChecks(page, server.Address, zab);
        await checks.ExpandedZnodesAreLiveAsync();
        await checks.TheAddressKeepsTheSearchAndTheFormatAsync();
        await checks.AMissingZnodeLinksToItsHistoryAsync();
        await checks.TheCursorKeepsItsPlaceAsync();
        await checks.ADeletionIsReportedExactlyAsync();
        await checks.ADeepLinkScrollsAmongManyChildrenAsync();
    }

    private async Task ExpandedZnodesAreLiveAsync()
    {
        await zab.CreateAsync("/app", null);
        await zab.CreateAsync("/app/old", null);
        await page.OpenLiveAsync($"{address}tree?at=/app/old");
        await Expect(page.TreeRow("/app/old")).ToBeVisibleAsync();

        await zab.CreateAsync("/app/json", Encoding.UTF8.GetBytes("[\"😀\u202E\"]"));
        await zab.DeleteAsync("/app/old");
        await Expect(page.TreeRow("/app/json")).ToBeVisibleAsync();
        await Expect(page.TreeRow("/app/old")).ToHaveCountAsync(0);

        await zab.CreateAsync("/app/json/child", null);
        await Expect(page.TreeRow("/app/json").Locator(".cnt")).ToHaveTextAsync("1");
    }

    private async Task TheAddressKeepsTheSearchAndTheFormatAsync()
    {
        await Search.FillAsync("jso");
        await Expect(page).ToHaveURLAsync(new Regex("find=jso"));
        await page.TreeRow("/app/json").ClickAsync();
        await Expect(page.Locator("#value pre")).ToContainTextAsync(@"😀\u202E");
        await page.ButtonNamed("Hex").ClickAsync();
        await Expect(page.Locator("#value pre")).ToContainTextAsync("f0 9f 98 80");

        await page.OpenLiveAsync(page.Url);
        await ExpectSearchAsync();
        await page.Locator("nav a[href=tree]").ClickAsync();
        await Expect(Search).ToHaveValueAsync("");
        await Expect(page.TreeRow("/zookeeper")).ToBeVisibleAsync();
        await page.GoBackAsync();
        await ExpectSearchAsync();

        // A search does not leave the znode, so it does not question a draft.
        await page.ButtonNamed("Edit").ClickAsync();
        await page.Locator("textarea").FillAsync("draft");
        await Search.FillAsync("child");
        await Expect(page).ToHaveURLAsync(new Regex("find=child"));
        await Expect(Search).ToBeFocusedAsync();
        await Expect(page.Locator("textarea")).ToHaveValueAsync("draft");
        await page.ButtonNamed("Cancel").ClickAsync();
        await page.ButtonNamed("Discard").ClickAsync();
        await Expect(page.Locator("textarea")).ToHaveCountAsync(0);

        async Task ExpectSearchAsync()
        {
            await Expect(Search).ToHaveValueAsync("jso");
            await Expect(page.GetByRole(AriaRole.Treeitem).Locator(".nm")).ToHaveTextAsync(["/app/json"]);
            await Expect(page.Locator("#value pre")).ToContainTextAsync("f0 9f 98 80");
        }
    }

    private async Task AMissingZnodeLinksToItsHistoryAsync()
    {
        await page.OpenLiveAsync($"{address}tree?at=/app/old");
        await page.GetByText("Show its history").ClickAsync();
        await Expect(page).ToHaveURLAsync($"{address}history?path=%2Fapp%2Fold");
    }

    private async Task TheCursorKeepsItsPlaceAsync()
    {
        await zab.CreateAsync("/wide", null);
        await zab.MultiAsync(
            [.. Enumerable.Range(1000, 5000).Select(static i => new Create($"/wide/n{i}", null, Acl.Open))]);
        await page.OpenLiveAsync($"{address}tree?at=/wide/n4000");
        await ExpectCursorAsync("/wide/n4000");

        await page.Locator("#last a.plain").ClickAsync();
        await Expect(page.Locator("#past")).ToContainTextAsync("as it was at");
        await page.GoBackAsync();
        await Expect(page.ButtonNamed("Edit")).ToBeEnabledAsync();
        await Expect(Tree).ToBeFocusedAsync();

        await page.Locator("#last a.plain").ClickAsync();
        await Expect(page.Locator("#past")).ToContainTextAsync("as it was at");
        await ExpectCursorAsync("/wide/n4000");
        await page.GetByText("Back to now").ClickAsync();
        await Expect(page.ButtonNamed("Edit")).ToBeEnabledAsync();
        await ExpectCursorAsync("/wide/n4000");
        await Expect(Tree).ToBeFocusedAsync();
        await page.Keyboard.PressAsync("ArrowDown");
        await ExpectCursorAsync("/wide/n4001");

        await zab.DeleteAsync("/wide/n4001");
        await ExpectCursorAsync("/wide/n4002");
        await page.Keyboard.PressAsync("ArrowDown");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator("h2.path")).ToContainTextAsync("n4003");
        await page.ButtonNamed("Delete…").ClickAsync();
        await page.ButtonNamed("Delete").ClickAsync();
        await Expect(page.Locator("h2.path")).ToHaveTextAsync("/wide");
        await ExpectCursorAsync("/wide/n4004");
        await Expect(Tree).ToBeFocusedAsync();
        await page.Keyboard.PressAsync("ArrowUp");
        await ExpectCursorAsync("/wide/n4002");

        Task ExpectCursorAsync(string path) => Expect(page.Locator($"#cursor[title='{path}']")).ToBeInViewportAsync();
    }

    private async Task ADeletionIsReportedExactlyAsync()
    {
        await zab.CreateAsync("/two  sp", [1]);
        await page.OpenLiveAsync($"{address}tree?at=/two%20%20sp");
        await page.ButtonNamed("Delete…").ClickAsync();
        await Expect(page.Locator("dialog")).ToContainTextAsync("with 1 byte of data");
        await page.ButtonNamed("Delete").ClickAsync();

        // Only the rendered text shows whether spaces collapse.
        Assert.Contains("Deleted /two  sp.", await page.Locator(".mud-snackbar").InnerTextAsync());
    }

    private async Task ADeepLinkScrollsAmongManyChildrenAsync()
    {
        await zab.CreateAsync("/many", null);
        foreach (var batch in Enumerable.Range(100_000, 100_000).Chunk(5000))
            await zab.MultiAsync([.. batch.Select(static i => new Create($"/many/n{i}", null, Acl.Open))]);

        await page.OpenLiveAsync($"{address}tree?at=/many/n177777");
        await Expect(page.TreeRow("/many/n177777")).ToBeInViewportAsync();

        await zab.CreateAsync("/many/n177777a", null);
        await Expect(page.TreeRow("/many/n177777a")).ToBeInViewportAsync();
        Assert.InRange(await page.GetByRole(AriaRole.Treeitem).CountAsync(), 1, 100);
    }
}
