using System.Globalization;
using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.SideBySide;

namespace Akka.Zab.Benchmarks.HttpPort;

/// <summary>
/// Measures the cost of the HTTP port: a server with the port off against a build without it, and operations with the port and
/// its metrics on against off.
/// </summary>
internal static class HttpPortRun
{
    private const int Pairs = 20;

    // The JIT compiler is still busy for a while after the start.
    private static readonly TimeSpan Settles = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(10);

    /// <param name="before">The <c>zab.dll</c> of a build without the port; null to measure operations only.</param>
    /// <param name="rounds">How often a server of each build is started.</param>
    /// <param name="seconds">For how long each load lasts.</param>
    /// <param name="work">A folder for the servers' data.</param>
    public static async Task RunAsync(string? before, int rounds, int seconds, string work)
    {
        var samples = new Samples(null);
        if (before is not null)
        {
            Console.WriteLine("| idle server | build before | port off | ratio |\n|---|---:|---:|---:|");
            for (var round = 0; round < rounds; round++)
                foreach (var (system, build) in Turn(round, ("before", before), ("off", null)))
                    await MeasureServerAsync(samples, system, build, Path.Combine(work, system));
            foreach (var (key, name) in ((string, string)[])[("start", "start, ms"), ("work", "CPU time of the start, ms"), ("memory", "resident memory, MiB"), ("idle", "% of a core")])
                Print(name, Median("before", key), Median("off", key));
            Console.WriteLine();
        }

        var tools = await LoadTools.CompileAsync(Path.Combine(work, "tools"));
        await using var off = new ZabEnsemble(Path.Combine(work, "off"));
        await using var on = new ZabEnsemble(Path.Combine(work, "on"), shift: 500) { MoreSettings = "akka.zab.admin.port = 0" };
        foreach (var ensemble in (ZabEnsemble[])[off, on])
        {
            await ensemble.StartAsync(new Shape());
            foreach (var load in (string[])["get", "set"])
                await tools.RunAsync("zkflood", ensemble, $"-m {load} -d 8");
        }

        // The machine's background load drifts, so only adjacent runs are compared.
        Console.WriteLine("| CPU time per operation, µs | port off | port on | ratio (interquartile range) |\n|---|---:|---:|---:|");
        foreach (var load in (string[])["get", "set"])
        {
            var ratios = new List<double>();
            for (var pair = 0; pair < Pairs; pair++)
            {
                var costs = new Dictionary<string, double>();
                foreach (var (system, ensemble) in Turn(pair, ("off", off), ("on", on)))
                    samples.Add(system, load, costs[system] = await CostAsync(tools, ensemble, load, seconds));
                ratios.Add(costs["on"] / costs["off"]);
            }

            ratios.Sort();
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {load} | {Median("off", load):0.##} | {Median("on", load):0.##} | {Samples.Median([.. ratios]):0.000} ({ratios[Pairs / 4]:0.00} to {ratios[^(Pairs / 4)]:0.00}) |"));
        }

        double Median(string system, string key) => Samples.Median(samples.Of(system, key));
    }

    private static async Task MeasureServerAsync(Samples samples, string system, string? build, string folder)
    {
        await using var ensemble = new ZabEnsemble(folder, build);
        var began = TimeProvider.System.GetTimestamp();
        await ensemble.StartAsync(new Shape(1));
        samples.Add(system, "start", TimeProvider.System.GetElapsedTime(began).TotalMilliseconds);
        samples.Add(system, "work", ensemble.Cpu(1).TotalMilliseconds);
        await Task.Delay(Settles);
        samples.Add(system, "memory", ensemble.Memory(1, "VmRSS") / (double)(1 << 20));
        var used = ensemble.Cpu(1);
        await Task.Delay(Idle);
        samples.Add(system, "idle", 100 * (ensemble.Cpu(1) - used) / Idle);
    }

    /// <summary>CPU microseconds per operation, over all servers.</summary>
    private static async Task<double> CostAsync(LoadTools tools, ZabEnsemble ensemble, string load, int seconds)
    {
        var before = ensemble.Cpu();
        var results = await tools.RunAsync("zkflood", ensemble, FormattableString.Invariant($"-m {load} -d {seconds}"));
        return (ensemble.Cpu() - before).TotalMicroseconds / results["ops"];
    }

    /// <summary>Alternates which of the two runs first.</summary>
    private static T[] Turn<T>(int round, T one, T other) => round % 2 == 0 ? [one, other] : [other, one];

    private static void Print(string name, double one, double other) => Console.WriteLine(
        string.Create(CultureInfo.InvariantCulture, $"| {name} | {one:0.##} | {other:0.##} | {other / one:0.000} |"));
}
