using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Recipes.Tests.Processes;

namespace Akka.Zab.Recipes.Tests;

/// <summary>A recipe's recursive watch beside other watches on its path, which ZooKeeper 3.8 would replace.</summary>
public class MixedWatchTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    [Theory, MemberData(nameof(Ensembles.OverTheWire), MemberType = typeof(Ensembles))]
    public async Task A_child_watch_continues_also_after_a_reconnect(Via via)
    {
        var other = await Client(via);
        await using var proxy = FaultyProxy.Start(Ensembles.Address(via));
        await using var zab = await ZabClient.ConnectAsync($"127.0.0.1:{proxy.Port}{Root}", DenyOpenServer.Options);
        await zab.CreateAsync("/g", []);
        await using var children = zab.WatchChildrenAsync("/g", Patient).GetAsyncEnumerator();
        await using var members = new ZabGroup(zab, "/g").WatchAsync(Patient).GetAsyncEnumerator();
        await ExpectAsync(0);
        await other.CreateAsync("/g/a", []);
        await ExpectAsync(1);

        var lost = proxy.LoseReply(static _ => true);
        await zab.SyncAsync(Patient);
        await lost.WaitAsync(Patient);
        await other.CreateAsync("/g/b", []);
        await ExpectAsync(2);

        async Task ExpectAsync(int count)
        {
            Assert.True(await children.MoveNextAsync() && await members.MoveNextAsync());
            Assert.Equal((count, count), (children.Current!.Names.Count, members.Current.Count));
        }
    }

    [Theory, MemberData(nameof(All))]
    public async Task A_persistent_watch_reports_each_child_once(Via via)
    {
        var zab = await Client(via);
        await zab.CreateAsync("/g", []);
        await using var members = new ZabGroup(zab, "/g").WatchAsync(Patient).GetAsyncEnumerator();
        await members.MoveNextAsync();
        await zab.AddWatchAsync("/g");
        for (var count = 1; count <= 3; count++)
        {
            // A one-shot watch makes every server send its own child event.
            if (count == 3) await zab.GetChildrenAsync("/g", watch: true);
            await zab.CreateAsync($"/g/{count}", []);
            await members.MoveNextAsync();
            Assert.Equal(count, members.Current.Count);
        }
        await zab.SetDataAsync("/g", [1]);

        Assert.Equal(3, await zab.ReadWatchEventsAsync(Patient)
            .TakeWhile(static fired => fired.Type != WatchEventType.NodeDataChanged).CountAsync());
    }
}
