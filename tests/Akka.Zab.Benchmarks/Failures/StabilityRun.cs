using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.SideBySide;

namespace Akka.Zab.Benchmarks.Failures;

/// <summary>Counts elections under conditions that should cause none. Each part starts a new ensemble.</summary>
internal sealed class StabilityRun(Ensemble ensemble, ServerNetwork network, LoadTools tools, string work)
{
    private const int RoundTripMs = 100;
    private const int ValueBytes = 131;

    private static readonly int Repeats = (int)Settings.Number("REPEATS", 10);
    private static readonly int Znodes = (int)Settings.Number("ZNODES", 1_000_000);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(Settings.Number("SECS", 30));
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(Settings.Number("SETTLING_SECS", 20));
    private static readonly TimeSpan BetweenFaults = TimeSpan.FromSeconds(1.5);

    // Shorter and longer than the time after which a follower suspects its leader, and than the hold limit.
    private static readonly double[] FlapSeconds = [0.3, 0.7, 1.5, 3.5];

    /// <param name="minutes">The duration of the part "load".</param>
    /// <param name="wanted">The parts; all by default.</param>
    /// <param name="network">The network for the parts that cut links.</param>
    /// <param name="work">A folder for the servers' data.</param>
    /// <exception cref="ArgumentException">A part is unknown.</exception>
    public static async Task RunAsync(int minutes, string[] wanted, ServerNetwork network, string work)
    {
        var parts = new Dictionary<string, Func<StabilityRun, Task>>
        {
            ["idle"] = static run => run.IdleAsync(),
            ["pause-all"] = static run => run.PauseAllAsync(),
            ["pause-one"] = static run => run.PauseOneAsync(),
            ["flapping"] = static run => run.FlappingAsync(),
            ["distant"] = static run => run.DistantAsync(),
            ["load"] = run => run.LoadAsync(minutes),
        };
        if (wanted.Except(parts.Keys).FirstOrDefault() is { } unknown)
            throw new ArgumentException($"There is no part {unknown}; choose from {string.Join(", ", parts.Keys)}.");

        var tools = await LoadTools.CompileAsync(Path.Combine(work, "tools"));
        await using var ensemble = new ZabEnsemble(Path.Combine(work, "zab"));
        Console.WriteLine("| condition | epoch changes | notes |\n|---|---:|---|");
        foreach (var part in wanted.Length > 0 ? wanted : [.. parts.Keys])
            await parts[part](new StabilityRun(ensemble, network, tools, work));
    }

    private async Task IdleAsync()
    {
        await StartAsync(new Shape());
        await Task.Delay(Settling);
        await CountAsync($"idle for {Duration.TotalSeconds} s", async () =>
        {
            var leader = await ensemble.LeaderAsync();
            var (watch, before) = (Stopwatch.StartNew(), ensemble.Shape.Ids.ToDictionary(id => id, ensemble.Cpu));
            await Task.Delay(Duration);
            var percent = before.ToDictionary(
                static one => one.Key, one => 100 * (ensemble.Cpu(one.Key) - one.Value) / watch.Elapsed);
            return $"% of a core: leader {percent[leader]:f2}, "
                + $"followers {string.Join(" and ", Others(leader).Select(id => $"{percent[id]:f2}"))}";
        });
    }

    private async Task PauseAllAsync()
    {
        await StartAsync(new Shape());
        foreach (var seconds in (double[])[0.6, 3])
        {
            await RepeatAsync(
                $"all servers pause for {seconds} s", ensemble.Shape.Ids, _ => PauseAsync(ensemble.Shape.Ids, seconds));
        }
    }

    private async Task PauseOneAsync()
    {
        await StartAsync(new Shape());
        await RepeatAsync(
            "the leader pauses for 250 ms", ensemble.Shape.Ids,
            async _ => await PauseAsync([await ensemble.LeaderAsync()], 0.25));
        await RepeatAsync(
            "a follower pauses for 250 ms", ensemble.Shape.Ids,
            async _ => await PauseAsync([await FollowerAsync()], 0.25));
    }

    private async Task FlappingAsync()
    {
        await StartAsync(new Shape { Network = network });
        var follower = await FollowerAsync();
        await RepeatAsync("a follower is cut off for 0.3 to 3.5 s", Others(follower), async flap =>
        {
            // Both directions, then only the incoming one, then only the outgoing one.
            await network.IsolateAsync(follower, outgoing: flap % 3 != 1, incoming: flap % 3 != 2);
            await Task.Delay(TimeSpan.FromSeconds(FlapSeconds[flap % FlapSeconds.Length]));
            await network.HealAllAsync();
        });
        await RepeatAsync(
            "a follower pauses for 0.3 to 3.5 s", Others(follower),
            flap => PauseAsync([follower], FlapSeconds[flap % FlapSeconds.Length]));
        await RepeatAsync("a follower is killed and restarted", Others(follower), _ =>
        {
            ensemble.Kill(follower);
            return ensemble.RejoinAsync(follower);
        });
    }

    private async Task DistantAsync()
    {
        var shape = new Shape { IsRelayed = true };
        using var relay = new DelayRelay(tools, ensemble.RelayedPorts(shape));
        await relay.SetRoundTripAsync(RoundTripMs);
        await StartAsync(shape);
        var condition = $"{RoundTripMs} ms round trip for {Duration.TotalSeconds} s";
        await CountAsync($"{condition}, idle", async () =>
        {
            var first = await EpochAsync();
            await Task.Delay(Duration);
            return $"the ensemble started in epoch {first}";
        });
        await CountAsync($"{condition}, full load", () => new FullLoad(ensemble, tools).RunAsync(Duration));
        await ensemble.StopAsync();
    }

    private async Task LoadAsync(int minutes)
    {
        await StartAsync(new Shape());
        await CountAsync($"{Znodes:n0} znodes are created", async () =>
            $"{(await tools.RunAsync("zkflood", ensemble, $"-m fill -n {Znodes} -v {ValueBytes}"))["ops_per_s"]:n0}/s");
        await CountAsync(
            $"full load for {minutes} min with those znodes, and backups",
            () => new FullLoad(ensemble, tools).RunAsync(TimeSpan.FromMinutes(minutes), Path.Combine(work, "backup")));
    }

    private async Task StartAsync(Shape shape)
    {
        await ensemble.StartAsync(shape);
        using var warmUp = new Writers(ensemble, shape.Ids);
        await warmUp.WritePastAsync(Task.Delay(TimeSpan.FromSeconds(2)));
    }

    /// <summary>Repeats a fault while clients write, and counts their disconnects too.</summary>
    private Task RepeatAsync(string condition, IEnumerable<int> servers, Func<int, Task> fault) =>
        CountAsync($"{condition}, {Repeats} times", async () =>
        {
            using var writers = new Writers(ensemble, servers);
            await writers.WriteAsync();
            var faults = Task.Run(async () =>
            {
                for (var repeat = 0; repeat < Repeats; repeat++)
                {
                    await fault(repeat);
                    await Task.Delay(BetweenFaults);
                }
            });
            await Task.WhenAll(faults, writers.WritePastAsync(faults));
            return $"{writers.Disconnects} disconnects";
        });

    /// <summary>Prints a row with the growth of the epoch during a condition, and the notes that it returns.</summary>
    private async Task CountAsync(string condition, Func<Task<string>> run)
    {
        var before = await EpochAsync();
        var notes = await run();
        Console.WriteLine($"| {condition} | {await EpochAsync() - before} | {notes} |");
    }

    private async Task<long> EpochAsync()
    {
        // A write through every server waits for an election that has begun.
        using (var writers = new Writers(ensemble, ensemble.Shape.Ids))
            await writers.WriteAsync();
        return await Mntr.ReadAsync(ensemble.Endpoint(await ensemble.LeaderAsync()), "zk_peer_epoch");
    }

    /// <summary>One shell sends both signals, so that a busy benchmark cannot prolong the pause.</summary>
    private async Task PauseAsync(IEnumerable<int> servers, double seconds) => await new Command(
        [
            "/bin/sh", "-c", """kill -STOP "$@" && sleep "$0" && kill -CONT "$@" """, $"{seconds}",
            .. servers.Select(id => $"{ensemble.ProcessOf(id)}"),
        ]).OutputAsync();

    private async Task<int> FollowerAsync() => Others(await ensemble.LeaderAsync()).First();

    private IEnumerable<int> Others(int server) => ensemble.Shape.Ids.Except([server]);
}
