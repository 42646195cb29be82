using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>Writes, reads and locks with a delay between the servers, or to the client.</summary>
internal static class DelayedWrites
{
    public static IReadOnlyList<Case> Cases { get; } =
    [
        .. from servers in (int[])[3, 5]
           from roundTripMs in (int[])[1, 10]
           from atLeader in (bool[])[true, false]
           select new Case(servers, roundTripMs, atLeader),
    ];

    public static async Task RunAsync(IReadOnlyList<Bench> benches, Settings settings, LoadTools tools)
    {
        foreach (var servers in Cases.Select(static one => one.Servers).Distinct())
        {
            Case[] cases = [.. Cases.Where(one => one.Servers == servers && settings.Wants(one.Row.Key))];
            var wantsMutex = servers == 3 && WantsLocks(settings);
            var wantsReads = servers == 3 && StaleReadRows.Delayed.Rows.Any(row => settings.Wants(row.Key));
            if (cases.Length == 0 && !wantsMutex && !wantsReads)
                continue;
            var shape = new Shape(servers) { IsRelayed = true };
            using var relay = new DelayRelay(tools, benches.SelectMany(bench => bench.Ensemble.RelayedPorts(shape)));
            await relay.SetRoundTripAsync(0);
            List<Bench> started = [];
            foreach (var bench in benches)
            {
                await bench.TryAnywayAsync("start", async () =>
                {
                    await ShortRows.StartForSingleWritesAsync(bench, shape);
                    started.Add(bench);
                });
            }

            var turns = new Turns(started, settings);
            foreach (var one in cases)
            {
                await relay.SetRoundTripAsync(one.RoundTripMs);
                await turns.TakeAsync(one.Row.Key, async bench => [(one.Row.Key, await MedianMsAsync(bench, one.AtLeader))]);
            }

            if (wantsReads)
            {
                await relay.SetRoundTripAsync(1);
                await StaleReadRows.Delayed.RunAsync(turns, TimeSpan.FromSeconds(settings.Seconds));
            }

            if (wantsMutex)
                await LocksAsync(started.FindAll(static bench => WantsLocks(bench.Settings)), settings, relay, tools);
            foreach (var bench in benches)
                await bench.Ensemble.StopAsync();
        }
    }

    private static bool WantsLocks(Settings settings) =>
        settings.Wants(MutexHandOffs.Key) || settings.Wants(MutexHandOffs.FreeKey);

    private static async Task LocksAsync(List<Bench> benches, Settings settings, DelayRelay relay, LoadTools tools)
    {
        const string key = MutexHandOffs.Key;
        using var mutex = new MutexHandOffs();
        await relay.SetRoundTripAsync(0);
        foreach (var bench in benches)
        {
            await bench.TryAnywayAsync(key, async () =>
            {
                // A free lock runs other code than a contended one.
                await mutex.MeasureAsync(bench.Ensemble, settings.WarmUpSeconds);
                var follower = await FollowerAsync(bench);
                await mutex.MeasureAsync(bench.Ensemble, [bench.Ensemble.Host(follower)], settings.WarmUpSeconds);
            });
        }

        var turns = new Turns(benches.ConvertAll(bench => bench with { Clients = mutex.Processes }), settings);
        await turns.TakeAsync(MutexHandOffs.FreeKey, async bench =>
        {
            var (port, follower) = (FreePorts.InARow(1), await FollowerAsync(bench));
            using var toServer = new DelayRelay(tools, [(port, bench.Ensemble.Endpoint(follower).Port)]);
            await toServer.SetRoundTripAsync(2);
            var (_, ms) = await mutex.MeasureAsync(bench.Ensemble, [$"127.0.0.1:{port}"], settings.Seconds);
            return [(MutexHandOffs.FreeKey, ms)];
        });
        await relay.SetRoundTripAsync(1);
        await turns.TakeAsync(key, async bench => [(key, await mutex.MeasureAsync(bench.Ensemble, settings.Seconds))]);

        static async Task<int> FollowerAsync(Bench bench) => await bench.Ensemble.LeaderAsync() % 3 + 1;
    }

    private static async Task<double> MedianMsAsync(Bench bench, bool atLeader)
    {
        var leader = await bench.Ensemble.LeaderAsync();
        int[] servers = atLeader ? [leader] : [.. bench.Ensemble.Shape.Ids.Except([leader])];
        return (await ShortRows.OneAtATimeAsync(bench, "set", [.. servers.Select(bench.Ensemble.Host)])).MedianMs;
    }

    /// <summary>The conditions of one row.</summary>
    internal sealed record Case(int Servers, int RoundTripMs, bool AtLeader)
    {
        public Row Row => new(
            $"{(AtLeader ? "leader" : "follower")}-{Servers}-{RoundTripMs}ms",
            $"one set {(AtLeader ? "at the leader" : "through a follower")}, {Servers} servers, {RoundTripMs} ms round trip, p50 ms",
            false,
            Part.Delay);
    }
}
