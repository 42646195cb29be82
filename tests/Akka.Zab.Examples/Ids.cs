namespace Akka.Zab.Examples;

/// <summary>Unique ids and unique names.</summary>
public class Ids(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(Everywhere))]
    public async Task Generate_increasing_ids(Via via)
    {
        await using var sessions = Sessions(via);

        var orderIds = new ZabIds(sessions, "/ids/orders");
        long id = await orderIds.NextAsync(ct);

        Assert.True(await orderIds.NextAsync(ct) > id);
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Claim_a_name_or_keep_one_across_restarts(Via via)
    {
        await using var sessions = Sessions(via);
        var zab = await sessions.GetAsync(ct);

        var names = new ZabNames(sessions, "/names", owner: "machine-7");

        // "worker-1", "worker-2", ...: held until it is disposed or the session ends.
        await using var worker = await names.ClaimNextAsync("worker-", ct);

        // Kept across restarts, until GiveUpAsync. Null if another owner has the name.
        var kept = await names.TryKeepAsync("archive", ct);

        Assert.Equal("worker-1", worker.Name);
        Assert.Null(await names.TryClaimAsync("worker-1", ct));
        Assert.NotNull(kept);
        Assert.Equal(kept, await names.FindAsync("archive", ct));
        Assert.Null(await new ZabNames(zab, "/names", "machine-8").TryKeepAsync("archive", ct));
        await names.GiveUpAsync("archive", ct);
        Assert.Null(await names.FindAsync("archive", ct));
    }
}
