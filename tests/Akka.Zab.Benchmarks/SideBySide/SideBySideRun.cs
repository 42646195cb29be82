using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.Fleets;
using Akka.Zab.Benchmarks.Recipes;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>Measures all systems on this machine, in turn.</summary>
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

    public static async Task RunAsync(Settings settings, string work, Samples samples, string command)
    {
        var otherBuild = Environment.GetEnvironmentVariable("ZAB_BESIDE");
        // Another build replaces both ZooKeepers.
        var systems = otherBuild is null
            ? Systems.Among("zab", "zookeeper", "tuned") : Systems.Among("zab", "zookeeper");
        var tunedSettings = settings with { Rows = [.. settings.Rows.Intersect(TunedRows())] };
        if (otherBuild is null && systems.Any(static system => system != "zab"))
            samples.AddRelease(await ZooKeeperEnsemble.ReleaseAsync());
        var tools = await LoadTools.CompileAsync(Path.Combine(work, "tools"));
        await using var ours = new ZabEnsemble(Path.Combine(work, "zab"));
        await using Ensemble theirs = otherBuild is null
            ? new ZooKeeperEnsemble(Path.Combine(work, "zookeeper"))
            : new ZabEnsemble(Path.Combine(work, "other"), otherBuild, shift: 100);
        await using var tuned = new ZooKeeperEnsemble(Path.Combine(work, "tuned"), isTuned: true);
        Bench[] benches =
        [
            .. Wanted("zookeeper", theirs, settings), .. Wanted("tuned", tuned, tunedSettings),
            .. Wanted("zab", ours, settings),
        ];
        // Going first may be an advantage, so the order is random at first and then alternates.
        Random.Shared.Shuffle(benches);
        var watch = Stopwatch.StartNew();
        try
        {
            foreach (var round in Rounds(Part.Ext4))
                await RoundAsync(Ext4Rows.StartAsync, Ext4Rows.RunAsync, round);
            foreach (var round in Rounds(Part.Disks))
            {
                using var relay = new DelayRelay(
                    tools, benches.SelectMany(static bench => bench.Ensemble.RelayedPorts(SlowDiskRows.Shape)));
                await relay.SetRoundTripAsync(0);
                await RoundAsync(
                    SlowDiskRows.StartAsync, (started, _) => SlowDiskRows.RunAsync(started, settings, relay), round);
            }

            foreach (var fleet in FleetRows.Both)
            {
                foreach (var round in Rounds(fleet.Part))
                    await RoundAsync(fleet.StartAsync, fleet.RunAsync, round);
            }

            foreach (var round in Rounds(Part.Storm))
                await EachAsync(TlsStorm.RunAsync, round);
            foreach (var round in Rounds(Part.Rounds))
                await RoundAsync(ShortRows.StartAsync, ShortRows.RunAsync, round);
            foreach (var round in Rounds(Part.Tls))
                await RoundAsync(SecuredRows.StartAsync, SecuredRows.RunAsync, round);
            await DelayedWrites.RunAsync(Measuring(Part.Delay), settings, tools);
            foreach (var round in Rounds(Part.Recipes))
                await RoundAsync(RecipeRows.StartAsync, RecipeRows.RunAsync, round);
            foreach (var round in Rounds(Part.Tail))
                await EachAsync(TailLatency.RunAsync, round);
            foreach (var round in Rounds(Part.Connections))
                await EachAsync(KeptConnections.RunAsync, round);
            if (settings.Wants(Part.Gap))
                await RoundAsync(ShortRows.StartAsync, LeaderKills.RunAsync, new Round(Part.Gap, "leader kills"));
            foreach (var round in Rounds(Part.Million))
                await EachAsync(MillionZnodes.RunAsync, round);
            foreach (var round in Rounds(Part.Start))
                await EachAsync(StartRows.RunAsync, round);
            foreach (var round in Rounds(Part.Freeze))
                await EachAsync(LeaderFreezes.RunAsync, round);
            foreach (var round in Rounds(Part.Idle))
            {
                await Console.Error.WriteLineAsync($"{watch.Elapsed:h\\:mm\\:ss} {round.Title}");
                await IdleRows.RunAsync(Measuring(Part.Idle), settings);
            }
        }
        finally
        {
            Table.Print(samples, FormattableString.Invariant(
                $"`{command}`, {settings.WarmUpSeconds} s of warm-up"));
        }

        Bench[] Wanted(string name, Ensemble ensemble, Settings own) =>
            systems.Contains(name) ? [new(own, ensemble, tools, samples)] : [];

        Bench[] Measuring(Part part) => [.. benches.Where(bench => bench.Settings.Wants(part))];

        IEnumerable<Round> Rounds(Part part) => Enumerable.Range(1, settings.Wants(part) ? settings.Rounds : 0)
            .Select(round => new Round(part, $"{part}, round {round} of {settings.Rounds}"));

        async Task RoundAsync(Func<Bench, Task> start, Func<Bench[], Settings, Task> measure, Round round)
        {
            await EachAsync(start, round);
            await measure([.. benches.Where(static bench => bench.Ensemble.Runs)], settings);
            foreach (var bench in benches)
                await bench.Ensemble.StopAsync();
        }

        async Task EachAsync(Func<Bench, Task> run, Round round)
        {
            Array.Reverse(benches);
            foreach (var bench in Measuring(round.Part))
            {
                await Console.Error.WriteLineAsync($"{watch.Elapsed:h\\:mm\\:ss} {round.Title}, {bench.Ensemble.Name}");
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

    /// <summary>The rows that TUNED_ROWS names, except memory: the tuned ZooKeeper has a fixed heap.</summary>
    private static IEnumerable<Row> TunedRows() =>
        Select((Environment.GetEnvironmentVariable("TUNED_ROWS") ?? "readme,rounds,tls,recipes")
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            .Where(static row => !row.IsMemory);

    private sealed record Round(Part Part, string Title);
}
