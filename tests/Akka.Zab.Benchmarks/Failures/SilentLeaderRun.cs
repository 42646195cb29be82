using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.SideBySide;

namespace Akka.Zab.Benchmarks.Failures;

/// <summary>Compares how the systems replace a leader that is alternately frozen and cut off.</summary>
internal static class SilentLeaderRun
{
    private static readonly Dictionary<string, int> DefaultFaults =
        new() { ["zab"] = 20, ["etcd"] = 20, ["zookeeper"] = 4 };

    // Akka.Zab waits longer after an election, so by default every fault gets a new ensemble.
    private static readonly int FaultsInARow = (int)Settings.Number("IN_A_ROW", 1);

    private static readonly bool RestartsFirst = Settings.Number("ROLLING_RESTART", 0) != 0;

    /// <param name="arguments">The systems, each as NAME or NAME=FAULTS; all by default.</param>
    /// <param name="network">The servers' network.</param>
    /// <param name="work">A folder for their data.</param>
    /// <exception cref="ArgumentException">An argument is wrong, or a system is not installed.</exception>
    public static async Task RunAsync(string[] arguments, ServerNetwork network, string work)
    {
        List<(string Release, Ensemble Ensemble, int Faults)> systems = [];
        foreach (var (name, faults) in (arguments.Length > 0 ? arguments : [.. DefaultFaults.Keys]).Select(Parse))
        {
            var folder = Path.Combine(work, name);
            systems.Add(name switch
            {
                "zab" => ("Akka.Zab", new ZabEnsemble(folder), faults),
                "zookeeper" => (await ZooKeeperEnsemble.ReleaseAsync(), new ZooKeeperEnsemble(folder), faults),
                _ when File.Exists(EtcdEnsemble.Installed) =>
                    (await EtcdEnsemble.ReleaseAsync(), new EtcdEnsemble(folder), faults),
                _ => throw new ArgumentException(
                    $"{EtcdEnsemble.Installed} is missing. Install Debian's etcd-server, or set ETCD_PROGRAM."),
            });
        }

        Console.WriteLine(
            "| | faults | median ms | p90 ms | maximum ms "
            + "| median of freezes, ms | median of cuts, ms | disconnects |");
        Console.WriteLine("|---|---:|---:|---:|---:|---:|---:|---:|");
        foreach (var (release, ensemble, faults) in systems)
            Print(release, await MeasureAsync(ensemble, faults, network));
        Console.WriteLine($"\nEach old leader was {(SilentLeader.Resumes ? "resumed" : "killed and restarted")}.");
    }

    private static (string Name, int Faults) Parse(string argument) => argument.Split('=') switch
    {
        [var name] when DefaultFaults.TryGetValue(name, out var faults) => (name, faults),
        [var name, var count] when DefaultFaults.ContainsKey(name) && int.TryParse(count, out var faults) && faults > 0
            => (name, faults),
        _ => throw new ArgumentException(
            $"\"{argument}\" is not SYSTEM or SYSTEM=FAULTS with a number above 0. "
            + $"The systems are {string.Join(", ", DefaultFaults.Keys)}."),
    };

    private static async Task<List<SilentFault>> MeasureAsync(Ensemble ensemble, int count, ServerNetwork network)
    {
        await using var stopping = ensemble;
        var leader = new SilentLeader(ensemble, network);
        List<SilentFault> faults = [];
        while (faults.Count < count)
        {
            if (faults.Count % FaultsInARow == 0)
            {
                await ensemble.StartAsync(new Shape { Network = network });
                // The highest id wins an election, so this order moves the leadership most often.
                foreach (var id in RestartsFirst ? ensemble.Shape.Ids.Reverse() : [])
                    await ensemble.RestartAsync(id);
                using var warmUp = new Writers(ensemble, ensemble.Shape.Ids);
                await warmUp.WritePastAsync(Task.Delay(TimeSpan.FromSeconds(3)));
            }

            if (await leader.TryMeasureAsync(isCut: faults.Count % 2 == 1) is not { } fault)
            {
                await Console.Error.WriteLineAsync($"{ensemble.Name}: the leader changed without a fault");
                continue;
            }

            faults.Add(fault);
            await Console.Error.WriteLineAsync(
                $"{ensemble.Name}, {(fault.IsCut ? "cut" : "freeze")} {faults.Count}: "
                + $"{fault.GapMs:f0} ms, {fault.Disconnects} disconnects");
        }

        return faults;
    }

    private static void Print(string release, List<SilentFault> faults) => Console.WriteLine(
        $"| {release} | {faults.Count} | {Quantile(faults, 0.5)} | {Quantile(faults, 0.9)} | {Quantile(faults, 1)} "
        + $"| {Quantile(faults.Where(static fault => !fault.IsCut), 0.5)} "
        + $"| {Quantile(faults.Where(static fault => fault.IsCut), 0.5)} "
        + $"| {faults.Sum(static fault => fault.Disconnects)} |");

    /// <summary>The gap of the nearest rank; empty without faults.</summary>
    private static string Quantile(IEnumerable<SilentFault> faults, double share)
    {
        double[] gaps = [.. faults.Select(static fault => fault.GapMs).Order()];
        return gaps.Length == 0 ? "" : $"{gaps[(int)Math.Ceiling(gaps.Length * share) - 1]:n0}";
    }
}
