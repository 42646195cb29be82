using System.Text.RegularExpressions;
using Akka.Zab.Client;
using Akka.Zab.Testing;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>Selections and actions on the Sessions and Locks pages, in a browser that is not logged in.</summary>
[Trait("Tier", "System"), Collection(nameof(BrowserCollection))]
public sealed class ClientPageTests
{
    private const string Close = "Close this session…";

    /// <summary>One test, because starting a server and a browser costs more than all of its steps.</summary>
    [ToolFact]
    public async Task Sessions_and_waiters_are_selected_and_kept_in_the_URL()
    {
        await using var server = await AdminServer.StartAsync(hasPages: true);
        var clients = await Task.WhenAll(Enumerable.Range(0, 9).Select(_ => ZabClient.ConnectAsync(server.Clients)));
        try
        {
            await clients[0].CreateAsync("/stock", null);
            foreach (var client in clients[1..])
                await client.CreateAsync("/stock/lock-", null, CreateMode.EphemeralSequential);
            await using var browser = await Browsing.StartAsync();
            var page = await browser.OpenAsync($"{server.Address}locks", Browsing.Phone);

            await WaitersExpandAsync(page);
            await DetailsAppearOnAPhoneAsync(page);
            await page.SetViewportSizeAsync(1280, 720);
            await FiltersFollowTheUrlAsync(page);
            await OnlyAPossibleCloseIsOfferedAsync(page, server.Address, clients[0], clients[1]);
        }
        finally
        {
            foreach (var client in clients) await client.DisposeAsync();
        }
    }

    private static async Task WaitersExpandAsync(IPage page)
    {
        var waiters = page.Locator("#locks .w");
        await Expect(waiters).ToHaveCountAsync(4);
        await page.GetByText("and 3 more").ClickAsync();
        await Expect(waiters).ToHaveCountAsync(7);
        await ReloadAsync(page);
        await Expect(waiters).ToHaveCountAsync(7);
        await page.GetByText("Show fewer").ClickAsync();
        await Expect(waiters).ToHaveCountAsync(4);
        await page.GoBackAsync();
        await Expect(waiters).ToHaveCountAsync(7);
    }

    private static async Task DetailsAppearOnAPhoneAsync(IPage page)
    {
        await page.Locator("nav a[href=sessions]").ClickAsync();
        await page.Locator("#sessions tbody button").First.ClickAsync();
        await Expect(page.Locator(".facts h2")).ToBeInViewportAsync();
        await page.ExpectContrastAsync(".facts");
        await page.GetByText("Hide the details").ClickAsync();
        await Expect(page.Locator(".facts")).ToHaveCountAsync(0);
    }

    private static async Task FiltersFollowTheUrlAsync(IPage page)
    {
        var (rows, find) = (page.Locator("#sessions tbody tr"), page.GetByLabel("Filter clients"));
        await page.GetByText("With ephemerals").ClickAsync();
        await Expect(rows).ToHaveCountAsync(8);
        await page.Locator("th button", new() { HasText = "Address" }).ClickAsync();
        await Expect(page).ToHaveURLAsync(new Regex("sort=Address"));
        await find.PressSequentiallyAsync("lock-0000000003");
        await Expect(rows).ToHaveCountAsync(1);
        await rows.Locator("button").ClickAsync();
        await ExpectAllAsync();

        await ReloadAsync(page);
        await ExpectAllAsync();
        await page.Locator("nav a[href=sessions]").ClickAsync();
        await Expect(rows).ToHaveCountAsync(9);
        await Expect(find).ToHaveValueAsync("");
        await Expect(page.Locator(".facts")).ToHaveCountAsync(0);
        await page.GoBackAsync();
        await ExpectAllAsync();

        async Task ExpectAllAsync()
        {
            await Expect(page.Locator(".facts")).ToContainTextAsync("/stock/lock-0000000003");
            await Expect(find).ToHaveValueAsync("lock-0000000003");
            await Expect(page.Locator(".seg [aria-pressed=true]")).ToContainTextAsync("With ephemerals");
            await Expect(page.Locator("th[aria-sort=ascending]")).ToHaveTextAsync("Address");
        }
    }

    private static async Task OnlyAPossibleCloseIsOfferedAsync(IPage page, Uri address, ZabClient idle, ZabClient owner)
    {
        await page.GotoAsync($"{address}sessions?session=0x{idle.SessionId:x}");
        await Expect(page.Locator(".facts")).ToContainTextAsync("Only the superuser can close");
        await Expect(page.GetByText(Close)).ToHaveCountAsync(0);

        await page.GotoAsync($"{address}sessions?session=0x{owner.SessionId:x}");
        await Expect(page.Locator("[data-live]")).ToHaveCountAsync(1);
        await page.GetByText(Close).ClickAsync();
        await page.Locator("ul.effects").WaitForAsync();
        await owner.DisposeAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Close the session", Exact = true }).ClickAsync();
        await Expect(page.Locator(".mud-snackbar")).ToContainTextAsync("It has already ended.");
    }

    private static async Task ReloadAsync(IPage page)
    {
        await page.ReloadAsync();
        await Expect(page.Locator("[data-live]")).ToHaveCountAsync(1);
    }
}
