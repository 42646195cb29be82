using System.Text;
using System.Text.RegularExpressions;
using Akka.Zab.Client;
using Akka.Zab.Testing;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>The history in the console. <see cref="ConsoleTests"/> runs these checks in its browser, which is not logged in.</summary>
internal sealed class HistoryPageChecks(IPage page, Uri address)
{
    private const string User = "<i>eve", Limits = "/shop/limits", Deleted = "/shop/<img src=x onerror=alert(1)>";

    private long _then;

    private ILocator Heading => page.Locator("h1");

    private ILocator Rows => page.Locator("#changes tbody tr");

    private ILocator Undo => Button("Undo…");

    /// <summary>Makes changes as another user, finds them, looks at the past, and undoes some.</summary>
    public async Task FindAndUndoAsync(string clientPort)
    {
        await using var zab = await ZabClient.ConnectAsync(
            clientPort,
            new ZabClientOptions
            {
                SessionTimeout = TimeSpan.FromSeconds(40),
                Credentials = [new AddAuth("digest", Bytes($"{User}:secret"))],
            });
        await ChangeAsync(zab);
        await LastChangesNameTheAuthorAsync();
        await DifferencesAreListedAsync();
        await ThePastTreeIsReadOnlyAsync();
        await UndoRestoresOrRefusesAsync(zab);
        await PointsAreChosenAndCheckedAsync();
        await TheCreatorIsNotCalledTheLastWriterAsync(zab);
    }

    /// <summary>Opens the pages that need the history, and expects the reason why there is none.</summary>
    public async Task ExpectUnavailableAsync(string reason)
    {
        await OpenAsync("history");
        await Expect(Heading).ToHaveTextAsync("The history is not available");
        await Expect(page.Locator("#problem")).ToContainTextAsync(reason);
        await page.Locator("nav a[href=tree]").ClickAsync();
        await Expect(page.Locator("#last")).ToContainTextAsync(reason);
    }

    private async Task ChangeAsync(ZabClient zab)
    {
        Acl[] own = [new Acl(Permissions.All, "auth", "")];
        await zab.CreateAsync("/shop", null);
        await zab.CreateAsync(Limits, Bytes("""{"max":4000}"""));
        await zab.CreateAsync(Deleted, Bytes("<b>closed</b>"));
        await zab.CreateAsync($"{Deleted}/key", [0, 255]);
        await zab.CreateAsync("/shop/fixed", Bytes("a"), acl: [.. own, new Acl(Permissions.Read, "world", "anyone")]);
        _then = (await zab.CreateAsync("/shop/private", Bytes("classified"), acl: own)).Stat.CreatedZxid;

        await zab.MultiAsync(
            [.. Enumerable.Range(0, 20)
                .Select(static _ => new Create("/shop/qn-", null, Acl.Open, CreateMode.PersistentSequential))]);
        await zab.SetDataAsync("/shop/private", Bytes("classified too"));
        await zab.CreateAsync("/shop/private/classified", null);
        await zab.SetDataAsync("/shop/fixed", Bytes("b"));
        await zab.CreateAsync("/shop/member", null, CreateMode.Ephemeral);
        await zab.DeleteAsync(Deleted, recursive: true);
        await zab.SetDataAsync(Limits, Bytes("""{"max":5000}"""));
    }

    private async Task LastChangesNameTheAuthorAsync()
    {
        await OpenAsync($"tree?at={Limits}");
        await Expect(page.Locator(".head .sub")).ToContainTextAsync($"ago by {User}.");
        await Expect(page.Locator("#last tbody td.full")).ToHaveTextAsync(["max 4000 → 5000", "created"]);
        await page.ExpectContrastAsync();

        await page.GetByText("Compare and undo").ClickAsync();
        await Expect(Heading).ToContainTextAsync("1 znode differs");
    }

    private async Task DifferencesAreListedAsync()
    {
        await page.Locator("#since").FillAsync($"0x{_then:x}");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page).ToHaveURLAsync(new Regex($"since=0x{_then:x}"));
        await Expect(page.GetByText("Compare the whole tree")).ToHaveAttributeAsync("href", $"/history?since=0x{_then:x}");
        await page.GetByText("Compare the whole tree").ClickAsync();
        await Expect(Heading).ToContainTextAsync("5 znodes differ");
        await Expect(Rows.Locator("button")).ToHaveTextAsync([Limits, Deleted, $"{Deleted}/key", "/shop/member", "/shop/fixed"]);
        await Expect(Rows.Nth(1)).ToContainTextAsync(User);
        await Expect(page.Locator("#diff .m")).ToHaveTextAsync("\"max\": 4000");
        await Expect(page.Locator("#diff .p")).ToHaveTextAsync("\"max\": 5000");
        await Expect(page.Locator("main")).ToContainTextAsync("1 znode that you may not read was not compared.");
        Assert.DoesNotContain("classified", await page.ContentAsync());
        await Expect(page.Locator(".bars rect")).ToHaveCountAsync(180);
        await page.ExpectContrastAsync();

        await Button($"{Deleted}/key").PressAsync("Enter");
        await Expect(page.Locator("#diff .m")).ToContainTextAsync("00 ff");
        await Button("/shop/member").ClickAsync();
        await Expect(page.Locator(".would")).ToContainTextAsync("ephemeral znode");
        await Expect(Undo).ToBeDisabledAsync();

        await page.GetByLabel("with queues and locks").CheckAsync();
        await Expect(Heading).ToContainTextAsync("25 znodes differ");
        await Button("Older").ClickAsync();
        await Expect(Rows).ToHaveCountAsync(10);
        await page.GetByLabel("Filter by path").FillAsync("img");
        await Expect(Rows).ToHaveCountAsync(2);
        await Button($"{Deleted}/key").ClickAsync();
        await Expect(page.Locator("#diff h2")).ToHaveTextAsync($"{Deleted}/key");
        await page.ReloadAsync();
        await Expect(Rows).ToHaveCountAsync(2);
        await Expect(Heading).ToContainTextAsync("25 znodes differ");
        await Expect(page.Locator("#diff h2")).ToHaveTextAsync($"{Deleted}/key");

        await page.SetViewportSizeAsync(400, 800);
        Assert.Equal(400, await page.EvaluateAsync<int>("document.documentElement.scrollWidth"));
        await page.SetViewportSizeAsync(1280, 720);
    }

    private async Task ThePastTreeIsReadOnlyAsync()
    {
        await page.GetByText("Open the tree as it was").ClickAsync();
        await Expect(page.Locator("#past")).ToContainTextAsync("UTC");
        await TreeItem("/shop").Locator(".c").ClickAsync();
        await TreeItem(Deleted).ClickAsync();
        await Expect(page.Locator("pre.code")).ToHaveTextAsync("<b>closed</b>");
        await Expect(TreeItem(Deleted).Locator(".cnt")).ToHaveTextAsync("1");
        await Expect(TreeItem("/shop/member")).ToHaveCountAsync(0);
        await Expect(page.Locator(".head .acts button:disabled")).ToHaveCountAsync(3);
        await page.ExpectContrastAsync();

        await TreeItem("/shop/private").ClickAsync();
        await Expect(page.Locator(".head .sub")).ToContainTextAsync("You may not read /shop/private.");
        Assert.DoesNotContain("classified", await page.ContentAsync());

        await page.GetByLabel("Find a name or path").FillAsync("key");
        await TreeItem($"{Deleted}/key").ClickAsync();
        await Expect(page.Locator("pre.code")).ToContainTextAsync("00 ff");
        await page.GetByText("Back to now").ClickAsync();
        await Expect(page.Locator(".head .sub")).ToHaveTextAsync("This znode does not exist.");
    }

    private async Task UndoRestoresOrRefusesAsync(ZabClient zab)
    {
        await OpenAsync($"history?since={_then}");
        await Expect(page.Locator(".would")).ToContainTextAsync("Sets max back to 4000, as version 2.");
        await Expect(page.Locator(".would")).ToContainTextAsync(new Regex("how it was at [^.]+ UTC"));
        await zab.SetDataAsync(Limits, Bytes("""{"max":6000}"""));
        await ConfirmUndoAsync();
        await Expect(page.Locator("#diff [role=alert]")).ToBeVisibleAsync();
        await page.ExpectContrastAsync("#diff");
        Assert.Equal(Bytes("""{"max":6000}"""), (await zab.GetDataAsync(Limits)).Data);

        await Expect(page.Locator("#diff .p")).ToHaveTextAsync("\"max\": 6000");
        await ConfirmUndoAsync();
        await Expect(Heading).ToContainTextAsync("4 znodes differ");
        await Expect(page.Locator(".would")).ToContainTextAsync($"Creates {Deleted}/key again");
        await ConfirmUndoAsync();
        await Expect(page.Locator(".mud-snackbar").Filter(new() { HasText = $"Restored {Deleted}" })).ToBeVisibleAsync();
        await zab.SyncAsync();
        Assert.Equal(Bytes("""{"max":4000}"""), (await zab.GetDataAsync(Limits)).Data);
        Assert.Equal(new byte[] { 0, 255 }, (await zab.GetDataAsync($"{Deleted}/key")).Data);

        // Everyone may read this znode, but only its owner may write it.
        await Expect(Rows.First).ToContainTextAsync("recreated");
        await Button("/shop/fixed").ClickAsync();
        await Expect(page.Locator("#diff .p")).ToHaveTextAsync("b");
        await ConfirmUndoAsync();
        await Expect(page.Locator("#diff [role=alert]")).ToBeVisibleAsync();
        Assert.Equal(Bytes("b"), (await zab.GetDataAsync("/shop/fixed")).Data);
    }

    private async Task PointsAreChosenAndCheckedAsync()
    {
        await page.GetByLabel("Time to compare with", new() { Exact = true }).PressAsync("End");
        await Expect(Heading).ToContainTextAsync("Nothing differs");

        await page.Locator("#since").FillAsync("<b>soon");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator("#problem")).ToContainTextAsync("\"<b>soon\" is not a time");
        await page.ExpectContrastAsync();
        await page.Locator("#since").FillAsync("2001-01-01");
        await page.Keyboard.PressAsync("Enter");
        await Expect(Heading).ToHaveTextAsync("Cannot compare with that point");
        await Expect(page.Locator(".head .sub")).ToContainTextAsync("history goes back to");
    }

    private async Task ConfirmUndoAsync()
    {
        await Undo.ClickAsync();
        await Button("Undo the change").ClickAsync();
    }

    private async Task TheCreatorIsNotCalledTheLastWriterAsync(ZabClient zab)
    {
        var before = (await zab.CreateAsync("/fresh", null)).Stat.CreatedZxid;
        await zab.CreateAsync("/fresh/limit", Bytes("10"));
        await zab.SetDataAsync("/fresh/limit", Bytes("99999"));

        await OpenAsync($"history?since=0x{before:x}&path=/fresh/limit");

        await Expect(page.Locator("#diff .foot-note"))
            .ToContainTextAsync(new Regex(@"Created\s+at .*Its data was set again", RegexOptions.Singleline));
    }

    private async Task OpenAsync(string link)
    {
        await page.GotoAsync($"{address}{link}");
        await Expect(page.Locator("[data-live]")).ToHaveCountAsync(1);
    }

    private ILocator Button(string name) => page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    private ILocator TreeItem(string path) => page.Locator($"[role=treeitem][title='{path}']");

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);
}
