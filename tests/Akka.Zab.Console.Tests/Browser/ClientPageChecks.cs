using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Testing;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>The steps of <see cref="ConsoleTests"/> on watchers, sessions and locks.</summary>
internal sealed class ClientPageChecks(IPage page, Uri address)
{
    private static readonly ZabClientOptions _options = new() { SessionTimeout = TimeSpan.FromSeconds(40) };

    /// <summary>Follows a watcher on another server to its session, while a third server is down.</summary>
    public async Task FindWatcherAsync(string clientPort, int server, int down)
    {
        await using var zab = await ZabClient.ConnectAsync(clientPort, _options);
        await zab.GetChildrenAsync("/zookeeper", watch: true);
        await OpenAsync("tree?at=/zookeeper");
        var watches = page.Locator("#watches");
        await Expect(watches).ToContainTextAsync($"0x{zab.SessionId:x} children, on server {server}");
        await Expect(watches).ToContainTextAsync($"No answer from server {down}.");
        await watches.Locator("a").ClickAsync();
        await Expect(watches.Locator("a")).ToHaveTextAsync("/zookeeper");
        await ExpectSessionsToFitAsync();
    }

    /// <summary>Measures a copy of the table with long values, because Blazor owns the original.</summary>
    private async Task ExpectSessionsToFitAsync()
    {
        foreach (var width in (int[])[821, 1181, 1360, 1440, page.ViewportSize!.Width])
        {
            await page.SetViewportSizeAsync(width, page.ViewportSize.Height);
            var overflow = await page.Locator("#sessions").EvaluateAsync<int>("""
                table => {
                    const copy = table.parentNode.appendChild(table.cloneNode(true));
                    ['orders-'.repeat(9), '[fd00:1111:2222:3333:4444:5555:6666:7777]:54321', '1', '59 min 59 s']
                        .forEach((text, i) => copy.rows[1].cells[i].firstElementChild.textContent = text);
                    const overflow = copy.offsetWidth - table.parentNode.clientWidth;
                    copy.remove();
                    return overflow;
                }
                """);
            Assert.True(overflow <= 0, $"At {width} px, the table is {overflow} px wider than its box.");
        }
    }

    /// <summary>Follows a candidate, whose long id names no machine, to its session.</summary>
    public async Task FollowLeaderAsync(string clientPort)
    {
        await using var zab = await ZabClient.ConnectAsync(clientPort, _options);
        var id = $"akka://orders/user/<b>{new string('w', 150)}";
        await zab.CreateAsync(
            "/shop/a%20b/_c_5b1c04ff-5b0c-4c9b-9a8b-0123456789ab-latch-", System.Text.Encoding.UTF8.GetBytes(id),
            new CreateOptions { Mode = CreateMode.EphemeralSequential, Parents = MissingParents.Create });
        var names = Enumerable.Range(0, 25).Select(static n => $"/shop/{n:x90}");
        await zab.MultiAsync([.. names.Select(static name => new Create(name, null, Acl.Open, CreateMode.Ephemeral))]);
        await Task.WhenAll(names.Select(name => zab.GetDataAsync(name, watch: true)));
        await OpenAsync("locks");
        var leader = page.Locator("#elections .holders");
        await Expect(page.Locator("#elections .lkn")).ToHaveTextAsync("/shop/a b");
        await Expect(leader).ToContainTextAsync("127.0.0.1:");
        Assert.Equal(0, await leader.EvaluateAsync<int>("cell => cell.scrollWidth - cell.clientWidth"));
        await leader.GetByText(id).ClickAsync();
        await Expect(page).ToHaveURLAsync($"{address}sessions?find=0x{zab.SessionId:x}");
        await Expect(page.Locator("#watches")).ToContainTextAsync("and 5 more");
        await page.ExpectContrastAsync();
        Assert.InRange((await page.Locator(".facts").BoundingBoxAsync())!.Height, 0, 1000);
        await Expect(page.GetByText("Leadership of a b becomes free.")).ToBeInViewportAsync();
        await Expect(page.GetByText("Close this session…")).ToBeInViewportAsync();

        await page.ButtonNamed("and 6 more znodes").ClickAsync();
        await Expect(page.Locator(".facts a.mono:not(#watches *)")).ToHaveCountAsync(26);
        await page.Locator("#sessions .sel button").FocusAsync();
        await page.Keyboard.PressAsync("Tab");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.ButtonNamed("Close this session…")).ToBeFocusedAsync();
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator("dialog")).ToContainTextAsync("Leadership of a b becomes free.");
        await page.ExpectDialogContrastAsync();
        await page.Keyboard.PressAsync("Escape");


        await page.FindAndGoAsync("/shop/a b", "election");
        await Expect(page).ToHaveURLAsync($"{address}locks?expand=%2Fshop%2Fa%2520b");
        await page.ButtonNamed("and 17 more members").ClickAsync();
        await Expect(page.Locator(".group tbody tr")).ToHaveCountAsync(25);
        await page.ExpectContrastAsync();
    }

    /// <summary>Deadlocks two clients on a lock and a semaphore, and expects the button to wake both.</summary>
    public async Task BreakDeadlockAsync(string clientPort)
    {
        await using var first = await ZabClient.ConnectAsync(clientPort, _options);
        await using var second = await ZabClient.ConnectAsync(clientPort, _options);
        await new ZabMutex(first, "/stock").AcquireAsync();
        await new ZabSemaphore(second, "/pool", 1).AcquireAsync();
        var survivor = new ZabSemaphore(first, "/pool", 1).AcquireAsync();
        await OpenAsync("locks");
        await Expect(page.Locator("#locks .w")).ToHaveCountAsync(1);
        var victim = new ZabMutex(second, "/stock").AcquireAsync();

        await Expect(page.Locator(".dead h2")).ToContainTextAsync("Possible deadlock");
        await Expect(page.Locator(".dead .sub")).ToContainTextAsync("share its session");
        await page.ExpectContrastAsync("body");
        await page.Locator(".dead button:not(.main)").ClickAsync();
        await page.ExpectDialogContrastAsync();
        await page.Locator(".mud-dialog button.risk").ClickAsync();

        await survivor.WaitAsync(_options.SessionTimeout);
        await Assert.ThrowsAsync<SessionExpiredException>(() => victim.WaitAsync(_options.SessionTimeout));
        await Expect(page.Locator("h1")).ToContainTextAsync("No deadlock found");
    }

    public async Task ShowSharedWorkAsync(string clientPort)
    {
        await using var zab = await ZabClient.ConnectAsync(clientPort, _options);
        var planner = new JobPlanner(static at => DateTimeOffset.FromUnixTimeSeconds(at.ToUnixTimeSeconds() + 1));
        new ScheduledJob("/report", "<i>a", planner, static (_, stop) => Task.Delay(-1, stop), TimeProvider.System)
            .RunAsync(zab, default).Forget();
        new ZabPartitions(zab, "/shards", "a", 12).RunAsync(static (_, _, stop) => Task.Delay(-1, stop)).Forget();
        var queue = new ZabQueue(zab, "/mail");
        await queue.EnqueueAsync([1]);
        await queue.TakeAsync();

        await Expect(page.Locator(".partitions tbody")).ToContainTextAsync("0–11");
        await Expect(page.Locator("#jobs tbody")).ToContainTextAsync("on <i>a");
        await Expect(page.Locator("#claims td")).ToHaveTextAsync(["/mail", $"0x{zab.SessionId:x}", "1"]);
        await page.ExpectContrastAsync();
    }

    public async Task ExpectNoQuorumAsync()
    {
        foreach (var name in (string[])["locks", "sessions", "tree"])
        {
            await page.Locator($"nav a[href={name}]").ClickAsync();
            await Expect(page.Locator($"nav a.active[href={name}]")).ToHaveCountAsync(1);
            await Expect(page.Locator(".stale")).ToContainTextAsync("No quorum");
            await Expect(page.Locator("main .calm, main .ok")).ToHaveCountAsync(0);
        }
        await page.ExpectContrastAsync(".stale");
        // No server here has an urgent warning, so this banner takes on its style.
        await page.Locator(".stale").EvaluateAsync("banner => banner.classList.add('urgent')");
        await page.ExpectContrastAsync(".urgent");
    }

    private async Task OpenAsync(string link)
    {
        await page.GotoAsync($"{address}{link}");
        await Expect(page.Locator("[data-live]")).ToHaveCountAsync(1);
    }
}
