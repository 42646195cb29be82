using System.Diagnostics;
using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Sample.Demo;

namespace Akka.Zab.Nemesis.SeedNodes;

/// <summary>Runs the sample through faults, and checks the rules of docs/internals/runtime.md after each.</summary>
internal sealed class SampleRound(SampleSite site)
{
    public const string Mode = "SeedNodes";

    private int[] _survivors = [];
    private int _price;
    private long _epoch;

    /// <summary>Runs one round. A short one has one fault.</summary>
    public static async Task RunAsync(SiteSetup setup)
    {
        var resolver = setup.Seed % 2 == 0 ? "keep-majority" : "lease-majority";
        Console.WriteLine($"{setup}, with {resolver}");
        var settings = $"""
            {SiteSetup.Timers}
            akka.cluster.split-brain-resolver.active-strategy = {resolver}
            akka.cluster.split-brain-resolver.lease-majority.lease-implementation = akka.zab-lease
            """;
        await using var site = new SampleSite(setup, settings);
        var random = new Random(setup.Seed);
        var faults = new SampleFaults(site, random, SiteSetup.StableAfter, isEvicting: resolver == "keep-majority")
            .All[..(setup.IsShort ? 1 : ^0)];
        random.Shuffle(faults);
        await new SampleRound(site).RunAsync(faults);
        LogFlood.AssertNone(site.ServerLogs);
    }

    private async Task RunAsync(Func<Task<Expected>>[] faults)
    {
        await RecoverAsync();
        foreach (var fault in faults)
        {
            Console.WriteLine($"  {DateTime.UtcNow:HH:mm:ss} {fault.Method.Name}");
            var (epoch, restarts) = (_epoch, Restarts());
            var expected = await fault();
            _survivors = expected.Survivors;
            await RecoverAsync();
            if (expected.Disturbances is not { } most) continue;
            int[] counts = [(int)(_epoch - epoch), .. Restarts().Zip(restarts, (now, before) => now - before)];
            Console.WriteLine($"    {counts[0]} elections, {counts[1..].Sum()} restarts");
            Assert.True(counts.Max() <= most, "An application node has disturbed the ensemble.");
        }
    }

    private async Task RecoverAsync()
    {
        var recovery = Stopwatch.StartNew();
        await site.HealAsync();
        var price = Encoding.UTF8.GetBytes($"{++_price}");
        await UntilAsync("the ensemble serves", () => site.TryAsync(async zab =>
        {
            await zab.CreatePathAsync("/price");
            await zab.SetDataAsync("/price", price);
            return true;
        }));
        // A node's view can be stale for a moment, so the cluster must stay whole for several checks.
        var whole = 0;
        await UntilAsync("one cluster sells", () => Task.FromResult((whole = IsWhole() ? whole + 1 : 0) >= 10));
        await UntilAsync("the resolver's lease is free", () =>
            site.TryAsync(async zab => await zab.ExistsAsync("/leases/orders-akka-sbr") is null));
        await UntilAsync("the epoch is known", () => site.TryAsync(
            async zab => (_epoch = (await zab.SetDataAsync("/price", price)).ModifiedZxid >> 32) > 0));
        Assert.Distinct(site.Nodes.SelectMany(node => NodeOutput.RunningActors(site[node].Output)));
        Console.WriteLine($"    recovered in {recovery.Elapsed.TotalSeconds:0} s");
    }

    private int[] Restarts() =>
        Array.ConvertAll(site.Servers, host => site[host].Output.AsSpan().Count("restarts its actor system"));

    private bool IsWhole() => site.Nodes.Select(node => site[node].Output).All(output =>
        NodeOutput.Sees(output, servers: 3, nodes: 3) && output.Contains($"every account was billed {_price} EUR"));

    private Task UntilAsync(string goal, Func<Task<bool>> isReached) => site.UntilAsync(goal, _survivors, () =>
    {
        Assert.False(site.HasRunTwice, "A singleton or an entity has run twice.");
        site.StartIfEnded([.. site.Nodes.Except(_survivors)]);
        return isReached();
    });
}
