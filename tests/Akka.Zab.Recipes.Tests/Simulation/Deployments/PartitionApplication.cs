using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Simulation.Deployments;

/// <summary>Shares partitions with the default settings. Each revision changes the count.</summary>
internal sealed class PartitionApplication(Stage stage) : IApplication
{
    private readonly HeldWork[] _work = [.. Enumerable.Range(0, 7).Select(i => new HeldWork(stage, $"partition {i}"))];
    private int _count = 1;

    public string[] Parents => ["/work/owners", "/work/workers", "/work/coordinator"];

    public long Pause => _work.Take(_count).Max(work => work.Pause);

    private IEnumerable<Pod?> Owners => _work.Select(work => work.Owner);

    public Task RunAsync(Pod pod, Process process, CancellationToken stop) =>
        new ZabPartitions(process.Zab, "/work", pod.Name, CountOf(pod))
        {
            OnProblem = problem =>
            {
                if (problem.Exception is { } failure) stage.World.Fail(failure);
            },
        }.RunAsync((partition, hold, token) =>
        {
            if (hold.IsHeld) _count = CountOf(pod);
            Assert.True(Owners.OfType<Pod>().All(owner => CountOf(owner) == _count), "Two counts are in use.");
            return _work[partition].RunAsync(pod, process, hold, token);
        }, stop);

    public bool IsSettled(IReadOnlyList<Pod> pods)
    {
        int[] shares = [.. pods.Select(pod => Owners.Count(owner => owner == pod))];
        return shares.Sum() == CountOf(pods[0]) && shares.Max() - shares.Min() <= 1;
    }

    public async Task CheckAsync(IReadOnlyList<Pod> pods)
    {
        // Slow stops and the grace periods of the last rollout end first.
        await stage.PassSecondsAsync(16);
        var (owners, starts) = (Owners.ToArray(), _work.Sum(work => work.Starts));
        var zab = (await stage.StartAsync()).Zab;
        await zab.SetDataAsync("/work/assignment", "partitions 2\n0-1 undone\n"u8.ToArray());
        await stage.PassSecondsAsync(3);
        Assert.Equal(_count, PartitionAssignment.Parse((await zab.GetDataAsync("/work/assignment")).Data)!.Count);
        Assert.Equal(starts, _work.Sum(work => work.Starts));

        // A restarted container keeps the name of its pod.
        pods[stage.Chance.Next(pods.Count)].Crash();
        await stage.PassSecondsAsync(1);
        await stage.SettleAsync(() => Owners.SequenceEqual(owners));
    }

    private static int CountOf(Pod pod) => 5 + (pod.Revision % 3);
}
