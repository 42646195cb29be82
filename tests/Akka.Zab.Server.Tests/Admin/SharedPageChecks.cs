using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Akka.Zab.Server.Tests.Admin;

/// <summary>Steps that several checks of the console share.</summary>
internal static class SharedPageChecks
{
    /// <summary>Opens a page, and waits for its live connection.</summary>
    public static async Task OpenLiveAsync(this IPage page, string url)
    {
        await page.GotoAsync(url);
        await Expect(page.Locator("[data-live]")).ToHaveCountAsync(1);
    }

    public static ILocator ButtonNamed(this IPage page, string name) =>
        page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    public static ILocator TreeRow(this IPage page, string path) => page.Locator($"[role=treeitem][title='{path}']");
}
