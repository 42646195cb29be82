namespace Akka.Zab.Examples;

/// <summary>Watch streams: they continue across reconnects and never repeat a state.</summary>
public class Watching(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(Everywhere))]
    public async Task A_subtree(Via via)
    {
        await using var zab = await ConnectAsync(via);
        await zab.CreatePathAsync("/config/limits", cancellation: ct);

        var seen = new List<string>();
        await foreach (var changes in zab.WatchSubtreeAsync("/config", ct))
        {
            foreach (var change in changes) seen.Add($"{(change.Before is null ? "+" : "-")}{change.Path}");
            if (seen.Count == 3) break;
            await zab.DeleteAsync("/config/limits", cancellation: ct);
        }

        // The first batch has the existing znodes; later batches have the changes.
        Assert.Equal(["+/config", "+/config/limits", "-/config/limits"], seen);
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task The_children_of_a_znode(Via via)
    {
        await using var zab = await ConnectAsync(via);
        await zab.CreateAsync("/jobs", null, cancellation: ct);

        // Yields the current children, and then each new list. Null means that /jobs does not exist.
        await foreach (var children in zab.WatchChildrenAsync("/jobs", ct))
        {
            if (children?.Names is ["job-1"]) break;
            await zab.CreateAsync("/jobs/job-1", null, cancellation: ct);
        }
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task The_connection(Via via)
    {
        var zab = await ConnectAsync(via);
        var seen = new List<ConnectionState>();
        await foreach (var state in zab.ReadStatesAsync(ct))
        {
            seen.Add(state); // Disconnected: requests wait. Expired: open a new client.
            if (state == ConnectionState.Connected) _ = zab.DisposeAsync().AsTask();
        }
        Assert.Equal([ConnectionState.Connected, ConnectionState.Closed], seen);
    }
}
