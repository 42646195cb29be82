namespace Akka.Zab.Examples;

/// <summary>Group membership: which processes are up, and the data that each publishes.</summary>
public class Group(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(Everywhere))]
    public async Task Join_and_list_the_members(Via via)
    {
        await using var sessions = Sessions(via);

        var workers = new ZabGroup(sessions, "/workers");
        await using var membership = await workers.JoinAsync("worker-1", Bytes("idle"), ct);
        await workers.UpdateAsync(membership, Bytes("busy"), ct);

        var members = await workers.GetMembersAsync(ct); // WatchAsync follows the list

        Assert.Equal(("worker-1", "busy"), (Assert.Single(members).Name, Text(members[0].Data)));
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Watch_a_member_join_change_and_leave(Via via)
    {
        await using var sessions = Sessions(via);
        await using var observer = await ConnectAsync(via);
        var workers = new ZabGroup(sessions, "/workers");
        await using var seen = new ZabGroup(observer, "/workers").WatchAsync(ct).GetAsyncEnumerator();
        await seen.MoveNextAsync();
        Assert.Empty(seen.Current);

        var membership = await workers.JoinAsync("worker-1", Bytes("idle"), ct);
        await seen.MoveNextAsync();
        Assert.Equal("idle", Text(Assert.Single(seen.Current).Data));

        await workers.UpdateAsync(membership, Bytes("busy"), ct);
        await seen.MoveNextAsync();
        Assert.Equal("busy", Text(Assert.Single(seen.Current).Data));

        await membership.DisposeAsync(); // a crashed process leaves when its session expires
        await seen.MoveNextAsync();
        Assert.Empty(seen.Current);
    }
}
