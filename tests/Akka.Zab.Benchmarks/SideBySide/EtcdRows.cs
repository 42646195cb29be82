using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>
/// The rows that apply to etcd. Their load generator uses etcd's client library, which needs more CPU than the other generators.
/// </summary>
internal static class EtcdRows
{
    private const int ValueBytes = 131;

    public static async Task RunAsync(Bench bench)
    {
        var seconds = bench.Settings.Seconds;
        await bench.Ensemble.StartAsync(new Shape());
        foreach (var mode in (string[])["get", "mixed", "set"])
            await LoadAsync(bench, $"-m {mode} -d {bench.Settings.WarmUpSeconds / 3}");
        await ShortRows.IdleAsync([bench], bench.Settings, "idle-new");
        foreach (var one in (string[])["set", "get"])
        {
            await bench.TryAsync($"{one}-one", async () =>
            {
                var before = bench.Ensemble.Cpu();
                var results = await LoadAsync(bench, $"-m {one} -c 1 -w 1 -k 1 -d {seconds}");
                bench.Add($"{one}-one", results["p50_ms"]);
                if (one == "set")
                    bench.Add("set-cpu", (bench.Ensemble.Cpu() - before).TotalMilliseconds / results["ops"]);
            });
            await bench.TryAsync($"{one}-waiting", async () => bench.Add(
                $"{one}-waiting", (await LoadAsync(bench, $"-m {one} -c 256 -w 1 -k 1 -d {seconds}"))["ops_per_s"]));
        }

        foreach (var (key, mode) in ((string, string)[])[("get", "get"), ("mixed", "mixed"), ("set", "set"), ("ephemeral", "lease")])
            await bench.TryAsync(key, async () => bench.Add(key, (await LoadAsync(bench, $"-m {mode} -d {seconds}"))["ops_per_s"]));
        await bench.TryAsync("resident", async () =>
        {
            await LoadAsync(bench, $"-m fill -n {bench.Settings.Znodes} -v {ValueBytes}");
            bench.Add("resident", bench.Ensemble.Shape.Ids.Average(id => bench.Ensemble.Memory(id, "VmRSS")) / (1 << 20));
        });
        await bench.Ensemble.StopAsync();
    }

    private static Task<IReadOnlyDictionary<string, double>> LoadAsync(Bench bench, FormattableString arguments) =>
        bench.Tools.RunAsync("etcdflood", bench.Ensemble, FormattableString.Invariant(arguments));
}
