using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Sessions;
using Akka.Zab.Testing;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>The console of a follower: through a failover, with a gap in its history, and adding a voter.</summary>
[Trait("Tier", "System"), Collection(nameof(BrowserCollection))]
public sealed class ConsoleFailoverTests : IAsyncLifetime
{
    private readonly ServerProcesses _ensemble = new();
    private readonly int _firstHttpPort = FreePorts.InARow(3);
    private Browsing _browser = null!;

    /// <summary>One test, because starting an ensemble and a browser costs more than all of its steps.</summary>
    [ToolFact]
    public async Task A_follower_shows_the_tree_and_its_history_whatever_happens_to_the_others()
    {
        await using var browser = _browser = await Browsing.StartAsync();
        Start(1, 2, 3);
        await _ensemble.ServeAsync(1, 2, 3);
        var leader = await _ensemble.LeaderAsync();
        var follower = (leader % 3) + 1;

        var beforeGap = await TreeAndHistoryFollowAFailoverAsync(follower, leader);
        await TheDialogsAndAPhoneShowTheOutageAsync(follower, down: leader);
        await AGapIsNamedAsync(leader, through: follower, beforeGap);
        await OnlyARunningVoterIsAddedAsync(leader);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _ensemble.DisposeAsync();

    private async Task<long> TreeAndHistoryFollowAFailoverAsync(int follower, int leader)
    {
        var first = await WriteAsync(leader, static zab => zab.CreateAsync("/port", Bytes("one")));
        var tree = await _browser.OpenAsync($"{AddressOf(follower)}tree?at=/port");
        await Expect(tree.Locator("#value pre")).ToHaveTextAsync("one");
        var history = await _browser.OpenAsync($"{AddressOf(follower)}history?path=/port");
        await Expect(history.Locator("#changes tbody tr")).ToHaveCountAsync(1);

        // The old leader's history must have the first write, so that what it misses is a gap and not its start.
        await WriteAsync(leader, static zab => zab.ReadHistoryAsync("/port").FirstAsync().AsTask());
        await _ensemble.KillAsync(leader);
        await Expect(tree.Locator(".health")).ToContainTextAsync("2 of 3 servers up");
        await WriteAsync(follower, static zab => zab.SetDataAsync("/port", Bytes("two")));

        await Expect(tree.Locator("#value pre")).ToHaveTextAsync("two");
        await Expect(tree.Locator("#last tbody td.full")).ToHaveTextAsync(["one → two", "created"]);
        await history.ButtonNamed("Refresh").ClickAsync();
        await Expect(history.Locator("#diff .m")).ToHaveTextAsync("one");
        await history.ButtonNamed("Undo…").ClickAsync();
        await history.ButtonNamed("Undo the change").ClickAsync();
        await Expect(tree.Locator("#value pre")).ToHaveTextAsync("one");
        await Task.WhenAll(tree.CloseAsync(), history.CloseAsync());
        return first.Stat.CreatedZxid;
    }

    private async Task TheDialogsAndAPhoneShowTheOutageAsync(int up, int down)
    {
        var page = await _browser.OpenAsync(
            AddressOf(up), new() { HttpCredentials = new() { Username = "super", Password = "secret" } });
        await page.SetViewportSizeAsync(320, 640);
        await Expect(page.Locator(".health")).ToContainTextAsync("2 of 3 servers up");
        foreach (var button in await page.Locator(".bar > button").AllAsync())
        {
            await Expect(button).ToHaveCSSAsync("width", "32px");
            await Expect(button).ToBeInViewportAsync(new() { Ratio = 1 });
        }

        await page.SetViewportSizeAsync(1280, 800);
        await page.GotoAsync($"{AddressOf(up)}login");
        await page.OpenLiveAsync(AddressOf(up));
        await page.GetByText("Add a server…").ClickAsync();
        await Expect(page.Locator("dialog")).ToContainTextAsync($"Server {down} is down, so no other may fail.");
        await page.Keyboard.PressAsync("Escape");
        await page.ButtonNamed($"Remove server {up}").ClickAsync();
        await Expect(page.Locator("dialog")).ToContainTextAsync("cannot be removed now");
        await Expect(page.Locator("dialog .risk, #typed")).ToHaveCountAsync(0);
        await page.ExpectDialogContrastAsync();
        await page.CloseAsync();
    }

    private async Task AGapIsNamedAsync(int stopped, int through, long beforeGap)
    {
        // A leader sends a snapshot instead of more than 64 MiB of writes.
        var inGap = await WriteAsync(through, static async zab =>
        {
            await zab.CreateAsync("/ballast", null);
            for (var i = 0; i < 70; i++) await zab.SetDataAsync("/ballast", new byte[1_000_000]);
            await zab.DeleteAsync("/ballast");
            return (await zab.SetDataAsync("/port", Bytes("missed"))).ModifiedZxid - 1;
        });
        Start(stopped);
        await _ensemble.ServeAsync(stopped);
        await WriteAsync(stopped, static zab => zab.CreateAsync("/after", null));

        var page = await _browser.OpenAsync($"{AddressOf(stopped)}history");
        await Expect(page.Locator("#searched")).ToContainTextAsync("has a gap before these changes");
        await Expect(page.Locator("#changes tbody button")).ToHaveTextAsync(["/after"]);
        await page.OpenLiveAsync($"{AddressOf(stopped)}history?since=0x{beforeGap:x}&path=/port");
        await Expect(page.Locator("#diff .p")).ToHaveTextAsync("missed");
        await Expect(page.Locator("main")).ToContainTextAsync("has a gap since then");
        await page.OpenLiveAsync($"{AddressOf(stopped)}tree?at=/port&then=0x{beforeGap:x}");
        await Expect(page.Locator("#value pre")).ToHaveTextAsync("one");
        await page.OpenLiveAsync($"{AddressOf(stopped)}tree?at=/port&then=0x{inGap:x}");
        await Expect(page.Locator("#past")).ToContainTextAsync("history has a gap from");
        await Expect(page.Locator("#past")).Not.ToContainTextAsync("·");
        await page.CloseAsync();
    }

    private async Task OnlyARunningVoterIsAddedAsync(int follower)
    {
        var address = AddressOf((follower % 3) + 1);
        var page = await _browser.OpenAsync(
            address, new() { HttpCredentials = new() { Username = "super", Password = "secret" } });
        await page.GetByText("Transfer leadership…").ClickAsync();
        await Expect(page.Locator("#needs")).ToContainTextAsync("log in as the superuser");
        await Expect(page.Locator("#needs")).Not.ToContainTextAsync("no superuser");
        await Expect(page.GetByText("Remove…")).ToHaveCountAsync(0);

        await page.GotoAsync($"{address}login");
        await page.OpenLiveAsync(address);
        await page.ButtonNamed($"Remove server {follower}").ClickAsync();
        await page.Locator("#typed").FillAsync($"server {follower}");
        await page.Locator("dialog .risk").ClickAsync();
        await Expect(page.Locator("#servers tbody tr")).ToHaveCountAsync(2);

        await page.GetByText("Add a server…").ClickAsync();
        await AddAsync((follower % 3) + 1, "127.0.0.1:1", "is already a member");
        await AddAsync(4, "127.0.0.1", "Write the address as HOST:PORT");
        await AddAsync(4, $"127.0.0.1:{_firstHttpPort}", "no up-to-date follower that is server 4");
        await page.ExpectDialogContrastAsync();
        await AddAsync(follower, $"127.0.0.1:{_firstHttpPort}", $"no up-to-date follower that is server {follower}");
        await _ensemble.ServeAsync(follower);
        await AddAsync(follower, _ensemble.Address(follower), refusal: null);
        await Expect(page.Locator("#servers tbody tr")).ToHaveCountAsync(3);

        async Task AddAsync(int id, string at, string? refusal)
        {
            await page.GetByLabel("Server id").FillAsync($"{id}");
            await page.GetByLabel("Address of its actor system").FillAsync(at);
            await page.ButtonNamed("Add the server").ClickAsync();
            await (refusal is null
                ? Expect(page.GetByText($"Server {id} was added.").First).ToBeVisibleAsync()
                : Expect(page.Locator("dialog [role=alert]")).ToContainTextAsync(refusal));
        }
    }

    private void Start(params int[] servers)
    {
        foreach (var id in servers)
        {
            _ensemble.Settings = $$"""
                akka.zab {
                  reconfig = on, acl.super-digest = "{{DigestId.Of("super:secret"u8)}}"
                  admin { host = "127.0.0.1", port = {{_firstHttpPort + id - 1}} }
                }
                """;
            _ensemble.Start(id);
        }
    }

    private async Task<T> WriteAsync<T>(int server, Func<ZabClient, Task<T>> write)
    {
        await using var zab = await ZabClient.ConnectAsync(
            _ensemble.ClientAddress(server), new() { ConnectTimeout = Hang.Limit });
        return await write(zab);
    }

    private string AddressOf(int server) => $"http://127.0.0.1:{_firstHttpPort + server - 1}/";

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);
}
