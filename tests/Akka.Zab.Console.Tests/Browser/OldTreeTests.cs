using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Replica;
using Akka.Zab.Testing;
using Akka.Zab.Tree;
using Akka.Zab.ZooKeeper;
using Microsoft.Playwright;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>A reference to a replaced tree keeps all of its data in memory, so nothing may store one.</summary>
[Trait("Tier", "System"), Collection(nameof(BrowserCollection))]
public sealed class OldTreeTests
{
    private readonly List<(string When, WeakReference Tree)> _trees = [];

    [Fact]
    public async Task No_old_tree_stays_after_a_restart_of_the_actor_system_or_a_snapshot_from_the_leader()
    {
        // A short journal forces the snapshot. The leader keeps the tree that it sent for init-limit.
        const string Settings = """
            akka.loglevel = INFO
            akka.zab { tick-time = 500ms, init-limit = 10, history-in-memory = 1MiB, history-on-disk = 0 }
            akka.zab.snapshot { every-bytes = 1MiB, keep = 1 }
            """;
        int[] ports = [FreePorts.One(), FreePorts.One(), FreePorts.One()];
        await using var first = await InProcessServer.StartAsync(1, ports, Settings);
        await using var second = await InProcessServer.StartAsync(2, ports, Settings);
        await using var lagging = await InProcessServer.StartAsync(3, ports, Settings);
        InProcessServer[] servers = [first, second, lagging];
        await Task.WhenAll(servers.Select(static server => server.ServingAsync()));
        // Akka.Remote's caches keep parts of a terminated actor system. The test keeps all of it.
        var terminated = servers.Select(static server => server.System).ToList();

        await WriteAsync(lagging, count: 1);
        await TrackAsync(Zab.Get(lagging.System), "of a terminated actor system");
        await lagging.StopSystemAsync();
        await WriteAsync(first, count: 40);
        await TrackAsync(Zab.Get(first.System), "of a terminated actor system");
        await Task.WhenAll(first.StopSystemAsync(), second.StopSystemAsync());

        await lagging.StartSystemAsync();
        await TrackAsync(Zab.Get(lagging.System), "that the snapshot replaced");
        // Only a snapshot leaves a gap in the history.
        var gap = WhenLoggedAsync(lagging.System, "there is a gap");
        await Task.WhenAll(first.StartSystemAsync(), second.StartSystemAsync());
        await Task.WhenAll(servers.Select(static server => server.ServingAsync()));
        await gap;
        foreach (var server in servers) await TrackAsync(Zab.Get(server.System), "of the snapshot");
        await WriteAsync(lagging, count: 1);

        await AssertCollectedAsync();
        GC.KeepAlive(terminated);
    }

    [Fact]
    public async Task A_stopped_replica_does_not_keep_the_tree_of_its_last_reply()
    {
        using var system = ActorSystem.Create("replica", "akka.stdout-loglevel = OFF");
        var replica = system.ActorOf(ReplicaActor.Props());
        await Task.Run(async () =>
        {
            var tree = ZnodeTree.Empty.Edit();
            tree.Apply(new LoggedTxn(new TxnHeader(Zxid.Of(1, 1), 0, 7, 0), new CreateTxn("/a", [], Acl.Open, 0, 1)));
            replica.Tell(new ResetReplica(tree.Commit()));
            _trees.Add(("of the last reply", new WeakReference(await TreeRequest.SendAsync(replica, Hang.Limit))));
        });

        await system.Terminate();

        await AssertCollectedAsync();
        GC.KeepAlive(replica);
    }

    [ToolFact]
    public async Task No_old_tree_stays_after_a_history_query_or_on_an_open_console_page()
    {
        await using var server = await AdminServer.StartAsync(hasPages: true);
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        var member = server.Pages.Member;
        var then = (await zab.CreateAsync("/a", [1])).Stat.CreatedZxid;
        await using var hold = await new Client.Recipes.ZabMutex(zab, "/lock").AcquireAsync();
        await TrackAsync(member, "of a history query");
        Assert.Equal([1], (await zab.GetDataAtAsync("/a", HistoryPoint.FromZxid(then))).Data);
        await zab.SetDataAsync("/a", [2]);

        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(
            new() { ExecutablePath = ConsoleTests.FindBrowser(), Args = ["--no-sandbox"] });
        await using var tabs = await browser.NewContextAsync();
        tabs.SetDefaultTimeout((float)Hang.Limit.TotalMilliseconds);
        (string Url, string Shown, string? Button)[] pages =
        [
            ($"history?since=0x{then:x}", "#diff button:enabled", null),
            ($"tree?at=/a&then=0x{then:x}", "#last td", null),
            ("tree?at=/a", "#last td", "Delete…"),
            ("tree?at=/a", "#last td", "Change the ACL"),
            ("sessions", "tbody td", "Go to a path"),
            ("locks", "#locks td", "Pause live updates"),
            ("", "#servers", "Pause live updates"),
        ];
        foreach (var (url, shown, button) in pages)
        {
            // The console's own sessions change the tree while a page opens.
            var opened = OpenAsync(tabs, $"{server.Address}{url}", shown, button);
            await Poll.UntilAsync(
                async () =>
                {
                    await TrackAsync(member, $"of /{url}");
                    return opened.IsCompleted;
                },
                Hang.Limit, intervalMs: 10);
            await opened;
            await zab.SetDataAsync("/a", [3]);
        }

        await AssertCollectedAsync();
    }

    private static async Task OpenAsync(IBrowserContext tabs, string url, string shown, string? button)
    {
        var page = await tabs.NewPageAsync();
        await page.GotoAsync(url);
        await page.Locator("[data-live]").WaitForAsync();
        await page.Locator(shown).First.WaitForAsync();
        if (button is null) return;
        await page.GetByRole(AriaRole.Button, new() { Name = button }).ClickAsync();
        await page.Locator(".mud-dialog, [data-paused]").WaitForAsync();
    }

    private static Task WhenLoggedAsync(ActorSystem system, string text)
    {
        var logged = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var listener = system.ActorOf(actor => actor.Receive<Info>((info, _) =>
        {
            if ($"{info.Message}".Contains(text, StringComparison.Ordinal)) logged.TrySetResult();
        }));
        system.EventStream.Subscribe(listener, typeof(Info));
        return logged.Task.WaitAsync(Hang.Limit);
    }

    private static async Task WriteAsync(InProcessServer server, int count)
    {
        await using var zab = await ZabClient.ConnectAsync($"{ZooKeeperPort.Get(server.System).Endpoint}");
        for (var i = 0; i < count; i++) await zab.SetDataAsync("/", new byte[200_000]);
    }

    /// <summary>Takes a weak reference to the member's current tree, once it has loaded one.</summary>
    private async Task TrackAsync(Zab member, string when)
    {
        var replica = (await member.Actors).Replica;
        await Poll.UntilAsync(
            async () =>
            {
                var tree = await TreeRequest.SendAsync(replica, Hang.Limit);
                if (tree.LastZxid > 0) _trees.Add((when, new WeakReference(tree)));
                return tree.LastZxid > 0;
            },
            Hang.Limit);
    }

    // An archive keeps a tree until its writer's next step, so one collection is not enough.
    private async Task AssertCollectedAsync()
    {
        await Poll.HoldsAsync(
            () =>
            {
                GC.Collect();
                return Task.FromResult(_trees.TrueForAll(static one => !one.Tree.IsAlive));
            },
            TimeSpan.FromSeconds(30), intervalMs: 500);
        var alive = _trees.Where(static one => one.Tree.IsAlive).Select(static one => one.When).Distinct().ToList();
        Assert.True(alive.Count == 0, $"These trees are still in memory: {string.Join("; ", alive)}.");
    }
}
