using System.Diagnostics;
using Akka.Actor;
using Akka.Coordination;
using Akka.Zab.TestKit;

namespace Akka.Zab.Benchmarks;

/// <summary>Measures how long the leases of many shards take to change their owner, on three servers.</summary>
internal static class LeaseBenchmark
{
    public static async Task RunAsync(int count)
    {
        await using var ensemble = await TestEnsemble.StartAsync(3, FixtureSettings.SlowFailover);
        var settings = $"""
            lease.lease-class = "Akka.Zab.Client.Coordination.ZabLease, Akka.Zab.Client"
            lease.connect-string = "{ensemble.ConnectionString}"
            """;
        using ActorSystem first = ActorSystem.Create("first", settings), second = ActorSystem.Create("next", settings);
        var (from, to) = (LeasesOf(first), LeasesOf(second));
        await Task.WhenAll(from.Select(static lease => lease.Acquire()));
        for (var turn = 0; turn < 3; turn++, (from, to) = (to, from))
        {
            var watch = Stopwatch.StartNew();
            var moved = await Task.WhenAll(
                from.Zip(to, static async (old, next) => await old.Release() && await next.Acquire()));
            Console.WriteLine($"{moved.Count(static done => done)} of {count} moved in {watch.ElapsedMilliseconds} ms");
        }

        Lease[] LeasesOf(ActorSystem node) =>
            [.. Enumerable.Range(0, count).Select(i => LeaseProvider.Get(node).GetLease($"{i}", "lease", node.Name))];
    }
}
