using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests;

/// <summary>A copy of a subtree that follows the original.</summary>
public class ZnodeCacheTests(Ensembles ensembles) : IClassFixture<Ensembles>
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public static TheoryData<Via> All => Ensembles.All;

    [Theory, MemberData(nameof(All))]
    public async Task It_has_what_was_there_and_follows_what_happens(Via via)
    {
        using var patience = new CancellationTokenSource(Patience);
        var root = await ensembles.RootAsync(via);
        await using var zab = await ensembles.ConnectAsync(via, root);
        await using var other = await ensembles.ConnectAsync(via, root);
        await other.CreatePathAsync("/c/a/b");
        await using var cache = await ZnodeCache.StartAsync(zab, "/c", patience.Token);
        Assert.Equal(["/c", "/c/a", "/c/a/b"], cache.Current.Keys);
        await using var changes = cache.ReadChangesAsync(patience.Token).GetAsyncEnumerator();

        var next = changes.MoveNextAsync();
        await other.SetDataAsync("/c/a", [1]);
        Assert.True(await next);
        var change = Assert.Single(changes.Current);
        Assert.Equal(("/c/a", 0, 1), (change.Path, change.Before!.Version, change.After!.Version));
        Assert.Equal([1], cache.Current["/c/a"].Data!);

        next = changes.MoveNextAsync();
        await other.CreateAsync("/cc", []); // beside it
        await other.MultiAsync(
            [new Delete("/c/a/b"), new Create("/c/d", [], zab.DefaultAcl), new SetData("/c/a", [2])]);
        Assert.True(await next);
        Assert.Equal(["/c/a", "/c/a/b", "/c/d"], changes.Current.Select(one => one.Path).Order());
        Assert.Equal(["/c", "/c/a", "/c/d"], cache.Current.Keys);

        next = changes.MoveNextAsync();
        await other.DeleteTreeAsync("/c");
        while (await next && cache.Current.Count > 0) next = changes.MoveNextAsync();
        Assert.Empty(cache.Current);
    }

    [Theory, MemberData(nameof(All))]
    public async Task What_one_transaction_changes_is_never_seen_by_halves(Via via)
    {
        using var patience = new CancellationTokenSource(Patience);
        var root = await ensembles.RootAsync(via);
        await using var zab = await ensembles.ConnectAsync(via, root);
        await using var other = await ensembles.ConnectAsync(via, root);
        foreach (var path in new[] { "/r", "/r/x", "/r/y", "/r/z" }) await other.CreateAsync(path, [0]);
        await using var cache = await ZnodeCache.StartAsync(zab, "/r", patience.Token);
        await using var changes = cache.ReadChangesAsync(patience.Token).GetAsyncEnumerator();
        var next = changes.MoveNextAsync();
        var writing = Task.Run(async () =>
        {
            for (byte i = 1; i <= 100; i++)
                await other.MultiAsync([.. "xyz".Select(name => new SetData($"/r/{name}", [i]))]);
        });
        var last = 0;
        while (last < 100)
        {
            Assert.True(await next);
            var state = changes.Current.Select(change => (int)change.After!.Data![0]).Distinct().ToList();
            Assert.Single(state);
            Assert.Equal(3, changes.Current.Count);
            Assert.True(state[0] > last);
            last = state[0];
            if (last < 100) next = changes.MoveNextAsync();
        }
        await writing;
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task It_loads_more_data_than_fits_in_one_reply()
    {
        using var patience = new CancellationTokenSource(Patience);
        await using var zab = await ensembles.ConnectAsync(Via.Wire, await ensembles.RootAsync(Via.Wire));
        await zab.CreateAsync("/c", []);
        var data = new byte[900_000];
        for (var i = 0; i < 80; i++) await zab.CreateAsync($"/c/{i}", data);
        await using (var cache = await ZnodeCache.StartAsync(zab, "/c", patience.Token))
            Assert.Equal(80, cache.Current.Values.Count(znode => znode.Data?.Length == data.Length));
        await zab.DeleteTreeAsync("/c");
    }

    [Theory, MemberData(nameof(Ensembles.OverTheWire), MemberType = typeof(Ensembles))]
    public async Task Only_a_znode_that_exceeds_the_frame_by_itself_fails_it(Via via)
    {
        using var patience = new CancellationTokenSource(Patience);
        var root = await ensembles.RootAsync(via);
        await using var writer = await ensembles.ConnectAsync(via, root);
        await using var zab = await ZabClient.ConnectAsync(
            ensembles.Address(via) + root, new ZabClientOptions { MaxFrame = 4096 });
        for (var i = 0; i < 10; i++) await writer.CreateAsync($"/{i}", new byte[3000]);
        await using (var cache = await ZnodeCache.StartAsync(zab, "/", patience.Token))
            Assert.Equal(11, cache.Current.Count);
        await writer.CreateAsync("/large", new byte[5000]);
        var failure = await Assert.ThrowsAnyAsync<ZabException>(() => ZnodeCache.StartAsync(zab, "/", patience.Token));
        Assert.Contains("/large", failure.Message, StringComparison.Ordinal);
        Assert.Contains("MaxFrame", failure.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(Via.Akka), InlineData(Via.Wire)]
    public async Task The_server_keeps_a_pinned_tree_across_requests_and_refuses_an_unknown_step(Via via)
    {
        await using var zab = await ensembles.ConnectAsync(via, await ensembles.RootAsync(via));
        Task<Reply> ReadAsync(PinStep step) =>
            zab.CallAsync(new PinnedRead(1, step, new MultiRead([new GetData("/a")])), default);
        await zab.CreateAsync("/a", [1]);
        await ReadAsync(PinStep.Open);
        await zab.DeleteAsync("/a");
        Assert.Equal(new ErrorReply(ZabError.MarshallingError), await ReadAsync((PinStep)7));
        Assert.IsType<DataReply>(Assert.IsType<MultiReply>(await ReadAsync(PinStep.Continue)).Results[0]);
        await ReadAsync(PinStep.Close);
        Assert.Equal(new ErrorReply(ZabError.ChangesForgotten), await ReadAsync(PinStep.Continue));
    }

    [Theory, MemberData(nameof(All))]
    public async Task The_last_cache_that_is_disposed_removes_the_watch(Via via)
    {
        await using var zab = await ensembles.ConnectAsync(via, await ensembles.RootAsync(via));
        var (first, second) = (await ZnodeCache.StartAsync(zab, "/c"), await ZnodeCache.StartAsync(zab, "/c"));
        var check = new CheckWatches("/c", WatchType.Any);
        await first.DisposeAsync();
        Assert.IsType<DoneReply>(await zab.CallAsync(check, default));
        await second.DisposeAsync();
        using var patience = new CancellationTokenSource(Patience);
        while (await zab.CallAsync(check, patience.Token) is DoneReply) await zab.SyncAsync(patience.Token);
    }

    [Theory, MemberData(nameof(All))]
    public async Task It_ends_with_the_session(Via via)
    {
        using var patience = new CancellationTokenSource(Patience);
        var root = await ensembles.RootAsync(via);
        var zab = await ensembles.ConnectAsync(via, root);
        await using var cache = await ZnodeCache.StartAsync(zab, "/none", patience.Token);
        Assert.Empty(cache.Current);
        await using var changes = cache.ReadChangesAsync(patience.Token).GetAsyncEnumerator();
        var next = changes.MoveNextAsync();
        await zab.DisposeAsync();
        await Assert.ThrowsAsync<SessionExpiredException>(() => next.AsTask());
    }
}
