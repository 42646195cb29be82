using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests;

/// <summary>An ephemeral znode that is recreated when it disappears.</summary>
public class PresenceTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    private const string Path = "/workers/w1";

    [Theory, MemberData(nameof(All))]
    public async Task The_znode_is_recreated_after_a_new_session_and_after_a_deletion(Via via)
    {
        var observer = await Client(via);
        await using var sessions = await SessionsAsync(via);
        var presence = new ZabPresence(sessions.GetAsync, Path, [1]);
        await presence.WhenThereAsync(Patient);
        var first = (await observer.GetDataAsync(Path, cancellation: Patient)).Stat;
        await presence.SetDataAsync([2], Patient);
        Assert.Equal([2], (await ReadAsync(observer)).Data);

        await observer.DeleteAsync(Path, cancellation: Patient);
        var second = await NextAsync(observer, first);
        Assert.Equal(first.EphemeralOwner, second.Stat!.Value.EphemeralOwner);
        Assert.Equal([2], second.Data);

        var abandoned = sessions.Current!;
        abandoned.Abandon();
        // The old session's znode is in the way of the new session, until it expires.
        await OneServer.UntilAsync(() => sessions.Current is { } next && next != abandoned);
        await Ensembles.ExpireAsync(via, abandoned);
        var third = await NextAsync(observer, second.Stat.Value);
        Assert.NotEqual(first.EphemeralOwner, third.Stat!.Value.EphemeralOwner);
        Assert.Equal([2], third.Data);

        await presence.DisposeAsync();
        Assert.Null((await ReadAsync(observer)).Stat);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => presence.WhenThereAsync(Patient));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => presence.SetDataAsync([3], Patient));
    }

    [Theory, MemberData(nameof(All))]
    public async Task Creation_waits_until_a_taken_path_is_free(Via via)
    {
        var other = await Client(via);
        var taken = await new ZabGroup(other, "/workers").JoinAsync("w1", [], Patient);
        await using var sessions = await SessionsAsync(via);
        // The stream starts at the current state, so the first attempt waits until the test is reading.
        var reading = new TaskCompletionSource();
        await using var presence = new ZabPresence(
            async cancellationToken =>
            {
                await reading.Task.WaitAsync(cancellationToken);
                return await sessions.GetAsync(cancellationToken);
            }, Path);
        var states = new List<PresenceState>();
        await foreach (var state in presence.ReadStatesAsync(Patient))
        {
            reading.TrySetResult();
            states.Add(state);
            if (state.Failure is NodeExistsException) await taken.DisposeAsync();
            if (state.IsThere) break;
        }
        Assert.Equal(
            [(false, null), (false, typeof(NodeExistsException)), (true, null)],
            states.Select(state => (state.IsThere, state.Failure?.GetType())));
        Assert.Equal((await sessions.GetAsync()).SessionId, (await ReadAsync(other)).Stat!.Value.EphemeralOwner);
    }

    // Akka's messages allow larger requests than ZooKeeper's protocol.
    [Theory, MemberData(nameof(Ensembles.OverTheWire), MemberType = typeof(Ensembles))]
    public async Task Rejected_data_leaves_the_znode_unchanged(Via via)
    {
        var observer = await Client(via);
        await using var sessions = await SessionsAsync(via);
        await using var presence = new ZabPresence(sessions.GetAsync, Path, [1]);
        await presence.WhenThereAsync(Patient);
        await Assert.ThrowsAnyAsync<ZabException>(() => presence.SetDataAsync(new byte[3_000_000], Patient));
        var before = await ReadAsync(observer);
        Assert.Equal([1], before.Data);
        await observer.DeleteAsync(Path, cancellation: Patient);
        Assert.Equal([1], (await NextAsync(observer, before.Stat!.Value)).Data);
    }

    [Fact]
    public async Task A_connection_failure_is_reported_in_the_state()
    {
        await using var sessions = new ZabSessions(_ => throw new ArgumentException("No server of that name."));
        await using var presence = new ZabPresence(sessions.GetAsync, Path);
        await foreach (var state in presence.ReadStatesAsync(Patient))
        {
            if (state.Failure is null) continue;
            Assert.Equal("No server of that name.", state.Failure.Message);
            break;
        }
        Assert.False(presence.IsThere);
        Assert.Throws<ArgumentException>(() => new ZabPresence(sessions.GetAsync, "workers"));
    }

    private async Task<ZabSessions> SessionsAsync(Via via)
    {
        var root = await RootAsync(via);
        return new ZabSessions(_ => Ensembles.ConnectAsync(via, root));
    }

    private async Task<ZnodeState> ReadAsync(ZabClient zab)
    {
        await zab.SyncAsync(Patient);
        await foreach (var state in zab.WatchDataAsync(Path, Patient)) return state;
        throw new InvalidOperationException();
    }

    /// <summary>Waits for the znode that replaces an earlier one.</summary>
    private async Task<ZnodeState> NextAsync(ZabClient zab, Stat before)
    {
        await foreach (var state in zab.WatchDataAsync(Path, Patient))
            if (state.Stat is { } stat && stat.CreatedZxid > before.CreatedZxid) return state;
        throw new InvalidOperationException();
    }

    [Fact]
    public async Task A_presence_that_was_created_without_data_can_be_cleared()
    {
        var zab = await Client(Via.Wire);
        await using var presence = new ZabPresence(_ => ValueTask.FromResult(zab), "/worker");
        await presence.WhenThereAsync(Patient);

        await presence.SetDataAsync([1], Patient);
        await presence.SetDataAsync(null, Patient);

        Assert.Empty((await zab.GetDataAsync("/worker")).Data!);
    }
}
