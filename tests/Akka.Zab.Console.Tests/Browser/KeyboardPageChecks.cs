using System.Text.RegularExpressions;
using Akka.Zab.Client;
using Akka.Zab.Testing;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>The keys and the focus of the console's frame, tree, editor and dialogs.</summary>
internal sealed class KeyboardPageChecks(IPage page, ZabClient zab)
{
    private ILocator Dialog => page.Locator("dialog");

    private ILocator Tree => page.GetByRole(AriaRole.Tree);

    public static async Task RunAsync(IPage page)
    {
        await using var server = await AdminServer.StartAsync(hasPages: true);
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        await zab.CreateAsync("/app", null);
        await zab.MultiAsync(
            [.. Enumerable.Range(100, 500).Select(static i => new Create($"/app/n{i}", null, Acl.Open))]);
        await page.OpenLiveAsync($"{server.Address}tree");
        var checks = new KeyboardPageChecks(page, zab);
        await checks.TheSkipLinkStaysOnThePageAsync();
        await checks.TheTreeIsOneStopAsync();
        await checks.TheEditorTakesAndReturnsTheFocusAsync();
        await checks.EveryDialogClosesOnEscapeAsync();
        await checks.ADialogKeepsItsTextUntilEnterAsync();
        await checks.BackClosesADialogAsync();
        await checks.GoToFindsASessionAsync();
    }

    private async Task GoToFindsASessionAsync()
    {
        var id = $"0x{zab.SessionId:x}";
        foreach (var text in (string[])["127.0.0.1:", id]) await page.FindAndGoAsync(text, result: id);
        await Expect(page.Locator(".facts")).ToContainTextAsync(id);
    }

    private async Task TheSkipLinkStaysOnThePageAsync()
    {
        await PressAsync("Tab");
        await Expect(page.GetByText("Skip to content")).ToBeFocusedAsync();
        await PressAsync("Enter", "Tab");
        await Expect(page.GetByLabel("Find a name or path")).ToBeFocusedAsync();
        await Expect(page).ToHaveURLAsync(new Regex("/tree$"));
    }

    private async Task TheTreeIsOneStopAsync()
    {
        await PressAsync("Tab");
        await Expect(Tree).ToBeFocusedAsync();
        await MoveAsync("ArrowDown", "/app");
        await PressAsync("ArrowRight");
        await Expect(page.TreeRow("/app/n100")).ToBeVisibleAsync();
        await MoveAsync("ArrowRight", "/app/n100");
        await MoveAsync("End", "/zookeeper");
        await MoveAsync("ArrowUp", "/app/n599");
        await MoveAsync("PageUp", "/app/n587");
        await MoveAsync("ArrowLeft", "/app");
        await PressAsync("Enter");
        await Expect(page.Locator("h2.path")).ToHaveTextAsync("/app");
        await PressAsync("Tab");
        await Expect(page.ButtonNamed("Copy the path")).ToBeFocusedAsync();

        await PressAsync("Shift+Tab", "ArrowLeft");
        await Expect(page.TreeRow("/app")).ToHaveAttributeAsync("aria-expanded", "false");
    }

    private async Task TheEditorTakesAndReturnsTheFocusAsync()
    {
        await page.ButtonNamed("Edit").PressAsync("Enter");
        await Expect(page.Locator("textarea")).ToBeFocusedAsync();
        await PressAsync("a", "Enter", "b", "Control+Enter");
        await Expect(page.Locator("textarea")).ToHaveCountAsync(0);
        await Expect(page.ButtonNamed("Edit")).ToBeFocusedAsync();
        Assert.Equal("a\nb"u8.ToArray(), (await zab.GetDataAsync("/app")).Data);

        // Enter must not confirm a risky question that has just appeared.
        await PressAsync("Enter");
        await page.Locator("textarea").FillAsync("unsaved");
        await page.ButtonNamed("Cancel").PressAsync("Enter");
        await Expect(Dialog.GetByText("Cancel")).ToBeFocusedAsync();
        await PressAsync("Tab", "Enter");
        await Expect(page.ButtonNamed("Edit")).ToBeFocusedAsync();
    }

    private async Task EveryDialogClosesOnEscapeAsync()
    {
        (string Opener, string Field)[] dialogs =
        [
            ("Go to a path, client or lock", "#goto"), ("New child…", "#name"), ("Delete…", "#typed"),
            ("Upload…", "#file"), ("Change the ACL", "select"),
        ];
        Func<Task>[] exits = [() => PressAsync("Escape"), () => Dialog.GetByText("Cancel").ClickAsync()];
        foreach (var (opener, field) in dialogs)
        {
            foreach (var close in exits)
            {
                await page.ButtonNamed(opener).PressAsync("Enter");
                await Expect(Dialog.Locator(field)).ToBeFocusedAsync();
                await PressAsync("x");
                await close();
                await Expect(Dialog).ToHaveCountAsync(0);
                await Expect(page.ButtonNamed(opener)).ToBeFocusedAsync();
            }
        }
    }

    private async Task ADialogKeepsItsTextUntilEnterAsync()
    {
        await page.ButtonNamed("New child…").ClickAsync();
        await page.Locator("#data").FillAsync("kept");
        await page.Mouse.ClickAsync(5, 300);
        await SubmitAsync("#name", "a/b");
        await Expect(Dialog.GetByRole(AriaRole.Alert)).ToContainTextAsync("The parent /app/a does not exist.");
        await SubmitAsync("#name", "a");
        await Expect(page.Locator("h2.path")).ToHaveTextAsync(new Regex(@"app/\s*a\s*$"));
        await Expect(Tree).ToBeFocusedAsync();
        Assert.Equal("kept"u8.ToArray(), (await zab.GetDataAsync("/app/a")).Data);
    }

    private async Task BackClosesADialogAsync()
    {
        await page.ButtonNamed("Delete…").ClickAsync();
        await Expect(Dialog).ToBeVisibleAsync();
        await page.GoBackAsync();
        await Expect(page.Locator("h2.path")).ToHaveTextAsync("/app");
        await Expect(Dialog).ToHaveCountAsync(0);
        Assert.NotNull(await zab.ExistsAsync("/app/a"));
    }

    // Enter follows at once, before the server can have enabled the button.
    private async Task SubmitAsync(string field, string text)
    {
        await page.Locator(field).FillAsync(text);
        await PressAsync("Enter");
    }

    private async Task MoveAsync(string key, string path)
    {
        await PressAsync(key);
        var cursor = page.Locator($"#{await Tree.GetAttributeAsync("aria-activedescendant")}");
        await Expect(cursor).ToHaveAttributeAsync("title", path);
        await Expect(cursor).ToBeInViewportAsync(new() { Ratio = 0.9f });
    }

    private async Task PressAsync(params string[] keys)
    {
        foreach (var key in keys) await page.Keyboard.PressAsync(key);
    }
}
