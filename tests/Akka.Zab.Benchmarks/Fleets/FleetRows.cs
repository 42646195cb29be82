using System.Diagnostics;
using System.Globalization;
using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.SideBySide;

namespace Akka.Zab.Benchmarks.Fleets;

/// <summary>
/// Many mostly idle sessions. Each turn opens and closes its own fleet, whose pings would disturb the other system.
/// </summary>
internal sealed class FleetRows(Part part, string prefix, string title)
{
    private const int Repeats = 3, Listers = 30, ReservedDescriptors = 1000;

    /// <summary>The warm-up with TLS has a smaller fleet, because a whole one takes minutes to connect.</summary>
    private const int FirstTlsSessions = 2000;

    public static IReadOnlyList<FleetRows> Both { get; } =
        [new(Part.Fleet, "fleet", ""), new(Part.FleetTls, "fleet-tls", "TLS: ")];

    public Part Part => part;

    public IEnumerable<Row> Rows =>
    [
        RowOf("sessions", "sessions in the fleet"),
        RowOf("join-ms", "all connect, register and set their watches, ms"),
        .. Bystander.Results.Select(result => RowOf($"join-{result.Name}", $"while they connect: {result.What}")),
        // TLS keeps much of its state outside the managed heap.
        .. part == Part.Fleet ? [MemoryOf("heap", "live heap per connected session, KiB")] : Array.Empty<Row>(),
        MemoryOf("growth", "growth of a new server's resident memory per connected session, KiB"),
        MemoryOf("resident", "resident memory of a warm server with the fleet, MiB"),
        MemoryOf("anonymous", "the same without mapped files, MiB"),
        RowOf("fan-ms", "all are notified of a change and read it, ms"),
        RowOf("herd-ms", "a herd is notified and lists all members, ms"),
        .. Bystander.Results.Select(result => RowOf($"herd-{result.Name}", $"during the herd: {result.What}")),
        RowOf("lists", "lists of all members, per second") with { HigherIsBetter = true },
        RowOf("kill-ms", "leader killed: until every session is served again, ms"),
        RowOf("kill-missing", "leader killed: sessions not served within the time limit"),
        RowOf("kill-disconnects", "leader killed: disconnects"),
        RowOf("kill-expired", "leader killed: expired sessions"),
    ];

    /// <summary>The connections that the descriptor limit leaves a server.</summary>
    private static int MaxConnections => int.Parse(
        File.ReadLines("/proc/self/limits").First(line => line.StartsWith("Max open files", StringComparison.Ordinal))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)[3],
        CultureInfo.InvariantCulture) - ReservedDescriptors;

    /// <summary>Starts the ensemble, and warms it up with a first fleet.</summary>
    public async Task StartAsync(Bench bench)
    {
        Add(bench, "sessions", Sessions(bench));
        // A forced GC shrinks Java's heap, so the other rows get new servers.
        if (Wants(bench, "heap"))
            (await FirstFleetAsync(bench, "heap", bench.Ensemble.LiveHeapAsync)).Dispose();
        using var fleet = await FirstFleetAsync(bench, "growth", id => Task.FromResult(Resident(bench, id)));
        for (var watch = Stopwatch.StartNew(); watch.Elapsed.TotalSeconds < bench.Settings.WarmUpSeconds;)
        {
            await bench.FloodAsync($"-m set -c 16 -w 1 -k 1 -d 1");
            await fleet.RunAsync("sync");
            await fleet.RunAsync("fan");
            await fleet.RunAsync($"lists {Listers} 0.5", inOneShard: true);
        }

        await fleet.RunAsync("close");
    }

    /// <summary>Measures ensembles that are started.</summary>
    public Task RunAsync(IReadOnlyList<Bench> benches, Settings settings)
    {
        // A turn with TLS takes minutes.
        var turns = part == Part.FleetTls ? 1 : settings.Turns;
        return new Turns(benches, settings with { Turns = turns }).EachAsync(prefix, async (bench, turn) =>
        {
            try
            {
                await TakeTurnAsync(bench, isLast: turn == turns);
            }
            catch
            {
                // The sessions of a failed turn would expire during the next one.
                await bench.Ensemble.StopAsync();
                throw;
            }
        });
    }

    /// <summary>Takes one turn. Only the last one kills the leader, since a restarted server would be cold.</summary>
    private async Task TakeTurnAsync(Bench bench, bool isLast)
    {
        using var fleet = new Fleet(bench, Sessions(bench));
        bench.Add($"{prefix}-join", await Bystander.DuringAsync(bench, fleet.JoinAsync));
        Add(bench, "resident", bench.Ensemble.MeanMebibytes("VmRSS"));
        Add(bench, "anonymous", bench.Ensemble.MeanMebibytes("RssAnon"));
        for (var i = 0; i < Repeats && Wants(bench, "fan"); i++)
            bench.Add($"{prefix}-fan", await fleet.RunAsync("fan"));
        for (var i = 0; i < Repeats && Wants(bench, "lists"); i++)
        {
            var lists = await fleet.RunAsync($"lists {Listers} {bench.Settings.Seconds}", inOneShard: true);
            Add(bench, "lists", 1000 * lists["replies"] / lists["ms"]);
        }

        for (var i = 0; i < Repeats && Wants(bench, "herd"); i++)
        {
            bench.Add($"{prefix}-herd", await Bystander.DuringAsync(bench, async () =>
            {
                await fleet.RunAsync($"watch {bench.Settings.Herd}", inOneShard: true);
                return await fleet.RunAsync($"herd {bench.Settings.Herd}", inOneShard: true);
            }));
        }

        if (isLast && Wants(bench, "kill"))
            await KillAsync(bench, fleet);
        await (isLast ? bench.Ensemble.StopAsync() : fleet.RunAsync("close"));
    }

    private static int Sessions(Bench bench) =>
        (int)Math.Min(bench.Settings.Sessions, (long)MaxConnections * bench.Ensemble.Shape.Servers);

    private static long Resident(Bench bench, int id) => bench.Ensemble.Memory(id, "VmRSS");

    private async Task KillAsync(Bench bench, Fleet fleet)
    {
        if (Sessions(bench) / (bench.Ensemble.Shape.Servers - 1) > MaxConnections)
        {
            await Console.Error.WriteLineAsync("No leader kill: the other servers lack descriptors for all sessions.");
            return;
        }

        bench.Ensemble.Kill(await bench.Ensemble.LeaderAsync());
        bench.Add($"{prefix}-kill", await fleet.TryAsync("sync"));
    }

    /// <summary>
    /// Connects a fleet to new servers, and adds each server's growth in memory per session. A later fleet would reuse
    /// that memory.
    /// </summary>
    private async Task<Fleet> FirstFleetAsync(Bench bench, string row, Func<int, Task<long>> memory)
    {
        var shape = new Shape { IsSecured = part == Part.FleetTls, HasLongBacklog = true };
        await bench.Ensemble.StartAsync(shape);
        await bench.FloodAsync($"-m mixed -c 16 -w 1 -k 1 -d 1");
        var before = await Task.WhenAll(shape.Ids.Select(memory));
        var sessions = shape.IsSecured ? Math.Min(FirstTlsSessions, Sessions(bench)) : Sessions(bench);
        var fleet = new Fleet(bench, sessions);
        try
        {
            await Bystander.DuringAsync(bench, fleet.JoinAsync);
            foreach (var (empty, full) in before.Zip(await Task.WhenAll(shape.Ids.Select(memory))))
                Add(bench, row, Math.Max(0, full - empty) / 1024.0 * shape.Servers / sessions);
            return fleet;
        }
        catch
        {
            fleet.Dispose();
            throw;
        }
    }

    private void Add(Bench bench, string name, double value)
    {
        if (bench.Settings.Wants($"{prefix}-{name}"))
            bench.Add($"{prefix}-{name}", value);
    }

    private bool Wants(Bench bench, string step) =>
        bench.Settings.Rows.Any(row => row.Key.StartsWith($"{prefix}-{step}", StringComparison.Ordinal));

    private Row RowOf(string name, string what) => new($"{prefix}-{name}", title + what, false, part);

    private Row MemoryOf(string name, string what) => RowOf(name, what) with { IsMemory = true };
}
