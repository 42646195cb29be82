namespace Akka.Zab.Examples;

/// <summary>Two-phase commit across services, without blocking on a failed coordinator.</summary>
public class TwoPhaseCommit(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(Everywhere))]
    public async Task Commit_when_all_vote_yes(Via via)
    {
        await using var sessions = Sessions(via);

        var orders = new ZabTwoPhaseCommit(sessions, "/orders");
        await orders.BeginAsync("order-1", ["stock", "payment"], Bytes("3 apples"), ct);

        // Each participant first stores what it needs to commit and to roll back, and then votes.
        var timeout = TimeSpan.FromSeconds(30);
        Decision[] decisions = await Task.WhenAll(
            orders.VoteAsync("order-1", "stock", yes: true, timeout, ct),
            orders.VoteAsync("order-1", "payment", yes: true, timeout, ct));

        Assert.Equal([Decision.Commit, Decision.Commit], decisions);
        Assert.Equal("3 apples", Text(await orders.GetDataAsync("order-1", ct)));
        await orders.ForgetAsync("order-1", ct); // once every participant has applied the decision
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Abort_when_a_participant_does_not_vote(Via via)
    {
        await using var bank = await ConnectAsync(via);
        await using (var coordinator = await ConnectAsync(via))
        {
            await new ZabTwoPhaseCommit(coordinator, "/transfers")
                .BeginAsync("t-2", ["bank", "shop"], Bytes("10 to the shop"), ct);
        } // the coordinator is gone, and the shop never votes

        var transfers = new ZabTwoPhaseCommit(bank, "/transfers");
        var timeout = TimeSpan.FromMilliseconds(100);
        Assert.Equal(Decision.Abort, await transfers.VoteAsync("t-2", "bank", yes: true, timeout, ct));
        // A late participant gets the same decision, regardless of its vote.
        Assert.Equal(Decision.Abort, await transfers.VoteAsync("t-2", "shop", yes: true, timeout, ct));
    }
}
