using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.SideBySide;

namespace Akka.Zab.Benchmarks.Fleets;

/// <summary>
/// TLS clients connect all at once, and retry when they time out. The servers share one core and the clients have
/// another, or else the clients' own handshakes would limit the storm.
/// </summary>
internal static class TlsStorm
{
    private const int WarmUpSessions = 500;

    public static IEnumerable<Row> Rows =>
    [
        RowOf("ms", "until all clients have a session, ms"),
        RowOf("missing", "clients without one within the time limit"),
        .. Bystander.Results.Select(static result => RowOf(result.Name, result.What)),
    ];

    public static async Task RunAsync(Bench bench)
    {
        await ShortRows.StartForSingleWritesAsync(bench, new Shape { IsSecured = true, HasLongBacklog = true });
        using (var warmUp = new Fleet(bench, Math.Min(WarmUpSessions, bench.Settings.StormSessions)))
        {
            await Bystander.DuringAsync(bench, warmUp.JoinAsync);
            await warmUp.RunAsync("close");
        }

        await PinAsync(bench.Ensemble.Processes, core: 1);
        bench.Add("storm", await Bystander.DuringAsync(bench, async () =>
        {
            using var fleet = new Fleet(bench, bench.Settings.StormSessions, bench.Settings.StormTimeoutSeconds * 1000);
            await PinAsync(fleet.Processes, core: 0);
            return await fleet.TryAsync("join");
        }));
        await bench.Ensemble.StopAsync();
    }

    private static Task<string[]> PinAsync(IEnumerable<int> processes, int core) =>
        Task.WhenAll(processes.Select(id => new Command("taskset", "-apc", $"{core}", $"{id}").OutputAsync()));

    private static Row RowOf(string name, string what) => new($"storm-{name}", $"TLS storm: {what}", false, Part.Storm);
}
