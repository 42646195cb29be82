using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>Both systems on this machine, in turn: first the rounds, then what is done once.</summary>
internal static class SideBySideRun
{
    /// <exception cref="ArgumentException">There is no such row.</exception>
    public static IReadOnlyList<Row> Select(IReadOnlyCollection<string> names)
    {
        string[] known = [.. Row.All.SelectMany(static row => row.Names).Distinct()];
        if (names.Except(known).FirstOrDefault() is { } unknown)
            throw new ArgumentException($"Unknown row {unknown}; choose from {string.Join(", ", known)}.");
        return [.. Row.All.Where(row => names.Count == 0 || row.Names.Any(names.Contains))];
    }

    public static async Task RunAsync(Settings settings, string work, string file, string command)
    {
        var otherBuild = Environment.GetEnvironmentVariable("ZAB_BESIDE");
        // Another build stands in the place of ZooKeeper.
        var systems = Systems.Among("zab", "zookeeper");
        var samples = new Samples(file);
        if (otherBuild is null && systems.Contains("zookeeper"))
            samples.AddRelease(await ZooKeeperEnsemble.ReleaseAsync());
        var tools = await LoadTools.CompileAsync(Path.Combine(work, "tools"));
        await using var ours = new ZabEnsemble(Path.Combine(work, "zab"));
        await using Ensemble theirs = otherBuild is null
            ? new ZooKeeperEnsemble(Path.Combine(work, "zookeeper"))
            : new ZabEnsemble(Path.Combine(work, "other"), otherBuild, shift: 100);
        Bench[] Wanted(string name, Ensemble ensemble) => systems.Contains(name) ? [new(settings, ensemble, tools, samples)] : [];
        Bench[] both = [.. Wanted("zookeeper", theirs), .. Wanted("zab", ours)];
        var watch = Stopwatch.StartNew();
        try
        {
            for (var round = 1; settings.Wants(Part.Rounds) && round <= settings.Rounds; round++)
                await RoundAsync(ShortRows.StartAsync, ShortRows.RunAsync, $"round {round} of {settings.Rounds}");
            for (var round = 1; settings.Wants(Part.Tls) && round <= settings.Rounds; round++)
                await RoundAsync(SecuredRows.StartAsync, SecuredRows.RunAsync, $"round {round} with TLS");
            await DelayedWrites.RunAsync(both, settings, tools);
            for (var round = 1; settings.Wants(Part.Tail) && round <= settings.Rounds; round++)
                await EachAsync(both, TailLatency.RunAsync, "slowest writes", watch);
            if (settings.Wants(Part.Connections))
                await EachAsync(both, KeptConnections.RunAsync, "connections through leader kills", watch);
            if (settings.Wants(Part.Gap))
                await EachAsync(both, LeaderKills.RunAsync, "leaders killed", watch);
            if (settings.Wants(Part.Million))
                await EachAsync(both, MillionZnodes.RunAsync, $"{settings.Znodes:n0} znodes", watch);
        }
        finally
        {
            Table.Print(samples, FormattableString.Invariant(
                $"`{command}`, {settings.WarmUpSeconds} s of warm-up"));
        }

        async Task RoundAsync(Func<Bench, Task> start, Func<Bench[], Settings, Task> measure, string what)
        {
            await EachAsync(both, start, what, watch);
            await measure([.. both.Where(static bench => bench.Ensemble.Runs)], settings);
            foreach (var bench in both)
                await bench.Ensemble.StopAsync();
        }
    }

    private static async Task EachAsync(Bench[] both, Func<Bench, Task> run, string what, Stopwatch watch)
    {
        foreach (var bench in both)
        {
            await Console.Error.WriteLineAsync($"{watch.Elapsed:mm\\:ss} {what}, {bench.Ensemble.Name}");
            try
            {
                await run(bench);
            }
            catch (Exception e) when (Bench.IsFailedLoad(e))
            {
                await Console.Error.WriteLineAsync($"{bench.Ensemble.Name}: {e.Message}");
                await bench.Ensemble.StopAsync();
            }
        }
    }
}
