using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Client;

namespace Akka.Zab.Benchmarks;

/// <summary>A lock for each order leaves an empty container, and the leader's deletions must keep up.</summary>
internal static class LockNamesBenchmark
{
    // This includes the leader's first round of deletions.
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(80);

    public static async Task RunAsync(int namesPerSecond, int minutes, string work)
    {
        await using var ensemble = new ZabEnsemble(work);
        await ensemble.StartAsync(new Shape());
        await using var orders = await ZabClient.ConnectAsync(ensemble.Hosts);
        await using var bystander = await ZabClient.ConnectAsync(ensemble.Host((await ensemble.LeaderAsync() % 3) + 1));
        await orders.CreateAsync("/locks", []);
        var (clock, end) = (Stopwatch.StartNew(), WarmUp + TimeSpan.FromMinutes(minutes));
        var locking = LockAsync(orders, namesPerSecond, clock, end);
        var (times, most) = (new List<double>(), 0);
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (await pace.WaitForNextTickAsync() && !locking.IsCompleted)
        {
            var began = clock.Elapsed;
            most = Math.Max(most, (await bystander.SetDataAsync("/locks", [])).ChildCount);
            if (began > WarmUp) times.Add((clock.Elapsed - began).TotalMilliseconds);
        }

        var rate = await locking / end.TotalSeconds;
        times.Sort();
        var (median, p99) = (times[times.Count / 2], times[times.Count * 99 / 100]);
        Console.WriteLine($"""
            | names per second | most names in the tree | a bystander's median write, ms | p99 | slowest |
            |---|---|---|---|---|
            | {rate:N0} | {most:N0} | {median:F1} | {p99:F1} | {times[^1]:F0} |
            """);
    }

    /// <summary>Sends the three writes of each lock without waiting in between, and counts the locks.</summary>
    private static async Task<int> LockAsync(ZabClient zab, int perSecond, Stopwatch clock, TimeSpan end)
    {
        var names = 0;
        while (clock.Elapsed < end)
        {
            List<Task> calls = [Task.Delay(10)];
            for (; names < clock.Elapsed.TotalSeconds * perSecond && calls.Count < 900; names++)
            {
                var path = $"/locks/order-{names}";
                calls.Add(zab.CreateAsync(path, [], CreateMode.Container));
                calls.Add(zab.CreateAsync($"{path}/holder", [], CreateMode.Ephemeral));
                calls.Add(zab.DeleteAsync($"{path}/holder"));
            }

            await Task.WhenAll(calls);
        }

        return names;
    }
}
