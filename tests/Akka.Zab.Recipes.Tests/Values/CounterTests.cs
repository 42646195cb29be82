using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests;

/// <summary>A counter to which the leader adds, on real servers.</summary>
public sealed class CounterTests
{
    [Theory, InlineData(false), InlineData(true)]
    public async Task Twenty_clients_need_one_transaction_for_each_add(bool overAkka)
    {
        await using var server = await OneServer.StartAsync(OneServer.Remoting);
        await using var application = await OneServer.StartAsync(OneServer.Remoting);
        var clients = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => overAkka
            ? ZabClient.ConnectAsync(application.System, [server.RemoteAddress])
            : ZabClient.ConnectAsync(server.Address)));
        await new ZabCounter(clients[0], "/n").AddAsync(0);
        var before = (await clients[0].GetDataAsync("/n")).Stat;

        var sums = await Task.WhenAll(clients.Select(static zab => AddInLoopAsync(zab, 10)));

        var after = (await clients[0].GetDataAsync("/n")).Stat;
        foreach (var zab in clients) await zab.DisposeAsync();
        Assert.Equal(Enumerable.Sequence(1L, 200, 1), sums.SelectMany(static own => own).Order());
        Assert.Equal(200, after.ModifiedZxid - before.ModifiedZxid);
    }

    [Fact]
    public async Task An_add_whose_reply_is_lost_counts_once_and_returns_its_own_sum()
    {
        await using var server = await OneServer.StartAsync();
        await using var proxy = FaultyProxy.Start(server.Address);
        await using var zab = await ZabClient.ConnectAsync($"127.0.0.1:{proxy.Port}");
        await using var other = await ZabClient.ConnectAsync(server.Address);
        await new ZabCounter(zab, "/n").AddAsync(1_000_000);
        var lost = proxy.LoseReply(static bytes => bytes.AsSpan().IndexOf("1000042"u8) >= 0);

        var add = new ZabCounter(zab, "/n").AddAsync(42);
        await lost.WaitAsync(Hang.Limit);
        var later = await new ZabCounter(other, "/n").AddAsync();

        Assert.Equal((1_000_042, 1_000_043), (await add.WaitAsync(Hang.Limit), later));
        Assert.Equal(1_000_043, await new ZabCounter(other, "/n").AddAsync(0));
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task An_add_counts_once_through_a_reconnect_and_a_leaders_kill()
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync(3);
        var clients = await Task.WhenAll(Enumerable.Range(0, 6).Select(_ => ensemble.ConnectAsync()));
        await new ZabCounter(clients[0], "/n").AddAsync(0);

        var sums = await Task.WhenAll(clients.Select((zab, index) => AddInLoopAsync(zab, 40, async done =>
        {
            if (done == 5) ensemble.Disconnect(clients[(index + 1) % clients.Length]);
            if (done == 20 && index == 0) await ensemble.KillLeaderAsync();
        })));

        Assert.Equal(Enumerable.Sequence(1L, 240, 1), sums.SelectMany(static own => own).Order());
        Assert.Equal(240, await new ZabCounter(clients[0], "/n").AddAsync(0));
    }

    [Fact]
    public async Task A_watch_and_the_history_see_an_add_as_a_set()
    {
        await using var server = await OneServer.StartAsync();
        await using var zab = await ZabClient.ConnectAsync(server.Address);
        var counter = new ZabCounter(zab, "/n");
        await counter.AddAsync();
        await zab.GetDataAsync("/n", watch: true);

        await counter.AddAsync(5);
        await counter.AddAsync();

        using var timeout = new CancellationTokenSource(Hang.Limit);
        var fired = await zab.ReadWatchEventsAsync(timeout.Token).FirstAsync();
        Assert.Equal((WatchEventType.NodeDataChanged, "/n"), (fired.Type, fired.Path));
        Assert.Equal("6"u8.ToArray(), (await zab.GetDataAtAsync("/n", HistoryPoint.FromZxid(fired.Zxid))).Data);
    }

    [Theory]
    [InlineData("deleted", null)]
    [InlineData("many", typeof(InvalidDataException))]
    [InlineData("9223372036854775807", typeof(OverflowException))]
    [InlineData("read-only", typeof(NoAuthException))]
    [InlineData("write-only", typeof(NoAuthException))]
    public async Task A_change_between_two_adds_has_its_documented_effect(string change, Type? error)
    {
        await using var server = await OneServer.StartAsync();
        await using var zab = await ZabClient.ConnectAsync(server.Address);
        await AddInLoopAsync(zab, 3);
        await (change switch
        {
            "deleted" => (Task)zab.DeleteAsync("/n"),
            "read-only" => zab.SetAclAsync("/n", Acl.ReadOnly),
            "write-only" => zab.SetAclAsync("/n", [new Acl(Permissions.Write, "world", "anyone")]),
            _ => zab.SetDataAsync("/n", System.Text.Encoding.ASCII.GetBytes(change)),
        });

        var add = new ZabCounter(zab, "/n").AddAsync().WaitAsync(Hang.Limit);

        if (error is null) Assert.Equal(1, await add);
        else await Assert.ThrowsAsync(error, () => add);
    }

    private static async Task<List<long>> AddInLoopAsync(ZabClient zab, int count, Func<int, Task>? between = null)
    {
        var (counter, sums) = (new ZabCounter(zab, "/n"), new List<long>());
        while (sums.Count < count)
        {
            sums.Add(await counter.AddAsync().WaitAsync(Hang.Limit));
            if (between is not null) await between(sums.Count);
        }
        return sums;
    }
}
