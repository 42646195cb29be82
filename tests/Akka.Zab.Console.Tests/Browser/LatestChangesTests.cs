using System.Text;
using System.Text.RegularExpressions;
using Akka.Zab.Client;
using Akka.Zab.Testing;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>The first view of the History page, in a browser that is not logged in.</summary>
[Trait("Tier", "System"), Collection(nameof(BrowserCollection))]
public sealed class LatestChangesTests
{
    private const string JustBefore = "how it was just before [^.]+ UTC";

    private IPage _page = null!;
    private ZabClient _zab = null!;

    private ILocator Paths => _page.Locator("#changes tbody button");

    private ILocator Preview => _page.Locator(".would");

    private ILocator Selected => _page.Locator("#diff h2");

    /// <summary>One test, because starting a server and a browser costs more than all of its steps.</summary>
    [ToolFact]
    public async Task An_undo_returns_to_just_before_the_change()
    {
        await using var server = await AdminServer.StartAsync(hasPages: true);
        await using var zab = _zab = await ZabClient.ConnectAsync(server.Clients);
        await using var other = await ZabClient.ConnectAsync(server.Clients);
        await using var browser = await Browsing.StartAsync();
        _page = await browser.OpenAsync(server.Address.ToString());

        await A_subtree_comes_back_as_it_was_when_it_was_deleted();
        await A_loop_of_deletes_is_undone_whole(other);
        await Deletes_of_other_sessions_can_be_included(other);
        await An_older_write_is_undone_with_a_warning();
        await new UndoPageChecks(_page, server.Address, zab).RunAsync();
    }

    [ToolFact]
    public async Task Filters_and_the_selection_are_in_the_URL_and_work_on_a_phone()
    {
        await using var server = await AdminServer.StartAsync(hasPages: true);
        await using var zab = _zab = await ZabClient.ConnectAsync(server.Clients);
        await zab.AddAuthAsync("digest", Bytes("eve:secret"));
        var first = (await zab.CreateAsync("/first", null)).Stat.CreatedZxid;
        for (var n = 0; n < 25; n++) await zab.CreateAsync($"/n{n}", null);
        await zab.CreateAsync("/private", null, acl: [new Acl(Permissions.All, "auth", "")]);
        await zab.CreateAsync("/private/classified", null);
        await zab.CreateAsync("/backup-1736070000", null);
        await zab.CreateAsync("/lock-", null, CreateMode.EphemeralSequential);
        await using var browser = await Browsing.StartAsync();
        _page = await browser.OpenAsync($"{server.Address}history", Browsing.Phone);

        await Expect(Paths).ToHaveCountAsync(20);
        await Expect(Paths.First).ToHaveTextAsync("/backup-1736070000");
        Assert.DoesNotContain("classified", await _page.ContentAsync());
        await Button("Show older changes").ClickAsync();
        await Button("/first").ClickAsync();
        await ExpectOnScreenAsync("/first");
        await Expect(Button("/first")).ToBeInViewportAsync();
        await _page.ExpectContrastAsync("#diff");
        Assert.Equal(390, await _page.EvaluateAsync<int>("document.documentElement.scrollWidth"));
        await _page.ReloadAsync();
        await ExpectOnScreenAsync("/first");
        await _page.GetByText("Hide the details").ClickAsync();
        await Expect(Selected).Not.ToBeInViewportAsync();

        await _page.GetByLabel("with queues and locks").CheckAsync();
        await Expect(Paths.First).ToContainTextAsync("/lock-");
        await _page.GetByLabel("Filter by path").PressSequentiallyAsync("lock-");
        await Expect(Paths).ToHaveCountAsync(1);
        await _page.ReloadAsync();
        await Expect(Paths).ToHaveTextAsync([new Regex("/lock-")]);
        await _page.Locator("nav a[href=history]").ClickAsync();
        await Expect(Paths.First).ToHaveTextAsync("/backup-1736070000");
        await Expect(_page.GetByLabel("Filter by path")).ToHaveValueAsync("");
        await _page.GoBackAsync();
        await Expect(_page.GetByLabel("Filter by path")).ToHaveValueAsync("lock-");
        await Expect(_page.GetByLabel("with queues and locks")).ToBeCheckedAsync();

        await _page.Locator("nav a[href=history]").ClickAsync();
        await Expect(Paths).ToHaveCountAsync(20);
        await _page.Locator("#until").FillAsync($"0x{first:x}");
        await _page.Keyboard.PressAsync("Enter");
        await Expect(Paths).ToHaveTextAsync(["/first"]);
        await _page.GetByText("Compare with a time").ClickAsync();
        await Expect(_page.Locator("h1")).ToContainTextAsync("znodes differ");
        await Button("/n20").ClickAsync();
        await ExpectOnScreenAsync("/n20");
        await _page.GetByText("Undo a single change").ClickAsync();
        await Expect(Paths).ToHaveTextAsync(["/n20"]);

        await _page.GotoAsync($"{server.Address}history?change=nonsense");
        await Expect(_page.Locator("#problem")).ToHaveTextAsync("The selected change is not in the history.");
    }

    private async Task A_subtree_comes_back_as_it_was_when_it_was_deleted()
    {
        await _zab.CreateAsync("/app", null);
        await _zab.CreateAsync("/app/limit", Bytes("old"));
        await _zab.SetDataAsync("/app/limit", Bytes("new"));
        await _zab.CreateAsync("/app/child", Bytes("added"));
        await _zab.DeleteAsync("/app", recursive: true);

        await _page.Locator("nav a[href=history]").ClickAsync();
        await Expect(Paths).ToHaveTextAsync(["/app", "/app/child", "/app/limit", "/app/limit", "/app"]);
        await Expect(Preview).ToContainTextAsync(new Regex(JustBefore));
        await _page.ExpectContrastAsync();
        await UndoAsync("/app");

        Assert.Equal(["new", "added"], await ReadAsync("/app/limit", "/app/child"));
        await Expect(_page.Locator("#changes tbody tr").First)
            .ToContainTextAsync(new Regex("created.*with 2 descendants", RegexOptions.Singleline));
    }

    private async Task A_loop_of_deletes_is_undone_whole(ZabClient other)
    {
        await _zab.DeleteAsync("/app/child");
        await other.SetDataAsync("/app/limit", Bytes("last"));
        await _zab.DeleteAsync("/app/limit");
        await _zab.DeleteAsync("/app");

        await Button("Refresh").ClickAsync();
        await Expect(_page.Locator("#changes tbody tr").First)
            .ToContainTextAsync(new Regex("deleted.*with 2 descendants", RegexOptions.Singleline));
        await UndoAsync("/app");

        Assert.Equal(["last", "added"], await ReadAsync("/app/limit", "/app/child"));
    }

    private async Task Deletes_of_other_sessions_can_be_included(ZabClient other)
    {
        await other.CreateAsync("/jobs", null);
        await other.CreateAsync("/jobs/a", Bytes("kept"));
        await other.DeleteAsync("/jobs/a");
        await _zab.DeleteAsync("/jobs");

        await _page.GotoAsync($"{_page.Url}?path=/jobs");
        await _page.GetByLabel("restore 1 znode deleted there shortly before").CheckAsync();
        await Expect(Preview).ToContainTextAsync("Creates /jobs/a again");
        await _page.ExpectContrastAsync("#diff");
        await UndoAsync("/jobs");

        Assert.Equal(["kept"], await ReadAsync("/jobs/a"));
    }

    private async Task An_older_write_is_undone_with_a_warning()
    {
        await _zab.CreateAsync("/port", Bytes("1"));
        foreach (var value in "111234") await _zab.SetDataAsync("/port", [(byte)value]);

        await _page.GetByLabel("Filter by path").FillAsync("/");
        await _page.Keyboard.PressAsync("Enter");
        await _page.GetByText("and earlier writes").ClickAsync();
        await Expect(Paths).ToHaveTextAsync(Enumerable.Repeat("/port", 7));
        await Expect(_page.Locator("#diff .p")).ToHaveTextAsync("4");
        await Expect(Preview).Not.ToContainTextAsync("Also reverts");
        await Paths.Nth(1).ClickAsync();
        await Expect(_page.Locator("#diff .m")).ToHaveTextAsync(["2", "4"]);
        await Expect(_page.Locator("#diff .p")).ToHaveTextAsync(["3", "2"]);
        await Expect(Preview).ToContainTextAsync("Also reverts what was written there after this change.");
        await UndoAsync("/port", discardsWrites: true);

        Assert.Equal(["2"], await ReadAsync("/port"));
    }

    private async Task UndoAsync(string path, bool discardsWrites = false)
    {
        await Expect(Selected).ToHaveTextAsync(path);
        await Button("Undo…").ClickAsync();
        await Expect(_page.Locator(".effects")).ToContainTextAsync(new Regex(JustBefore));
        if (discardsWrites) await _page.GetByLabel("Discard the later writes").CheckAsync();
        await Button("Undo the change").ClickAsync();
        var notice = _page.Locator(".mud-snackbar").Filter(new() { HasText = $" {path} as it was just before" });
        await notice.GetByRole(AriaRole.Button).ClickAsync();
        await Expect(notice).ToHaveCountAsync(0);
    }

    private async Task ExpectOnScreenAsync(string path)
    {
        await Expect(Selected).ToHaveTextAsync(path);
        await Expect(Selected).ToBeInViewportAsync();
    }

    private Task<string[]> ReadAsync(params string[] paths) =>
        Task.WhenAll(paths.Select(async path => Encoding.UTF8.GetString((await _zab.GetDataAsync(path)).Data!)));

    private ILocator Button(string name) => _page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);
}
