using System.Net;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Partitions;

/// <summary>The traffic of the coordinating worker. The other workers are only znodes.</summary>
public class PartitionCostTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    [Theory, InlineData(2000, 20), InlineData(2000, 200)]
    public async Task At_ten_times_the_size_the_start_is_linear_and_a_restart_costs_the_same(int count, int workers)
    {
        var small = await MeasureAsync("/small", 200, 20);
        var large = await MeasureAsync("/large", count, workers);

        Assert.InRange(large.Start.Requests, 1, 10 * small.Start.Requests);
        Assert.InRange(large.Start.Bytes, 1, 11 * small.Start.Bytes);
        Assert.InRange(large.Restarts.Requests, 1, 2 * small.Restarts.Requests);
        Assert.InRange(large.Restarts.Bytes, 1, 2 * small.Restarts.Bytes);
    }

    private async Task<(Cost Start, Cost Restarts)> MeasureAsync(string path, int count, int workers)
    {
        var other = await Client(Via.Wire);
        await other.CreatePathAsync(path + "/workers");
        var group = new ZabGroup(other, path + "/workers");
        var members = await Task.WhenAll(Enumerable.Range(0, workers - 1).Select(i => group.JoinAsync($"worker-{i}")));
        using var relay = new CountingRelay(IPEndPoint.Parse(Ensembles.Address(Via.Wire)));
        await using var zab = await ZabClient.ConnectAsync(relay.Address + Root, DenyOpenServer.Options);
        await using var worker = new TestWorker(new ZabPartitions(zab, path, "a", count) { GracePeriod = Patience });
        await OneServer.UntilAsync(() => worker.Holds.Count == count / workers);
        // The first restart shows that the coordinator has finished the reads of its start.
        await RestartAsync(0);
        var start = new Cost(relay.Requests, relay.BytesReceived);

        for (var i = 1; i <= 5; i++) await RestartAsync(i);
        var restarts = new Cost(relay.Requests - start.Requests, relay.BytesReceived - start.Bytes);
        await Task.WhenAll(members.Select(member => member.DisposeAsync().AsTask()));
        return (start, restarts);

        async Task RestartAsync(int i)
        {
            await members[i].DisposeAsync();
            await other.WatchDataAsync(path + "/workers", Patient).FirstAsync(absent => absent.Data is not []);
            members[i] = await group.JoinAsync($"worker-{i}");
            await other.WatchDataAsync(path + "/workers", Patient).FirstAsync(absent => absent.Data is []);
        }
    }

    private sealed record Cost(long Requests, long Bytes);
}
