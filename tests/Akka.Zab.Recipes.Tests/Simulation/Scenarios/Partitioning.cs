using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Recipes.Tests.Partitions;

namespace Akka.Zab.Recipes.Tests.Simulation.Scenarios;

/// <summary>
/// Workers with default settings stop, crash and fail during the faults. Afterwards the partitions settle, a rolling
/// restart moves none, and a departed worker's share moves when its grace period ends.
/// </summary>
internal sealed class Partitioning(Stage stage)
{
    private const int Count = 7;

    private readonly Place[] _places = [new(stage), new(stage), new(stage)];
    private readonly TestWorker[] _workers = new TestWorker[3];

    public static Task RunAsync(Stage stage) => new Partitioning(stage).PlayAsync();

    private async Task PlayAsync()
    {
        // Two workers that share a session cannot tell their creates apart by it.
        var sharesSession = stage.Chance.Next(3) == 0;
        if (sharesSession) _places[1] = _places[0];
        await stage.AllAsync(Enumerable.Range(0, 3).Select(ChurnAsync));
        await SettleAsync(_workers);

        for (var i = 0; i < 3; i++) await RestartAsync(i, crash: !sharesSession && stage.Chance.Next(2) == 0);

        // The next coordinator must not restart the grace period of 15 s.
        await _workers[2].DisposeAsync();
        await stage.PassSecondsAsync(10);
        var next = await _places[1].ProcessAsync();
        var (starts, missing) = (_workers[1].Starts, Count - _workers[1].Holds.Count);
        await _workers[0].DisposeAsync();
        await stage.PassSecondsAsync(12);
        var assignment = PartitionAssignment.Parse((await next.Zab.GetDataAsync("/work/assignment")).Data)!;
        Assert.Equal(["w0", "w1"], assignment.Shares.Keys);
        await SettleAsync(_workers[1]);
        Assert.Equal(starts + missing, _workers[1].Starts);

        await _workers[1].DisposeAsync();
        await stage.NothingIsLeftAsync("/work/owners", "/work/workers", "/work/coordinator");
    }

    private async Task ChurnAsync(int i)
    {
        var process = await StartAsync(i);
        // The last fault can outlast the faulty period by three session timeouts.
        for (var calm = 0; calm < 15; calm += stage.IsOver ? 1 : 0)
        {
            await stage.PassSecondsAsync(1);
            if (stage.World.IsFaulty && !process.IsPaused && !process.IsGone && stage.Chance.Next(12) == 0)
            {
                if (stage.Chance.Next(2) == 0) process.Die();
                await _workers[i].DisposeAsync();
                await stage.PassSecondsAsync(stage.Chance.Next(20));
            }
            if (!_workers[i].Run.IsCompleted) continue;
            if (_workers[i].Run.Exception is { InnerException: not SessionExpiredException }) await _workers[i].Run;
            process = await StartAsync(i);
        }
    }

    private async Task RestartAsync(int i, bool crash)
    {
        var (share, starts) = (_workers[i].Share, _workers.Select(worker => worker.Starts).ToArray());
        if (crash) (await _places[i].ProcessAsync()).Die();
        await _workers[i].DisposeAsync();
        await stage.PassSecondsAsync(stage.Chance.Next(6));
        await StartAsync(i);
        await SettleAsync(_workers);
        starts[i] = share.Length;
        Assert.Equal(share, _workers[i].Share);
        Assert.Equal(starts, _workers.Select(worker => worker.Starts));
    }

    private async Task<Process> StartAsync(int i)
    {
        var process = await _places[i].ProcessAsync();
        var partitions = new ZabPartitions(process.Zab, "/work", $"w{i}", Count)
        {
            OnProblem = problem =>
            {
                if (problem.Exception is { } failure and not TimeoutException) stage.World.Fail(failure);
            },
        };
        _workers[i] = new TestWorker(partitions, (partition, hold, stop) => WorkAsync(process, partition, hold, stop));
        return process;
    }

    private async Task WorkAsync(Process process, int partition, Hold hold, CancellationToken stop)
    {
        stage.Took(process, hold, $"partition {partition}");
        var fails = stage.World.IsFaulty && stage.Chance.Next(5) == 0;
        if (!fails) await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await stage.Pass(process, 1_000, 500_000);
        stage.Use(hold, $"partition {partition}");
        stage.Leaves(hold);
        if (fails) throw new TimeoutException();
    }

    private Task SettleAsync(params TestWorker[] workers) =>
        stage.SettleAsync(() => TestWorker.AreSettled(Count, workers));
}
