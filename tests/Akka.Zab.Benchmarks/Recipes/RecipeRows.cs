using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.SideBySide;

namespace Akka.Zab.Benchmarks.Recipes;

/// <summary>
/// Runs each recipe with each system's own library: ours, or Curator. <c>CuratorRecipes.java</c> has the peer of each
/// load under the same name.
/// </summary>
internal static class RecipeRows
{
    /// <summary>The time for a system's repeated turns in all rows, as a multiple of its warm-up.</summary>
    private const double RetryShare = 2.5;

    private const int Small = 100, Large = 64 << 10;

    private static readonly Load[] Loads =
    [
        .. Pair("counter", 1, 20, RecipeLoads.CounterAsync, n => $"adds to one counter, {Count(n, "client")}"),
        .. Pair("ids", 1, 20, RecipeLoads.IdsAsync, n => $"unique ids, {Count(n, "client")}"),
        .. Pair("queue", 10, 10_000, RecipeLoads.BacklogAsync,
            n => $"queue items taken and acknowledged, backlog of {n:n0}"),
        .. Pair("relay", Small, Large, RecipeLoads.RelayAsync,
            n => $"queue items of {Bytes(n)} taken and acknowledged behind a producer"),
        .. Pair("update", Small, Large, RecipeLoads.UpdateAsync, n => $"updates of a group member with {Bytes(n)}"),
        .. Pair("member", Small, Large, RecipeLoads.MemberAsync, n => $"a member with {Bytes(n)} joins and leaves"),
        .. Pair("registry", 10, 1000, RecipeLoads.RegistryAsync, n => $"uncached lookups of {n:n0} service instances"),
        .. Pair("discovery", 10, 1000, ActorLoads.DiscoveryAsync,
            n => $"cached Akka.Discovery lookups of {n:n0} service instances"),
        .. Pair("actor-watch", 1, 1000, ActorLoads.WatchAsync,
            n => $"writes, each until its event has reached {Count(n, "watching actor")}"),
        .. Pair("actor-group", Small, Large, ActorLoads.GroupAsync, n => $"JoinGroup with {Bytes(n)} and LeaveGroup"),
        .. Pair("actor-lock", 1, 100, ActorLoads.SharedLockAsync,
            n => $"shared AcquireLock and ReleaseLock, {Count(n, "actor")}"),
        .. Pair("actor-leader", 1, 1000, ActorLoads.LeaderAsync,
            n => $"JoinElection and LeaveElection, each seen by {Count(n, "FollowLeader actor")}"),
    ];

    public static IEnumerable<Row> Rows => Loads.Select(static load =>
        new Row(load.Key, $"{load.What}, per second", HigherIsBetter: true, Part.Recipes, Group: load.Name));

    public static Task StartAsync(Bench bench) => ShortRows.StartForSingleWritesAsync(bench, new Shape());

    public static async Task RunAsync(IReadOnlyList<Bench> benches, Settings settings)
    {
        using var curator = new CuratorProcess("CuratorRecipes.java");
        if (benches.Any(static bench => bench.Ensemble is ZooKeeperEnsemble)) curator.Start();
        var loads = Array.FindAll(Loads, load => settings.Wants(load.Key));
        var turns = new Turns([.. benches.Select(bench => bench with { Clients = curator.Processes })], settings)
        {
            RetryTimePerRow = TimeSpan.FromSeconds(RetryShare * settings.WarmUpSeconds / loads.Length),
        };
        foreach (var load in loads)
        {
            // All turns share a set-up, which would otherwise count as work of the JIT compilers.
            var opened = new Dictionary<Ensemble, ILoadRun>();
            foreach (var bench in benches)
            {
                await bench.TryAsync(
                    load.Key, async () => opened[bench.Ensemble] = await OpenAsync(load, bench.Ensemble, curator));
            }
            await turns.TakeAsync(load.Key, async bench => opened.TryGetValue(bench.Ensemble, out var run)
                ? [(load.Key, await run.MeasureAsync(settings.Seconds / 2))]
                : []);
            foreach (var bench in benches.Where(bench => opened.ContainsKey(bench.Ensemble)))
                await bench.TryAsync(load.Key, () => opened[bench.Ensemble].DisposeAsync().AsTask());
        }
    }

    private static async Task<ILoadRun> OpenAsync(Load load, Ensemble ensemble, CuratorProcess curator)
    {
        // The first client is at a follower, like most.
        var leader = await ensemble.LeaderAsync();
        string[] hosts = [.. Enumerable.Range(leader, 3).Select(n => ensemble.Host((n % 3) + 1))];
        if (ensemble is not ZooKeeperEnsemble)
            return await LoadRun.OpenAsync(hosts, $"/{load.Key}", run => load.SetUp(run, load.Size));
        await curator.RunAsync($"open {hosts[0]} {load.Name} {load.Size} {string.Join(' ', hosts)}");
        return new CuratorRun(curator, hosts[0]);
    }

    private static IEnumerable<Load> Pair(
        string name, int small, int large, Func<LoadRun, int, Task> setUp, Func<int, string> what) =>
        new[] { small, large }.Select(size => new Load(name, size, what(size), setUp));

    private static string Count(int count, string noun) => count == 1 ? $"one {noun}" : $"{count:n0} {noun}s";

    private static string Bytes(int count) => count < 1024 ? $"{count} bytes" : $"{count >> 10} KB";

    private sealed record Load(string Name, int Size, string What, Func<LoadRun, int, Task> SetUp)
    {
        public string Key => $"{Name}-{Size}";
    }

    private sealed class CuratorRun(CuratorProcess curator, string id) : ILoadRun
    {
        public async Task<double> MeasureAsync(double seconds) =>
            (await curator.RunAsync(FormattableString.Invariant($"run {id} {seconds}")))[0];

        public async ValueTask DisposeAsync() => await curator.RunAsync($"close {id}");
    }
}
