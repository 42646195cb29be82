using Akka.Zab.Benchmarks.SideBySide;

namespace Akka.Zab.Benchmarks.Fleets;

/// <summary>A client in its own process that writes through the followers while a fleet is busy.</summary>
internal static class Bystander
{
    /// <summary>The names and descriptions of the results that it adds.</summary>
    public static IReadOnlyList<(string Name, string What)> Results { get; } =
    [
        ("p50", "a bystander's median write, ms"), ("max", "its slowest acknowledged write, ms"),
        ("failed", "its failed writes"), ("elections", "elections"),
    ];

    /// <summary>Runs a fleet's work, and returns its results together with the bystander's.</summary>
    public static async Task<Dictionary<string, double>> DuringAsync(
        Bench bench, Func<Task<Dictionary<string, double>>> work)
    {
        var leader = bench.Ensemble.Endpoint(await bench.Ensemble.LeaderAsync());
        int[] followers = [.. bench.Ensemble.Ports.Except([leader.Port])];
        using var writer = new Fleet(bench, followers.Length, ports: followers);
        await writer.RunAsync("prepare");
        var before = await writer.RunAsync("write");
        var results = await work();
        var after = await writer.RunAsync("stop");
        await writer.RunAsync("close");
        after["elections"] = after["epoch"] - before["epoch"];
        foreach (var (name, _) in Results.Where(result => after.ContainsKey(result.Name)))
            results[name] = after[name];
        return results;
    }
}
