using System.Text;
using System.Text.RegularExpressions;
using Akka.Zab.Client;
using Akka.Zab.Sessions;
using Akka.Zab.Testing;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>Changing znodes in the console. <see cref="ConsoleTests"/> runs these checks in its browser, which is not logged in.</summary>
internal sealed class TreePageChecks(IPage page, Uri address, ZabClient zab)
{
    private const string Path = "/value";

    private ILocator Alert => page.Locator(".note[role=alert]");

    private ILocator Dialog => page.Locator(".mud-dialog");

    private ILocator Editor => page.Locator("textarea");

    public static async Task RunAsync(IPage page, AdminServer server)
    {
        await using var zab = await ZabClient.ConnectAsync(
            server.Clients, new ZabClientOptions { Credentials = [new AddAuth("digest", Bytes("ann:pw"))] });
        var checks = new TreePageChecks(page, server.Address, zab);
        await checks.EditsChangeOnlyWhatWasTypedAsync();
        await checks.TheSlashKeyStartsASearchAsync();
        await checks.SearchesWaitForAPauseInTypingAsync();
        await checks.AConflictKeepsTheDraftAsync();
        await checks.ADraftIsDiscardedOnlyAfterAQuestionAsync();
        await checks.FilesKeepTheirBytesAsync();
        await checks.TheAclIsEditedAsync();
        await checks.OnlyThePreviewIsDeletedAsync();
        await checks.AContainerIsNotCalledPersistentAsync();
        await checks.TwoQuickClicksCreateOneZnodeAsync();
    }

    /// <summary>Checks that a server with <c>acl.inherit</c> does not call a new child open.</summary>
    public static async Task ExpectInheritanceAsync(IPage page, AdminServer server)
    {
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        var checks = new TreePageChecks(page, server.Address, zab);
        await zab.CreateAsync(Path, null);
        await page.GotoAsync($"{server.Address}tree?at={Path}");
        await Expect(page.Locator("[data-live]")).ToHaveCountAsync(1);
        await checks.Button("New child…").ClickAsync();
        await Expect(checks.Dialog).ToContainTextAsync("It inherits the ACL of its parent, and is open if");
        await page.ExpectDialogContrastAsync();
    }

    private async Task EditsChangeOnlyWhatWasTypedAsync()
    {
        await zab.CreateAsync(Path, null);
        await page.GotoAsync($"{address}tree?at={Path}");
        await Expect(page.Locator("[data-live]")).ToHaveCountAsync(1);
        Assert.True(await TypeAsync("") is { Data: null, Stat.Version: 0 });

        const string Text = "\uFEFF\n{ \"a\":1.0,\r\n\t\"b\" : \"\\u00e9\u00a0😀\"\r}\r\n";
        await zab.SetDataAsync(Path, Encoding.Unicode.GetBytes(Text));
        await ExpectVersionAsync(1);
        Assert.Equal(Encoding.Unicode.GetBytes($"{Text}2"), (await TypeAsync("2", breaksJson: true)).Data);
    }

    private async Task TheSlashKeyStartsASearchAsync()
    {
        await page.Keyboard.PressAsync("/");
        await Expect(page.Locator("#goto")).ToBeFocusedAsync();
        await page.Keyboard.TypeAsync(Path);
        await Expect(Dialog.Locator(".go-list b").First).ToHaveTextAsync(Path);
        await page.ExpectDialogContrastAsync();
        await page.Keyboard.PressAsync("Enter");
        await Expect(Dialog).ToHaveCountAsync(0);
    }

    private async Task SearchesWaitForAPauseInTypingAsync()
    {
        var search = page.GetByLabel("Find a name or path");
        await ExpectPauseAsync(search, ".tree");
        await Expect(page.GetByRole(AriaRole.Treeitem)).ToHaveTextAsync(["/zookeeper/quota"]);
        await search.FillAsync("");
        await Expect(page.GetByTitle("/", new() { Exact = true })).ToBeVisibleAsync();

        await page.Locator("button.go").ClickAsync();
        await ExpectPauseAsync(page.Locator("#goto"), ".mud-dialog");
        await Expect(Dialog.Locator(".go-list b")).ToHaveTextAsync(["/zookeeper/quota"]);
        // Enter goes to what was typed last, even during the pause.
        await page.Locator("#goto").FillAsync(Path);
        await page.Keyboard.PressAsync("Enter");
        await Expect(Dialog).ToHaveCountAsync(0);
        await Expect(page).ToHaveURLAsync($"{address}tree?at={Uri.EscapeDataString(Path)}");
    }

    /// <summary>Records the notice of the pause, which can be gone before a poll sees it.</summary>
    private async Task ExpectPauseAsync(ILocator input, string results)
    {
        await page.Locator(results).EvaluateAsync("""
            box => new MutationObserver(changes => {
                const added = changes.flatMap(change => [...change.addedNodes]);
                if (added.some(node => node.textContent.includes('Searching'))) box.dataset.waited = 'yes';
            }).observe(box, { childList: true, subtree: true })
            """);
        await input.PressSequentiallyAsync("quota");
        await Expect(page.Locator(results)).ToHaveAttributeAsync("data-waited", "yes");
    }

    private async Task AConflictKeepsTheDraftAsync()
    {
        await Button("Edit").ClickAsync();
        await Editor.FillAsync("mine");
        await zab.SetDataAsync(Path, Bytes("theirs"));
        await ExpectRefusalAsync("Save", "changed the data since version 2");
        await page.ExpectContrastAsync();

        await zab.DeleteAsync(Path);
        await Expect(page.Locator(".head .sub")).ToHaveTextAsync("This znode does not exist.");
        await zab.MultiAsync([new Create(Path, null, Acl.Open), new SetData(Path, null), new SetData(Path, Bytes("new"))]);
        await ExpectRefusalAsync("Save", "created it again");
        await Expect(Editor).ToHaveValueAsync("mine");
        Assert.Equal(Bytes("new"), (await zab.GetDataAsync(Path)).Data);
    }

    private async Task ADraftIsDiscardedOnlyAfterAQuestionAsync()
    {
        const string MayUnload = "() => dispatchEvent(new Event('beforeunload', { cancelable: true }))";
        Assert.False(await page.EvaluateAsync<bool>(MayUnload));
        ILocator[] exits = [page.Locator("nav a[href=locks]"), page.GetByTitle("/zookeeper"), Button("Cancel")];
        foreach (var exit in exits)
        {
            await exit.ClickAsync();
            await DeclineAsync("Discard your edit?");
            await Expect(Editor).ToHaveValueAsync("mine");
        }
        await Button("Cancel").ClickAsync();
        await ConfirmAsync("Discard");

        await Button("Edit").ClickAsync();
        await Expect(Editor).ToHaveValueAsync("new");
        Assert.True(await page.EvaluateAsync<bool>(MayUnload));
        await Button("Cancel").ClickAsync();
        await Expect(Editor).ToHaveCountAsync(0);
    }

    private async Task AContainerIsNotCalledPersistentAsync()
    {
        await zab.CreateAsync("/box", null, CreateMode.Container);
        await page.GotoAsync($"{address}tree?at=/box");
        await Expect(page.Locator("[data-live]")).ToHaveCountAsync(1);
        await Expect(page.Locator(".head .sub")).ToContainTextAsync("Container: deleted with its data");
    }

    private async Task DeclineAsync(string question)
    {
        await Expect(Dialog).ToContainTextAsync(question);
        await Dialog.GetByText("Cancel").ClickAsync();
        await Expect(Dialog).ToHaveCountAsync(0);
    }

    private async Task FilesKeepTheirBytesAsync()
    {
        var largest = new byte[1_048_575 - 20 - Path.Length];
        new Random(1).NextBytes(largest);
        await Button("Upload…").ClickAsync();
        await ChooseAsync([.. largest, 0]);
        await Expect(Alert).ToContainTextAsync("allows 1,048,549");
        await page.ExpectDialogContrastAsync();
        await ChooseAsync(largest);
        await ConfirmAsync("Upload");
        await ExpectVersionAsync(3);
        await Expect(page.Locator("pre.code > div")).ToHaveCountAsync(1);
        await Expect(Button("Edit")).ToBeDisabledAsync();

        var download = await page.RunAndWaitForDownloadAsync(() => Button("Download").ClickAsync());
        Assert.Equal("value.bin", download.SuggestedFilename);
        Assert.Equal(largest, await File.ReadAllBytesAsync(await download.PathAsync()));

        await Button("Upload…").ClickAsync();
        await ChooseAsync([]);
        await zab.SetDataAsync(Path, Bytes("theirs"));
        await ExpectRefusalAsync("Upload", "changed the data since version 3");
        await ConfirmAsync("Cancel");
    }

    private async Task TheAclIsEditedAsync()
    {
        var ann = new Acl(Permissions.All, "digest", DigestId.Of("ann:pw"u8));
        await Button("Change the ACL").ClickAsync();
        await Entry(1).GetByLabel("Write").UncheckAsync();
        await zab.SetAclAsync(Path, [.. Acl.Open, ann]);
        await ExpectRefusalAsync("Save", "changed the ACL since version 0");
        await ConfirmAsync("Cancel");

        await Button("Change the ACL").ClickAsync();
        await Entry(1).GetByLabel("Admin").UncheckAsync();
        await Button("Add an entry").ClickAsync();
        await Entry(3).GetByLabel("Identity").FillAsync("bob");
        await Entry(3).GetByLabel("Password").FillAsync("secret");
        await ExpectRefusalAsync("Save", "lock yourself out");
        await page.ExpectDialogContrastAsync();
        await page.GetByLabel("Give up my access").CheckAsync();
        await ConfirmAsync("Save");
        Assert.Equal(
            [
                new Acl(Permissions.All & ~Permissions.Admin, "world", "anyone"), ann,
                new Acl(Permissions.Read, "digest", DigestId.Of("bob:secret"u8)),
            ],
            (await zab.GetAclAsync(Path)).Acl);

        await ExpectRefusalAsync("Change the ACL", "needs ADMIN");
        await Expect(Button("Save")).ToBeDisabledAsync();
        await ConfirmAsync("Cancel");
    }

    private async Task OnlyThePreviewIsDeletedAsync()
    {
        await zab.CreateAsync($"{Path}/closed", null, acl: Acl.Creator);
        var owner = (await zab.CreateAsync($"{Path}/closed/classified", null, CreateMode.Ephemeral)).Stat.EphemeralOwner;
        await Button("Delete…").ClickAsync();
        await Expect(Dialog).ToContainTextAsync($"{Path}/closed cannot be listed");
        await Expect(Button("Delete")).ToBeDisabledAsync();
        Assert.DoesNotContain("classified", await page.ContentAsync());
        await ConfirmAsync("Cancel");

        await zab.SetAclAsync($"{Path}/closed", Acl.Open);
        await Button("Delete…").ClickAsync();
        await Expect(page.Locator("#ephemerals")).ToContainTextAsync($"0x{owner:x}");
        await Expect(Button("Delete")).ToBeDisabledAsync();
        await zab.CreateAsync($"{Path}/late", null);
        await page.Locator("#typed").FillAsync("value");
        await ExpectRefusalAsync("Delete", "Nothing was deleted");
        await Expect(Dialog).ToContainTextAsync("Deletes 4 znodes");
        await page.ExpectDialogContrastAsync();
        await page.Locator("#typed").FillAsync("value");
        await ConfirmAsync("Delete");
        Assert.Null(await zab.ExistsAsync(Path));
    }

    private async Task<DataReply> TypeAsync(string text, bool breaksJson = false)
    {
        await Button("Edit").ClickAsync();
        await Editor.PressAsync("Control+End");
        await page.Keyboard.TypeAsync(text);
        await Button("Save").ClickAsync();
        if (breaksJson)
        {
            await DeclineAsync("Save invalid JSON?");
            await Expect(Alert).ToContainTextAsync("Nothing was saved");
            await Button("Save").ClickAsync();
            await ConfirmAsync("Save anyway");
        }
        await Expect(Editor).ToHaveCountAsync(0);
        return await zab.GetDataAsync(Path);
    }

    private async Task TwoQuickClicksCreateOneZnodeAsync()
    {
        await zab.CreateAsync("/clicks", null);
        await page.GotoAsync($"{address}tree?at=/clicks");
        await Expect(page.Locator("[data-live]")).ToHaveCountAsync(1);
        await Button("New child…").ClickAsync();
        await page.GetByLabel("Append a sequence number").CheckAsync();
        await Expect(Button("Create")).ToBeEnabledAsync();

        await Button("Create").EvaluateAsync("button => { button.click(); button.click(); }");

        await Expect(Dialog).ToHaveCountAsync(0);
        await Expect(page).ToHaveURLAsync(new Regex("000000000"));
        Assert.Single((await zab.GetChildrenAsync("/clicks", ReadConsistency.Linearizable)).Names);
    }

    private async Task ChooseAsync(byte[] data)
    {
        // Blazor attaches its handler one round trip after the input appears.
        await page.WaitForFunctionAsync("() => document.getElementById('file')?._blazorInputFileNextFileId >= 0");
        await page.Locator("#file").SetInputFilesAsync(new FilePayload { Name = "file", MimeType = "text/plain", Buffer = data });
    }

    private async Task ExpectRefusalAsync(string button, string reason)
    {
        await Button(button).ClickAsync();
        await Expect(Alert).ToContainTextAsync(reason);
    }

    private async Task ConfirmAsync(string button)
    {
        await Button(button).ClickAsync();
        await Expect(Dialog).ToHaveCountAsync(0);
    }

    private Task ExpectVersionAsync(int version) =>
        Expect(page.Locator(".head .sub")).ToContainTextAsync($"Version {version}.");

    private ILocator Entry(int number) => page.GetByRole(AriaRole.Group, new() { Name = $"Entry {number}" });

    private ILocator Button(string name) => page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);
}
