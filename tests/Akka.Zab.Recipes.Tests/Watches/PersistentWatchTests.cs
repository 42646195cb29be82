using Akka.Zab.Client;

namespace Akka.Zab.Recipes.Tests;

/// <summary>A persistent watch against real servers, across a reconnect.</summary>
public sealed class PersistentWatchTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    [Theory, MemberData(nameof(OverTheWire))]
    public async Task What_happens_during_a_reconnect_is_replayed_or_reported_as_missed(Via via)
    {
        var other = await Client(via);
        await using var proxy = FaultyProxy.Start(Ensembles.Address(via));
        var options = DenyOpenServer.Options with { SessionTimeout = Patience };
        await using var zab = await ZabClient.ConnectAsync($"127.0.0.1:{proxy.Port}{Root}", options);
        await zab.AddWatchAsync("/a", AddWatchMode.PersistentRecursive);
        await zab.AddWatchAsync("/b");
        await other.CreateAsync("/a", []);
        Assert.Equal(["/a"], await NextAsync(1));

        proxy.Become(Fault.Reset);
        await zab.ReadStatesAsync(Patient).FirstAsync(static state => state == ConnectionState.Disconnected);
        foreach (var path in (string[])["/a/1", "/b", "/a/2"]) await other.CreateAsync(path, []);
        proxy.Become(Fault.None);
        await zab.SyncAsync(Patient);
        await other.CreateAsync("/a/last", []);

        if (via == Via.Wire)
        {
            Assert.Equal(["/a/1", "/b", "/a/2"], await NextAsync(3));
        }
        else
        {
            Assert.Equal(ZabError.ChangesForgotten, (await Assert.ThrowsAsync<ZabException>(() => NextAsync(1))).Error);
        }
        Assert.Equal(["/a/last"], await NextAsync(1));

        async Task<string[]> NextAsync(int count) =>
            await zab.ReadWatchEventsAsync(Patient).Take(count).Select(static fired => fired.Path).ToArrayAsync();
    }
}
