using System.Diagnostics;
using Akka.Zab.Client.Recipes;
using Akka.Zab.TestKit;

namespace Akka.Zab.Benchmarks;

/// <summary>Measures what a test pays for the TestKit's servers and faults.</summary>
internal static class TestKitBenchmark
{
    private static readonly (string Name, Func<Task<TimeSpan>> Run)[] Rows =
    [
        ("start one server", static () => StartAsync(1)),
        ("start three servers", static () => StartAsync(3)),
        ("test a lock under expiry, with start and disposal", static () => TimeAsync(TestLockAsync)),
        ("kill the leader of three", KillLeaderAsync),
    ];

    public static async Task RunAsync(int rounds)
    {
        Console.WriteLine($"| ms | first | median of the next {rounds} | slowest of them |");
        Console.WriteLine("|---|--:|--:|--:|");
        foreach (var (name, run) in Rows)
        {
            var first = (await run()).TotalMilliseconds;
            var times = new List<double>();
            for (var round = 0; round < rounds; round++) times.Add((await run()).TotalMilliseconds);
            times.Sort();
            Console.WriteLine($"| {name} | {first:0} | {times[rounds / 2]:0} | {times[^1]:0} |");
        }
    }

    private static async Task<TimeSpan> StartAsync(int servers)
    {
        var start = Stopwatch.GetTimestamp();
        await using var ensemble = await TestEnsemble.StartAsync(servers);
        return Stopwatch.GetElapsedTime(start);
    }

    private static async Task TestLockAsync()
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        var zab = await ensemble.ConnectAsync();
        var hold = await new ZabMutex(zab, "/locks/export").AcquireAsync();
        await ensemble.ExpireSessionAsync(zab);
        if (!hold.Lost.IsCancellationRequested) throw new InvalidOperationException("The lock outlived its session.");
    }

    private static async Task<TimeSpan> KillLeaderAsync()
    {
        await using var ensemble = await TestEnsemble.StartAsync(servers: 3);
        await ensemble.ConnectAsync();
        return await TimeAsync(() => ensemble.KillLeaderAsync());
    }

    private static async Task<TimeSpan> TimeAsync(Func<Task> run)
    {
        var start = Stopwatch.GetTimestamp();
        await run();
        return Stopwatch.GetElapsedTime(start);
    }
}
