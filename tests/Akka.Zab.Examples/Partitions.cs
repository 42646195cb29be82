using System.Threading.Channels;

namespace Akka.Zab.Examples;

/// <summary>Partitions: live workers share numbered pieces of work.</summary>
public class Partitions(Ensembles ensembles) : Example(ensembles)
{
    private readonly Channel<int> _started = Channel.CreateUnbounded<int>();

    [Theory, MemberData(nameof(Everywhere))]
    public async Task A_single_worker_runs_all_partitions(Via via)
    {
        await using var sessions = Sessions(via);
        using var shutdown = CancellationTokenSource.CreateLinkedTokenSource(ct);
        var working = WorkAsync(sessions, shutdown.Token);

        Assert.Equal(Enumerable.Range(0, 12), await _started.Reader.ReadAllAsync(ct).Take(12).Order().ToListAsync(ct));

        await shutdown.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => working);
    }

    private async Task WorkAsync(ZabSessions sessions, CancellationToken ct)
    {
        var partitions = new ZabPartitions(sessions, "/work", Environment.MachineName, count: 12)
        {
            OnProblem = problem => Console.Error.WriteLine($"{problem.Message} {problem.Exception}"),
        };
        await partitions.RunAsync(async (partition, hold, stop) =>
        {
            while (!stop.IsCancellationRequested)
                await ProcessBatchAsync(partition, hold.FencingToken, stop); // your code
        }, ct);
    }

    private Task ProcessBatchAsync(int partition, long fencingToken, CancellationToken stop)
    {
        Assert.True(fencingToken > 0);
        _started.Writer.TryWrite(partition);
        return Task.Delay(Timeout.Infinite, stop);
    }
}
