namespace Akka.Zab.Examples;

/// <summary>Leader election: one process leads, and the next candidate takes over when it stops.</summary>
public class LeaderElection(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(Everywhere))]
    public async Task Lead_until_you_step_down(Via via)
    {
        await using var a = await ConnectAsync(via);
        await using var b = await ConnectAsync(via);
        var (first, second) = (new ZabElection(a, "/election", "node-1"), new ZabElection(b, "/election", "node-2"));

        var lead = await first.LeadAsync(ct);
        var waiting = second.LeadAsync(ct); // completes when node-1 steps down
        Assert.Equal("node-1", (await second.GetLeaderAsync(ct))?.Id);

        // A leader passes FencingToken with its writes to other systems, and stops when Lost is cancelled.
        Assert.False(lead.Lost.IsCancellationRequested);
        await lead.DisposeAsync();

        await using var next = await waiting;
        Assert.True(next.FencingToken > lead.FencingToken);
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Run_work_while_leading(Via via)
    {
        await using var sessions = Sessions(via);
        using var shutdown = CancellationTokenSource.CreateLinkedTokenSource(ct);
        var ran = new TaskCompletionSource<long>();

        Task SendBillsAsync(long fencingToken, CancellationToken stop)
        {
            ran.TrySetResult(fencingToken);
            return Task.Delay(Timeout.Infinite, stop);
        }

        async Task RunAsync(CancellationToken ct)
        {
            // Runs the work whenever this process leads, until ct is cancelled.
            var election = new ZabElection(sessions, "/leaders/billing", id: "node-1");
            await election.RunWhileLeadingAsync((lead, stop) => SendBillsAsync(lead.FencingToken, stop), ct);
        }

        var running = RunAsync(shutdown.Token);
        Assert.True(await ran.Task.WaitAsync(ct) > 0);
        await shutdown.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Watch_the_leader(Via via)
    {
        await using var zab = await ConnectAsync(via);
        await using var observer = await ConnectAsync(via);
        var lead = await new ZabElection(zab, "/election", "node-1").LeadAsync(ct);
        var next = new ZabElection(zab, "/election", "node-2").LeadAsync(ct);
        await observer.SyncAsync(ct); // makes the other client's writes visible

        var leaders = new List<string?>();
        await foreach (var leader in new ZabElection(observer, "/election", "").WatchLeaderAsync(ct))
        {
            leaders.Add(leader?.Id); // null while there is no candidate
            if (leaders.Count == 2) break;
            await lead.DisposeAsync();
        }

        Assert.Equal(["node-1", "node-2"], leaders);
        await (await next).DisposeAsync();
    }
}
