namespace Akka.Zab.Examples;

/// <summary>An in-memory copy of a subtree that always shows one consistent state.</summary>
public class Cache(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(Everywhere))]
    public async Task Read_locally_and_follow_changes(Via via)
    {
        await using var sessions = Sessions(via);
        var zab = await sessions.GetAsync(ct);
        await zab.CreatePathAsync("/config/limits", cancellation: ct);

        await using var cache = await ZnodeCache.StartAsync(sessions, "/config", ct);
        var limits = cache.Current["/config/limits"]; // read from memory, without a request
        Assert.Equal(0, limits.Version);
        Assert.Equal(["/config", "/config/limits"], cache.Current.Keys);

        await using var changes = cache.ReadChangesAsync(ct).GetAsyncEnumerator();
        var next = changes.MoveNextAsync();
        await zab.Transaction()
            .Create("/config/limits/mails", Bytes("10"))
            .Set("/config", Bytes("v2"))
            .CommitAsync(ct);

        await next; // the changes of one transaction arrive together
        Assert.Equal(["/config", "/config/limits/mails"], changes.Current.Select(change => change.Path));
        Assert.Equal("10", Text(cache.Current["/config/limits/mails"].Data));
    }
}
