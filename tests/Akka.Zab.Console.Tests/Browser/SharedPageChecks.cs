using Akka.Zab.Testing;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>Steps that several checks of the console share.</summary>
internal static class SharedPageChecks
{
    /// <summary>Opens a page, and waits for its live connection.</summary>
    public static async Task OpenLiveAsync(this IPage page, string url)
    {
        await page.GotoAsync(url);
        await Expect(page.Locator("[data-live]")).ToHaveCountAsync(1);
    }

    /// <summary>Searches in "Go to", and follows the result that contains <paramref name="result"/>.</summary>
    public static async Task FindAndGoAsync(this IPage page, string text, string result)
    {
        await Expect(page.Locator("dialog")).ToHaveCountAsync(0);
        await page.ButtonNamed("Go to a path, client or lock").ClickAsync();
        await page.Locator("#goto").FillAsync(text);
        await page.Locator(".go-list a").Filter(new() { HasText = result }).ClickAsync();
    }

    public static ILocator ButtonNamed(this IPage page, string name) =>
        page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    public static ILocator TreeRow(this IPage page, string path) => page.Locator($"[role=treeitem][title='{path}']");
}
