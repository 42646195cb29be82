using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.Fleets;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>Both systems on this machine, in turn.</summary>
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
        // Another build stands in the place of ZooKeeper.
        var systems = Systems.Among("zab", "zookeeper");
        if (otherBuild is null && systems.Contains("zookeeper"))
            samples.AddRelease(await ZooKeeperEnsemble.ReleaseAsync());
        var tools = await LoadTools.CompileAsync(Path.Combine(work, "tools"));
        await using var ours = new ZabEnsemble(Path.Combine(work, "zab"));
        await using Ensemble theirs = otherBuild is null
            ? new ZooKeeperEnsemble(Path.Combine(work, "zookeeper"))
            : new ZabEnsemble(Path.Combine(work, "other"), otherBuild, shift: 100);
        Bench[] Wanted(string name, Ensemble ensemble) => systems.Contains(name) ? [new(settings, ensemble, tools, samples)] : [];
        Bench[] both = [.. Wanted("zookeeper", theirs), .. Wanted("zab", ours)];
        // Going first may be an advantage, so the order is random at first and then alternates.
        Random.Shared.Shuffle(both);
        var watch = Stopwatch.StartNew();
        try
        {
            foreach (var round in Rounds(Part.Ext4))
                await RoundAsync(Ext4Rows.StartAsync, Ext4Rows.RunAsync, round);
            foreach (var round in Rounds(Part.Disks))
            {
                using var relay = new DelayRelay(
                    tools, both.SelectMany(static bench => bench.Ensemble.RelayedPorts(SlowDiskRows.Shape)));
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
                await EachAsync(both, TlsStorm.RunAsync, round, watch);
            foreach (var round in Rounds(Part.Rounds))
                await RoundAsync(ShortRows.StartAsync, ShortRows.RunAsync, round);
            foreach (var round in Rounds(Part.Tls))
                await RoundAsync(SecuredRows.StartAsync, SecuredRows.RunAsync, round);
            await DelayedWrites.RunAsync(both, settings, tools);
            foreach (var round in Rounds(Part.Tail))
                await EachAsync(both, TailLatency.RunAsync, round, watch);
            foreach (var round in Rounds(Part.Connections))
                await EachAsync(both, KeptConnections.RunAsync, round, watch);
            if (settings.Wants(Part.Gap))
                await RoundAsync(ShortRows.StartAsync, LeaderKills.RunAsync, "leader kills");
            foreach (var round in Rounds(Part.Million))
                await EachAsync(both, MillionZnodes.RunAsync, round, watch);
            foreach (var round in Rounds(Part.Start))
                await EachAsync(both, StartRows.RunAsync, round, watch);
            foreach (var round in Rounds(Part.Freeze))
                await EachAsync(both, LeaderFreezes.RunAsync, round, watch);
            foreach (var round in Rounds(Part.Idle))
            {
                await Console.Error.WriteLineAsync($"{watch.Elapsed:h\\:mm\\:ss} {round}");
                await IdleRows.RunAsync(both, settings);
            }
        }
        finally
        {
            Table.Print(samples, FormattableString.Invariant(
                $"`{command}`, {settings.WarmUpSeconds} s of warm-up"));
        }

        IEnumerable<string> Rounds(Part part) => Enumerable.Range(1, settings.Wants(part) ? settings.Rounds : 0)
            .Select(round => $"{part}, round {round} of {settings.Rounds}");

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
        Array.Reverse(both);
        foreach (var bench in both)
        {
            await Console.Error.WriteLineAsync($"{watch.Elapsed:h\\:mm\\:ss} {what}, {bench.Ensemble.Name}");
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
