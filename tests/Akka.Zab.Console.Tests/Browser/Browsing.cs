using Akka.Zab.Testing;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>A Chromium for one test.</summary>
internal sealed class Browsing(IPlaywright playwright, IBrowser browser) : IAsyncDisposable
{
    /// <summary>The options of a page with a phone's screen.</summary>
    public static BrowserNewPageOptions Phone => new() { ViewportSize = new() { Width = 390, Height = 800 } };

    /// <exception cref="MissingException">Chromium is not installed.</exception>
    public static async Task<Browsing> StartAsync()
    {
        SetDefaultExpectTimeout(30_000);
        var chromium = ConsoleTests.FindBrowser();
        var playwright = await Playwright.CreateAsync();
        var browser =
            await playwright.Chromium.LaunchAsync(new() { ExecutablePath = chromium, Args = ["--no-sandbox"] });
        return new Browsing(playwright, browser);
    }

    /// <summary>Opens a blank page with its own logins and cookies.</summary>
    public Task<IPage> NewPageAsync(BrowserNewPageOptions? options = null) => browser.NewPageAsync(options);

    /// <summary>Opens a blank page whose context can open further tabs.</summary>
    public async Task<IPage> NewTabAsync(BrowserNewContextOptions options) =>
        await (await browser.NewContextAsync(options)).NewPageAsync();

    /// <summary>Opens a page of the console, and waits until it is live.</summary>
    public async Task<IPage> OpenAsync(string address, BrowserNewPageOptions? options = null)
    {
        var page = await NewPageAsync(options);
        await page.OpenLiveAsync(address);
        return page;
    }

    public async ValueTask DisposeAsync()
    {
        await browser.DisposeAsync();
        playwright.Dispose();
    }
}
