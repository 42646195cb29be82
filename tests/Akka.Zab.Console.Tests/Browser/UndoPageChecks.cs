using System.Text;
using System.Text.RegularExpressions;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Testing;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>An undo changes what its preview shows. <see cref="LatestChangesTests"/> runs these checks.</summary>
internal sealed class UndoPageChecks(IPage page, Uri address, ZabClient zab)
{
    private ILocator Dialog => page.Locator("dialog");

    private ILocator Preview => page.Locator(".would");

    private ILocator Paths => page.Locator("#changes tbody button");

    private ILocator Filter => page.GetByLabel("Filter by path");

    public async Task RunAsync()
    {
        await A_tightened_ACL_stays();
        await Later_writes_are_shown_and_need_consent();
        await Recreated_znodes_are_reported_and_can_be_overwritten();
        await The_delete_dialog_warns_if_there_is_no_way_back();
        await Compare_and_undo_selects_the_znode_itself();
        await Enter_narrows_only_to_a_znode();
        await A_deleted_secret_returns_to_its_open_ACL_only_with_consent();
        await A_read_only_znode_becomes_writable_only_with_consent();
        await The_rest_is_restored_beside_an_ephemeral_znode();
        await Overwritten_znodes_that_are_not_shown_are_counted();
    }

    private async Task A_tightened_ACL_stays()
    {
        Acl[] local = [new(Permissions.All, "ip", "127.0.0.1")];
        await zab.CreateAsync("/tight", Bytes("old"));
        var written = await SetAsync("/tight", "new");
        await zab.SetAclAsync("/tight", local);

        await OpenChangeAsync(written, "/tight");
        await Expect(Preview).ToContainTextAsync("The permissions stay as they are.");
        await page.ButtonNamed("Undo…").ClickAsync();
        await ConfirmAsync("Restored the data of /tight as it was");

        Assert.Equal("old", await ReadAsync("/tight"));
        Assert.Equal(local, (await zab.GetAclAsync("/tight")).Acl);

        var tightened = await zab.ReadHistoryAsync("/tight")
            .FirstAsync(static change => change.Operation == HistoryOperation.SetAcl);
        await OpenChangeAsync(tightened.Zxid, "/tight", HistoryOperation.SetAcl);
        await page.ButtonNamed("Undo…").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("More clients may get READ, WRITE, CREATE, DELETE and ADMIN");
        await Expect(page.ButtonNamed("Undo the change")).ToBeDisabledAsync();
        await page.Keyboard.PressAsync("Escape");
    }

    private async Task Later_writes_are_shown_and_need_consent()
    {
        await zab.CreateAsync("/fields", Bytes("""{"a":1,"b":1,"c":1}"""));
        var first = await SetAsync("/fields", """{"a":2,"b":1,"c":1}""");
        await SetAsync("/fields", """{"a":2,"b":2,"c":2}""");

        await OpenChangeAsync(first, "/fields");
        await Expect(page.Locator("#diff .overwrite .m")).ToHaveCountAsync(3);
        await page.ExpectContrastAsync("#diff");
        await page.ButtonNamed("/fields").Nth(1).FocusAsync();
        await page.Keyboard.PressAsync("Tab");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.ButtonNamed("Undo…")).ToBeFocusedAsync();
        await page.Keyboard.PressAsync("Enter");
        await Expect(Dialog.Locator(".p")).ToHaveTextAsync(["\"a\": 1,", "\"b\": 1,", "\"c\": 1"]);
        await Expect(page.ButtonNamed("Undo the change")).ToBeDisabledAsync();
        await page.ExpectDialogContrastAsync();
        await Dialog.GetByLabel("Discard the later writes").CheckAsync();
        await ConfirmAsync("Restored the data of /fields");

        Assert.Equal("""{"a":1,"b":1,"c":1}""", await ReadAsync("/fields"));
    }

    private async Task Recreated_znodes_are_reported_and_can_be_overwritten()
    {
        foreach (var path in (string[])["/svc", "/svc/limits", "/svc/port"])
            await zab.CreateAsync(path, Bytes("first"));
        var written = await SetAsync("/svc/port", "second");
        await zab.DeleteAsync("/svc", recursive: true);
        var deleted = (await zab.ReadHistoryAsync("/svc").FirstAsync()).Zxid;
        foreach (var path in (string[])["/svc", "/svc/limits"]) await zab.CreateAsync(path, Bytes("new"));

        await OpenChangeAsync(deleted, "/svc", HistoryOperation.Delete);
        await Expect(Preview).ToContainTextAsync(new Regex(@"created again by zxid 0x[0-9a-f]+, and stays"));
        await page.ButtonNamed("Undo…").ClickAsync();
        await ConfirmAsync("Left out: /svc and /svc/limits.");
        Assert.Equal(["new", "second"], [await ReadAsync("/svc/limits"), await ReadAsync("/svc/port")]);

        await OpenChangeAsync(deleted, "/svc", HistoryOperation.Delete);
        await Expect(Preview).ToContainTextAsync("Tick the box above to undo this");
        await page.GetByLabel("overwrite 2 znodes that were created again").CheckAsync();
        await Expect(page.Locator("#diff .overwrite")).ToHaveCountAsync(2);
        await page.ButtonNamed("Undo…").ClickAsync();
        await Dialog.GetByLabel("Discard the later writes").CheckAsync();
        await ConfirmAsync("Restored /svc as it was");
        Assert.Equal(["first", "first"], [await ReadAsync("/svc"), await ReadAsync("/svc/limits")]);

        // The change is older than the restored znode.
        await OpenChangeAsync(written, "/svc/port");
        await page.ButtonNamed("Undo…").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("Returns the data");
        await Expect(Dialog).Not.ToContainTextAsync("Also reverts");
        await ConfirmAsync("Restored the data of /svc/port");
        Assert.Equal("first", await ReadAsync("/svc/port"));
    }

    private async Task The_delete_dialog_warns_if_there_is_no_way_back()
    {
        const string Spaced = "/closed/two  spaces";
        await zab.CreatePathAsync($"{Spaced}/child");
        await zab.SetAclAsync("/closed", [new(Permissions.Read | Permissions.Delete, "world", "anyone")]);

        await page.OpenLiveAsync($"{address}tree?at={Uri.EscapeDataString(Spaced)}");
        await page.ButtonNamed("New child…").ClickAsync();
        await page.Locator("#name").FillAsync("😀");
        await page.Keyboard.PressAsync("Enter");
        await Expect(Dialog.GetByRole(AriaRole.Alert)).ToContainTextAsync("😀 (U+1F600)");
        await page.Keyboard.PressAsync("Escape");
        await Expect(Dialog).ToHaveCountAsync(0);
        await page.ButtonNamed("Delete…").ClickAsync();
        await Expect(page.Locator("#no-undo")).ToContainTextAsync("you lack CREATE permission on /closed");
        await page.ExpectDialogContrastAsync();
        var shown = await Dialog.Locator("label b").InnerTextAsync();
        Assert.Equal("two  spaces", shown);
        await page.Locator("#typed").FillAsync(shown);
        await page.ButtonNamed("Delete").ClickAsync();
        await Expect(page.Locator(".mud-snackbar")).ToContainTextAsync("and 1 descendant");
    }

    private async Task Compare_and_undo_selects_the_znode_itself()
    {
        await zab.CreatePathAsync("/parent/child");
        await SetAsync("/parent", "own");
        await SetAsync("/parent/child", "later");

        await page.OpenLiveAsync($"{address}tree?at=/parent");
        await page.GetByText("Compare and undo").ClickAsync();

        await Expect(Paths).ToHaveTextAsync(["/parent/child", "/parent"]);
        await Expect(page.Locator("#diff h2")).ToHaveTextAsync("/parent");
    }

    private async Task Enter_narrows_only_to_a_znode()
    {
        await page.OpenLiveAsync($"{address}history");
        await Filter.FillAsync("/tig");
        await Filter.PressAsync("Enter");
        await Expect(Paths).ToHaveTextAsync(Enumerable.Repeat("/tight", 4));
        await Expect(page).ToHaveURLAsync($"{address}history?find=%2Ftig");

        foreach (var znode in (string[])["/tight", "/closed/two  spaces"])
        {
            await Filter.FillAsync(znode);
            await Filter.PressAsync("Enter");
            await Expect(page).ToHaveURLAsync(new Regex($"path={Uri.EscapeDataString(znode)}"));
            await Expect(page.GetByText("Show the whole tree")).ToBeVisibleAsync();
            await Filter.FillAsync("/fie");
            await Expect(page).ToHaveURLAsync($"{address}history?find=%2Ffie");
            await Expect(Paths).ToHaveTextAsync(Enumerable.Repeat("/fields", 4));
        }
    }

    private async Task A_deleted_secret_returns_to_its_open_ACL_only_with_consent()
    {
        await zab.CreateAsync("/p", null);
        var point = (await zab.CreateAsync("/p/db", Bytes("secret"))).Stat.CreatedZxid;
        await zab.SetAclAsync("/p/db", [new(Permissions.All, "ip", "127.0.0.1")]);
        await zab.DeleteAsync("/p", recursive: true);

        await page.OpenLiveAsync($"{address}history?since=0x{point:x}&path=/p");
        await ExpectConsentAsync("READ, WRITE, CREATE, DELETE and ADMIN on /p/db");
        await ConfirmAsync("Restored /p");
    }

    private async Task A_read_only_znode_becomes_writable_only_with_consent()
    {
        var point = (await zab.CreateAsync("/frozen", Bytes("old"))).Stat.CreatedZxid;
        await SetAsync("/frozen", "new");
        await zab.SetAclAsync("/frozen", [.. Acl.ReadOnly, new(Permissions.All, "ip", "127.0.0.1")]);

        await page.OpenLiveAsync($"{address}history?since=0x{point:x}&path=/frozen");
        await ExpectConsentAsync("get WRITE, CREATE, DELETE and ADMIN on /frozen");
        await ConfirmAsync("Restored /frozen");
    }

    private async Task The_rest_is_restored_beside_an_ephemeral_znode()
    {
        foreach (var path in (string[])["/pool", "/pool/taken", "/pool/free"]) await zab.CreateAsync(path, null);
        await zab.DeleteAsync("/pool", recursive: true);
        var deleted = (await zab.ReadHistoryAsync("/pool").FirstAsync()).Zxid;
        await zab.CreateAsync("/pool", null);
        await zab.CreateAsync("/pool/taken", null, CreateMode.Ephemeral);

        await OpenChangeAsync(deleted, "/pool", HistoryOperation.Delete);
        await Expect(Preview).ToContainTextAsync("Tick the box above to undo this");
        await page.GetByLabel("Restore the rest, without 1 path").CheckAsync();
        await Expect(Preview).ToContainTextAsync("Creates /pool/free again");
        await page.ButtonNamed("Undo…").ClickAsync();
        await ConfirmAsync("Left out: /pool/taken.");

        Assert.NotNull(await zab.ExistsAsync("/pool/free"));
    }

    private async Task Overwritten_znodes_that_are_not_shown_are_counted()
    {
        string[] paths = ["/many", .. Enumerable.Range(0, 13).Select(static n => $"/many/{n}")];
        foreach (var path in paths) await zab.CreateAsync(path, Bytes("first"));
        await zab.DeleteAsync("/many", recursive: true);
        var deleted = (await zab.ReadHistoryAsync("/many").FirstAsync()).Zxid;
        foreach (var path in paths) await zab.CreateAsync(path, Bytes("new"));

        await OpenChangeAsync(deleted, "/many", HistoryOperation.Delete);
        await page.GetByLabel("overwrite 14 znodes").CheckAsync();
        await Expect(page.Locator("#diff .overwrite")).ToHaveCountAsync(5);
        await page.ButtonNamed("Undo…").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("9 more znodes are overwritten too");
        await page.Keyboard.PressAsync("Escape");
    }

    private async Task ExpectConsentAsync(string grant)
    {
        await Expect(Preview.Locator("li").First).ToContainTextAsync(grant);
        await page.ButtonNamed("Undo…").ClickAsync();
        await Expect(page.ButtonNamed("Undo the change")).ToBeDisabledAsync();
        await Dialog.GetByLabel("Grant these permissions").CheckAsync();
    }

    private Task OpenChangeAsync(long zxid, string path, HistoryOperation operation = HistoryOperation.SetData) =>
        page.OpenLiveAsync($"{address}history?path={path}&change={zxid:x}-{operation}{path}");

    private async Task ConfirmAsync(string report)
    {
        await page.ButtonNamed("Undo the change").ClickAsync();
        await Expect(page.Locator(".mud-snackbar")).ToContainTextAsync(report);
    }

    private async Task<long> SetAsync(string path, string text) =>
        (await zab.SetDataAsync(path, Bytes(text))).ModifiedZxid;

    private async Task<string> ReadAsync(string path) => Encoding.UTF8.GetString((await zab.GetDataAsync(path)).Data!);

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);
}
