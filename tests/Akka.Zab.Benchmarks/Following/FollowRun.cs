using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.SideBySide;
using Akka.Zab.Client;

namespace Akka.Zab.Benchmarks.Following;

/// <summary>
/// Compares <c>Follow</c> on Akka.Zab with <c>CuratorCache</c> on the tuned ZooKeeper. One client updates a znode of
/// 100 bytes and waits until another has seen it. Both are connected to the same follower of three servers.
/// </summary>
/// <remarks>
/// Each library answers three commands. "open HOST ROOT" returns the milliseconds of the first load and the number of
/// znodes. "write SECONDS PATH..." returns the median and 99th percentile in milliseconds, and the microseconds of CPU
/// time and the allocated bytes per update. After "close", it measures the writes alone, whose cost is subtracted.
/// </remarks>
internal static class FollowRun
{
    private const int Rounds = 3, FolderSize = 1000, WarmUpTurns = 10;

    private static readonly int[] Sizes = [10, 100_000];

    private static readonly (string Title, string Format)[] Rows =
    [
        ("first load, ms", "n0"), ("from a write to its message, median, ms", "n2"), ("99th percentile, ms", "n2"),
        ("the write alone, median, ms", "n2"), ("the follower's CPU time per update, µs", "n0"),
        ("the follower's allocation per update, bytes", "n0"),
    ];

    /// <param name="seconds">The duration of one measurement.</param>
    /// <param name="work">A folder for the servers' data.</param>
    public static async Task RunAsync(int seconds, string work)
    {
        ILookup<int, double[]> ours, theirs;
        await using (var ensemble = new ZabEnsemble(Path.Combine(work, "zab")))
        {
            await using var actor = new ActorFollower();
            ours = await MeasureAsync(ensemble, actor.RunAsync, seconds);
        }
        await using (var ensemble = new ZooKeeperEnsemble(Path.Combine(work, "tuned"), isTuned: true))
        {
            using var curator = new CuratorProcess("CuratorFollow.java");
            theirs = await MeasureAsync(ensemble, curator.RunAsync, seconds);
        }

        Console.WriteLine($"| | `Follow` | `CuratorCache`, tuned {await ZooKeeperEnsemble.ReleaseAsync()} |");
        Console.WriteLine("|---|---:|---:|");
        foreach (var size in Sizes)
        {
            foreach (var (row, (title, format)) in Rows.Index())
            {
                Console.WriteLine(
                    $"| {size:n0} znodes: {title} | {Median(ours[size], row, format)} "
                    + $"| {Median(theirs[size], row, format)} |");
            }
        }
    }

    private static string Median(IEnumerable<double[]> rounds, int row, string format) =>
        rounds.Select(round => round[row]).Order().ElementAt(Rounds / 2).ToString(format, null);

    private static async Task<ILookup<int, double[]>> MeasureAsync(
        Ensemble ensemble, Func<string, Task<double[]>> run, int seconds)
    {
        await ensemble.StartAsync(new Shape());
        var host = ensemble.Host(await ensemble.LeaderAsync() % 3 + 1);
        var trees = new Dictionary<int, string>();
        foreach (var size in Sizes) trees[size] = await FillAsync(host, size);

        await run($"open {host} /{Sizes[0]}");
        await run($"write {WarmUpTurns * seconds} {trees[Sizes[0]]}");
        await run("close");
        var samples = new List<(int Size, double[] Values)>();
        foreach (var size in Enumerable.Repeat(Sizes, Rounds).SelectMany(static sizes => sizes))
        {
            var load = await run($"open {host} /{size}");
            if (load[1] != size) throw new InvalidOperationException($"/{size} was loaded with {load[1]} znodes.");
            // The collection of the load's garbage is not a cost of the updates.
            await run($"write 1 {trees[size]}");
            var followed = await run($"write {seconds} {trees[size]}");
            await run("close");
            var alone = await run($"write {seconds} {trees[size]}");
            samples.Add((
                size, [load[0], followed[0], followed[1], alone[0], followed[2] - alone[2], followed[3] - alone[3]]));
        }
        return samples.ToLookup(static sample => sample.Size, static sample => sample.Values);
    }

    /// <summary>Creates a subtree of this many znodes, and returns about a thousand paths from all its parts.</summary>
    private static async Task<string> FillAsync(string host, int size)
    {
        // The folders keep each list of children below the 1 MB that ZooKeeper's client accepts.
        string[] paths =
        [
            $"/{size}",
            .. Enumerable.Range(0, size - 1)
                .Select(i => $"/{size}/{i / FolderSize}{(i % FolderSize == 0 ? "" : $"/{i}")}"),
        ];
        await using var zab = await ZabClient.ConnectAsync(host);
        foreach (var batch in paths.Chunk(FolderSize))
            await zab.MultiAsync([.. batch.Select(static path => new Create(path, new byte[100], Acl.Open))]);
        return string.Join(' ', paths.Where((_, i) => i % Math.Max(1, size / 1000) == 0));
    }
}
